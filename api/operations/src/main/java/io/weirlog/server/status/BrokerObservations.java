package io.weirlog.server.status;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.internal.v1.MoveReplicasRequest;
import io.weirlog.internal.v1.MoveReplicasResponse;
import io.weirlog.internal.v1.ObserveBrokerRequest;
import io.weirlog.internal.v1.ObserveBrokerResponse;
import io.weirlog.internal.v1.Observed;
import io.weirlog.internal.v1.ReadHistoryRequest;
import io.weirlog.internal.v1.ReadHistoryResponse;
import io.weirlog.internal.v1.ReplicaDirectory;
import io.weirlog.internal.v1.ScrubReplicasRequest;
import io.weirlog.internal.v1.VerifyArchiveRequest;
import io.weirlog.internal.v1.VerifyArchiveResponse;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.Uuids;
import io.weirlog.server.delay.DelayedCensus;
import io.weirlog.server.delay.DelayedTopic;
import io.weirlog.server.peer.BrokerFanOut;
import io.weirlog.server.peer.Contact;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.v1.BrokerScrub;
import io.weirlog.v1.RepairArchiveRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Collects current measurements from the unfenced brokers.
public final class BrokerObservations {
    private static final long FRESH_NANOS = Duration.ofSeconds(1).toNanos();

    private final NodeIdentity identity;
    private final LocalObservations own;
    private final BrokerFanOut fanOut;
    private final Map<Observed, Asked<BrokerFanOut.Answers<ObserveBrokerResponse>>> latest = new ConcurrentHashMap<>();
    private @Nullable Asked<Optional<DelayedCensus>> census;

    private record Asked<T>(long atNanos, CompletableFuture<T> answers) {
        /// Whether a new caller can reuse these responses.
        boolean isFresh() {
            return !answers.isDone() || System.nanoTime() - atNanos < FRESH_NANOS;
        }
    }

    public BrokerObservations(NodeIdentity identity, LocalObservations own, BrokerFanOut fanOut) {
        this.identity = identity;
        this.own = own;
        this.fanOut = fanOut;
    }

    /// Returns the brokers' addresses and last errors, to end a message about their silence.
    public String contacts(MetadataImage image, Collection<BrokerId> brokers) {
        return Contact.suffix(fanOut.contacts(image, brokers));
    }

    /// Queries the selected brokers and completes within five seconds.
    ///
    /// @param whom selects the brokers to query
    public CompletableFuture<BrokerFanOut.Answers<ObserveBrokerResponse>> ask(
            MetadataImage image, Observed observed, Predicate<BrokerId> whom) {
        return ask(
                image, ObserveBrokerRequest.newBuilder().setObserved(observed).build(), whom);
    }

    public CompletableFuture<BrokerFanOut.Answers<ObserveBrokerResponse>> ask(
            MetadataImage image, ObserveBrokerRequest request, Predicate<BrokerId> whom) {
        return fanOut.ask(
                image,
                whom,
                () -> own.of(request),
                (service, broker) -> service.observeBroker(
                        request.toBuilder().setCaller(identity.callerTo(broker)).build()));
    }

    /// Collects each selected broker's share of the last hour.
    public CompletableFuture<BrokerFanOut.Answers<ReadHistoryResponse>> history(
            MetadataImage image, ReadHistoryRequest request, Predicate<BrokerId> whom) {
        return fanOut.ask(
                image,
                whom,
                () -> own.history(request),
                (service, broker) -> service.readHistory(
                        request.toBuilder().setCaller(identity.callerTo(broker)).build()));
    }

    /// Counts the delayed records of the whole cluster, at most once a second. The result is empty if a broker does not
    /// answer in time, or has not counted its records yet.
    public synchronized CompletableFuture<Optional<DelayedCensus>> delayedCensus(MetadataImage image) {
        var steps = DelayedTopic.TOPIC.in(image);
        if (steps.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.of(DelayedCensus.NONE));
        }
        if (census == null || !census.isFresh()) {
            census = new Asked<>(
                    System.nanoTime(),
                    CompletableFuture.supplyAsync(
                            () -> DelayedCensus.take(() -> askLeaders(image, steps.get())),
                            Thread::startVirtualThread));
        }
        return census.answers.copy().completeOnTimeout(Optional.empty(), FRESH_NANOS, TimeUnit.NANOSECONDS);
    }

    /// Like [#delayedCensus], but blocks and reuses no earlier result.
    public Optional<DelayedCensus> takeDelayedCensus(MetadataImage image) {
        return DelayedTopic.TOPIC.in(image).flatMap(steps -> DelayedCensus.take(() -> askLeaders(image, steps)));
    }

    private List<ObserveBrokerResponse> askLeaders(MetadataImage image, TopicImage steps) {
        var leaders = steps.partitions().stream().map(PartitionImage::leader).collect(Collectors.toSet());
        var complete = ask(image, Observed.OBSERVED_DELAYED_JOBS, broker -> leaders.contains(Optional.of(broker)))
                .join()
                .given()
                .values()
                .stream()
                .filter(answer -> !answer.getDelayedJobsIncomplete())
                .toList();
        return complete.size() == leaders.size() ? complete : List.of();
    }

    /// Starts a scrub at each broker that does not know its id yet, and collects the progress.
    ///
    /// @param replicas the topic's partitions that each broker is to read
    public CompletableFuture<BrokerFanOut.Answers<BrokerScrub>> scrub(
            MetadataImage image, UUID id, TopicId topic, Map<BrokerId, List<Integer>> replicas) {
        return fanOut.ask(
                image,
                replicas::containsKey,
                () -> own.scrub(id, topic, replicas.getOrDefault(identity.nodeId(), List.of())),
                (service, broker) -> service.scrubReplicas(ScrubReplicasRequest.newBuilder()
                                .setCaller(identity.callerTo(broker))
                                .setScrubId(Uuids.bytes(id))
                                .setTopicId(Uuids.bytes(topic))
                                .addAllPartitions(replicas.getOrDefault(broker, List.of()))
                                .build())
                        .getScrub());
    }

    /// Starts a repair of the archive at each broker that does not know its id yet, and collects the progress.
    public CompletableFuture<BrokerFanOut.Answers<VerifyArchiveResponse>> repairArchive(
            MetadataImage image, TopicId topic, RepairArchiveRequest repair, Collection<BrokerId> brokers) {
        var request = VerifyArchiveRequest.newBuilder()
                .setTopicId(Uuids.bytes(topic))
                .setRequest(repair)
                .build();
        return fanOut.ask(
                image,
                brokers::contains,
                () -> own.archiveRepairs().answer(request),
                (service, broker) -> service.verifyArchive(
                        request.toBuilder().setCaller(identity.callerTo(broker)).build()));
    }

    /// Starts moves between the data directories of one broker. The result is empty if it does not answer.
    public CompletableFuture<Optional<MoveReplicasResponse>> move(
            MetadataImage image, BrokerId broker, List<ReplicaDirectory> replicas) {
        var request = MoveReplicasRequest.newBuilder()
                .setCaller(identity.callerTo(broker))
                .addAllReplicas(replicas)
                .build();
        return fanOut.ask(
                        image,
                        broker::equals,
                        () -> own.directories().move(replicas),
                        (service, _) -> service.moveReplicas(request))
                .thenApply(answers -> Optional.ofNullable(answers.given().get(broker)));
    }

    /// Like [#ask] for all brokers, but callers share the responses. The brokers are queried at most once a second for
    /// each kind of observation.
    public CompletableFuture<BrokerFanOut.Answers<ObserveBrokerResponse>> askAll(
            MetadataImage image, Observed observed) {
        var asked = latest.compute(
                observed,
                (_, known) -> known != null && known.isFresh()
                        ? known
                        : new Asked<>(System.nanoTime(), ask(image, observed, _ -> true)));
        return asked.answers.copy();
    }
}
