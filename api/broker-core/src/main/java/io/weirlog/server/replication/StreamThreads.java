package io.weirlog.server.replication;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.weirlog.log.DelayedTasks;
import io.weirlog.replication.execution.CallerRunsExecutor;
import io.weirlog.server.Timers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.StreamSupport;

/// The network threads of framed streams. The leader side and the follower side have separate threads.
///
/// The leader side may read a log's newest batches, and so block on a busy disk. These threads therefore carry neither
/// controller heartbeats nor metadata.
///
/// Few threads suffice, and sharing one avoids handoffs: a small broker sends a batch to all its followers after a
/// single wake-up. Other threads read the log for a follower that is far behind.
public final class StreamThreads implements AutoCloseable {
    private static final int END_SECONDS_MAX = 2;
    private static final int SMALL_PROCESSORS_MAX = 4;
    private static final long BLOCKED_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(250);

    private final EventLoopGroup threads = start("weirlog-replica", count());
    private final EventLoopGroup following = start("weirlog-following", count());
    /// The threads that have not yet run the task of [#isFollowingBlocked], with the time of that task.
    private final Map<Executor, Long> askedNanos = new ConcurrentHashMap<>();

    private static EventLoopGroup start(String name, int count) {
        return new MultiThreadIoEventLoopGroup(
                count,
                new DefaultThreadFactory(name, true),
                Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    }

    private static int count() {
        var processors = Runtime.getRuntime().availableProcessors();
        return processors <= SMALL_PROCESSORS_MAX ? 1 : processors / 2;
    }

    /// Returns the threads of the streams on which this broker is the leader.
    EventLoopGroup group() {
        return threads;
    }

    /// Returns the threads of the streams on which this broker is the follower.
    EventLoopGroup following() {
        return following;
    }

    /// Returns whether a thread of the follower side has not reacted to an earlier call of this method for long.
    boolean isFollowingBlocked() {
        long nowNanos = System.nanoTime();
        for (var thread : following) {
            if (!thread.isShuttingDown() && askedNanos.putIfAbsent(thread, nowNanos) == null) {
                thread.execute(() -> askedNanos.remove(thread));
            }
        }
        return askedNanos.values().stream().anyMatch(asked -> nowNanos - asked >= BLOCKED_NANOS_MIN);
    }

    Class<? extends Channel> channelType() {
        return Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    /// See [io.weirlog.replication.link.ReplicaTransport#timer].
    DelayedTasks timer() {
        // No task is bound to one thread, which may wait for a disk. `next` would disturb the turns of the connections.
        var all = StreamSupport.stream(threads.spliterator(), false).toList();
        return (task, delayMillis) -> Timers.trySchedule(
                all.get(ThreadLocalRandom.current().nextInt(all.size())),
                delayMillis,
                () -> CallerRunsExecutor.within(task));
    }

    boolean areClosing() {
        return threads.isShuttingDown();
    }

    /// Moves a follower's connection from its current event loop to one of the leader-side threads.
    ///
    /// @param read the bytes already read from the connection
    /// @param begin puts handlers into its pipeline, on its new thread
    void adopt(Channel connection, Object read, Runnable begin) {
        var waiting = new Waiting();
        connection.pipeline().addLast(waiting);
        waiting.channelRead(read);
        var _ = connection
                .deregister()
                .addListener(_ -> threads.register(connection).addListener(done -> {
                    if (done.isSuccess() && connection.isActive()) {
                        begin.run();
                        waiting.giveTo(connection.pipeline());
                    } else {
                        var _ = connection.close();
                    }
                }));
    }

    /// Buffers inbound data while a connection moves between threads.
    private static final class Waiting extends ChannelInboundHandlerAdapter {
        private final List<Object> read = new ArrayList<>();
        private boolean given;

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            channelRead(message);
        }

        void channelRead(Object message) {
            read.add(message);
        }

        /// Removes this handler and replays the buffered data to the handlers after it.
        void giveTo(ChannelPipeline pipeline) {
            given = true;
            // The buffered data is already decrypted, so it must not enter at the head of the pipeline.
            var context = pipeline.context(this);
            pipeline.remove(this);
            read.forEach(context::fireChannelRead);
            context.fireChannelReadComplete();
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            if (!given) {
                read.forEach(ReferenceCountUtil::release);
            }
        }
    }

    @Override
    public void close() {
        // The wait is bounded because a thread may be blocked on a disk.
        var ends = List.of(
                following.shutdownGracefully(0, END_SECONDS_MAX, TimeUnit.SECONDS),
                threads.shutdownGracefully(0, END_SECONDS_MAX, TimeUnit.SECONDS));
        ends.forEach(end -> end.awaitUninterruptibly(END_SECONDS_MAX + 1L, TimeUnit.SECONDS));
    }
}
