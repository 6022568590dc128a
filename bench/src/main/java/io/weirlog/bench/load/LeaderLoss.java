package io.weirlog.bench.load;

import io.weirlog.bench.cluster.Polling;
import io.weirlog.bench.load.Contender.Writing;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Kills or pauses a partition's leader under load, and measures the gap in acknowledgements.
final class LeaderLoss {
    private static final String TOPIC = "failover";
    private static final int REPLICAS = 3;
    private static final int RECORDS_PER_SECOND = 1_000;
    private static final int VALUE_BYTES = 1024;
    private static final long BEFORE_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long STEP_SECONDS_MAX = 120;
    private static final long LOOK_AGAIN_MILLIS = 20;

    private final Contender contender;
    private final Writing writing;

    LeaderLoss(Contender contender, Writing writing) throws Exception {
        this.contender = contender;
        this.writing = writing;
        contender.createTopic(TOPIC, 1, REPLICAS);
        awaitInSync();
    }

    /// Kills the leader with SIGKILL, and restarts it before returning.
    ///
    /// @return the longest time without an acknowledgement, in milliseconds
    double kill() throws Exception {
        int node = contender.leader(TOPIC, 0).orElseThrow();
        double gap = measure(() -> contender.nodes().process(node).kill());
        contender.nodes().start(node);
        awaitInSync();
        return gap;
    }

    /// Pauses the leader with SIGSTOP, and resumes it before returning.
    ///
    /// @return the longest time without an acknowledgement, in milliseconds
    double pause() throws Exception {
        int node = contender.leader(TOPIC, 0).orElseThrow();
        double gap = measure(() -> contender.nodes().process(node).pause());
        contender.nodes().process(node).resume();
        awaitInSync();
        return gap;
    }

    @FunctionalInterface
    private interface Fault {
        void strike() throws IOException, InterruptedException;
    }

    private double measure(Fault fault) throws Exception {
        var acks = new Acks();
        var struck = new CompletableFuture<Long>();
        var workload = new Workload(contender, TOPIC, VALUE_BYTES);
        var striking = Thread.ofVirtual().start(() -> {
            try {
                TimeUnit.NANOSECONDS.sleep(BEFORE_NANOS);
                var now = System.nanoTime();
                fault.strike();
                struck.complete(now);
            } catch (IOException | InterruptedException e) {
                struck.completeExceptionally(e);
            }
        });
        try (var writer = contender.writer(TOPIC, writing)) {
            var begun = System.nanoTime();
            var deadline = begun + TimeUnit.SECONDS.toNanos(STEP_SECONDS_MAX);
            for (var i = 0L; !acks.haveGoneOn(struck); i++) {
                var due = begun + i * TimeUnit.SECONDS.toNanos(1) / RECORDS_PER_SECOND;
                Workload.awaitNanos(due);
                if (due > deadline) {
                    throw new IllegalStateException("no acknowledgement within " + STEP_SECONDS_MAX + " s");
                }
                writer.send(0, workload.value(i), acks.of(due));
            }
            striking.join();
            return acks.longestGapNanos() / 1e6;
        }
    }

    private void awaitInSync() throws Exception {
        new Polling(STEP_SECONDS_MAX, LOOK_AGAIN_MILLIS)
                .until("the replicas are in sync", () -> contender.isInSync(TOPIC));
    }

    /// Tracks acknowledgement times. It ignores the first second, in which the client connects.
    private static final class Acks {
        private static final long FIRST_NANOS = TimeUnit.SECONDS.toNanos(1);

        private final long begunNanos = System.nanoTime();
        private long lastNanos;
        private long longestGapNanos;
        private long latestDueNanos = Long.MIN_VALUE;

        Outcome of(long dueNanos) {
            return new Outcome() {
                @Override
                void acknowledged() {
                    add(dueNanos);
                }

                @Override
                void failed(Exception failure) {
                    // An in-flight record may fail when the leader dies. It then counts as unacknowledged.
                }
            };
        }

        private synchronized void add(long dueNanos) {
            var now = System.nanoTime();
            if (now - begunNanos > FIRST_NANOS) {
                longestGapNanos = lastNanos == 0 ? 0 : Math.max(longestGapNanos, now - lastNanos);
                lastNanos = now;
            }
            latestDueNanos = Math.max(latestDueNanos, dueNanos);
        }

        /// Returns whether a record scheduled at least `AFTER_NANOS` after the fault was acknowledged.
        synchronized boolean haveGoneOn(CompletableFuture<Long> struck) {
            return struck.isDone() && latestDueNanos > struck.join() + AFTER_NANOS;
        }

        synchronized long longestGapNanos() {
            return longestGapNanos;
        }
    }
}
