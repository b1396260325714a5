// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import org.springframework.context.ApplicationEvent;
import org.springframework.context.event.SmartApplicationListener;
import org.springframework.core.Ordered;

/**
 * Tracks whether Spring Cloud Gateway is rebuilding its routes. The gateway starts a rebuild in the background after each heartbeat
 * event, even while earlier rebuilds still run, and needs seconds for a thousand services. The gateway's events are matched by class
 * name, because most applications have no gateway. Thread-safe.
 */
final class RouteRebuildTracker implements SmartApplicationListener {
    private static final String BEGIN = "org.springframework.cloud.gateway.event.RefreshRoutesEvent";
    /** The event at the end of a rebuild, whether it has succeeded or failed. */
    private static final String END = "org.springframework.cloud.gateway.event.RefreshRoutesResultEvent";

    private volatile boolean isRunning;

    boolean isRunning() {
        return isRunning;
    }

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
        return type.getName().equals(BEGIN) || type.getName().equals(END);
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        isRunning = event.getClass().getName().equals(BEGIN);
    }

    /** Runs before the gateway's own listener. A rebuild can end within that listener, and its end must not be seen before its start. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }
}
