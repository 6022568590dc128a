package io.weirlog.simulation;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.delay.FewerSteps;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.delay.DelayedTopic;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.PutRequest;
import io.weirlog.v1.QueuePartition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Creates a work queue, puts jobs into it now or with a delay, and lets [SimWorker]s work until it is empty. A
/// [SimQueueOperator] intervenes meanwhile.
///
/// Rights, quotas, priorities, share consumers, and the loss of letters or of a queue's state are left out. So is a
/// deletion before the queue's first read.
final class SimQueues implements Activity {
    /// The queue, and the topic of its jobs.
    static final String NAME = "jobs";
    /// Gets the dead letters and the workers' results. One topic for both keeps runs cheap.
    static final String OUTCOMES = "outcomes";

    static final int ATTEMPTS_MAX = 3;
    static final int LEASE_MILLIS = 600;
    private static final long TOPIC_IDS = 17;
    private static final int WORKERS = 3;
    private static final int FIRST_PUTS = 4;
    private static final int LATE_TAKES_MAX = 60;

    final QueueOracle oracle;
    private final ClusterSim cluster;
    private final Random random;
    private final SimQueueCalls calls;
    private final QueuePlan plan;
    private final SimQueueOperator operator;
    private final Optional<SimMainTopicQueue> second;
    private final List<SimInternalTopic> topics = new ArrayList<>();
    private final Deque<ByteString> tickets = new ArrayDeque<>();
    private Optional<String> unfinished = Optional.of("the queue cannot be created");
    private int threads;
    private boolean stopped;
    private boolean isCreated;

    SimQueues(ClusterSim cluster) {
        this.cluster = cluster;
        this.random = cluster.world.random("queues");
        this.calls = new SimQueueCalls(cluster, random);
        this.plan = QueuePlan.of(cluster.plan, random);
        this.oracle = new QueueOracle(cluster, plan);
        this.operator = new SimQueueOperator(calls, oracle);
        this.second = Optional.of(new SimMainTopicQueue(calls))
                .filter(_ -> !plan.compacted() && (cluster.plan.unclean() || cluster.plan.has(Workload.ARCHIVE)));
    }

    @Override
    public void setUp() {
        topics.add(topic(cluster, NAME));
        topics.getLast().create(1, cluster.plan.replicas(), plan.jobConfigs());
        topics.add(topic(cluster, OUTCOMES));
        topics.getLast().create(1, cluster.plan.replicas(), plan.outcomeConfigs());
        topics.addAll(createInternalTopics(cluster, 3, 2));
    }

    /// Brokers would create these with many more partitions.
    static List<SimInternalTopic> createInternalTopics(ClusterSim cluster, int replicas, int inSyncMin) {
        var queues = topic(cluster, InternalTopics.QUEUES);
        var delayed = topic(cluster, InternalTopics.DELAYED);
        var configs = new HashMap<>(Map.of(TopicConfigs.MIN_INSYNC_REPLICAS, Integer.toString(inSyncMin)));
        queues.create(1, replicas, configs);
        if (!cluster.plan.transactions()) {
            cluster.transactions.topic.create(1, replicas, configs);
        }
        configs.putAll(DelayedTopic.FIXED_CONFIGS);
        delayed.create(FewerSteps.COUNT, replicas, configs);
        return List.of(queues, delayed, cluster.transactions.topic);
    }

    static SimInternalTopic topic(ClusterSim cluster, String name) {
        return new SimInternalTopic(cluster, name, idOf(name));
    }

    private static TopicId idOf(String topic) {
        return new TopicId(new UUID(TOPIC_IDS, topic.hashCode()));
    }

    /// Whether the partition has jobs or their outcomes.
    static boolean owns(TopicPartition id) {
        return id.topicId().equals(idOf(NAME)) || id.topicId().equals(idOf(OUTCOMES));
    }

    @Override
    public Stream<TopicPartition> partitions() {
        return topics.stream().flatMap(SimInternalTopic::partitions);
    }

    @Override
    public void start() {
        second.ifPresent(queue -> cluster.clients.spawn(() -> queue.workWhile(this::goesOn)));
        spawn(() -> {
            var request = creation();
            while (goesOn() && !isCreated) {
                isCreated = calls.create(request);
            }
            unfinished = Optional.of("a put gets no answer");
            for (var i = 0; i < WORKERS; i++) {
                var worker = new SimWorker(cluster, calls, oracle, () -> stopped);
                spawn(() -> {
                    while (goesOn()) {
                        worker.work();
                    }
                });
            }
            IntStream.range(0, FIRST_PUTS).forEach(_ -> spawn(this::put));
            while (!stopped) {
                spawn(this::put);
                spawn(operator::visit);
                calls.pause(cluster.isCalm() || cluster.plan.isLong() ? 1_000 : 600);
            }
            cluster.clients.awaitNanos(() -> threads <= 1 + WORKERS, Long.MAX_VALUE);
            while (goesOn()) {
                calls.pause(500);
                unfinished = audit().or(() -> second.flatMap(SimMainTopicQueue::unrest));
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
        return partitions().anyMatch(cluster::isLeftWithoutReplicas) || !(isCreated || calls.canCreate(NAME));
    }

    CreateQueueRequest creation() {
        var request = CreateQueueRequest.newBuilder().setQueue(NAME).setRequestId(calls.newRequestId());
        request.getSettingsBuilder()
                .setLease(Durations.fromMillis(LEASE_MILLIS))
                .setMaxAttempts(ATTEMPTS_MAX)
                .setBackoff(Durations.fromMillis(50))
                .setMaxOpenJobs(plan.openMax())
                .setOrderByKey(plan.ordered())
                .setHold(plan.holds())
                .setDeadTopic(OUTCOMES);
        return request.build();
    }

    /// Only a request with an id is repeated, so no job may arrive twice.
    private void put() {
        var request = PutRequest.newBuilder().setTopic(NAME);
        var delayMillis = random.nextInt(3) == 0 ? 1 + random.nextInt(2_500) : 0;
        var dueMillis = cluster.clients.wallMillis() + delayMillis;
        // If most clocks are days ahead, a broker adds a delay to their time.
        if (delayMillis > 0 && (cluster.plan.has(Fault.CLOCK_STEP) || random.nextBoolean())) {
            request.setDueTime(Timestamps.fromMillis(dueMillis));
        } else if (delayMillis > 0) {
            request.setDelay(Durations.fromMillis(delayMillis));
        }
        if (random.nextBoolean()) {
            request.setRequestId(calls.newRequestId());
        }
        var jobs = Stream.generate(() -> oracle.newJob(dueMillis, random.nextInt(4) > 0))
                .limit(1 + random.nextInt(4))
                .toList();
        jobs.forEach(job -> request.addRecordsBuilder()
                .setKey(ByteString.copyFromUtf8(job.sharesKey ? "key " + random.nextInt(plan.keys()) : job.name))
                .setValue(ByteString.copyFromUtf8(job.name)));
        if (request.hasRequestId() && delayMillis == 0) {
            request.setTicket(Objects.requireNonNullElse(tickets.poll(), ByteString.EMPTY));
        }
        calls.attempt(request.hasRequestId() ? 4 : 1, () -> {
                    var attempt = request.build();
                    request.setInDoubt(!request.getTicket().isEmpty());
                    return calls.queues().put(attempt);
                })
                .filter(answer -> !answer.getTicketRefused())
                .ifPresent(answer -> {
                    if (!answer.getTicket().isEmpty()) {
                        tickets.add(answer.getTicket());
                    }
                    cluster.world.count(delayMillis > 0 ? "queue: put with a delay" : "queue: put");
                    jobs.forEach(job -> oracle.acknowledged(job, delayMillis > 0));
                });
    }

    /// Most clocks must be right again, or the movers would hold their jobs for days. One wrong clock holds up no job.
    @Override
    public void calm() {
        cluster.nodes().forEach(node -> node.stepClock(cluster.clients.wallMillis() - node.wallMillis()));
        if (cluster.plan.has(Fault.CLOCK_STEP)) {
            cluster.node(1 + random.nextInt(cluster.plan.nodes()))
                    .stepClock(TimeUnit.DAYS.toMillis(random.nextBoolean() ? 11 : -11));
        }
    }

    @Override
    public void stop() {
        stopped = true;
    }

    /// Returns why the queue is not empty yet.
    private Optional<String> audit() {
        var queue = calls.describe().orElseGet(DescribeQueueResponse::getDefaultInstance);
        var figures = queue.getSummary().getFigures();
        operator.unblock(queue.getSummary());
        if (!QueueAudit.isEmpty(figures)) {
            return Optional.of("the queue has " + QueueAudit.text(queue));
        }
        var jobs = calls.read(NAME);
        var outcomes = calls.read(OUTCOMES);
        if (jobs.isEmpty() || outcomes.isEmpty()) {
            return Optional.of("the queue's topics cannot be read to their end");
        }
        if (plan.expires() && !plan.deletes() && jobs.get().keySet().stream().noneMatch(place -> place.offset() == 0)) {
            cluster.world.count("queue: finished jobs expired");
        }
        var offsets = queue.getPartitionsList().stream()
                .filter(one -> !one.getOfDeadTopic())
                .mapToLong(QueuePartition::getEndOffset)
                .sum();
        figures.getGoneBy()
                .getAllFields()
                .keySet()
                .forEach(cause -> cluster.world.count("queue: gone by " + cause.getName()));
        return new QueueAudit(oracle, figures).objection(jobs.get(), outcomes.get(), offsets);
    }

    @Override
    public Optional<String> unrest() {
        return topics.stream()
                .flatMap(topic -> topic.unrest().stream())
                .findFirst()
                .or(() -> threads == 0 ? Optional.empty() : Optional.of(unfinished.orElse("a worker has not ended")));
    }

    @Override
    public boolean holdsForEver() {
        return second.isPresent() && isLeftWithoutReplicas();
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
            var left = audit();
            // The count of delayed jobs can miss one that moves between two steps. If its put got no answer either, it
            // arrives after the workers have ended. The oracle checks that such a job is new.
            var worker = new SimWorker(cluster, calls, oracle, () -> true);
            for (int takes = 0; left.isPresent() && takes < LATE_TAKES_MAX; takes++) {
                worker.work();
                left = audit();
            }
            ClusterOracle.check(left.isEmpty(), "Q3: at rest, %s", left.orElse(""));
        }
    }
}
