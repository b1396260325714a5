// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.spi.ContextAwareBase;
import org.slf4j.LoggerFactory;

/**
 * The logging configuration of the server: writes to standard error. It is code and not a file, because reading a file
 * takes a tenth of a second at each start. Logback's property {@code logback.configurationFile} replaces it by a file.
 * Only the programs of this module install this configuration. Other programs that run a registry in their own process,
 * for instance tests, keep their own logging.
 */
public final class Logging extends ContextAwareBase implements Configurator {
    private static final String PATTERN = "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX, UTC} %-5level %logger{0} %msg%n";

    /** Configures the logging of this process, unless {@code logback.configurationFile} is set. */
    public static void install() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context && !hasConfigurationFile()) {
            context.reset();
            new Logging().configure(context);
        }
    }

    /** Makes warnings the default level, for a user at a terminal. Call it after {@link #install}. */
    static void onlyWarnings() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context && !hasConfigurationFile()) {
            setLevel(context, "dev.muster", Level.WARN, "MUSTER_LOG_LEVEL");
        }
    }

    private static boolean hasConfigurationFile() {
        return System.getProperty("logback.configurationFile") != null;
    }

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        if (hasConfigurationFile()) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(context);
        encoder.setPattern(PATTERN);
        encoder.start();
        ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
        appender.setContext(context);
        appender.setTarget("System.err");
        appender.setEncoder(encoder);
        appender.addFilter(new GrpcLogFilter());
        appender.start();
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.WARN);
        root.addAppender(appender);
        setLevel(context, "dev.muster", Level.INFO, "MUSTER_LOG_LEVEL");
        // Ratis logs internal state changes at INFO, and each lost connection with a stack trace.
        setLevel(context, "org.apache.ratis", Level.ERROR, "MUSTER_RATIS_LOG_LEVEL");
        setLevel(context, "org.apache.ratis.thirdparty", Level.OFF, "MUSTER_RATIS_LOG_LEVEL");
        // gRPC logs a stack trace for each client that disconnects while it receives a message.
        context.getLogger("io.grpc.netty.NettyServerHandler").setLevel(Level.ERROR);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** Sets the level of a logger from an environment variable; {@code level} is the default. */
    private static void setLevel(LoggerContext context, String logger, Level level, String variable) {
        context.getLogger(logger).setLevel(Level.toLevel(System.getenv(variable), level));
    }
}
