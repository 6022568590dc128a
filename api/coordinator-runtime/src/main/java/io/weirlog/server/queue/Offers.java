package io.weirlog.server.queue;

import io.weirlog.common.InvariantViolation;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.OffsetGaps;
import io.weirlog.coordinator.group.Topics;
import io.weirlog.coordinator.queue.message.Demand;
import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.coordinator.queue.message.Start;
import io.weirlog.internal.v1.OfferRecordsRequest;
import io.weirlog.internal.v1.OfferRecordsResponse;
import io.weirlog.internal.v1.QueueCoordinatorServiceGrpc;
import io.weirlog.server.partition.PartitionGaps;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.relay.RelayedRpc;
import io.weirlog.v1.ErrorReason;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Sends a coordinator's demands for jobs to the partitions' leaders, on this or other brokers. Thread-safe.
public final class Offers {
    /// Other brokers always wait the usual time. Their requests take turns at the relay's limited places, so longer
    /// waits would keep further partitions from asking.
    private static final long ANSWER_MILLIS_MAX = Demand.WAIT_MILLIS + 5_000;

    private final TopicLookup topics;
    private final LocalOffers local;
    private final Relay relay;

    public Offers(TopicLookup topics, LocalOffers local, Relay relay) {
        this.topics = topics;
        this.local = local;
        this.relay = relay;
    }

    /// Asks the partition's leader for an offer. It never blocks, and the future never fails.
    ///
    /// @param followed the coordinator's topics, which may be older than this broker's
    public CompletableFuture<Offer> ask(Demand demand, Topics followed) {
        // The fork would take back the jobs of this offer, and they would run twice.
        if (hasForkAfter(demand, followed.metadataIndex())) {
            return CompletableFuture.completedFuture(
                    new Offer.Failed("the queue has not yet followed a fork of the partition", false));
        }
        var request = request(demand);
        var elsewhere = topics.ledElsewhere(demand.partition());
        var method = QueueCoordinatorServiceGrpc.getOfferRecordsMethod();
        return elsewhere
                .map(leader -> relay.askLeader(
                        RelayedRpc.QUEUE_OFFERS,
                        leader,
                        () -> topics.isLedBy(leader, demand.partition()),
                        method,
                        request,
                        ANSWER_MILLIS_MAX))
                .orElseGet(() -> local.offer(request, demand.waitMillis()))
                .thenApply(response -> offer(response, PartitionGaps.of(topics.image(), demand.partition())))
                .exceptionally(failure -> {
                    var problem = Relay.problem(elsewhere.orElse(topics.self()), failure);
                    return new Offer.Failed(
                            problem.getMessage(), problem.getReason() == ErrorReason.ERROR_REASON_STORAGE_FAILED);
                });
    }

    private boolean hasForkAfter(Demand demand, long metadataIndex) {
        return topics.image().partition(demand.partition()).stream()
                .flatMap(partition -> partition.lineage().forks().stream())
                .anyMatch(fork -> fork.metadataIndex() > metadataIndex);
    }

    private static OfferRecordsRequest request(Demand demand) {
        var request = OfferRecordsRequest.newBuilder()
                .setPartition(LeaseMessages.encode(demand.partition()))
                .setRecordsMax(demand.recordsMax())
                .setWaits(demand.waits())
                .setWithKeys(demand.keys())
                .setJoinsKeys(demand.joinsKeys())
                .setCommittedOnly(demand.committedOnly());
        if (demand.lettersOnly()) {
            request.setLettersOf(demand.queue());
        }
        demand.epoch().ifPresent(epoch -> request.setLastEpoch(epoch.value()));
        return switch (demand.from()) {
            case Start.Earliest() -> request.build();
            case Start.Latest() -> request.setLatest(true).build();
            case Start.At(var offset) -> request.setOffset(offset.value()).build();
            case Start.Time(var millis) -> request.setTimestampMillis(millis).build();
            case Start.Ago _ -> throw new InvariantViolation("a demand with a relative time");
        };
    }

    private static Offer offer(OfferRecordsResponse response, OffsetGaps gaps) {
        var next = new Offset(response.getNextOffset());
        var epoch = response.hasLastEpoch()
                ? Optional.of(new LeaderEpoch(response.getLastEpoch()))
                : Optional.<LeaderEpoch>empty();
        if (response.getTruncated()) {
            return new Offer.Truncated(next, epoch);
        }
        var runs = response.getRunsList().stream()
                .map(run -> new Offer.Run(
                        new Offset(run.getStartOffset()),
                        run.getCount(),
                        run.getSizeBytes(),
                        new LeaderEpoch(run.getLeaderEpoch()),
                        run.getTimestampMillis(),
                        run.getKeyHashesList(),
                        run.getCompactedBefore()))
                .toList();
        return new Offer.Records(
                new Offset(response.getLogStartOffset()),
                new Offset(response.getFromOffset()),
                runs,
                next,
                epoch,
                new Offset(response.getHighWatermark()),
                response.getCompactedAfter(),
                gaps);
    }
}
