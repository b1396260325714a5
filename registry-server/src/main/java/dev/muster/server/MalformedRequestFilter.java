// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;

/**
 * Drops the error that gRPC logs for a request that it cannot parse. The request fails, and the node has no defect. Any
 * client could otherwise fill the log with stack traces. Stateless.
 */
final class MalformedRequestFilter extends Filter<ILoggingEvent> {
    private static final String MESSAGE = "INTERNAL: Invalid protobuf byte sequence";

    @Override
    public FilterReply decide(ILoggingEvent event) {
        IThrowableProxy thrown = event.getThrowableProxy();
        boolean malformed =
                thrown != null && event.getLoggerName().startsWith("io.grpc.") && MESSAGE.equals(thrown.getMessage());
        return malformed ? FilterReply.DENY : FilterReply.NEUTRAL;
    }
}
