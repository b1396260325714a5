// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/**
 * The threads of an {@link EmbeddedNode}. What they log goes to the log file of the node instead of the output of the
 * test. A new thread belongs to the group of its creator, so the group also has the threads of Ratis and Netty.
 * Thread-safe.
 */
final class NodeThreads extends ThreadGroup {
    /** The pools with these thread names work for the whole JVM, whichever node has caused their start. */
    private static final List<String> SHARED_POOLS = List.of("grpc-", "ForkJoinPool.");

    static {
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME))
                .iteratorForAppenders()
                .forEachRemaining(appender -> {
                    if (appender instanceof OutputStreamAppender<ILoggingEvent> output) {
                        output.addFilter(new Diversion(output.getEncoder()));
                    }
                });
    }

    private final Path log;

    /** Null after {@link #mute}: up to Java 18, a group is never collected, and must not keep its node in memory. */
    private volatile Thread.@Nullable UncaughtExceptionHandler failures;

    NodeThreads(String name, Path log, Thread.UncaughtExceptionHandler failures) {
        super(name);
        this.log = log;
        this.failures = failures;
    }

    /** Runs a task on a new thread of this group. */
    Thread start(String name, Runnable task) {
        Thread thread = new Thread(this, task, name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    /** Discards all further lines and exceptions of the threads, as the end of a process does. */
    void mute() {
        failures = null;
    }

    /** Appends the stacks of the threads to the log, and those of the shared pools, for which a node may be waiting. */
    void printStacks() {
        Thread.getAllStackTraces().forEach((thread, stack) -> {
            if (of(thread) == this || isShared(thread)) {
                append(Arrays.stream(stack)
                        .map(frame -> "\tat " + frame + "\n")
                        .collect(Collectors.joining("", '"' + thread.getName() + "\"\n", "\n"))
                        .getBytes(StandardCharsets.UTF_8));
            }
        });
    }

    @Override
    public void uncaughtException(Thread thread, Throwable failure) {
        Thread.UncaughtExceptionHandler handler = failures;
        if (of(thread) != this) {
            super.uncaughtException(thread, failure);
        } else if (handler != null) {
            handler.uncaughtException(thread, failure);
        }
    }

    private static boolean isShared(Thread thread) {
        return SHARED_POOLS.stream().anyMatch(thread.getName()::startsWith);
    }

    private static @Nullable NodeThreads of(Thread thread) {
        if (isShared(thread)) {
            return null;
        }
        for (ThreadGroup group = thread.getThreadGroup(); group != null; group = group.getParent()) {
            if (group instanceof NodeThreads node) {
                return node;
            }
        }
        return null;
    }

    private void append(byte[] text) {
        try {
            Files.write(log, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Takes the lines of nodes out of the output of the test. Logback calls it on the thread that logs. */
    private static final class Diversion extends Filter<ILoggingEvent> {
        private final Encoder<ILoggingEvent> encoder;

        Diversion(Encoder<ILoggingEvent> encoder) {
            this.encoder = encoder;
        }

        @Override
        public FilterReply decide(ILoggingEvent event) {
            NodeThreads node = of(Thread.currentThread());
            if (node == null) {
                return FilterReply.NEUTRAL;
            }
            if (node.failures != null) {
                node.append(encoder.encode(event));
            }
            return FilterReply.DENY;
        }
    }
}
