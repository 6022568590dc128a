package io.weirlog.coordinator.queue.message;

import io.weirlog.common.Backoff;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The settings of a queue. The machine validates them.
///
/// @param topics the priority of each topic, by name; the highest is served first. A topic need not exist.
/// @param start applies to the partitions that exist when their topic is added. Later ones are read from their start.
/// @param leaseMillis applies to takes that name no time
/// @param attemptsMax a record dies when this many deliveries have failed
/// @param backoffMillis the wait after the first retry; it doubles with each attempt, up to `backoffMillisMax`
/// @param openMax the most records in slots; below the default, parked retries count too
/// @param ordered whether a record waits for earlier ones with its key; changes only while none is open
/// @param committedOnly whether aborted and undecided records are left out
/// @param deadTopic receives dead records; without it they are only counted
/// @param labels stored for the protocols, such as the group configs of Kafka; the machine does not read them
/// @param paused whether workers get no leases
/// @param crashesMax a record dies when this many deliveries in a row have ended without a report; 0 for no limit
/// @param jitter whether each backoff is shortened by up to a half
/// @param hold whether retention and compaction of its topics wait for the queue; see [#holds]
/// @param configurers the users whose rights authorize the dead letters of each topic
/// @param declinesDeadTopic whether the queue has no dead topic by choice. Version 0.6.0 did not store that choice.
public record QueueSettings(
        Map<String, Integer> topics,
        Start start,
        long leaseMillis,
        int attemptsMax,
        long backoffMillis,
        long backoffMillisMax,
        int openMax,
        boolean ordered,
        boolean committedOnly,
        Optional<String> deadTopic,
        Map<String, String> labels,
        boolean paused,
        int crashesMax,
        boolean jitter,
        boolean hold,
        Map<String, Configurer> configurers,
        boolean declinesDeadTopic) {
    /// The label of the queues that the Kafka port has created, and its value for those that only store configs.
    public static final String KAFKA_LABEL = "kafka.resource";

    public static final String KAFKA_CONFIGS = "configs";
    public static final String KAFKA_GROUP = "group";

    /// A reported failure is retried for about four hours, and each job is due within a minute of an outage's end.
    public static final QueueSettings DEFAULT = new QueueSettings(
            Map.of(),
            Start.EARLIEST,
            30_000,
            300,
            1000,
            60_000,
            100_000,
            false,
            true,
            Optional.empty(),
            Map.of(),
            false,
            5,
            true,
            true,
            Map.of(),
            false);

    public QueueSettings {
        topics = Collections.unmodifiableMap(new TreeMap<>(topics));
        labels = Collections.unmodifiableMap(new TreeMap<>(labels));
        configurers = Collections.unmodifiableMap(new TreeMap<>(configurers));
    }

    /// The wait before a record is delivered again, after `attempts` deliveries.
    public long backoffMillisAfter(int attempts) {
        return new Backoff(backoffMillis, backoffMillisMax).millis(attempts - 1);
    }

    /// Returns why the machine would refuse these settings for any queue.
    public Optional<String> problem() {
        return RequestChecks.problem(this);
    }

    /// Returns the topics of the jobs, and then the dead topic.
    public List<String> allTopics() {
        return Stream.concat(topics.keySet().stream(), deadTopic.stream()).toList();
    }

    /// Returns whether the queue holds its topics. A share group never does, as in Kafka.
    public boolean holds() {
        return hold && !KAFKA_GROUP.equals(labels.get(KAFKA_LABEL));
    }

    /// Returns the topics that these settings hold, and the earlier ones did not.
    public List<String> heldSince(QueueSettings before) {
        return topics.keySet().stream()
                .filter(topic -> holds() && !(before.holds() && before.topics.containsKey(topic)))
                .toList();
    }

    public Builder toBuilder() {
        return new Builder(this);
    }

    /// A changeable copy of settings.
    public static final class Builder {
        private Map<String, Integer> topics;
        private Start start;
        private long leaseMillis;
        private int attemptsMax;
        private long backoffMillis;
        private long backoffMillisMax;
        private int openMax;
        private boolean ordered;
        private boolean committedOnly;
        private Optional<String> deadTopic;
        private Map<String, String> labels;
        private boolean paused;
        private int crashesMax;
        private boolean jitter;
        private boolean hold;
        private Map<String, Configurer> configurers;
        private boolean declinesDeadTopic;

        private Builder(QueueSettings from) {
            topics = from.topics;
            start = from.start;
            leaseMillis = from.leaseMillis;
            attemptsMax = from.attemptsMax;
            backoffMillis = from.backoffMillis;
            backoffMillisMax = from.backoffMillisMax;
            openMax = from.openMax;
            ordered = from.ordered;
            committedOnly = from.committedOnly;
            deadTopic = from.deadTopic;
            labels = from.labels;
            paused = from.paused;
            crashesMax = from.crashesMax;
            jitter = from.jitter;
            hold = from.hold;
            configurers = from.configurers;
            declinesDeadTopic = from.declinesDeadTopic;
        }

        public Builder topics(Map<String, Integer> value) {
            topics = value;
            return this;
        }

        public Builder start(Start value) {
            start = value;
            return this;
        }

        public Builder leaseMillis(long value) {
            leaseMillis = value;
            return this;
        }

        public Builder attemptsMax(int value) {
            attemptsMax = value;
            return this;
        }

        public Builder backoffMillis(long value) {
            backoffMillis = value;
            return this;
        }

        public Builder backoffMillisMax(long value) {
            backoffMillisMax = value;
            return this;
        }

        public Builder openMax(int value) {
            openMax = value;
            return this;
        }

        public Builder ordered(boolean value) {
            ordered = value;
            return this;
        }

        public Builder committedOnly(boolean value) {
            committedOnly = value;
            return this;
        }

        public Builder deadTopic(Optional<String> value) {
            deadTopic = value;
            return this;
        }

        public Builder labels(Map<String, String> value) {
            labels = value;
            return this;
        }

        public Builder paused(boolean value) {
            paused = value;
            return this;
        }

        public Builder crashesMax(int value) {
            crashesMax = value;
            return this;
        }

        public Builder jitter(boolean value) {
            jitter = value;
            return this;
        }

        public Builder hold(boolean value) {
            hold = value;
            return this;
        }

        public Builder configurers(Map<String, Configurer> value) {
            configurers = value;
            return this;
        }

        public Builder declinesDeadTopic(boolean value) {
            declinesDeadTopic = value;
            return this;
        }

        public QueueSettings build() {
            return new QueueSettings(
                    topics,
                    start,
                    leaseMillis,
                    attemptsMax,
                    backoffMillis,
                    backoffMillisMax,
                    openMax,
                    ordered,
                    committedOnly,
                    deadTopic,
                    labels,
                    paused,
                    crashesMax,
                    jitter,
                    hold,
                    configurers,
                    declinesDeadTopic);
        }
    }

    /// Returns whether the queue exists only to store the configs of a Kafka consumer group.
    public boolean isOfConsumerGroup() {
        return topics.isEmpty()
                && KAFKA_CONFIGS.equals(labels.get(KAFKA_LABEL))
                && labels.entrySet().stream()
                        .anyMatch(label -> label.getKey().startsWith("consumer.")
                                && !label.getValue().isEmpty());
    }
}
