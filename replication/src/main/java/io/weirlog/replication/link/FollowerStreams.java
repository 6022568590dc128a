package io.weirlog.replication.link;

import io.weirlog.common.BrokerId;
import io.weirlog.replication.core.ReplicationStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Holds the newest stream to each broker that follows partitions led here.
public final class FollowerStreams implements AutoCloseable {
    private static final long COMPANY_MILLIS = 5;
    /// A check that has not run after this time is scheduled again, because its thread is stuck, perhaps on a disk.
    private static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final FollowerStream.Leaders leaders;
    private ReplicationStream.Limits limits;
    private final FollowerStream.Threads threads;
    private final LongSupplier nanoTime;
    private final FollowerStream.Shared shared;
    /// The scheduled check; null while no progress update is deferred.
    private final AtomicReference<@Nullable Look> next = new AtomicReference<>();
    private final Map<BrokerId, FollowerStream> streams = new ConcurrentHashMap<>();
    private int first;

    /// @param nanoTime monotonic
    public FollowerStreams(
            FollowerStream.Leaders leaders,
            ReplicationStream.Limits limits,
            FollowerStream.Threads threads,
            WindowMemory memory,
            LongSupplier nanoTime) {
        this.leaders = leaders;
        this.limits = limits;
        this.threads = threads;
        this.nanoTime = nanoTime;
        this.shared = new FollowerStream.Shared(this::soon, nanoTime, () -> memory.windowBytesMax(streams.size()));
    }

    /// A check for deferred progress updates. It does nothing if another check has replaced it.
    private final class Look implements Runnable {
        private final long scheduledNanos = nanoTime.getAsLong();

        boolean isLate() {
            return nanoTime.getAsLong() - scheduledNanos > LATE_NANOS;
        }

        @Override
        public void run() {
            // Clear the reference first, so that an update deferred from now on schedules a new check.
            if (next.compareAndSet(this, null)) {
                hurryQuiet();
            }
        }
    }

    /// Schedules a check for deferred progress updates. A new high watermark normally travels with the next records,
    /// and is sent alone only on a stream that stays idle for a few milliseconds.
    private void soon() {
        var scheduled = next.get();
        if (scheduled != null && !scheduled.isLate()) {
            return;
        }
        var look = new Look();
        if (next.compareAndSet(scheduled, look)) {
            streams.values().forEach(FollowerStream::watch);
            threads.timer().schedule(look, COMPANY_MILLIS);
        }
    }

    private void hurryQuiet() {
        var waiting = streams.values().stream().filter(FollowerStream::waits).toList();
        var quiet = waiting.stream().filter(FollowerStream::isQuiet).toList();
        if (!quiet.isEmpty()) {
            // Use one task for all streams, because waking a thread costs more than sending an update.
            threads.quick().execute(() -> quiet.forEach(FollowerStream::hurry));
        }
        if (quiet.size() < waiting.size()) {
            soon();
        }
    }

    /// Accepts a stream that a follower's broker has opened. Its previous stream is closed, because a broker reconnects
    /// only after giving that one up.
    public FollowerStream accept(BrokerId follower, Outbound<ToFollower> outbound) {
        FollowerStream stream;
        FollowerStream former;
        // The lock keeps a new stream from missing a change of the rate.
        synchronized (this) {
            stream = new FollowerStream(follower, leaders, outbound, limits, threads, shared);
            former = streams.put(follower, stream);
        }
        if (former != null) {
            former.close("broker " + follower + " has opened another stream");
        }
        return stream;
    }

    /// Must be called when a stream has ended.
    public void ended(FollowerStream stream) {
        streams.remove(stream.follower(), stream);
        stream.ended();
    }

    /// @param throttles whether the new rate of moves is limited
    public synchronized void rateChanged(boolean throttles) {
        limits = new ReplicationStream.Limits(limits.windowBytes(), limits.shareBytes(), throttles);
        streams.values().forEach(stream -> stream.rateChanged(throttles));
    }

    /// Distributes the accrued allowance to throttled partitions, rotating the stream that is served first.
    ///
    /// @return whether any partition was waiting. Call it about twenty times a second while that holds.
    public boolean allow(ReassignmentThrottle throttle) {
        var all = List.copyOf(streams.values());
        first = all.isEmpty() ? 0 : (first + 1) % all.size();
        boolean anyWaited = false;
        for (int i = 0; i < all.size(); i++) {
            anyWaited |= all.get((first + i) % all.size()).allow(throttle);
        }
        return anyWaited;
    }

    /// Sends heartbeats on idle streams. Call it about twice a second.
    public void tick() {
        streams.values().forEach(FollowerStream::tick);
    }

    /// Returns the unused credit of each follower's stream, in bytes.
    public Map<BrokerId, Long> creditBytes() {
        var credit = new HashMap<BrokerId, Long>();
        streams.forEach((follower, stream) -> credit.put(follower, stream.creditBytes()));
        return credit;
    }

    @Override
    public void close() {
        streams.values().forEach(stream -> stream.close("this broker stops"));
        streams.clear();
    }
}
