package io.weirlog.client;

import java.time.Duration;

/// How a [Worker] takes jobs.
///
/// ```
/// WorkerOptions.builder("mail").concurrency(8).build();
/// ```
public final class WorkerOptions {
    /// The most jobs that a broker leases to one stream.
    private static final int JOBS_MAX = 10_000;

    private final String queue;
    private final int concurrency;
    private final int prefetch;
    private final boolean hasPrefetch;
    private final Duration maxHold;

    private WorkerOptions(Builder builder) {
        queue = builder.queue;
        concurrency = builder.concurrency;
        prefetch = builder.prefetch;
        hasPrefetch = builder.hasPrefetch;
        maxHold = builder.maxHold;
    }

    public static Builder builder(String queue) {
        return new Builder(queue);
    }

    public String queue() {
        return queue;
    }

    /// How many jobs run at the same time, each on its own thread; default 1.
    public int concurrency() {
        return concurrency;
    }

    /// How many further jobs are leased ahead, so that short jobs need not wait for the broker. No other worker can
    /// take them, and they pause at 32 MiB. The worker releases them once one has waited for a tenth of [#maxHold].
    ///
    /// If it is not set, this method returns 0, and the broker chooses: it leases ahead as many jobs as the worker
    /// finishes in about 20 ms. The worker releases those once one has waited for 100 ms.
    public int prefetch() {
        return prefetch;
    }

    boolean hasPrefetch() {
        return hasPrefetch;
    }

    /// How long after its delivery the lease of a job is still extended; default 1 hour, at most 12. Then the job
    /// counts as hanging and goes to another worker, and this worker logs a warning.
    public Duration maxHold() {
        return maxHold;
    }

    /// Collects options.
    public static final class Builder {
        private final String queue;
        private int concurrency = 1;
        private int prefetch;
        private boolean hasPrefetch;
        private Duration maxHold = Duration.ofHours(1);

        private Builder(String queue) {
            this.queue = queue;
        }

        public Builder concurrency(int jobs) {
            this.concurrency = (int) Checks.atLeast("concurrency", jobs, 1);
            return this;
        }

        public Builder prefetch(int jobs) {
            this.prefetch = (int) Checks.atLeast("prefetch", jobs, 0);
            this.hasPrefetch = true;
            return this;
        }

        public Builder maxHold(Duration time) {
            this.maxHold = Checks.positive("maxHold", time);
            return this;
        }

        /// @throws IllegalArgumentException if concurrency and prefetch add up to more than 10,000
        public WorkerOptions build() {
            if (prefetch > JOBS_MAX - concurrency) {
                throw new IllegalArgumentException("concurrency and prefetch must add up to at most " + JOBS_MAX
                        + ", they are " + concurrency + " and " + prefetch);
            }
            return new WorkerOptions(this);
        }
    }
}
