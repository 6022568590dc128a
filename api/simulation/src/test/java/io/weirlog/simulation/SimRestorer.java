package io.weirlog.simulation;

import static io.weirlog.simulation.MistakePlan.Trait.ABSENCE;
import static io.weirlog.simulation.MistakePlan.Trait.RENAMED;
import static io.weirlog.simulation.MistakePlan.Trait.SHORTAGE;
import static io.weirlog.simulation.MistakePlan.Trait.SMALL_DISKS;

import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.v1.ListTrashRequest;
import io.weirlog.v1.ListTrashResponse;
import io.weirlog.v1.RestoreState;
import io.weirlog.v1.RestoreTrashRequest;
import io.weirlog.v1.RestoredTopic;
import io.weirlog.v1.TrashEntry;
import io.weirlog.v1.TrashServiceGrpc;
import java.util.ArrayList;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// The operator who undoes the mistake of a [MistakeScene]. The operator repeats the restore until each record is back,
/// adds room if a refusal asks for it, and accepts a loss only after an eviction. An entry that stays in the trash is
/// restored once more when all brokers are back, as the manual says.
final class SimRestorer {
    private static final long LOOK_MICROS = 250_000;
    /// A copy with wrong configs loses its records within this time.
    private static final long SETTLE_MICROS = 1_500_000;

    /// A restore leaves this much free. A disk with less must refuse it.
    private static final long MARGIN_BYTES = 256 << 10;

    private static final int COPIES_MAX = 12;

    private final MistakeScene scene;
    private final ClusterSim cluster;
    private final MistakePlan plan;
    private final SimCaller caller;
    private final UndoOracle oracle;
    private final BooleanSupplier haveWritersEnded;

    private Optional<RestoredTopic> uncheckedReport = Optional.empty();
    private boolean isReportWhole;
    private boolean hasRepeated;
    private boolean hasMargin;
    private boolean isOver;
    private long roomBytes;
    private long restoredMicros;

    SimRestorer(MistakeScene scene, UndoOracle oracle, BooleanSupplier haveWritersEnded) {
        this.scene = scene;
        this.cluster = scene.cluster();
        this.plan = scene.plan();
        this.caller = scene.caller();
        this.oracle = oracle;
        this.haveWritersEnded = haveWritersEnded;
    }

    /// Blocks until all is back, and the queue has run its jobs.
    ///
    /// @param stage is told why that is not so yet
    void undo(Consumer<String> stage) {
        if (plan.has(SHORTAGE)) {
            evict();
        }
        if (plan.has(SMALL_DISKS)) {
            var bytes = scene.ledger().bytesMaxFrom(0);
            roomBytes = caller.random().nextLong(bytes / 10, bytes);
            leaveRoom(caller.random().nextBoolean());
        }
        if (plan.has(ABSENCE)) {
            sendBrokerAway();
        }
        oracle.beforeRestore();
        watch();
        for (var why = step(); why.isPresent(); why = step()) {
            stage.accept(why.get());
            caller.pause(400_000);
        }
        isOver = true;
        cluster.disks.enlarge();
        cluster.world.tookEffect(Workload.MISTAKES);
        cluster.world.count("mistake undone: " + plan.route());
        plan.traits().forEach(trait -> cluster.world.count("mistake undone with " + trait));
    }

    private void evict() {
        caller.insist(haveWritersEnded);
        cluster.disks.evictFirstSegment(scene.ledger().topic.id());
        cluster.clients.sleep(800_000);
        cluster.disks.enlarge();
        caller.insist(() -> oracle.missing()
                .filter(missing -> list().isPresent() && oracle.acceptEvictions(missing))
                .isPresent());
    }

    private void leaveRoom(boolean withMargin) {
        hasMargin = withMargin;
        cluster.world.say(() -> "room for a restore: " + roomBytes + (withMargin ? " and a margin" : ""));
        cluster.disks.shrink(roomBytes + (withMargin ? MARGIN_BYTES : 0), scene::copies);
    }

    private void sendBrokerAway() {
        var node = cluster.anyNode(caller.random());
        if (!cluster.isCalm() && !node.isAway()) {
            node.stayAway(true);
            node.kill();
            cluster.world.after(Math.min(2_000_000, cluster.plan.calmMicros() - cluster.world.nowMicros()), () -> {
                node.stayAway(false);
                if (!node.isRunning()) {
                    node.start();
                }
            });
        }
    }

    private void watch() {
        if (!isOver) {
            oracle.look();
            cluster.clients.after(LOOK_MICROS, this::watch);
        }
    }

    /// Restores if records are missing. Returns why the undo is not over.
    private Optional<String> step() {
        var isLast = haveWritersEnded.getAsBoolean();
        var copies = scene.copies();
        var missing = oracle.missing().orElse(null);
        if (missing == null) {
            return Optional.of(copies.isEmpty() ? restore(false) : "a topic or its group does not answer");
        }
        uncheckedReport.ifPresent(report -> oracle.checkReport(report, isReportWhole));
        uncheckedReport = Optional.empty();
        var listed = list();
        var entry = listed.flatMap(list -> list.getEntriesList().stream().findFirst());
        if (!scene.copies().equals(copies)) {
            return Optional.of("the copies change");
        }
        listed.ifPresent(_ -> oracle.checkEntry(missing, entry));
        var acceptsLoss =
                plan.has(SHORTAGE) && !entry.map(TrashEntry::getComplete).orElse(true);
        if (!missing.isEmpty() || copies.isEmpty() || copies.stream().anyMatch(RestoredTopics::isImporting)) {
            ClusterOracle.check(
                    copies.size() < COPIES_MAX,
                    "U1: %s: after %s, no restore brings back %s",
                    plan.has(MistakePlan.Trait.TRANSACTIONS) ? "torn transaction" : "lost",
                    plan,
                    missing);
            // Another restore brings no more while the same broker is away.
            return Optional.of(
                    listed.isEmpty() && copies.size() > 1 && copies.stream().noneMatch(RestoredTopics::isImporting)
                            ? "a broker is away"
                            : missing.size() + " records are not back: " + restore(acceptsLoss));
        }
        if (!oracle.unrunJobs().isEmpty()) {
            return Optional.of("U1: vanished job: the queue does not run " + oracle.unrunJobs());
        }
        if (listed.isPresent() && entry.isPresent() && !hasRepeated) {
            var outcome = restore(acceptsLoss);
            hasRepeated = scene.copies().size() > copies.size() || cluster.isCalm();
            cluster.world.count("trash: restore repeated");
            return Optional.of(outcome);
        }
        return isLast && listed.isPresent() && cluster.world.nowMicros() >= restoredMicros + SETTLE_MICROS
                ? Optional.empty()
                : Optional.of("a broker is away, or the clients are at work");
    }

    /// Returns empty unless all brokers have answered, and still run. They have then moved their deleted logs.
    private Optional<ListTrashResponse> list() {
        var lives = cluster.nodes().stream().map(SimNode::life).toList();
        var request = ListTrashRequest.newBuilder()
                .setRoutine(true)
                .setTopic(scene.ledger().topic.id().toString());
        return caller.call(TrashServiceGrpc.getListTrashMethod(), request.build())
                .filter(list -> list.getAbsentBrokersCount() == 0)
                .filter(_ ->
                        lives.equals(cluster.nodes().stream().map(SimNode::life).toList()));
    }

    /// During the faults, an impatient operator may leave the restore half done. Returns its last answer.
    private String restore(boolean acceptsLoss) {
        var copies = scene.copies();
        var wantsRoutine = plan.route() == MistakePlan.Route.SEEK || plan.route() == MistakePlan.Route.FINISHED_JOBS;
        var request = RestoreTrashRequest.newBuilder()
                .setTopic(scene.ledger().topic.id().toString())
                .setRoutine(wantsRoutine || caller.random().nextBoolean())
                .setAcceptLoss(acceptsLoss);
        if (plan.has(RENAMED) && copies.stream().allMatch(RestoredTopics::isImporting)) {
            request.setNewName(MistakeScene.NAME + "-renamed");
        }
        var reports = new ArrayList<RestoredTopic>();
        var notes = new ArrayList<String>();
        var call = new SimStream<>(
                caller.channel(), TrashServiceGrpc.getRestoreTrashMethod(), request.build(), response -> {
                    if (response.hasTopic()) {
                        reports.add(response.getTopic());
                    } else if (response.hasNote()) {
                        notes.add(response.getNote());
                    }
                });
        cluster.clients.awaitNanos(
                () -> !call.isOpen(),
                cluster.isCalm() ? 10_000_000_000L : caller.random().nextLong(1_500_000_000L));
        var outcome = (reports + " " + notes + " " + call.outcome()).replace('\n', ' ');
        call.cancel();
        cluster.world.say(() -> "restore from the trash: " + outcome);
        restoredMicros = cluster.world.nowMicros();
        oracle.look();
        oracle.noted(notes, !reports.isEmpty() || scene.copies().isEmpty());
        reports.forEach(report -> answered(report, copies.isEmpty()));
        return outcome;
    }

    private void answered(RestoredTopic report, boolean isFirst) {
        cluster.world.count("trash: " + report.getState());
        if (report.getState() == RestoreState.RESTORE_STATE_RESTORED) {
            cluster.world.count(cluster.isCalm() ? "trash: restored after the faults" : "trash: restored among faults");
            uncheckedReport = Optional.of(report);
            isReportWhole = isFirst;
            if (plan.has(SMALL_DISKS)
                    && isFirst
                    && roomBytes < report.getPartitions(0).getSizeBytes()) {
                cluster.world.count("trash: restored with less room than its size");
            }
        } else if (plan.has(SMALL_DISKS) && report.getFailure().contains("room")) {
            cluster.world.count("trash: refused for lack of room");
            roomBytes *= hasMargin ? 3 : 1;
            leaveRoom(true);
        }
    }
}
