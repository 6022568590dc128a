package io.weirlog.server.replication;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.FollowInitial;
import io.weirlog.internal.v1.FollowRequest;
import io.weirlog.log.DelayedTasks;
import io.weirlog.log.RepairAnswer;
import io.weirlog.log.RepairRequest;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.replication.link.Outbound;
import io.weirlog.replication.link.ReplicaTransport;
import io.weirlog.replication.link.ToLeader;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.tls.NodeTls;
import io.weirlog.wire.BufferSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/// The followers' end of the streams between brokers.
///
/// ```
/// tls.mode    the leader's broker   the stream
/// prefer, on  before 0.3.0          a gRPC call
/// off, allow  of version 0.1.0      a gRPC call
/// any         later                 in frames; a gRPC call once it did not understand these, as behind
///                                   something that lets only HTTP through, or if BoringSSL lacks a node's type of key
/// ```
public final class BrokerTransport implements ReplicaTransport, AutoCloseable {
    /// The first feature level whose brokers support framed streams.
    private static final int FRAMES_SINCE = 2;

    private static final int FRAMES_OVER_TLS_SINCE = 3;

    private final NodeIdentity identity;
    private final Function<BrokerId, Optional<BrokerImage>> brokers;
    private final Function<BrokerImage, Optional<Endpoint>> addresses;
    private final StreamThreads threads;
    private final int framesSince;
    private final GrpcStreams calls;
    private final FrameStreams frames;
    private final RepairCalls repairs;
    private final Set<BrokerId> onlyCalls = ConcurrentHashMap.newKeySet();

    /// @param brokers looks up a broker in the metadata
    /// @param messageBytesMax the largest message from a leader: a batch of the largest size and its envelope
    public BrokerTransport(
            NodeIdentity identity,
            NodeTls tls,
            Function<BrokerId, Optional<BrokerImage>> brokers,
            Function<BrokerImage, Optional<Endpoint>> addresses,
            StreamThreads threads,
            int messageBytesMax,
            BufferSource buffers) {
        this.identity = identity;
        this.brokers = brokers;
        this.addresses = addresses;
        this.threads = threads;
        this.framesSince = tls.mode().connectsWithTls() ? FRAMES_OVER_TLS_SINCE : FRAMES_SINCE;
        this.calls = new GrpcStreams(tls, messageBytesMax, buffers);
        this.repairs = new RepairCalls(identity, tls, messageBytesMax);
        this.frames = new FrameStreams(tls, threads, messageBytesMax);
    }

    /// Ends the repairs from a broker when it is fenced. Streams to a leader end with its epoch.
    public MetadataFeed.Subscription follow(MetadataFeed feed) {
        return repairs.follow(feed);
    }

    @Override
    public DelayedTasks timer(DelayedTasks otherwise) {
        return threads.timer(otherwise);
    }

    @Override
    public boolean isReaderBlocked() {
        return threads.isFollowingBlocked();
    }

    @Override
    public Outbound<ToLeader> connect(BrokerId leader, Listener listener) {
        var broker = brokers.apply(leader);
        var address = broker.flatMap(addresses);
        if (address.isEmpty()) {
            listener.ended("the metadata has no address for broker " + leader);
            return new Nowhere();
        }
        var initial = FollowRequest.newBuilder()
                .setInitial(FollowInitial.newBuilder().setCaller(identity.callerTo(leader)))
                .build();
        boolean inFrames = broker.get().features().max() >= framesSince && !onlyCalls.remove(leader);
        return inFrames
                ? frames.connect(address.get(), initial, listener, () -> onlyCalls.add(leader))
                : calls.connect(address.get(), initial, listener);
    }

    @Override
    public CompletableFuture<RepairAnswer> fetch(BrokerId replica, TopicPartition id, RepairRequest request) {
        return brokers.apply(replica)
                .flatMap(addresses)
                .map(address -> repairs.fetch(replica, address, id, request))
                .orElseGet(() -> CompletableFuture.completedFuture(new RepairAnswer.Unavailable()));
    }

    @Override
    public void close() {
        repairs.close();
        calls.close();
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
