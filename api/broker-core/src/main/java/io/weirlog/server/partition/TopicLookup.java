package io.weirlog.server.partition;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Leader;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Finds topics and partitions in the newest metadata, and builds the errors for unknown names.
public final class TopicLookup {
    private final MetadataFeed feed;
    private final BrokerId self;
    /// Waits for unknown names to reach this broker's metadata. It is empty for requests that other brokers forward.
    private final Optional<MetadataWait> metadataWait;

    private final Supplier<CompletableFuture<Void>> confirmation;

    private volatile Leaders leaders = new Leaders(MetadataImage.EMPTY, new ConcurrentHashMap<>());

    /// Caches the leader messages until the image changes, because each append and each fetched partition needs one.
    private record Leaders(MetadataImage image, Map<Leadership, Leader> messages) {}

    private record Leadership(BrokerId broker, LeaderEpoch epoch) {}

    /// A topic, or a partition of one, as a request names it.
    ///
    /// @param topicId the id that the topic must have, or empty for any id
    public record Named(String topic, ByteString topicId, OptionalInt partition) {}

    /// The result of a lookup: the topic, or an error.
    public sealed interface Found {
        record Topic(TopicImage topic) implements Found {}

        record Nothing(Problem problem) implements Found {}
    }

    /// @param caughtUp completes once `feed` includes all changes acknowledged so far; fails if that cannot be
    ///     confirmed
    /// @param executor resumes the requests that have waited for the metadata
    public TopicLookup(
            MetadataFeed feed, BrokerId self, Supplier<CompletableFuture<Void>> caughtUp, Executor executor) {
        this(
                feed,
                self,
                Optional.of(new MetadataWait(caughtUp, executor)),
                () -> CompletableFuture.completedFuture(caughtUp)
                        .thenComposeAsync(Supplier::get, executor)
                        .whenCompleteAsync((_, _) -> {}, executor));
    }

    private TopicLookup(
            MetadataFeed feed,
            BrokerId self,
            Optional<MetadataWait> metadataWait,
            Supplier<CompletableFuture<Void>> confirmation) {
        this.confirmation = confirmation;
        this.feed = feed;
        this.self = self;
        this.metadataWait = metadataWait;
    }

    /// Returns a lookup for requests that other brokers forward. The sender knows the partition, so an unknown name
    /// means that this broker's metadata lag. The lookup does not wait, and the sender retries.
    public TopicLookup forBrokers() {
        return new TopicLookup(feed, self, Optional.empty(), confirmation);
    }

    /// Returns the listeners that must be registered for metadata changes.
    public List<MetadataListener> listeners() {
        return List.copyOf(metadataWait.stream().toList());
    }

    /// Completes at once if all names are known. Otherwise it completes on the executor once they are known, the
    /// metadata have caught up without them, or a second has passed.
    public CompletableFuture<Void> onceKnown(Collection<Named> names) {
        return onceKnown(names, List.of());
    }

    /// Like the overload for names, but also waits for topics that are identified only by id.
    public CompletableFuture<Void> onceKnown(Collection<Named> names, Collection<TopicId> ids) {
        return once(() -> areKnown(names, ids));
    }

    private boolean areKnown(Collection<Named> names, Collection<TopicId> ids) {
        for (var named : names) {
            if (!isKnown(named)) {
                return false;
            }
        }
        for (var id : ids) {
            if (image().topic(id).isEmpty()) {
                return false;
            }
        }
        return true;
    }

    /// Completes once the local metadata include all changes acknowledged so far, or after a second at most. Use it
    /// before computing a change from the metadata.
    public CompletableFuture<Void> newest() {
        return once(() -> false);
    }

    /// As [#newest], but fails within five seconds if no controller confirms the metadata. Use it before a final answer
    /// that rests on an absence.
    public CompletableFuture<Void> surelyNewest() {
        return confirmation.get();
    }

    /// Continues a call, in its context, after [#surelyNewest]. Without the confirmation it fails with a retriable
    /// [ProblemException].
    public <T> CompletableFuture<T> onceNewest(Supplier<CompletableFuture<T>> next) {
        return surelyNewest()
                .handle((_, failure) -> failure == null)
                .thenComposeAsync(
                        confirmed -> confirmed ? next.get() : ProblemException.<T>failed(unconfirmed()),
                        Context.current().fixedContextExecutor(Runnable::run));
    }

    /// Returns the error for a request that needs [#surelyNewest], if that has failed.
    public static Problem unconfirmed() {
        return ServerProblems.unavailable(
                ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE,
                "no controller confirms that this broker has the newest metadata: try again");
    }

    private CompletableFuture<Void> once(BooleanSupplier arrived) {
        return metadataWait.map(known -> known.await(arrived)).orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    /// Runs `next` once `known` completes. If it is complete already, `next` runs on this thread and its exceptions
    /// reach the caller. Otherwise an exception fails `response`, so the call is never left unanswered.
    public static void then(CompletableFuture<Void> known, StreamObserver<?> response, Runnable next) {
        if (known.isDone()) {
            next.run();
            return;
        }
        var _ = known.thenRun(Context.current().wrap(next)).exceptionally(failure -> {
            response.onError(Problems.toStatus(ServerProblems.unexpected("a request", failure)));
            return null;
        });
    }

    /// Continues a call, in its context, once the names are known here or surely unknown.
    public <T> CompletableFuture<T> onceKnown(List<Named> names, Supplier<CompletableFuture<T>> next) {
        return onceKnown(names)
                .thenComposeAsync(_ -> next.get(), Context.current().fixedContextExecutor(Runnable::run));
    }

    /// Also returns true for an empty topic name or a negative partition, because waiting cannot help them.
    private boolean isKnown(Named named) {
        return named.topic().isEmpty()
                || (named.partition().isPresent() && named.partition().getAsInt() < 0)
                || findNow(named.topic(), named.topicId(), named.partition()) instanceof Found.Topic;
    }

    public BrokerId self() {
        return self;
    }

    public boolean isSelf(Leader leader) {
        return leader.getBrokerId() == self.value();
    }

    public MetadataImage image() {
        return feed.image();
    }

    /// @param topicId the id that the topic must have; empty bytes if any will do
    /// @param partition if present, the topic must have it
    public Found find(String name, ByteString topicId, OptionalInt partition) {
        if (name.isEmpty()) {
            return new Found.Nothing(ServerProblems.invalidRequest("the request names no topic"));
        }
        var found = findNow(name, topicId, partition);
        return metadataWait.isEmpty() && found instanceof Found.Nothing
                ? new Found.Nothing(ServerProblems.opening(name, partition.orElse(0)))
                : found;
    }

    /// As [#find], for a request that fails as a whole.
    ///
    /// @throws ProblemException if nothing is found
    public TopicImage require(String name, ByteString topicId, OptionalInt partition) {
        return switch (find(name, topicId, partition)) {
            case Found.Topic(var topic) -> topic;
            case Found.Nothing(var problem) -> throw new ProblemException(problem);
        };
    }

    private Found findNow(String name, ByteString topicId, OptionalInt partition) {
        var topic = image().topic(name);
        if (topic.isEmpty()) {
            return new Found.Nothing(ServerProblems.unknownTopic(name));
        }
        if (!topicId.isEmpty() && !topicId.equals(Uuids.bytes(topic.get().id()))) {
            return new Found.Nothing(
                    ServerProblems.topicIdMismatch(name, topic.get().id()));
        }
        if (partition.isPresent() && topic.get().partition(partition.getAsInt()).isEmpty()) {
            return new Found.Nothing(ServerProblems.unknownPartition(
                    name, partition.getAsInt(), topic.get().partitions().size()));
        }
        return new Found.Topic(topic.get());
    }

    /// Returns the error for a missing partition: unknown topic or unknown partition.
    public Problem unknown(String topic, int partition) {
        return image().topic(topic)
                .map(found -> ServerProblems.unknownPartition(
                        topic, partition, found.partitions().size()))
                .orElseGet(() -> ServerProblems.unknownTopic(topic));
    }

    /// Returns the partition's leader in the form that is sent to clients; empty if it has none.
    public Optional<Leader> leader(PartitionImage partition) {
        return partition.leader().map(id -> message(new Leadership(id, partition.leaderEpoch())));
    }

    private Leader message(Leadership leadership) {
        var known = leaders;
        var image = image();
        if (!known.image().equals(image)) {
            known = new Leaders(image, new ConcurrentHashMap<>());
            leaders = known;
        }
        return known.messages()
                .computeIfAbsent(
                        leadership,
                        key -> Leader.newBuilder()
                                .setBrokerId(key.broker().value())
                                .setLeaderEpoch(key.epoch().value())
                                .setAddress(clientAddress(key.broker()))
                                .build());
    }

    /// Returns the partition's leader if it is another broker, and otherwise empty.
    public Optional<BrokerId> ledElsewhere(String topic, int partition) {
        return image().topic(topic).flatMap(found -> found.partition(partition)).flatMap(this::ledElsewhere);
    }

    public Optional<BrokerId> ledElsewhere(TopicPartition id) {
        return image().partition(id).flatMap(this::ledElsewhere);
    }

    private Optional<BrokerId> ledElsewhere(PartitionImage partition) {
        return partition.leader().filter(leader -> !leader.equals(self));
    }

    /// Returns whether the partition's leader is `other`, which is not this broker.
    public boolean isLedBy(BrokerId other, TopicPartition id) {
        return ledElsewhere(id).equals(Optional.of(other));
    }

    public boolean isLedBy(BrokerId other, String topic, int partition) {
        return ledElsewhere(topic, partition).equals(Optional.of(other));
    }

    public Optional<Leader> leader(TopicPartition id) {
        return image().partition(id).flatMap(this::leader);
    }

    /// Returns the error for a partition that this broker does not lead, or not yet. It names the leader if that is
    /// another broker, and asks for a retry if the leader is not ready. A partition that has vanished since its
    /// lookup was deleted.
    public Problem notLeader(String topic, TopicPartition id) {
        if (metadataWait.isPresent() && image().partition(id).isEmpty()) {
            return ServerProblems.unknownTopic(topic);
        }
        return leader(id)
                .map(leader -> isSelf(leader)
                        ? ServerProblems.beginningEpoch(topic, id.partition())
                        : Problems.problem(
                                Status.Code.FAILED_PRECONDITION,
                                ErrorReason.ERROR_REASON_NOT_LEADER,
                                "partition " + id.partition() + " of topic '" + topic + "' is led by broker "
                                        + leader.getBrokerId() + " at " + leader.getAddress() + ": go there",
                                Map.of(
                                        "topic", topic,
                                        "partition", Integer.toString(id.partition()),
                                        "leader_id", Integer.toString(leader.getBrokerId()),
                                        "leader_epoch", Integer.toString(leader.getLeaderEpoch()),
                                        "leader_address", leader.getAddress())))
                .orElseGet(() -> ServerProblems.opening(topic, id.partition()));
    }

    /// Returns a broker's endpoint for a listener, or empty if it has none.
    public Optional<Endpoint> endpoint(BrokerId id, String listener) {
        return image().broker(id).map(broker -> broker.endpoints().get(listener));
    }

    private String clientAddress(BrokerId id) {
        return endpoint(id, ListenerNames.CLIENT).map(Endpoint::toString).orElse("");
    }

    /// "host:port" of the broker's client listener.
    public static String clientAddress(BrokerImage broker) {
        var endpoint = broker.endpoints().get(ListenerNames.CLIENT);
        return endpoint == null ? "" : endpoint.toString();
    }
}
