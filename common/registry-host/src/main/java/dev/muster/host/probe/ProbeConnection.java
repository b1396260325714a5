// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.probe;

import com.google.common.base.Throwables;
import dev.muster.config.check.CheckProblem;
import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.grpc.netty.shaded.io.netty.handler.ssl.NotSslRecordException;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** The connection of one probe, as the last handler of its pipeline. It is closed when the probe ends. Confined to the event loop. */
final class ProbeConnection extends ChannelInboundHandlerAdapter {

    private final ProbeRequest request;
    private final Consumer<ProbeOutcome> receiver;
    private @Nullable Channel channel;
    private @Nullable ProbeOutcome answer;
    private boolean hasEnded;
    private boolean hasBegunTls;
    private boolean hasHandshake;

    ProbeConnection(ProbeRequest request, Consumer<ProbeOutcome> receiver) {
        this.request = request;
        this.receiver = receiver;
    }

    void open(Bootstrap bootstrap, InetSocketAddress address) {
        ChannelFuture registration = bootstrap.handler(new ByteLimit(this)).register();
        // On the event loop, the registration is complete at once. It fails if the process has no more sockets.
        if (!registration.isSuccess()) {
            giveUp(registration.cause());
            return;
        }
        Channel opened = registration.channel();
        channel = opened;
        try {
            addHandlers(opened.pipeline());
        } catch (SSLException | GeneralSecurityException | RuntimeException e) {
            giveUp(e);
            return;
        }
        var _ = opened.connect(address).addListener(connected -> {
            if (!connected.isSuccess()) {
                notConnected(Throwables.getRootCause(connected.cause()));
            } else if (request.protocol() == ProbeRequest.Protocol.TCP) {
                end(ProbeOutcome.PASSED);
            }
        });
    }

    void addHandlers(ChannelPipeline pipeline) throws SSLException, GeneralSecurityException {
        if (request.tls() != null && request.protocol() != ProbeRequest.Protocol.POSTGRES) {
            pipeline.addLast(newTlsHandler(pipeline.channel()));
        }
        switch (request.protocol()) {
            case TCP -> {}
            case POSTGRES -> pipeline.addLast(new PostgresProbe(request, this));
            case HTTP -> pipeline.addLast(new HttpProbe(request, this));
            case GRPC -> pipeline.addLast(GrpcProbe.newCodec(), new GrpcProbe(request, this));
        }
        pipeline.addLast(this);
    }

    /** Inserts a TLS handler before the handler {@code protocol}, after that has negotiated the switch from plaintext to TLS. */
    void beginTls(ChannelHandlerContext protocol) throws SSLException, GeneralSecurityException {
        protocol.pipeline().addBefore(protocol.name(), "tls", newTlsHandler(protocol.channel()));
    }

    /**
     * Returns the request for a second connection after this outcome, as real clients would retry; empty if there is none.
     * PostgreSQL clients retry without TLS.
     */
    Optional<ProbeRequest> secondTry(ProbeOutcome outcome) {
        if (!hasBegunTls
                || !(outcome instanceof ProbeOutcome.Failed failed
                        && failed.problem().equals(CheckProblem.BAD_ANSWER))) {
            return Optional.empty();
        }
        if (request.protocol() == ProbeRequest.Protocol.POSTGRES) {
            return Optional.of(request.with(null));
        }
        return Optional.ofNullable(request.tls())
                .filter(any -> !hasHandshake)
                .flatMap(ProbeTls::afterFailedHandshake)
                .map(request::with);
    }

    private SslHandler newTlsHandler(Channel socket) throws SSLException, GeneralSecurityException {
        ProbeTls tls = Objects.requireNonNull(request.tls());
        SslHandler handler = new SslHandler(tls.newEngine(socket.alloc()));
        handler.setHandshakeTimeoutMillis(0);
        hasBegunTls = true;
        var _ = handler.handshakeFuture().addListener(handshake -> {
            if (!handshake.isSuccess()) {
                broken(handshake.cause());
                return;
            }
            hasHandshake = true;
            try {
                tls.verify(handler.engine().getSession());
            } catch (SSLException | CertificateException | RuntimeException e) {
                broken(e);
            }
        });
        return handler;
    }

    private void notConnected(Throwable cause) {
        if (cause instanceof BindException) {
            giveUp(cause);
        } else {
            fail(cause instanceof ConnectException ? CheckProblem.REFUSED : CheckProblem.UNREACHABLE);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        fail(CheckProblem.BAD_ANSWER, "the target closed the connection without an answer");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        broken(cause);
    }

    private void broken(Throwable cause) {
        List<Throwable> causes = Throwables.getCausalChain(cause);
        if (causes.stream().anyMatch(Error.class::isInstance)) {
            giveUp(cause);
        } else {
            fail(
                    causes.stream().anyMatch(CertificateException.class::isInstance)
                            ? CheckProblem.CERTIFICATE
                            : CheckProblem.BAD_ANSWER,
                    describe(Throwables.getRootCause(cause)));
        }
    }

    private static String describe(Throwable cause) {
        if (cause instanceof ClosedChannelException) {
            return "the target closed the connection during the TLS handshake";
        }
        if (cause instanceof NotSslRecordException) {
            return "the target does not speak TLS; correct the protocol of the endpoint";
        }
        return Objects.requireNonNullElse(cause.getMessage(), cause.toString());
    }

    private void giveUp(Throwable cause) {
        end(new ProbeOutcome.Unknown(Throwables.getRootCause(cause).toString()));
    }

    /** Records the outcome that the target's answer has decided. It is reported regardless of how the connection ends afterwards. */
    void answered(ProbeOutcome outcome) {
        answer = outcome;
    }

    void fail(CheckProblem problem) {
        fail(problem, "");
    }

    void fail(CheckProblem problem, String detail) {
        end(new ProbeOutcome.Failed(problem, detail));
    }

    /** Closes the connection and reports the outcome. Only the first call has an effect. */
    void end(ProbeOutcome outcome) {
        if (!hasEnded) {
            hasEnded = true;
            if (channel != null) {
                close(channel);
            }
            receiver.accept(answer == null ? outcome : answer);
        }
    }

    /**
     * Closes the channel. TLS and HTTP/2 send their closing messages, but the socket is closed without waiting for a target that
     * does not read them.
     */
    private static void close(Channel channel) {
        ChannelHandlerContext socket = channel.pipeline().firstContext();
        var _ = channel.close();
        if (channel.isOpen()) {
            var unusedForced = socket.close();
        }
    }

    /** Fails a probe whose target sends too many bytes. */
    private static final class ByteLimit extends ChannelInboundHandlerAdapter {
        private static final int MAX_BYTES = 384 * 1024;

        private final ProbeConnection connection;
        private long bytes;

        ByteLimit(ProbeConnection connection) {
            this.connection = connection;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            bytes += ((ByteBuf) message).readableBytes();
            context.fireChannelRead(message);
            if (bytes > MAX_BYTES) {
                connection.fail(CheckProblem.BAD_ANSWER, "the answer is longer than " + MAX_BYTES + " bytes");
            }
        }
    }
}
