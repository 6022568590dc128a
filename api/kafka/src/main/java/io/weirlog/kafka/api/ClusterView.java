package io.weirlog.kafka.api;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.TopicNames;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.server.partition.TopicLookup;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.protocol.Errors;

/// Describes brokers and partitions in Kafka's terms. Clients connect to the brokers that it names, so it names only
/// those with a Kafka port, each with its address for the clients of this listener.
public final class ClusterView {
    private static final int NO_BROKER = -1;
    /// The first version whose clients understand `LISTENER_NOT_FOUND`.
    private static final int LISTENER_NOT_FOUND_SINCE = 6;

    private final TopicLookup topics;
    private final String listener;

    /// @param listener the name of the brokers' endpoints for the clients of this port
    ClusterView(TopicLookup topics, String listener) {
        this.topics = topics;
        this.listener = listener;
    }

    /// Returns a broker's endpoint for Kafka clients, if it has one.
    public Optional<Endpoint> endpoint(BrokerId broker) {
        return topics.endpoint(broker, listener);
    }

    /// A partition's leader and its endpoint (KIP-951).
    public record Leader(BrokerId id, LeaderEpoch epoch, Endpoint endpoint, Optional<String> rack) {}

    /// Empty if the partition has no leader, or one that has no port for Kafka's clients.
    public Optional<Leader> leader(TopicPartition partition) {
        var image = topics.image();
        return image.partition(partition)
                .flatMap(known -> known.leader()
                        .flatMap(id -> endpoint(id)
                                .map(endpoint -> new Leader(
                                        id,
                                        known.leaderEpoch(),
                                        endpoint,
                                        image.broker(id).flatMap(BrokerImage::rack)))));
    }

    /// Returns the error for a topic that does not exist. Clients give up at once if the name is invalid.
    public static Errors unknown(String name) {
        return TopicNames.problem(name).isPresent()
                ? Errors.INVALID_TOPIC_EXCEPTION
                : Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }

    public MetadataResponsePartition partition(MetadataImage image, PartitionImage partition, int version) {
        var leader = partition.leader();
        var reachable = leader.flatMap(this::endpoint).isPresent();
        var error = Errors.NONE;
        if (leader.isEmpty()) {
            error = Errors.LEADER_NOT_AVAILABLE;
        } else if (!reachable) {
            error = version < LISTENER_NOT_FOUND_SINCE ? Errors.LEADER_NOT_AVAILABLE : Errors.LISTENER_NOT_FOUND;
        }
        return new MetadataResponsePartition()
                .setErrorCode(error.code())
                .setPartitionIndex(partition.partition())
                .setLeaderId(leader.filter(_ -> reachable).map(BrokerId::value).orElse(NO_BROKER))
                .setLeaderEpoch(partition.leaderEpoch().value())
                .setReplicaNodes(ids(partition.replicas()))
                .setIsrNodes(ids(partition.inSyncReplicas()))
                .setOfflineReplicas(ids(partition.replicas().stream()
                        .filter(replica ->
                                image.broker(replica).map(BrokerImage::fenced).orElse(true))
                        .toList()));
    }

    public static List<Integer> ids(List<BrokerId> brokers) {
        return brokers.stream().map(BrokerId::value).toList();
    }

    public static Uuid uuid(TopicId id) {
        return new Uuid(id.value().getMostSignificantBits(), id.value().getLeastSignificantBits());
    }

    public static TopicId id(Uuid uuid) {
        return new TopicId(new UUID(uuid.getMostSignificantBits(), uuid.getLeastSignificantBits()));
    }

    public Stream<BrokerImage> liveBrokers() {
        return topics.image().brokers().stream().filter(broker -> !broker.fenced());
    }

    public SiteImage site() {
        return topics.image().site();
    }
}
