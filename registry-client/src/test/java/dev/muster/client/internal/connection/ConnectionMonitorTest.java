// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.muster.client.MusterException;
import dev.muster.client.internal.connection.ConnectionMonitor.Stream;
import dev.muster.client.internal.loop.ManualEventLoop;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.client.internal.mapping.ErrorMapper.CallFailure;
import dev.muster.v1.Reason;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class ConnectionMonitorTest {
    private static final CallFailure UNREACHABLE =
            new CallFailure(ErrorMapper.error(Reason.REASON_UNAVAILABLE, "no connection"), false, false);
    private static final CallFailure EXPIRED =
            new CallFailure(ErrorMapper.error(Reason.REASON_UNAUTHENTICATED, "the token has expired"), true, true);

    private final ManualEventLoop loop = new ManualEventLoop();
    private final ConnectionMonitor monitor = new ConnectionMonitor(loop);

    @Test
    void aStreamThatContinuesAtAnotherNodeIsNoLoss() {
        monitor.failed(Stream.SESSION, "a:1", UNREACHABLE);
        monitor.works(Stream.SESSION, "b:1");
        loop.advance(ConnectionMonitor.TOLERANCE);

        assertThat(monitor.problem()).isEmpty();
    }

    @Test
    void theLossLastsUntilAllStreamsWork() {
        monitor.failed(Stream.SESSION, "a:1", UNREACHABLE);
        monitor.failed(Stream.VIEWS, "b:1", UNREACHABLE);
        loop.advance(ConnectionMonitor.TOLERANCE);
        assertThat(monitor.problem().map(MusterException::detail)).hasValue("a:1: no connection");

        monitor.works(Stream.SESSION, "a:1");
        assertThat(monitor.problem().map(MusterException::detail)).hasValue("b:1: no connection");
        monitor.works(Stream.VIEWS, "a:1");
        assertThat(monitor.problem()).isEmpty();
    }

    @Test
    void aRefusalAfterAnOutageIsAnotherProblem() {
        monitor.failed(Stream.SESSION, "a:1", UNREACHABLE);
        loop.advance(ConnectionMonitor.TOLERANCE);
        monitor.failed(Stream.SESSION, "a:1", EXPIRED);

        assertThat(monitor.problem().map(MusterException::reason)).hasValue(MusterException.Reason.UNAUTHENTICATED);
    }

    @Test
    void aRefusalThatIsOverIsNotTheProblemOfTheOtherStream() {
        monitor.failed(Stream.SESSION, "a:1", EXPIRED);
        monitor.failed(Stream.VIEWS, "b:1", UNREACHABLE);
        loop.advance(ConnectionMonitor.TOLERANCE);
        monitor.works(Stream.SESSION, "a:1");

        assertThat(monitor.problem().map(MusterException::reason)).hasValue(MusterException.Reason.UNAVAILABLE);
    }

    @Test
    void theLogContainsTheLossAndItsEnd() {
        Logger logger = (Logger) LoggerFactory.getLogger(ConnectionMonitor.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.INFO);
        try {
            for (int outage = 0; outage < 2; outage++) {
                monitor.failed(Stream.SESSION, "a:1", UNREACHABLE);
                loop.advance(ConnectionMonitor.TOLERANCE);
                monitor.works(Stream.SESSION, "b:1");
            }
        } finally {
            logger.setLevel(null);
            logger.detachAppender(log);
        }

        String lost = "the registry is not reachable, and the client keeps trying: a:1: no connection";
        String back = "the registry is reachable again at b:1, after 1 s";
        assertThat(log.list).extracting(ILoggingEvent::getFormattedMessage).containsExactly(lost, back, lost, back);
    }

    @Test
    void aClosedStreamIsNoProblem() {
        monitor.failed(Stream.VIEWS, "a:1", UNREACHABLE);
        loop.advance(ConnectionMonitor.TOLERANCE);
        monitor.closed(Stream.VIEWS);

        assertThat(monitor.problem()).isEmpty();
    }
}
