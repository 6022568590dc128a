package io.weirlog.kafka.api;

import com.google.protobuf.ByteString;
import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.TopicNames;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.partition.TopicLookup;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/// Tells clients of brokers, topics and leaders. They go where they are sent: so only brokers with a port for them are
/// named, each with the address that is meant for the clients of this port.
public final class ClusterView {
    private static final int NOBODY = -1;
    /// From this version on clients know the error for a leader that has no port for them.
    private static final int LISTENER_NOT_FOUND_SINCE = 6;
    /// From this version on topics may be asked for by their ids.
    private static final int IDS_SINCE = 12;

    private static final byte BROKERS = 1;
    private static final byte CONTROLLERS = 2;

    private final String clusterId;
    private final TopicLookup topics;
    private final String listener;

    /// @param listener the name of the brokers' endpoints for the clients of this port
    public ClusterView(String clusterId, TopicLookup topics, String listener) {
        this.clusterId = clusterId;
        this.topics = topics;
        this.listener = listener;
    }

    /// Where Kafka's clients reach a broker; empty if they cannot.
    public Optional<Endpoint> endpoint(BrokerId broker) {
        return topics.endpoint(broker, listener);
    }

    /// Where a client finds the leader of a partition (KIP-951).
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

    public CompletableFuture<Reply> metadata(MetadataRequestData request, RequestContext context) {
        var wanted = request.topics();
        var version = context.version();
        if (wanted == null || (wanted.isEmpty() && version == 0)) {
            var image = topics.image();
            return Reply.now(metadata(
                    image,
                    image.topics().stream()
                            .map(topic -> topic(image, topic, version))
                            .toList()));
        }
        if (version < IDS_SINCE && wanted.stream().anyMatch(ClusterView::isById)) {
            throw new InvalidRequestException("topics are found by their ids from version " + IDS_SINCE + " on");
        }
        var names = wanted.stream()
                .filter(topic -> !isById(topic))
                .map(topic -> new TopicLookup.Named(topic.name(), ByteString.EMPTY, OptionalInt.empty()))
                .toList();
        var ids = wanted.stream()
                .filter(ClusterView::isById)
                .map(topic -> id(topic.topicId()))
                .toList();
        return topics.onceKnown(names, ids).thenApply(_ -> {
            var image = topics.image();
            return Reply.of(metadata(
                    image,
                    wanted.stream()
                            .distinct()
                            .map(topic -> find(image, topic, version))
                            .toList()));
        });
    }

    private static boolean isById(MetadataRequestTopic topic) {
        return topic.name() == null || !topic.topicId().equals(Uuid.ZERO_UUID);
    }

    private MetadataResponseData metadata(MetadataImage image, Collection<MetadataResponseTopic> found) {
        var answer = new MetadataResponseData().setClusterId(clusterId);
        for (var broker : image.brokers()) {
            var endpoint = endpoint(broker.id()).filter(_ -> !broker.fenced());
            endpoint.ifPresent(known -> answer.brokers()
                    .add(new MetadataResponseBroker()
                            .setNodeId(broker.id().value())
                            .setHost(known.host())
                            .setPort(known.port())
                            .setRack(broker.rack().orElse(null))));
        }
        // Every broker takes what only a controller of Kafka's does.
        answer.setControllerId(topics.self().value());
        answer.topics().addAll(found);
        return answer;
    }

    private MetadataResponseTopic find(MetadataImage image, MetadataRequestTopic wanted, int version) {
        var found = isById(wanted) ? image.topic(id(wanted.topicId())) : image.topic(wanted.name());
        return found.map(topic -> topic(image, topic, version))
                .orElseGet(() -> new MetadataResponseTopic()
                        .setName(wanted.name())
                        .setTopicId(wanted.topicId())
                        .setErrorCode(unknown(wanted).code()));
    }

    private static Errors unknown(MetadataRequestTopic wanted) {
        return isById(wanted) ? Errors.UNKNOWN_TOPIC_ID : unknown(wanted.name());
    }

    /// The error for a name without a topic. Clients give up at once if no topic can have that name.
    public static Errors unknown(String name) {
        return TopicNames.problem(name).isPresent()
                ? Errors.INVALID_TOPIC_EXCEPTION
                : Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }

    private MetadataResponseTopic topic(MetadataImage image, TopicImage topic, int version) {
        return new MetadataResponseTopic()
                .setName(topic.name())
                .setTopicId(uuid(topic.id()))
                .setIsInternal(InternalTopics.isInternal(topic.name(), image.featureLevel()))
                .setPartitions(topic.partitions().stream()
                        .map(partition -> partition(image, partition, version))
                        .toList());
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
                .setLeaderId(leader.filter(_ -> reachable).map(BrokerId::value).orElse(NOBODY))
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

    public CompletableFuture<Reply> describe(DescribeClusterRequestData request, RequestContext context) {
        if (request.endpointType() == CONTROLLERS) {
            throw Errors.MISMATCHED_ENDPOINT_TYPE.exception("this is a broker's port, not a controller's");
        }
        if (request.endpointType() != BROKERS) {
            throw Errors.UNSUPPORTED_ENDPOINT_TYPE.exception("this is a broker's port: it knows of brokers only");
        }
        var answer = new DescribeClusterResponseData()
                .setClusterId(clusterId)
                .setControllerId(topics.self().value());
        for (var broker : topics.image().brokers()) {
            var endpoint = endpoint(broker.id()).filter(_ -> !broker.fenced() || request.includeFencedBrokers());
            endpoint.ifPresent(known -> answer.brokers()
                    .add(new DescribeClusterBroker()
                            .setBrokerId(broker.id().value())
                            .setHost(known.host())
                            .setPort(known.port())
                            .setRack(broker.rack().orElse(null))
                            .setIsFenced(broker.fenced())));
        }
        return Reply.now(answer);
    }

    public static Uuid uuid(TopicId id) {
        return new Uuid(id.value().getMostSignificantBits(), id.value().getLeastSignificantBits());
    }

    public static TopicId id(Uuid uuid) {
        return new TopicId(new UUID(uuid.getMostSignificantBits(), uuid.getLeastSignificantBits()));
    }
}
