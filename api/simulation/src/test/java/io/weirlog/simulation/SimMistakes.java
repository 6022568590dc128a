package io.weirlog.simulation;

import static io.weirlog.simulation.MistakePlan.Trait.ARCHIVED;
import static io.weirlog.simulation.MistakePlan.Trait.COMPACTED;
import static io.weirlog.simulation.MistakePlan.Trait.ERASURE;
import static io.weirlog.simulation.MistakePlan.Trait.RETAINING;
import static io.weirlog.simulation.MistakePlan.Trait.SWITCHED;
import static io.weirlog.simulation.MistakePlan.Trait.TRANSACTIONS;

import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.server.Uuids;
import io.weirlog.simulation.MistakePlan.Route;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.DeleteRecordsRequest;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.EmptyTrashRequest;
import io.weirlog.v1.TrashServiceGrpc;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// Makes one mistake on a topic that has a writer and readers ([Workload#MISTAKES]). [SimRestorer] undoes it from the
/// trash, and [UndoOracle] judges both.
///
/// Rights, delayed jobs, dead letters and topics with several partitions are left out.
final class SimMistakes implements Activity {
    /// They fill several segments.
    private static final int RECORDS_BEFORE_MISTAKE = 14;

    private static final int WRITES_AFTER_MISTAKE = 6;
    /// Retention and the cleaner each run at least twice in this time.
    private static final long UPKEEP_MICROS = 2_500_000;

    private final ClusterSim cluster;
    private final MistakeScene scene;
    private final MistakePlan plan;
    private final SimCaller caller;
    private final SimLedger ledger;
    private final UndoOracle oracle;
    private final SimRestorer restorer;

    private Optional<String> stage;
    private boolean hasStruck;
    private boolean hasDeleted;
    private int writers;

    SimMistakes(ClusterSim cluster, MistakePlan plan) {
        this.cluster = cluster;
        this.plan = plan;
        this.stage = Optional.of(plan + " is not made yet");
        this.scene = MistakeScene.of(cluster, plan);
        this.caller = scene.caller();
        this.ledger = scene.ledger();
        this.oracle = new UndoOracle(scene);
        this.restorer = new SimRestorer(scene, oracle, () -> writers == 0);
    }

    @Override
    public void setUp() {
        scene.internalTopics().stream()
                .filter(topic -> scene.image().topic(topic.name()).isEmpty())
                .forEach(topic -> topic.create(1, 3, Map.of()));
        var configs = new HashMap<>(plan.has(SWITCHED) ? Map.of() : protection());
        configs.put(TopicConfigs.MIN_CLEANABLE_DIRTY_RATIO, "0.1");
        configs.put(TopicConfigs.REMOTE_STORAGE_ENABLE, Boolean.toString(plan.has(ARCHIVED)));
        if (plan.route() == Route.SHORT_FROM_START || plan.route() == Route.LIFTED_PROTECTION) {
            configs.put(TopicConfigs.RETENTION_MS, "30");
        }
        ledger.create(configs);
        if (plan.hasNeighbour()) {
            scene.neighbour().create(Map.of());
        }
    }

    private Map<String, String> protection() {
        var configs = new HashMap<String, String>();
        if (plan.has(COMPACTED)) {
            var isEnough = plan.route() == Route.DELETED_TOPIC || plan.route() == Route.LIFTED_PROTECTION;
            configs.put(TopicConfigs.CLEANUP_POLICY, isEnough ? "compact" : "compact,delete");
        }
        if (plan.has(RETAINING)) {
            configs.put(TopicConfigs.RETENTION_QUEUE, SimLedgerQueue.NAME);
        }
        return configs;
    }

    @Override
    public Stream<TopicPartition> partitions() {
        return plan.route().deletesTopic() ? Stream.empty() : Stream.of(ledger.id);
    }

    @Override
    public void start() {
        cluster.clients.spawn(this::operate);
        cluster.clients.spawn(() -> {
            for (; stage.isPresent() && scene.exists(); caller.pause(400_000)) {
                scene.group().step();
            }
        });
    }

    private void operate() {
        var mistakeMicros = caller.random().nextLong(cluster.plan.calmMicros() / 2);
        if (plan.hasQueue()) {
            // A hold would keep these routes from the unfinished jobs, which the restore has to bring back.
            scene.queue().create(!plan.route().deletesByAge());
            cluster.clients.spawn(this::work);
        }
        prepare();
        await("the queue runs no job", () -> !plan.hasQueue() || scene.queue().jobsRun() > 0 || isMistakenFromStart());
        cluster.clients.sleep(Math.max(0, mistakeMicros - cluster.world.nowMicros()));
        cluster.world.say(() -> "mistake: " + plan);
        stage = Optional.of(plan + " is refused");
        hasStruck = true;
        // The writers go on after a deletion of the topic, because a leader may learn of it late.
        for (var i = 0; i < (plan.has(TRANSACTIONS) ? 3 : 1); i++) {
            spawnWriter();
        }
        caller.pause(40_000);
        makeMistake();
        if (plan.isHarmless()) {
            cluster.clients.sleep(UPKEEP_MICROS);
            ClusterOracle.check(!oracle.lacksRecords(), "U1: lost: %s deletes records", plan);
            cluster.world.count("mistake harmless: " + plan.route());
            hasDeleted = true;
        } else {
            await(plan.route() + " deletes nothing", this::hasDeletedRecords);
            hasDeleted = true;
            stage = Optional.of("the restore has not begun");
            restorer.undo(why -> stage = Optional.of("after " + plan + ", " + why));
        }
        stage = Optional.empty();
    }

    /// Fills the topic and protects it. The neighbour gets an older entry in the trash.
    private void prepare() {
        while (ledger.acknowledged.size() < RECORDS_BEFORE_MISTAKE) {
            var before = ledger.acknowledged.size();
            write();
            if (plan.hasNeighbour() && !plan.has(TRANSACTIONS)) {
                scene.neighbour().write(cluster.clients.wallMillis());
            }
            caller.pause(ledger.acknowledged.size() > before ? 5_000 : 100_000);
        }
        if (plan.has(SWITCHED) && !protection().isEmpty()) {
            alter(protection());
        }
        if (plan.hasNeighbour()) {
            // The oracle must have seen the transactions whose records are deleted here.
            caller.insist(() -> scene.neighbour()
                    .read(scene.neighbour().topic)
                    .filter(served -> deleteRecords(scene.neighbour(), served.end()))
                    .isPresent());
        }
        if (plan.has(ERASURE)) {
            erase();
        }
    }

    /// Only a run without faults erases everything, because a late request would erase the mistake too.
    private void erase() {
        var request = EmptyTrashRequest.newBuilder();
        if (cluster.plan.ingredients().stream().noneMatch(each -> each instanceof Fault || each instanceof Operation)
                && !isMistakenFromStart()
                && plan.route() != Route.FINISHED_JOBS) {
            request.setAll(true);
        } else {
            request.setTopic(scene.neighbour().topic.name());
        }
        caller.insist(() -> caller.call(TrashServiceGrpc.getEmptyTrashMethod(), request.build())
                .isPresent());
        cluster.clients.sleep(request.getAll() ? UPKEEP_MICROS : 0);
    }

    private boolean isMistakenFromStart() {
        return plan.route() == Route.SHORT_FROM_START || plan.route() == Route.TIMES_IN_SECONDS;
    }

    private void spawnWriter() {
        writers++;
        cluster.clients.spawn(() -> {
            for (var i = 0; i < WRITES_AFTER_MISTAKE / (plan.has(TRANSACTIONS) ? 2 : 1); i++) {
                caller.pause(plan.route().deletesTopic() ? 15_000 : 200_000);
                write();
            }
            writers--;
        });
    }

    private void write() {
        var now = cluster.clients.wallMillis();
        scene.write(plan.route() == Route.TIMES_IN_SECONDS && !hasStruck ? now / 1_000 : now);
    }

    /// The worker leaves half of the jobs for the mistake.
    private void work() {
        while (stage.isPresent()) {
            var mayWork = hasDeleted
                    || plan.route() == Route.FINISHED_JOBS
                    || scene.queue().jobsRun() < Math.min(ledger.acknowledged.size(), RECORDS_BEFORE_MISTAKE) / 2;
            if (!mayWork || !scene.queue().step()) {
                caller.pause(100_000);
            }
        }
    }

    private void makeMistake() {
        switch (plan.route()) {
            case DELETED_TOPIC -> deleteTopic();
            case DELETED_RECORDS -> purge();
            case PURGE_AND_DELETION -> {
                purge();
                hasDeleted = true;
                caller.pause(500_000);
                deleteTopic();
            }
            case LOWERED_TIME -> alter(Map.of(TopicConfigs.RETENTION_MS, "30"));
            case LOWERED_SIZE -> alter(Map.of(TopicConfigs.RETENTION_BYTES, "1"));
            case LIFTED_PROTECTION ->
                alter(Map.of(TopicConfigs.CLEANUP_POLICY, "delete", TopicConfigs.RETENTION_QUEUE, ""));
            case SEEK -> {
                var last = Collections.max(ledger.acknowledged.keySet());
                caller.insist(() -> scene.queue().seekToEndBeyond(last));
            }
            case FINISHED_JOBS ->
                await(
                        "the queue does not finish its jobs",
                        () -> writers == 0 && oracle.unrunJobs().isEmpty());
            case SHORT_FROM_START, TIMES_IN_SECONDS -> {}
        }
    }

    /// A deletion with too few replicas in sync is undone if one of the others leads next.
    private boolean hasDeletedRecords() {
        if (oracle.lacksRecords()) {
            return true;
        }
        if (plan.route() == Route.DELETED_RECORDS) {
            purge();
        }
        return false;
    }

    private void purge() {
        var offsets = List.copyOf(ledger.acknowledged.keySet());
        var last = offsets.get(caller.random().nextInt(offsets.size() * 3 / 4, offsets.size()));
        await("the purge deletes nothing", () -> deleteRecords(ledger, last + 1) && oracle.lacksRecords());
    }

    private boolean deleteRecords(SimLedger from, long before) {
        var request = DeleteRecordsRequest.newBuilder();
        request.addPartitionsBuilder().setTopic(from.topic.name()).setOffset(before);
        request.getPartitionsBuilder(0).setTopicId(Uuids.bytes(from.topic.id()));
        return caller.call(AdminServiceGrpc.getDeleteRecordsMethod(), request.build())
                .filter(response -> !response.getResults(0).hasProblem())
                .isPresent();
    }

    private void deleteTopic() {
        var request = DeleteTopicRequest.newBuilder()
                .setName(ledger.topic.name())
                .setTopicId(Uuids.bytes(ledger.topic.id()))
                .build();
        caller.insist(() -> {
            caller.call(AdminServiceGrpc.getDeleteTopicMethod(), request);
            return !scene.exists();
        });
    }

    private void alter(Map<String, String> configs) {
        var request = AlterTopicRequest.newBuilder()
                .setName(ledger.topic.name())
                .putAllSetConfigs(configs)
                .setRequestId(caller.newRequestId())
                .build();
        caller.insist(() ->
                caller.call(AdminServiceGrpc.getAlterTopicMethod(), request).isPresent());
    }

    private void await(String otherwise, BooleanSupplier condition) {
        stage = Optional.of("in " + plan + ", " + otherwise);
        caller.insist(condition);
    }

    @Override
    public Optional<String> unrest() {
        return stage.or(() -> Stream.concat(scene.internalTopics().stream(), scene.topics())
                .flatMap(topic -> topic.unrest().stream())
                .findFirst());
    }

    @Override
    public void check() {
        oracle.checkAtRest();
    }
}
