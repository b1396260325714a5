// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.cli.output.Console;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import picocli.CommandLine;

/**
 * Runs {@code muster} commands in the process of a test, which is faster than one JVM for each command. The class is in
 * this package because {@link Program} is package-private. Stateless.
 */
public final class InProcessCli {
    private InProcessCli() {}

    /**
     * The result of a command.
     *
     * @param exitCode the exit code
     * @param out the standard output
     * @param err the error output
     */
    public record Result(int exitCode, String out, String err) {}

    /** Runs one command. A command that runs until Ctrl-C is stopped after its first output. */
    public static Result run(Map<String, String> environment, String... arguments) {
        return run(environment, 1, arguments);
    }

    /** Runs one command. A command that runs until Ctrl-C is stopped when it has written this number of lines. */
    public static Result run(Map<String, String> environment, int lines, String... arguments) {
        CompletableFuture<Void> stop = new CompletableFuture<>();
        StringWriter out = new StringWriter() {
            @Override
            public void flush() {
                if (getBuffer().chars().filter(c -> c == '\n').count() >= lines) {
                    stop.complete(null);
                }
            }
        };
        StringWriter err = new StringWriter();
        int exitCode = program(environment, out, err, stop).run(arguments);
        return new Result(exitCode, out.toString(), err.toString());
    }

    /** Returns the command line model with all subcommands. */
    public static CommandLine model() {
        Program program = program(Map.of(), new StringWriter(), new StringWriter(), new CompletableFuture<>());
        Object commands = call(() -> {
            Field field = Program.class.getDeclaredField("commands");
            field.setAccessible(true);
            return field.get(program);
        });
        // Up to 0.3.0, a program has the whole model from the start.
        return commands instanceof CommandLine model ? model : program.model();
    }

    /**
     * Uses reflection, because fixtures are also recorded with the jars of earlier releases. Up to 0.3.0, the types of the
     * connector and of the stop signal are in another package, and are not public.
     */
    private static Program program(
            Map<String, String> environment, Writer out, Writer err, CompletableFuture<Void> stop) {
        Console console = new Console(new PrintWriter(out), new PrintWriter(err));
        Constructor<?> program = Program.class.getDeclaredConstructors()[0];
        Class<?> connectorType = program.getParameterTypes()[2];
        Class<?> signalType = program.getParameterTypes()[3];
        Method connect = method(connectorType, "connectToRegistry");
        Object connector = Proxy.newProxyInstance(
                connectorType.getClassLoader(),
                new Class<?>[] {connectorType},
                (proxy, method, arguments) -> call(() -> connect.invoke(null, arguments)));
        Object signal = call(() -> signalType.getDeclaredConstructor().newInstance());
        var _ = stop.thenRun(() -> call(() -> method(signalType, "request").invoke(signal)));
        LongSupplier nanoTime = System::nanoTime;
        return (Program) call(() -> program.newInstance(environment, console, connector, signal, nanoTime));
    }

    private static Method method(Class<?> type, String name) {
        return Arrays.stream(type.getDeclaredMethods())
                .filter(method -> method.getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private interface ReflectiveCall {
        Object run() throws ReflectiveOperationException;
    }

    /** Throws what the called code has thrown. */
    private static Object call(ReflectiveCall call) {
        try {
            return call.run();
        } catch (ReflectiveOperationException e) {
            throw e.getCause() instanceof RuntimeException thrown ? thrown : new IllegalStateException(e);
        }
    }
}
