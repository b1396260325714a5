// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.zookeeper;

import dev.muster.bench.system.Clients;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetDataRequest;
import org.jspecify.annotations.Nullable;

/** Clients with a session and an ephemeral node each. They continue their sessions after a lost connection. */
final class ZooKeeperClients implements Clients {
    // The xids of the requests.
    private static final int WRITE = 1;
    private static final int PARENT = 2;
    private static final int WATCH = 3;

    private static final int TTL_MILLIS = 90_000;
    private static final int MAX_FRAME_BYTES = 1 << 20;
    private static final int ANY_VERSION = -1;
    private static final byte[] DATA = "10.0.0.1:8080".getBytes(StandardCharsets.US_ASCII);

    private final EventLoopGroup thread = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<Client> clients;

    private final Habit habit;

    /** Distributes the clients over these ports. */
    record Factory(List<Integer> ports, Habit habit) implements Clients.Factory {
        @Override
        public Clients create(int first, int count) {
            return new ZooKeeperClients(this, first, count);
        }
    }

    private ZooKeeperClients(Factory factory, int first, int count) {
        habit = factory.habit();
        clients = IntStream.range(first, first + count)
                .mapToObj(number -> new Client(
                        number, factory.ports().get(number % factory.ports().size())))
                .toList();
    }

    @Override
    public CompletableFuture<?> write(int client) {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        thread.execute(() -> clients.get(client).write(answer));
        return answer;
    }

    @Override
    public void renew(int client) {
        thread.execute(clients.get(client)::ping);
    }

    @Override
    public void close() {
        var _ = thread.shutdownGracefully();
    }

    /** A client with at most one write at a time. Confined to the thread. */
    private final class Client {
        private final String parent;
        private final String path;
        private final int port;
        private ConnectResponse session = new ConnectResponse(0, 0, 0, new byte[16], false);
        private boolean exists;
        private boolean watches;
        private @Nullable Channel connection;
        private CompletableFuture<Void> answer = new CompletableFuture<>();

        private Client(int number, int port) {
            this.parent = "/" + Clients.service(number);
            this.path = parent + "/i-" + number;
            this.port = port;
        }

        void write(CompletableFuture<Void> newAnswer) {
            answer = newAnswer;
            if (connection == null) {
                connect();
            } else {
                send(connection);
            }
        }

        private void connect() {
            new Bootstrap()
                    .group(thread)
                    .channel(NioSocketChannel.class)
                    .handler(new ChannelInitializer<>() {
                        @Override
                        protected void initChannel(Channel channel) {
                            channel.pipeline()
                                    .addLast(
                                            new LengthFieldBasedFrameDecoder(MAX_FRAME_BYTES, 0, 4, 0, 4),
                                            new Incoming());
                        }
                    })
                    .connect("127.0.0.1", port)
                    .addListener(done -> {
                        if (!done.isSuccess()) {
                            answer.completeExceptionally(done.cause());
                        }
                    });
        }

        /** A node answers the requests of a session in order, so the answer to the write is the last. */
        private void send(Channel channel) {
            try {
                if (!exists) {
                    queue(channel, PARENT, ZooDefs.OpCode.create, create(parent, CreateMode.PERSISTENT));
                }
                if (habit == Habit.WATCHING && !watches) {
                    queue(
                            channel,
                            WATCH,
                            ZooDefs.OpCode.addWatch,
                            new AddWatchRequest(parent, AddWatchMode.PERSISTENT_RECURSIVE.getMode()));
                }
                if (exists) {
                    queue(channel, WRITE, ZooDefs.OpCode.setData, new SetDataRequest(path, DATA, ANY_VERSION));
                } else {
                    queue(channel, WRITE, ZooDefs.OpCode.create, create(path, CreateMode.EPHEMERAL));
                }
                channel.flush();
            } catch (IOException e) {
                answer.completeExceptionally(e);
            }
        }

        private static CreateRequest create(String node, CreateMode mode) {
            return new CreateRequest(node, DATA, ZooDefs.Ids.OPEN_ACL_UNSAFE, mode.toFlag());
        }

        private static void queue(Channel channel, int xid, int type, Record body) throws IOException {
            var _ = channel.write(Unpooled.wrappedBuffer(RawSessions.frame(new RequestHeader(xid, type), body)));
        }

        void ping() {
            try {
                if (connection != null) {
                    var _ = connection.writeAndFlush(Unpooled.wrappedBuffer(
                            RawSessions.frame(new RequestHeader(RawSessions.PING, ZooDefs.OpCode.ping))));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private void answered(int error) {
            if (error == 0) {
                exists = true;
                if (habit == Habit.WATCHING && !watches) {
                    answer.completeExceptionally(new IOException("the node has refused the watch of " + parent));
                } else {
                    answer.complete(null);
                }
            } else {
                exists = error == KeeperException.Code.NODEEXISTS.intValue();
                answer.completeExceptionally(KeeperException.create(KeeperException.Code.get(error), path));
            }
        }

        /** The first frame of a connection answers its request for a session. */
        private final class Incoming extends SimpleChannelInboundHandler<ByteBuf> {
            @Override
            public void channelActive(ChannelHandlerContext context) throws IOException {
                var _ = context.writeAndFlush(Unpooled.wrappedBuffer(RawSessions.frame(
                        new ConnectRequest(0, 0, TTL_MILLIS, session.getSessionId(), session.getPasswd(), false))));
            }

            @Override
            protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) throws IOException {
                BinaryInputArchive archive = BinaryInputArchive.getArchive(new ByteBufInputStream(frame));
                if (connection == null) {
                    session.deserialize(archive, "session");
                    connection = context.channel();
                    send(connection);
                } else {
                    ReplyHeader header = new ReplyHeader();
                    header.deserialize(archive, "header");
                    if (header.getXid() == WATCH) {
                        watches = header.getErr() == 0;
                    } else if (header.getXid() == WRITE) {
                        answered(header.getErr());
                    }
                }
            }

            @Override
            public void channelInactive(ChannelHandlerContext context) {
                connection = null;
                watches = false;
                answer.completeExceptionally(new IOException("the node closed the connection"));
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                var _ = context.close();
            }
        }
    }
}
