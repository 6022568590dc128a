package io.weirlog.server.partition;

import io.weirlog.common.TopicId;
import io.weirlog.internal.v1.ExpiredRecords;
import io.weirlog.log.LogConfig;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.TopicImage;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Notices the batches that are older than their topic's `retention.ms` when they arrive, in any protocol. Thread-safe.
///
/// Other batches cost one comparison. Expired ones share their topic's [Series], whose warning is composed at most once
/// a second, so a replay of old records allocates nothing for each batch either.
public final class ExpiredAppends {
    /// A series ends after this time without an expired batch.
    private static final long GAP_MILLIS_MAX = Duration.ofHours(1).toMillis();

    private static final long COMPOSE_PAUSE_MILLIS = 1_000;
    /// When more topics have a series, all are forgotten.
    private static final int TOPICS_MAX = 1_000;

    private static final int REPORTED_MAX = 100;
    /// The years 2001 to 2286 in seconds. As milliseconds they fall into the first months of 1970.
    private static final long SECONDS_MIN = 1_000_000_000L;

    private static final long SECONDS_MAX = 10_000_000_000L;

    private final TopicSettings settings;
    private final Map<TopicId, Optional<Series>> byTopic = new ConcurrentHashMap<>();

    /// The expired batches of one topic.
    public static final class Series {
        private final AtomicLong records = new AtomicLong();
        private volatile Example example;

        private Series(Example example) {
            this.example = example;
        }

        public String warning() {
            return example.warning();
        }

        /// Counts records that have entered the log of this broker.
        void appended(int count) {
            records.addAndGet(count);
        }
    }

    private record Example(long timestampMillis, long arrivalMillis, String warning) {}

    ExpiredAppends(TopicSettings settings) {
        this.settings = settings;
    }

    /// Returns the topic's series if a batch has expired.
    ///
    /// @param timestampMillis the batch's latest timestamp, which decides about its retention; negative if none
    public Optional<Series> check(TopicImage topic, LogConfig config, long timestampMillis, long nowMillis) {
        if (!isExpired(config, timestampMillis, nowMillis)) {
            return Optional.empty();
        }
        var known = byTopic.getOrDefault(topic.id(), Optional.empty());
        long ageMillis = known.isEmpty()
                ? Long.MAX_VALUE
                : Math.abs(nowMillis - known.get().example.arrivalMillis());
        if (ageMillis < COMPOSE_PAUSE_MILLIS) {
            return known;
        }
        var warning = "topic " + topic.name() + " receives records " + problem(topic.name(), timestampMillis);
        var example = new Example(timestampMillis, nowMillis, warning);
        if (ageMillis <= GAP_MILLIS_MAX) {
            known.orElseThrow().example = example;
            return known;
        }
        if (byTopic.size() >= TOPICS_MAX) {
            byTopic.clear();
        }
        var begun = Optional.of(new Series(example));
        byTopic.put(topic.id(), begun);
        return begun;
    }

    private static boolean isExpired(LogConfig config, long timestampMillis, long nowMillis) {
        return timestampMillis >= 0
                && !config.stampsAppendTime()
                && nowMillis - timestampMillis > config.expiryMillis().orElse(Long.MAX_VALUE);
    }

    /// Returns the end of a sentence about a topic's records, with the cause and the remedy.
    public static String problem(String topic, long timestampMillis) {
        var keep = "run `weirlog topic alter " + topic + " -c retention.ms=-1`";
        return "that are already older than its retention.ms, so retention can delete them before anybody reads them."
                + " One has the timestamp " + timestampMillis + " (" + Instant.ofEpochMilli(timestampMillis) + ")"
                + (timestampMillis >= SECONDS_MIN && timestampMillis < SECONDS_MAX
                        ? ", which looks like seconds: send milliseconds. To keep these records, " + keep
                        : ". Correct the writer's timestamps, which count milliseconds, or " + keep);
    }

    /// Returns the topics to whose logs this broker has lately appended records that their present configs do not keep.
    public List<ExpiredRecords> recent(MetadataImage image, long nowMillis) {
        return byTopic.entrySet().stream()
                .flatMap(entry -> image
                        .topic(entry.getKey())
                        .flatMap(topic -> report(topic, entry.getValue().orElseThrow(), nowMillis))
                        .stream())
                .sorted(Comparator.comparing(ExpiredRecords::getTopic))
                .limit(REPORTED_MAX)
                .toList();
    }

    private Optional<ExpiredRecords> report(TopicImage topic, Series series, long nowMillis) {
        var example = series.example;
        long records = series.records.get();
        return records > 0
                        && nowMillis - example.arrivalMillis() <= GAP_MILLIS_MAX
                        && isExpired(settings.proposed(topic), example.timestampMillis(), example.arrivalMillis())
                ? Optional.of(ExpiredRecords.newBuilder()
                        .setTopic(topic.name())
                        .setRecords(records)
                        .setTimestampMillis(example.timestampMillis())
                        .build())
                : Optional.empty();
    }
}
