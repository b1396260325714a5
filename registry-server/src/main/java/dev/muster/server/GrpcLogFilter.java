// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import dev.muster.server.rpc.CallAborter;
import java.util.Set;

/**
 * Drops the errors that gRPC logs for a request that it cannot parse, and for a call that ends with unsent data. These errors
 * fail only that call, and indicate no defect of the node. Without the filter, any client could fill the log with stack traces.
 * Stateless.
 */
final class GrpcLogFilter extends Filter<ILoggingEvent> {
    private static final Set<String> MESSAGES = Set.of(
            "INTERNAL: Invalid protobuf byte sequence",
            CallAborter.RESET,
            "Stream closed before write could take place");

    @Override
    public FilterReply decide(ILoggingEvent event) {
        IThrowableProxy thrown = event.getThrowableProxy();
        boolean isExpected = thrown != null
                && event.getLoggerName().startsWith("io.grpc.")
                && MESSAGES.contains(String.valueOf(thrown.getMessage()));
        return isExpected ? FilterReply.DENY : FilterReply.NEUTRAL;
    }
}
