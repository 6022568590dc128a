package io.weirlog.server.replication;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.FollowInitial;
import io.weirlog.internal.v1.FollowRequest;
import io.weirlog.log.DelayedTasks;
import io.weirlog.log.RepairAnswer;
import io.weirlog.log.RepairRequest;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.replication.link.Outbound;
import io.weirlog.replication.link.ReplicaTransport;
import io.weirlog.replication.link.ToLeader;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.tls.NodeTls;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/// The followers' end of the streams between brokers.
///
/// BoringSSL lacks some types of keys, and neither end knows the other's type before the handshake. So after a stream
/// that ended without an answer, the next one uses the JDK's engine at both ends.
public final class BrokerTransport implements ReplicaTransport, AutoCloseable {
    private final NodeIdentity identity;
    private final Function<BrokerId, Optional<Endpoint>> addresses;
    private final StreamThreads threads;
    private final FrameStreams frames;
    private final RepairCalls repairs;
    private final Set<BrokerId> unanswering = ConcurrentHashMap.newKeySet();

    /// @param addresses looks up a broker's internal port in the metadata
    /// @param messageBytesMax the largest message from a leader: a batch of the largest size and its envelope
    public BrokerTransport(
            NodeIdentity identity,
            NodeTls tls,
            Function<BrokerId, Optional<Endpoint>> addresses,
            StreamThreads threads,
            int messageBytesMax) {
        this.identity = identity;
        this.addresses = addresses;
        this.threads = threads;
        this.repairs = new RepairCalls(identity, tls, messageBytesMax);
        this.frames = new FrameStreams(tls, threads, messageBytesMax);
    }

    /// Ends the repairs from a broker when it is fenced. Streams to a leader end with its epoch.
    public MetadataFeed.Subscription follow(MetadataFeed feed) {
        return repairs.follow(feed);
    }

    @Override
    public DelayedTasks timer(DelayedTasks otherwise) {
        return threads.timer();
    }

    @Override
    public boolean isReaderBlocked() {
        return threads.isFollowingBlocked();
    }

    @Override
    public Outbound<ToLeader> connect(BrokerId leader, Listener listener) {
        var address = addresses.apply(leader);
        if (address.isEmpty()) {
            listener.ended("the metadata has no address for broker " + leader);
            return new Nowhere();
        }
        var initial = FollowRequest.newBuilder()
                .setInitial(FollowInitial.newBuilder().setCaller(identity.callerTo(leader)))
                .build();
        boolean needsJdk = unanswering.remove(leader);
        return frames.connect(address.get(), needsJdk, initial, listener, () -> unanswering.add(leader));
    }

    @Override
    public CompletableFuture<RepairAnswer> fetch(BrokerId replica, TopicPartition id, RepairRequest request) {
        return addresses
                .apply(replica)
                .map(address -> repairs.fetch(replica, address, id, request))
                .orElseGet(() -> CompletableFuture.completedFuture(new RepairAnswer.Unavailable()));
    }

    @Override
    public void close() {
        repairs.close();
    }

    /// A stream that could not be opened.
    private record Nowhere() implements Outbound<ToLeader> {
        @Override
        public void send(List<ToLeader> messages) {
            // The link already knows that the stream ended.
        }

        @Override
        public void close(String why) {
            // The stream was never opened.
        }
    }
}
