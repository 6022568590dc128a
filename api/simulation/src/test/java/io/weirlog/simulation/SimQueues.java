package io.weirlog.simulation;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.delay.FewerSteps;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.delay.DelayedTopic;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.DescribeQueueRequest;
import io.weirlog.v1.PutRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;

/// Creates a work queue, puts jobs into it now or with a delay, and lets [SimWorker]s work until it is empty.
final class SimQueues implements Activity {
    /// The queue, and the topic of its jobs.
    static final String NAME = "jobs";
    /// Gets the dead letters and the workers' results. One topic for both keeps runs cheap.
    static final String OUTCOMES = "outcomes";

    static final int ATTEMPTS_MAX = 3;
    static final int LEASE_MILLIS = 600;
    private static final int WORKERS = 3;
    private static final int LATE_TAKES_MAX = 60;

    private final ClusterSim cluster;
    private final Random random;
    private final SimQueueCalls calls;
    private final boolean ordered;
    private final QueueOracle oracle;
    private final List<SimInternalTopic> topics = new ArrayList<>();
    private Optional<String> unfinished = Optional.of("the queue cannot be created");
    private int auditedJobs;
    private int threads;
    private boolean stopped;

    SimQueues(ClusterSim cluster) {
        this.cluster = cluster;
        this.random = cluster.world.random("queues");
        this.calls = new SimQueueCalls(cluster, random);
        this.ordered = random.nextBoolean();
        this.oracle = new QueueOracle(cluster, ordered);
    }

    @Override
    public int levelNeeded() {
        return Feature.QUEUES.since();
    }

    @Override
    public void setUp() {
        // A leader would refuse the timestamps of a broker whose clock has jumped.
        var kept = Map.of(
                TopicConfigs.CLEANUP_POLICY,
                "delete",
                TopicConfigs.RETENTION_MS,
                "-1",
                TopicConfigs.MESSAGE_TIMESTAMP_AFTER_MAX_MS,
                Long.toString(Long.MAX_VALUE));
        add(NAME).create(1, cluster.plan.replicas(), kept);
        add(OUTCOMES).create(1, cluster.plan.replicas(), kept);
        add(InternalTopics.QUEUES).create(1, 3, Map.of());
        add(InternalTopics.DELAYED).create(FewerSteps.COUNT, 3, DelayedTopic.FIXED_CONFIGS);
        topics.add(cluster.transactions.topic);
        if (!cluster.plan.transactions()) {
            cluster.transactions.topic.create(1, 3, Map.of());
        }
    }

    private SimInternalTopic add(String name) {
        topics.add(new SimInternalTopic(cluster, name, new TopicId(new UUID(17, topics.size()))));
        return topics.getLast();
    }

    @Override
    public Stream<TopicPartition> partitions() {
        return topics.stream().flatMap(SimInternalTopic::partitions);
    }

    @Override
    public void start() {
        spawn(() -> {
            create();
            unfinished = Optional.of("a put gets no answer");
            for (var i = 0; i < WORKERS; i++) {
                var worker = new SimWorker(cluster, calls, oracle);
                spawn(() -> {
                    while (goesOn()) {
                        worker.work();
                    }
                });
            }
            while (!stopped) {
                spawn(this::put);
                calls.pause(cluster.isCalm() || cluster.plan.isLong() ? 1_000 : 400);
            }
            cluster.clients.awaitNanos(() -> threads <= 1 + WORKERS, Long.MAX_VALUE);
            while (goesOn()) {
                calls.pause(1_000);
                unfinished = audit();
            }
        });
    }

    private void spawn(Runnable task) {
        threads++;
        cluster.clients.spawn(() -> {
            task.run();
            threads--;
        });
    }

    private boolean goesOn() {
        return unfinished.isPresent() && !(stopped && isLeftWithoutReplicas());
    }

    private boolean isLeftWithoutReplicas() {
        return partitions().anyMatch(cluster::isLeftWithoutReplicas);
    }

    private void create() {
        var request = CreateQueueRequest.newBuilder().setQueue(NAME).setRequestId(calls.newRequestId());
        request.getSettingsBuilder()
                .setLease(Durations.fromMillis(LEASE_MILLIS))
                .setMaxAttempts(ATTEMPTS_MAX)
                .setBackoff(Durations.fromMillis(50))
                .setMaxOpenJobs(random.nextInt(4) == 0 ? 4 : 1_000)
                .setOrderByKey(ordered)
                .setDeadTopic(OUTCOMES);
        while (goesOn()
                && calls.attempt(1, () -> calls.queues().createQueue(request.build()))
                        .isEmpty()) {}
    }

    /// Only a request with an id is repeated, so no job may arrive twice.
    private void put() {
        var request = PutRequest.newBuilder().setTopic(NAME);
        var delayMillis = random.nextBoolean() ? 1 + random.nextInt(2_500) : 0;
        var dueMillis = cluster.clients.wallMillis() + delayMillis;
        // A broker whose clock is days ahead would add a delay to its own time.
        if (delayMillis > 0 && (cluster.plan.has(Fault.CLOCK_STEP) || random.nextBoolean())) {
            request.setDueTime(Timestamps.fromMillis(dueMillis));
        } else if (delayMillis > 0) {
            request.setDelay(Durations.fromMillis(delayMillis));
        }
        if (random.nextBoolean()) {
            request.setRequestId(calls.newRequestId());
        }
        var jobs = Stream.generate(() -> oracle.newJob(dueMillis))
                .limit(1 + random.nextInt(3))
                .toList();
        jobs.forEach(job -> request.addRecordsBuilder()
                .setKey(ByteString.copyFromUtf8("key " + random.nextInt(4)))
                .setValue(job));
        calls.attempt(request.hasRequestId() ? 4 : 1, () -> calls.queues().put(request.build()))
                .ifPresent(_ -> {
                    cluster.world.count(delayMillis > 0 ? "queue: put with a delay" : "queue: put");
                    jobs.forEach(oracle::acknowledged);
                });
    }

    /// A mover whose clock stays behind would rightly hold its jobs for days.
    @Override
    public void calm() {
        cluster.nodes().forEach(node -> node.stepClock(cluster.clients.wallMillis() - node.wallMillis()));
    }

    @Override
    public void stop() {
        stopped = true;
    }

    /// Returns why the queue is not empty yet.
    private Optional<String> audit() {
        var request = DescribeQueueRequest.newBuilder().setQueue(NAME).build();
        var figures = calls.attempt(
                1, () -> calls.queues().describeQueue(request).getSummary().getFigures());
        var jobs = calls.read(NAME);
        var outcomes = calls.read(OUTCOMES);
        jobs.ifPresent(read -> auditedJobs = read.size());
        return figures.isEmpty() || jobs.isEmpty() || outcomes.isEmpty()
                ? Optional.of("the queue or its topics cannot be read to their end")
                : oracle.audit(figures.get(), jobs.get(), outcomes.get());
    }

    @Override
    public Optional<String> unrest() {
        return topics.stream()
                .flatMap(topic -> topic.unrest().stream())
                .findFirst()
                .or(() -> threads == 0 ? Optional.empty() : Optional.of(unfinished.orElse("a worker has not ended")));
    }

    /// Movers postpone their jobs for as long as a partition has no leader.
    @Override
    public boolean retriesForEver() {
        return isLeftWithoutReplicas();
    }

    /// A mover may have repeated itself since the workers ended.
    @Override
    public void check() {
        if (isLeftWithoutReplicas()) {
            cluster.world.count("queue: left without replicas");
        } else {
            int known = auditedJobs;
            var left = audit();
            // The count of delayed jobs can miss one that moves between two steps. If its put got no answer either, it
            // arrives after the workers have ended. The audit has checked that such a job is new.
            var worker = new SimWorker(cluster, calls, oracle);
            for (int takes = 0; auditedJobs > known && left.isPresent() && takes < LATE_TAKES_MAX; takes++) {
                worker.work();
                left = audit();
            }
            ClusterOracle.check(left.isEmpty(), "Q3: at rest, %s", left.orElse(""));
        }
    }
}
