package io.weirlog.metadata.ratis;

import java.lang.reflect.Field;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes a leader ask the majority for every read. Ratis 3.3 asks once for each commit index and remembers the answer,
/// so a leader that was replaced would confirm its old index until it steps down.
final class ConfirmedReads {
    private static final Logger LOG = LoggerFactory.getLogger(ConfirmedReads.class);
    private static final AtomicBoolean WARNED = new AtomicBoolean();
    private static final long FIRST_REPEAT_MILLIS = 3;
    private static final long LAST_REPEAT_MILLIS = 30;

    private static final RaftLogIndex NOTHING_CONFIRMED = new RaftLogIndex("confirmed", RaftLog.INVALID_LOG_INDEX) {
        @Override
        public long get() {
            return RaftLog.INVALID_LOG_INDEX;
        }
    };

    private final List<LogAppender> followers;

    private ConfirmedReads(List<LogAppender> followers) {
        this.followers = followers;
    }

    /// Call it before each read, because every term has its own memory of answers.
    static ConfirmedReads prepare(RaftServer.Division division) {
        try {
            if (call(call(division, "getRole"), "getLeaderState") instanceof Optional<?> leader && leader.isPresent()) {
                var heartbeats = field(leader.get(), "readIndexHeartbeats").get(leader.get());
                field(heartbeats, "ackedCommitIndex").set(heartbeats, NOTHING_CONFIRMED);
                var appenders = (Stream<?>) call(leader.get(), "getLogAppenders");
                return new ConfirmedReads(appenders.map(LogAppender.class::cast).toList());
            }
        } catch (ReflectiveOperationException e) {
            if (!WARNED.getAndSet(true)) {
                LOG.warn("a replaced controller may confirm old metadata with this version of Ratis or Java", e);
            }
        }
        return new ConfirmedReads(List.of());
    }

    /// Sends further heartbeats while `read` waits. Ratis often sends its own one before it begins to count answers,
    /// and the read would then wait for the next periodic one.
    <T> CompletableFuture<T> hurry(CompletableFuture<T> read) {
        beatUnlessDone(read, FIRST_REPEAT_MILLIS);
        return read;
    }

    private void beatUnlessDone(CompletableFuture<?> read, long nextMillis) {
        if (read.isDone()) {
            return;
        }
        followers.forEach(LogAppender::triggerHeartbeat);
        if (nextMillis <= LAST_REPEAT_MILLIS) {
            CompletableFuture.delayedExecutor(nextMillis, TimeUnit.MILLISECONDS, Thread::startVirtualThread)
                    .execute(() -> beatUnlessDone(read, 3 * nextMillis));
        }
    }

    private static Object call(Object owner, String name) throws ReflectiveOperationException {
        var method = owner.getClass().getDeclaredMethod(name);
        method.setAccessible(true);
        return method.invoke(owner);
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        var field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
