package io.weirlog.client;

import java.time.Duration;

/// Settings of a queue. One that is not set has its default in [Queues#create], and stays as it is in [Queues#alter].
/// The broker validates them.
///
/// ```
/// QueueSettings.builder().maxAttempts(10).orderByKey(true).build();
/// ```
public final class QueueSettings {
    private final io.weirlog.v1.QueueSettings proto;

    private QueueSettings(io.weirlog.v1.QueueSettings proto) {
        this.proto = proto;
    }

    public static Builder builder() {
        return new Builder();
    }

    /// Wraps the contract's message, which also has the settings that only Kafka's share groups use.
    public static QueueSettings of(io.weirlog.v1.QueueSettings proto) {
        return new QueueSettings(proto);
    }

    /// Returns whether nothing is set.
    public boolean isEmpty() {
        return proto.equals(proto.getDefaultInstanceForType());
    }

    /// Returns the contract's message.
    public io.weirlog.v1.QueueSettings proto() {
        return proto;
    }

    /// Collects settings.
    public static final class Builder {
        private final io.weirlog.v1.QueueSettings.Builder proto = io.weirlog.v1.QueueSettings.newBuilder();

        private Builder() {}

        /// How long a job stays with a worker that does not extend its lease; default 30 s, at most 12 hours.
        public Builder lease(Duration lease) {
            proto.setLease(ToProto.duration(lease));
            return this;
        }

        /// Sets the number of failed deliveries after which a job is dead. The default is 300.
        public Builder maxAttempts(int attempts) {
            proto.setMaxAttempts(attempts);
            return this;
        }

        /// Sets the number of deliveries in a row that may end without a settlement before a job is dead. The default
        /// is 5. The least limit is 2, and 0 removes it.
        public Builder maxCrashes(int crashes) {
            proto.setMaxCrashes(crashes);
            return this;
        }

        /// The wait after the first failed attempt; default 1 s. It doubles with each further one. See [#jitter].
        public Builder backoff(Duration wait) {
            proto.setBackoff(ToProto.duration(wait));
            return this;
        }

        /// Sets the longest wait between attempts. The default is 1 minute.
        public Builder maxBackoff(Duration wait) {
            proto.setMaxBackoff(ToProto.duration(wait));
            return this;
        }

        /// Whether each wait is shortened at random by up to a half, so that retries spread out; default true.
        public Builder jitter(boolean jitter) {
            proto.setJitter(jitter);
            return this;
        }

        /// Sets the number of started, unfinished jobs at which the queue stops handing out new ones. The default is
        /// 100,000.
        public Builder maxOpenJobs(int jobs) {
            proto.setMaxOpenJobs(jobs);
            return this;
        }

        /// Whether a job waits for earlier ones with the same key and topic; default false.
        public Builder orderByKey(boolean ordered) {
            proto.setOrderByKey(ordered);
            return this;
        }

        /// The topic that receives dead jobs; default: the queue's name with `.dead`. With the empty name, dead
        /// jobs are only counted.
        public Builder deadTopic(String topic) {
            proto.setDeadTopic(topic);
            return this;
        }

        /// Whether retention by time and compaction stop at the queue's oldest unfinished job; default true. A hold
        /// needs the right to alter or create the topic.
        public Builder hold(boolean holds) {
            proto.setHold(holds);
            return this;
        }

        /// Sets where the queue begins in a topic that is added: earliest (default), latest, or a time.
        public Builder start(StartAt start) {
            proto.setStart(ToProto.start(start));
            return this;
        }

        public QueueSettings build() {
            return new QueueSettings(proto.build());
        }
    }
}
