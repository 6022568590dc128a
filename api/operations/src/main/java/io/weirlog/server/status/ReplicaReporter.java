package io.weirlog.server.status;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.ProducerTable;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.core.ReplicaLag;
import io.weirlog.replication.partition.PartitionStatus;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.server.metrics.SlowestAppends;
import io.weirlog.server.partition.RefusedAppends;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.status.ReplicaReport.End;
import io.weirlog.server.status.ReplicaReport.Outage;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Builds the [ReplicaReport] of each of this broker's replicas.
public final class ReplicaReporter {
    /// The total wait for all partitions, so that a hanging shard does not block the reports of the others.
    private static final Duration OWNERS_WAIT_MAX = Duration.ofSeconds(1);

    private static final Duration SLOW_MIN = Duration.ofSeconds(1);
    private static final int SLOW_MAX = 3;
    private static final int FAILED_MAX = 100;

    private final TopicLookup topics;
    private final ReplicaManager partitions;
    private final Appends appends;

    /// The recent refused and slow appends.
    public record Appends(RefusedAppends refused, SlowestAppends slowest) {}

    ReplicaReporter(TopicLookup topics, ReplicaManager partitions, Appends appends) {
        this.topics = topics;
        this.partitions = partitions;
        this.appends = appends;
    }

    /// Reports on the wanted partitions, and on some that are offline or damaged here or have slow appends. May wait
    /// briefly for the partitions' shards.
    Map<TopicPartition, ReplicaReport> of(Collection<TopicPartition> wanted) {
        var asked = new LinkedHashSet<>(wanted);
        asked.addAll(appends.slowest().slowerThan(SLOW_MIN, SLOW_MAX));
        partitions.hosted().ids().stream()
                .filter(id -> partitions.view(id).orElse(null) instanceof PartitionView.Failed
                        || !partitions.repairs().damage(id).isEmpty())
                .limit(FAILED_MAX)
                .forEach(asked::add);
        var image = topics.image();
        var open = openTransactions(asked);
        var reports = new HashMap<TopicPartition, ReplicaReport>();
        for (var id : asked) {
            var view = partitions.view(id);
            // A broker can refuse appends for a partition of which it has no replica.
            var refused = image.topic(id.topicId())
                    .map(TopicImage::name)
                    .flatMap(name -> appends.refused().of(topics, name, id));
            if (view.isPresent() || refused.isPresent()) {
                reports.put(
                        id,
                        new ReplicaReport(
                                view.flatMap(ReplicaReporter::outage),
                                view.flatMap(BrokerReporter::log).map(ReplicaReporter::folder),
                                lags(id),
                                Optional.ofNullable(open.get(id)),
                                refused,
                                appends.slowest().of(id),
                                partitions.repairs().damage(id)));
            }
        }
        return reports;
    }

    private static Optional<Outage> outage(PartitionView view) {
        return switch (view) {
            case PartitionView.Failed failed -> Optional.of(new Outage(end(failed.cause()), failed.message()));
            case PartitionView.Opening _ -> Optional.of(new Outage(End.OPENING, "its log is being opened"));
            case PartitionView.Leading _, PartitionView.Following _, PartitionView.Closed _ -> Optional.empty();
        };
    }

    private static End end(PartitionView.Failed.Cause cause) {
        return switch (cause) {
            case NO_ROOM -> End.ROOM;
            case NODE_FULL -> End.NODE_ROOM;
            case DIRECTORY -> End.DIRECTORY;
            case JOURNAL -> End.JOURNAL;
            case OTHER -> End.REPAIR;
        };
    }

    static String folder(PartitionLog log) {
        return Optional.ofNullable(log.directory().getParent())
                .orElse(log.directory())
                .toString();
    }

    private Map<BrokerId, ReplicaLag> lags(TopicPartition id) {
        return partitions.status(id).map(PartitionStatus::lags).orElseGet(Map::of);
    }

    private Map<TopicPartition, ReplicaReport.OpenTransaction> openTransactions(Collection<TopicPartition> asked) {
        var lookups = new HashMap<TopicPartition, CompletableFuture<Optional<List<ProducerTable.Entry>>>>();
        for (var id : asked) {
            if (partitions.view(id).orElse(null) instanceof PartitionView.Leading leading
                    && holdsReadersBack(leading)) {
                lookups.put(id, partitions.producers(id));
            }
        }
        var _ = CompletableFuture.allOf(lookups.values().toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, OWNERS_WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(_ -> null)
                .join();
        var open = new HashMap<TopicPartition, ReplicaReport.OpenTransaction>();
        lookups.forEach((id, lookup) -> {
            if (!lookup.isCompletedExceptionally()) {
                lookup.getNow(Optional.empty()).flatMap(ReplicaReporter::first).ifPresent(first -> open.put(id, first));
            }
        });
        return open;
    }

    private static boolean holdsReadersBack(PartitionView.Leading leading) {
        return leading.log().lastStableOffset(leading.highWatermark()).isBefore(leading.highWatermark());
    }

    private static Optional<ReplicaReport.OpenTransaction> first(List<ProducerTable.Entry> producers) {
        return producers.stream()
                .filter(producer -> producer.transactionStart().isPresent())
                .min(Comparator.comparingLong(
                        producer -> producer.transactionStart().orElseThrow()))
                .map(producer -> new ReplicaReport.OpenTransaction(
                        producer.producerId(),
                        producer.transactionStart().orElseThrow(),
                        Instant.ofEpochMilli(producer.timestampMillis())));
    }
}
