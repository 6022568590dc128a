package io.weirlog.replication.link;

import io.weirlog.common.BrokerId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// The links to the leaders of all partitions that this broker follows.
public final class LeaderLinks implements AutoCloseable {
    private final ReplicaTransport transport;
    private final LeaderLink.Timing timing;
    private final Executor executor;
    private final Supplier<RandomGenerator> random;
    private final WindowMemory memory;
    private final Map<BrokerId, LeaderLink> links = new ConcurrentHashMap<>();

    /// @param random supplies the jitter of the reconnect backoff
    public LeaderLinks(
            ReplicaTransport transport,
            LeaderLink.Timing timing,
            Executor executor,
            Supplier<RandomGenerator> random,
            WindowMemory memory) {
        this.transport = transport;
        this.timing = timing;
        this.executor = executor;
        this.random = random;
        this.memory = memory;
    }

    public LeaderLink to(BrokerId leader) {
        return links.computeIfAbsent(
                leader, id -> new LeaderLink(id, transport, timing, executor, random, this::windowBytesMax));
    }

    public StreamSilence silenceOf(BrokerId leader) {
        var link = links.get(leader);
        return link == null ? StreamSilence.NONE : link.silence();
    }

    private long windowBytesMax() {
        return memory.windowBytesMax(
                links.values().stream().filter(LeaderLink::isUsed).count());
    }

    /// Must be called several times a second.
    ///
    /// @param nowMillis monotonic
    public void tick(long nowMillis) {
        links.values().forEach(link -> link.tick(nowMillis));
    }

    /// See [LeaderLink#renewIfStalled].
    public void renewStalled(long nowMillis) {
        links.values().forEach(link -> link.renewIfStalled(nowMillis));
    }

    @Override
    public void close() {
        links.values().forEach(LeaderLink::close);
    }
}
