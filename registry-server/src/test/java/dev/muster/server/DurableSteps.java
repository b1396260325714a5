// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.ReferenceType;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import com.sun.jdi.connect.ListeningConnector;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.ClassPrepareEvent;
import com.sun.jdi.event.Event;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.event.VMDeathEvent;
import com.sun.jdi.event.VMDisconnectEvent;
import com.sun.jdi.request.ClassPrepareRequest;
import dev.muster.support.Child;
import dev.muster.support.Jvm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs a program in a debugger, and copies its directory before each fsync and each rename, while all threads are suspended. Each copy
 * is what a kill at that moment would leave. Not thread-safe.
 */
final class DurableSteps {
    /** The methods that begin a step, by class. */
    private static final Map<String, String> METHODS =
            Map.of("sun.nio.ch.FileChannelImpl", "force", "java.nio.file.Files", "move");

    private final Path watched;
    private final Path copies;
    private final List<Path> steps = new ArrayList<>();
    private Content previous = new Content(List.of(), Map.of());

    /** Directories and files, by their paths relative to the watched directory. */
    private record Content(List<Path> directories, Map<Path, ByteBuffer> files) {}

    private DurableSteps(Path watched, Path copies) {
        this.watched = watched;
        this.copies = copies;
    }

    /** Runs the class to its end, and returns the directories in {@code copies} with each new content of {@code watched}. */
    static List<Path> of(Path watched, Path copies, Class<?> main, List<String> arguments)
            throws IOException, InterruptedException, IllegalConnectorArgumentsException {
        ListeningConnector debugger = Bootstrap.virtualMachineManager().listeningConnectors().stream()
                .filter(connector -> connector.transport().name().equals("dt_socket"))
                .findFirst()
                .orElseThrow();
        Map<String, Connector.Argument> settings = debugger.defaultArguments();
        settings.get("localAddress").setValue("127.0.0.1");
        settings.get("timeout").setValue(Integer.toString(Hang.MILLIS));
        String agent = "-agentlib:jdwp=transport=dt_socket,address=" + debugger.startListening(settings);
        DurableSteps recording = new DurableSteps(watched, Files.createDirectories(copies));
        try (Child child = Child.of(Jvm.command(List.of(agent), main, arguments.toArray(String[]::new)))
                .start(copies.resolve("output.log"))) {
            recording.follow(debugger.accept(settings));
            child.awaitSuccess();
        } finally {
            debugger.stopListening(settings);
        }
        recording.copyIfChanged();
        return recording.steps;
    }

    private void follow(VirtualMachine program) throws IOException, InterruptedException {
        for (String type : METHODS.keySet()) {
            program.classesByName(type).forEach(DurableSteps::setBreakpoints);
            ClassPrepareRequest loading = program.eventRequestManager().createClassPrepareRequest();
            loading.addClassFilter(type);
            loading.enable();
        }
        while (true) {
            EventSet events = program.eventQueue().remove();
            for (Event event : events) {
                if (event instanceof ClassPrepareEvent loaded) {
                    setBreakpoints(loaded.referenceType());
                } else if (event instanceof BreakpointEvent) {
                    copyIfChanged();
                } else if (event instanceof VMDeathEvent || event instanceof VMDisconnectEvent) {
                    return;
                }
            }
            events.resume();
        }
    }

    private static void setBreakpoints(ReferenceType type) {
        type.methodsByName(METHODS.get(type.name()))
                .forEach(method -> type.virtualMachine()
                        .eventRequestManager()
                        .createBreakpointRequest(method.location())
                        .enable());
    }

    private void copyIfChanged() throws IOException {
        // A suspended thread still completes the system call that it has begun, so this reads until two results are
        // equal.
        Optional<Content> earlier = Optional.empty();
        Optional<Content> latest = read();
        while (latest.isEmpty() || !latest.equals(earlier)) {
            earlier = latest;
            latest = read();
        }
        if (!latest.get().equals(previous)) {
            previous = latest.get();
            Path copy = copies.resolve("step-" + steps.size());
            for (Path directory : previous.directories()) {
                Files.createDirectories(copy.resolve(directory));
            }
            for (Map.Entry<Path, ByteBuffer> file : previous.files().entrySet()) {
                Files.write(copy.resolve(file.getKey()), file.getValue().array());
            }
            steps.add(copy);
        }
    }

    /** Returns the content; empty if a file has disappeared meanwhile. */
    private Optional<Content> read() throws IOException {
        Content content = new Content(new ArrayList<>(), new HashMap<>());
        try (Stream<Path> paths = Files.walk(watched)) {
            for (Path path : paths.sorted().toList()) {
                if (Files.isDirectory(path)) {
                    content.directories().add(watched.relativize(path));
                } else {
                    content.files().put(watched.relativize(path), ByteBuffer.wrap(Files.readAllBytes(path)));
                }
            }
            return Optional.of(content);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (UncheckedIOException e) {
            if (e.getCause() instanceof NoSuchFileException) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
