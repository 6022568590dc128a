package io.weirlog.server.status;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.ObserveBrokerResponse;
import io.weirlog.internal.v1.Observed;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.access.CapacityKey;
import io.weirlog.metadata.access.CapacityQuotas;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.metrics.DynamicGauge;
import io.weirlog.server.partition.StorageQuotas;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Follows the use of the quotas on topics: asks all brokers once a second for their stored bytes, passes the full
/// quotas to the append path, and reports the metrics. Without such a quota it has no timer and asks nobody.
/// Thread-safe.
public final class TopicQuotaMonitor implements MetadataListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TopicQuotaMonitor.class);
    private static final long INTERVAL_MILLIS = 1_000;
    /// A slow broker must not delay the reports of the others. Its answer counts in the next round.
    private static final long ANSWER_WAIT_MILLIS = 500;

    /// Downloads from the archive may fill this fraction of a quota. The rest is left to producers.
    private static final double DOWNLOAD_SHARE_MAX = 0.8;

    private final Supplier<MetadataImage> metadata;
    private final BrokerObservations observations;
    private final StorageQuotas storage;
    private final ScheduledExecutorService timers;
    private final DynamicGauge usedRows;
    private final DynamicGauge limitRows;

    // The lock orders the metadata's thread, the timer and the brokers' answers. Nothing waits while it is held.
    private final StorageLedger ledger = new StorageLedger();
    /// The last report of each broker on the quotas of schemas. Only that of the registry's coordinator has entries.
    private final Map<BrokerId, Map<String, Long>> schemaBytes = new HashMap<>();

    private final Map<BrokerId, CompletableFuture<?>> inFlight = new HashMap<>();
    private @Nullable ScheduledFuture<?> rounds;
    private boolean closed;
    private List<TopicQuotaUse> stored = List.of();
    /// Only the metadata's thread uses this field.
    private CapacityQuotas followed = CapacityQuotas.EMPTY;

    /// @param timers runs short tasks
    public TopicQuotaMonitor(
            Supplier<MetadataImage> metadata,
            BrokerObservations observations,
            StorageQuotas storage,
            ScheduledExecutorService timers,
            MeterRegistry registry) {
        this.metadata = metadata;
        this.observations = observations;
        this.storage = storage;
        this.timers = timers;
        this.usedRows = new DynamicGauge(
                "weirlog.quota.used", "Partitions or stored bytes of the topics with a limited prefix", registry);
        this.limitRows = new DynamicGauge(
                "weirlog.quota.limit", "Partitions or stored bytes that the topics with a prefix may have", registry);
    }

    @Override
    public void onSnapshot(MetadataImage newImage) {
        if (!newImage.access().capacity().equals(followed)) {
            followed = newImage.access().capacity();
            quotasChanged();
        }
    }

    private synchronized void quotasChanged() {
        stopRounds();
        if (closed) {
            return;
        }
        var _ = settle();
        if (followed.prefixCount() > 0) {
            rounds = Scheduler.nowAndEvery(Duration.ofMillis(INTERVAL_MILLIS), timers, "topic-quotas", this::tick);
        }
    }

    private void tick() {
        var _ = measure().exceptionally(failure -> {
            LOG.warn("the use of the quotas on topics could not be measured", failure);
            return List.of();
        });
    }

    /// Asks the brokers now, and returns the use of all limits on topics within half a second.
    public synchronized CompletableFuture<List<TopicQuotaUse>> measure() {
        inFlight.values().removeIf(CompletableFuture::isDone);
        var asked = metadata.get();
        if (Stream.of(CapacityKey.STORED_BYTES, CapacityKey.SCHEMA_BYTES)
                .anyMatch(key -> !asked.access().capacity().topicLimits(key).isEmpty())) {
            for (var broker : asked.brokers()) {
                if (!broker.fenced() && !inFlight.containsKey(broker.id())) {
                    inFlight.put(
                            broker.id(),
                            observations
                                    .ask(asked, Observed.OBSERVED_STORED_BYTES, broker.id()::equals)
                                    .thenAccept(answers -> answers.given().forEach(this::report)));
                }
            }
        }
        return CompletableFuture.allOf(inFlight.values().toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, ANSWER_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .thenApply(_ -> settle());
    }

    /// Returns whether a topic's quotas have room for a download from the archive.
    public synchronized boolean allowsDownload(String topic, long bytes) {
        return stored.stream()
                .noneMatch(use -> use.limit().topics().includes(topic)
                        && use.used() + bytes > DOWNLOAD_SHARE_MAX * use.limit().max());
    }

    private synchronized void report(BrokerId broker, ObserveBrokerResponse answer) {
        ledger.report(broker, answer.getMetadataIndex(), answer.getStoredBytesMap());
        schemaBytes.put(broker, answer.getSchemaBytesMap());
    }

    private synchronized List<TopicQuotaUse> settle() {
        var known = metadata.get();
        stored = ledger.settle(
                known.access().capacity().topicLimits(CapacityKey.STORED_BYTES),
                id -> known.broker(id).filter(broker -> !broker.fenced()).isPresent(),
                System.nanoTime());
        storage.set(stored.stream()
                .filter(TopicQuotaUse::full)
                .map(use -> new StorageQuotas.Full(use.limit(), use.used()))
                .toList());
        var uses = Stream.of(TopicQuotaUse.ofPartitions(known), stored, ofSchemas(known))
                .flatMap(List::stream)
                .toList();
        publish(closed ? List.of() : uses);
        return uses;
    }

    /// Takes the highest report, because two brokers may report while the coordinator moves.
    private List<TopicQuotaUse> ofSchemas(MetadataImage known) {
        schemaBytes
                .keySet()
                .removeIf(id ->
                        known.broker(id).filter(broker -> !broker.fenced()).isEmpty());
        return known.access().capacity().topicLimits(CapacityKey.SCHEMA_BYTES).stream()
                .map(limit -> {
                    long used = schemaBytes.values().stream()
                            .mapToLong(
                                    report -> report.getOrDefault(limit.topics().prefix(), 0L))
                            .max()
                            .orElse(0);
                    return new TopicQuotaUse(limit, used, used >= limit.max());
                })
                .toList();
    }

    private void publish(List<TopicQuotaUse> uses) {
        usedRows.set(uses.stream().collect(Collectors.toMap(TopicQuotaMonitor::tags, use -> (double) use.used())));
        limitRows.set(uses.stream().collect(Collectors.toMap(TopicQuotaMonitor::tags, use ->
                (double) use.limit().max())));
    }

    private static Tags tags(TopicQuotaUse use) {
        var limit = use.limit();
        return Tags.of(
                "quota",
                limit.key().text(),
                "topics",
                limit.topics().pattern(),
                "user",
                limit.owner().orElse(""));
    }

    private void stopRounds() {
        if (rounds != null) {
            rounds.cancel(false);
            rounds = null;
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        stopRounds();
        publish(List.of());
    }
}
