package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;
import static io.weirlog.simulation.SimQueues.NAME;
import static io.weirlog.simulation.SimQueues.OUTCOMES;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import io.weirlog.server.backup.CheckpointPort;
import io.weirlog.simulation.JobHistory.Place;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.ControlQueueRequest;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.KickQueueRequest;
import io.weirlog.v1.ListQueuesRequest;
import io.weirlog.v1.PutRequest;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.RestoreRequest;
import io.weirlog.v1.TakeRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// The sequel of a run with a queue. The restored queue must deliver each restored job and letter that was unfinished,
/// and each delayed job of the checkpoint once.
/// Then one of its topics is deleted and restored while a worker waits: no finished job runs again, and no delayed job
/// or letter is lost.
final class QueueSequel {
    private static final String BURIED = "buried";
    private static final String DELAYED = "delayed";

    private final Aftermath scene;
    private final SimQueues lost;
    private final SimSite site;
    private final SimQueueCalls calls;
    /// The values of the records that the worker got.
    private final Map<Place, String> delivered = new TreeMap<>();

    QueueSequel(Aftermath scene) {
        this.scene = scene;
        this.lost = scene.first().queues.orElseThrow();
        this.site = scene.newCluster("new", Aftermath.KEEP_ALL_MILLIS);
        this.calls = new SimQueueCalls(site.cluster, scene.random());
    }

    void play() {
        SimQueues.createInternalTopics(site.cluster, site.cluster.plan.nodes(), 1);
        scene.restoreInto(site);
        site.settle();
        var owed = owed(isQueueRestored());
        var delayed = owedDelayed();
        startWorker();
        site.disturb();
        drain("finish its dying jobs and its redrive", () -> true);
        kick();
        drain("deliver " + owed, () -> owed.entrySet().stream().allMatch(this::isDelivered));
        drain("deliver the delayed " + delayed, () -> delivered.values().containsAll(delayed));
        delayed.forEach(this::checkDeliveredOnce);
        owed.keySet().forEach(place -> site.cluster.world.count("queue: delivered from the restored " + place.topic()));
        restoreTopic(scene.random().nextInt(3) > 0 ? NAME : OUTCOMES);
    }

    /// A job that was dying, and a letter that was being redriven, arrive as a copy after the restored records.
    private boolean isDelivered(Map.Entry<Place, String> owed) {
        return delivered.containsKey(owed.getKey())
                || delivered.entrySet().stream()
                        .filter(one -> one.getValue().equals(owed.getValue()))
                        .map(Map.Entry::getKey)
                        .anyMatch(copy -> copy.isLetter() != owed.getKey().isLetter() && isNew(copy));
    }

    private boolean isNew(Place place) {
        return site.topic(place.topic())
                .archive()
                .origin()
                .map(origin -> place.offset() >= origin.end(place.partition()).value())
                .orElse(true);
    }

    /// Creates the queue if the checkpoint is older.
    private boolean isQueueRestored() {
        var listed = site.repeat(
                "list its queues",
                () -> site.call(QueueServiceGrpc.getListQueuesMethod(), ListQueuesRequest.getDefaultInstance())
                        .filter(page -> page.getProblemsCount() == 0));
        var exists = listed.getQueuesList().stream()
                .anyMatch(queue -> queue.getQueue().equals(NAME));
        if (!exists) {
            site.insist(QueueServiceGrpc.getCreateQueueMethod(), lost.creation());
        }
        return exists;
    }

    /// Returns the restored records that were unfinished at the disaster, or whose result or letter it has taken.
    private Map<Place, String> owed(boolean isQueueRestored) {
        var oracle = lost.oracle;
        var jobs = site.repeat("serve the jobs", () -> calls.read(NAME));
        var outcomes = site.repeat("serve the letters", () -> calls.read(OUTCOMES));
        var ended = outcomes.values().stream().map(oracle::history).toList();
        var owed = new TreeMap<Place, ConsumedRecord>();
        jobs.forEach((place, record) -> {
            var life = oracle.history(record).at(place);
            var isEndLost = !ended.contains(life.job)
                    && !life.reported.contains(JobOutcome.JOB_OUTCOME_DONE)
                    && !scene.first().plan.has(Fault.CLOCK_STEP);
            if (!oracle.operator.mayBeGone(life) && (life.unfinishedMillis > scene.millis() || isEndLost)) {
                owed.put(place, record);
            }
        });
        if (isQueueRestored) {
            outcomes.entrySet().stream()
                    .filter(each -> each.getValue().getHeadersCount() > 0)
                    .skip(oracle.operator.kickedMax)
                    .forEach(unkicked -> owed.put(unkicked.getKey(), unkicked.getValue()));
            outcomes.forEach((place, record) -> {
                if (oracle.history(record).at(place).unfinishedMillis > scene.millis()) {
                    owed.put(place, record);
                }
            });
        }
        return Maps.transformValues(owed, record -> record.getValue().toStringUtf8());
    }

    /// A10: returns the jobs that still waited after a complete scan, and whose delivery the checkpoint's uploads lack.
    /// A job that was delivered before any scan is an ordinary record, which only an upload saves.
    /// A broker whose clock has stepped may deliver a job before it is due.
    private List<String> owedDelayed() {
        var origin = site.topic(NAME).archive().origin().orElseThrow();
        var checkpoints = new CheckpointPort(site.store.ever, origin.backup());
        if (!checkpoints.hasAllDelays(origin.checkpoint())
                || scene.first().nodes().stream().anyMatch(SimNode::hasSteppedClock)) {
            return List.of();
        }
        var image = checkpoints.of(origin.checkpoint());
        var topic = image.topic(origin.source()).orElseThrow();
        var scans = checkpoints.completeScans();
        scans.values().removeIf(index -> index > image.index());
        return lost.oracle.jobs().stream()
                .filter(job -> !job.lives.isEmpty())
                .filter(job -> scans.entrySet().stream()
                        .anyMatch(scan -> job.delayedIndex < scan.getValue()
                                && job.dueWallMillis
                                        > site.store.sentMillis.getOrDefault(scan.getKey(), Long.MAX_VALUE)))
                .filter(job -> !lost.oracle.operator.mayBeCompacted(
                        job.lives.firstEntry().getValue()))
                .filter(job -> !job.lives.firstKey().isLetter())
                // A restored redrive appends the job once more.
                .filter(job -> lost.oracle.plan.repetition() != QueuePlan.Repetition.REDRIVE
                        || !job.lives.lastKey().isLetter())
                .filter(job -> job.lives.keySet().stream()
                        .allMatch(place -> place.isLetter()
                                || place.offset()
                                        >= topic.archiveHead(place.partition())
                                                .map(head -> head.end().value())
                                                .orElse(0L)))
                .map(job -> job.name)
                .toList();
    }

    private void checkDeliveredOnce(String job) {
        var places = delivered.keySet().stream()
                .filter(place -> !place.isLetter() && job.equals(delivered.get(place)))
                .toList();
        check(places.size() == 1, "A10: the delayed %s is restored to %s", job, places);
        site.cluster.world.count("queue: delayed job restored");
    }

    private void restoreTopic(String topic) {
        site.settle();
        put(BURIED, 0);
        drain("bury a job", () -> delivered.containsValue(BURIED));
        // A periodic checkpoint that has read older positions must not end after the flush.
        site.cluster.runFor(1_000_000);
        new BackupOperator(site).flush(topic);
        var ran = Set.copyOf(delivered.values());
        long end = delivered.keySet().stream()
                .filter(place -> !place.isLetter())
                .mapToLong(Place::offset)
                .max()
                .orElseThrow();
        delivered.clear();
        put(DELAYED, 1_000);
        site.insist(
                AdminServiceGrpc.getDeleteTopicMethod(),
                DeleteTopicRequest.newBuilder()
                        .setName(topic)
                        .setRequestId(calls.newRequestId())
                        .build());
        calls.pause(2_000);
        // A garbled read would make the restore fall back on an older checkpoint.
        if (!site.cluster.plan.storeLies()) {
            site.disturb();
        }
        new BackupOperator(site).finish(RestoreRequest.newBuilder().setTopic(topic), topic);
        var kicked = kick();
        check(kicked == 1, "restore: %s letters are kicked after the restore of %s, instead of 1", kicked, topic);
        drain("deliver the letter and the delayed job", () -> delivered.values().containsAll(List.of(BURIED, DELAYED)));
        // A delayed job of the lost cluster that no checkpoint has promised may only now arrive, for the first time.
        delivered
                .entrySet()
                .removeIf(one -> !one.getKey().isLetter()
                        && one.getKey().offset() > end
                        && !one.getValue().equals(DELAYED)
                        && !ran.contains(one.getValue()));
        check(delivered.size() == 2, "Q2: the restore of %s lets %s run", topic, delivered);
        site.cluster.world.count("queue: restored the deleted " + topic);
    }

    /// With this many attempts no job dies of lost deliveries.
    private void startWorker() {
        var alter = AlterQueueRequest.newBuilder().setQueue(NAME);
        alter.getSettingsBuilder().setMaxAttempts(1_000).setMaxCrashes(0);
        site.insist(QueueServiceGrpc.getAlterQueueMethod(), alter.build());
        if (site.repeat("describe the queue", calls::describe).getSummary().getPaused()) {
            var resume = ControlQueueRequest.newBuilder().setQueue(NAME);
            resume.getResumeBuilder();
            site.insist(QueueServiceGrpc.getControlQueueMethod(), resume.build());
        }
        if (lost.oracle.plan.waitsLong()) {
            // The restore has kept the waits that only the operator ends.
            var retry = ControlQueueRequest.newBuilder().setQueue(NAME);
            retry.getRetryAllBuilder();
            site.insist(QueueServiceGrpc.getControlQueueMethod(), retry.build());
        }
        site.cluster.clients.spawn(this::work);
    }

    private void work() {
        var take = TakeRequest.newBuilder().setQueue(NAME).setMaxJobs(20).setMaxWait(Durations.fromSeconds(1));
        while (true) {
            calls.attempt(1, () -> calls.queues().take(take.build())).ifPresent(taken -> {
                take.clearSettlements();
                for (var job : taken.getJobsList()) {
                    var value = job.getRecord().getValue().toStringUtf8();
                    var buries = value.equals(BURIED) && job.getTopic().equals(NAME);
                    delivered.put(Place.of(job), value);
                    take.addSettlementsBuilder()
                            .setReceipt(job.getReceipt())
                            .setOutcome(buries ? JobOutcome.JOB_OUTCOME_BURY : JobOutcome.JOB_OUTCOME_DONE);
                }
            });
        }
    }

    private void put(String name, int delayMillis) {
        var value = ByteString.copyFromUtf8(name);
        var request = PutRequest.newBuilder()
                .setTopic(NAME)
                .setDelay(Durations.fromMillis(delayMillis))
                .setRequestId(calls.newRequestId());
        request.addRecordsBuilder().setKey(value).setValue(value);
        site.insist(QueueServiceGrpc.getPutMethod(), request.build());
    }

    private long kick() {
        var request = KickQueueRequest.newBuilder().setQueue(NAME).setRequestId(calls.newRequestId());
        return site.insist(QueueServiceGrpc.getKickQueueMethod(), request.build())
                .getKicked();
    }

    private void drain(String goal, BooleanSupplier isDelivered) {
        site.await(goal, () -> {
            site.note("the worker got " + delivered);
            return isDelivered.getAsBoolean()
                    && calls.describe()
                            .filter(queue ->
                                    QueueAudit.isEmpty(queue.getSummary().getFigures()))
                            .isPresent();
        });
    }
}
