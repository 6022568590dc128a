package io.weirlog.server.restore;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.delay.DelayedBatch;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.backup.BackupContext;
import io.weirlog.server.backup.BackupFolder;
import io.weirlog.server.backup.ClusterCalls;
import io.weirlog.server.backup.DelayChunks;
import io.weirlog.server.backup.DelayDepartures;
import io.weirlog.server.backup.DelayScan;
import io.weirlog.server.backup.PartitionEnds;
import io.weirlog.server.delay.DelayCodec;
import io.weirlog.server.delay.DelayedTopic;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.status.ArchiveReporter;
import io.weirlog.storage.v1.CheckpointDelays;
import io.weirlog.storage.v1.CheckpointStep;
import io.weirlog.storage.v1.CheckpointStepTopic;
import io.weirlog.storage.v1.CopiedParcel;
import io.weirlog.storage.v1.DelayParcel;
import io.weirlog.v1.ErrorReason;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Delays the records of a checkpoint's [DelayCopy] again, for the pending topics of another cluster's backup.
///
/// A topic gets no delivery before its restore has finished. So the parcels of an interrupted restore are still in
/// `__delayed`, where a repetition finds their ids. A concurrent restore may find only a part of another's transaction,
/// so a request's id does not depend on the parcels that were found.
final class DelayRestore {
    private final BackupContext context;
    private final ClusterCalls calls;
    private final RestoreSource source;
    private final CheckpointDelays copy;
    private final DelayDepartures.Need need;
    private final List<Target> targets;

    /// The targets by the topic ids to which the copied parcels are addressed.
    private final Map<ByteString, Target> addressed = new HashMap<>();

    private static final class Target {
        final TopicRestore topic;

        /// The copy has a parcel once for each step in which a scan met it.
        final ParcelIds seen = new ParcelIds();

        final ParcelIds present = new ParcelIds();
        long records;
        Optional<String> lostObject = Optional.empty();

        Target(TopicRestore topic) {
            this.topic = topic;
        }

        synchronized void notePresent(long id) {
            present.add(id);
        }
    }

    DelayRestore(BackupContext context, ClusterCalls calls, RestoreSource source, List<TopicRestore> pending) {
        this.context = context;
        this.calls = calls;
        this.source = source;
        copy = source.checkpoint().map(one -> one.body().getDelays()).orElse(CheckpointDelays.getDefaultInstance());
        need = DelayDepartures.need(copy);
        targets = pending.stream().map(Target::new).toList();
        var bySource = targets.stream()
                .collect(Collectors.toMap(one -> one.topic.plan().source().id(), one -> one, (one, _) -> one));
        copy.getStepsList().stream()
                .flatMap(step -> step.getTopicsList().stream())
                .filter(CheckpointStepTopic::getCopied)
                .forEach(topic -> Optional.ofNullable(bySource.get(
                                PartitionEnds.partition(topic.getTopicId(), 0).topicId()))
                        .or(() -> DelayDepartures.target(source.image(), topic.getTopicId(), topic.getName())
                                .map(successor -> bySource.get(successor.id())))
                        .ifPresent(target -> addressed.put(topic.getTopicId(), target)));
    }

    /// Counts the delayed records of each topic, and restores them unless the request only asks for the plan.
    void run(Consumer<String> notes, Consumer<String> failures) {
        if (source.isOwn()) {
            noteOwn(notes);
            return;
        }
        if (!addressed.isEmpty()) {
            if (!source.request().getValidateOnly()) {
                findPresent();
            }
            for (int step = 0; step < copy.getStepsCount(); step++) {
                restore(step);
            }
        }
        targets.forEach(target -> conclude(target, failures));
        noteMissing(notes);
    }

    /// This cluster still has its delayed records, and they follow a deleted topic to its successor.
    private void noteOwn(Consumer<String> notes) {
        var names = targets.stream()
                .filter(one ->
                        context.image().topic(one.topic.plan().source().id()).isPresent()
                                && !source.undeletes()
                                && waiting(one) > 0)
                .map(one -> one.topic.plan().source().name())
                .toList();
        if (!names.isEmpty()) {
            notes.accept("delayed jobs are not copied, and stay with the original: " + BackupFolder.some(names));
        }
    }

    /// Also finds the parcels of a deleted topic that a target continues, because their movers pass them on to it. A
    /// cluster has those if it restores from its own former folder.
    private void findPresent() {
        var before = context.newestImage();
        var steps = DelayedTopic.TOPIC.in(before);
        if (steps.isEmpty()) {
            return;
        }
        var byId = targets.stream().collect(Collectors.toMap(one -> one.topic.id(), one -> one));
        var byAddress = new ConcurrentHashMap<ByteString, Optional<Target>>();
        var positions = Stream.generate(CheckpointStep::newBuilder)
                .limit(steps.get().partitions().size())
                .toList();
        var read = new AtomicLong();
        var scan = new DelayScan(calls.services(), steps.get().id(), positions, (_, parcels) -> {
            read.addAndGet(parcels.size());
            for (var one : parcels) {
                var parcel = one.getParcel();
                var found = byAddress.computeIfAbsent(
                        parcel.getTopicId(),
                        id -> DelayDepartures.target(before, id, parcel.getTopic())
                                .map(topic -> byId.get(topic.id())));
                found.ifPresent(target -> target.notePresent(parcel.getId()));
            }
        });
        calls.retry(
                () -> {
                    var deadline = Deadline.after(ClusterCalls.ATTEMPT_SECONDS, TimeUnit.SECONDS);
                    ProblemException.throwIfPresent(scan.run(deadline, Duration.ZERO)
                            .map(why -> ServerProblems.unavailable(ErrorReason.ERROR_REASON_TIMED_OUT, why)));
                    return scan;
                },
                read::get);
        // A topic that another restore has finished may have got its records during the scan.
        var image = context.newestImage();
        targets.forEach(target -> target.topic.skipIfFinished(image));
    }

    private void restore(int number) {
        var step = copy.getSteps(number);
        var chunks = new DelayChunks(source.backup());
        for (var chunk : step.getChunksList()) {
            var concerned = step.getTopicsList().stream()
                    .filter(topic -> topic.getCopied() && topic.getEnd() > chunk.getStart())
                    .flatMap(topic -> Stream.ofNullable(addressed.get(topic.getTopicId())))
                    .toList();
            if (!concerned.isEmpty()) {
                calls.retry(() -> chunks.read(chunk))
                        .ifPresentOrElse(
                                parcels -> restore(number, parcels),
                                () -> concerned.forEach(one -> one.lostObject = Optional.of(chunk.getKey())));
            }
        }
        restore(number, step.getTailList());
    }

    private void restore(int step, List<CopiedParcel> parcels) {
        var needed = new LinkedHashMap<Target, List<DelayParcel>>();
        for (var one : parcels) {
            var parcel = one.getParcel();
            var target = addressed.get(parcel.getTopicId());
            if (target != null && isNeeded(step, one, target.topic.plan()) && target.seen.add(parcel.getId())) {
                target.records += parcel.getRecordCount();
                needed.computeIfAbsent(target, _ -> new ArrayList<>()).add(parcel);
            }
        }
        if (!source.request().getValidateOnly()) {
            ClusterCalls.concurrently(
                    needed.entrySet(), some -> some.getKey().topic.attempt(() -> put(some.getKey(), some.getValue())));
        }
    }

    private boolean isNeeded(int step, CopiedParcel one, TopicPlan plan) {
        int partition =
                one.getParcel().getPartition() % plan.source().partitions().size();
        var head = plan.heads().get(partition);
        return one.getParcel().getGeneration() >= RestoredTopics.generation(plan.source())
                && need.test(
                        step,
                        one.getOffset(),
                        new TopicPartition(plan.source().id(), partition),
                        head == null ? 0 : head.end().value());
    }

    private void put(Target target, List<DelayParcel> parcels) {
        var topic = target.topic;
        var ids = ByteBuffer.allocate(Long.BYTES * (2 + parcels.size()))
                .put(Uuids.bytes(topic.id()).toByteArray());
        parcels.forEach(parcel -> ids.putLong(parcel.getId()));
        long index = context.image().index();
        var batches = parcels.stream()
                .filter(parcel -> !target.present.contains(parcel.getId()))
                .map(parcel -> new DelayedBatch(
                        new DelayedBatch.Address(
                                new TopicPartition(
                                        topic.id(),
                                        parcel.getPartition() % topic.plan().partitions()),
                                topic.name(),
                                index,
                                parcel.getGeneration()),
                        parcel.getDueMillis(),
                        0,
                        DelayCodec.content(parcel)))
                .toList();
        if (!batches.isEmpty()) {
            calls.retry(() -> context.delays()
                    .put()
                    .apply(UUID.nameUUIDFromBytes(ids.array()), batches)
                    .join());
        }
    }

    private long waiting(Target target) {
        return copy.getWaitingOrDefault(
                target.topic.plan().source().id().value().toString(), 0);
    }

    /// The census is not taken at the moment of the scan, so it counts only where the copy is known to lack records.
    private long missing(Target target) {
        boolean isWhole = copy.getStepsCount() > 0
                && copy.getProblem().isEmpty()
                && target.lostObject.isEmpty()
                && ArchiveReporter.isArchived(target.topic.plan().source());
        return isWhole ? 0 : Math.max(0, waiting(target) - target.records);
    }

    private void conclude(Target target, Consumer<String> failures) {
        var topic = target.topic;
        topic.countDelayed(target.records, missing(target));
        target.lostObject.filter(_ -> topic.isPending()).ifPresent(key -> {
            var loss = "delayed jobs are lost, because the object " + key + " is missing or damaged";
            if (source.request().getAcceptLoss()) {
                failures.accept("topic " + topic.name() + ": " + loss);
            } else {
                topic.fail(loss + ". Put it back, or restore all other records with --accept-loss");
            }
        });
    }

    private void noteMissing(Consumer<String> notes) {
        if (targets.isEmpty() || DelayedTopic.TOPIC.in(source.image()).isEmpty()) {
            return;
        }
        var counts = targets.stream()
                .filter(one -> missing(one) > 0)
                .map(one -> missing(one) + " of " + one.topic.name())
                .toList();
        if (copy.getStepsCount() == 0 && (!copy.getCounted() || !counts.isEmpty())) {
            notes.accept("a backup has no delayed jobs below feature level 5, so these are missing: "
                    + (copy.getCounted() ? BackupFolder.some(counts) : "all that were waiting, in an unknown number"));
            return;
        }
        if (!copy.getProblem().isEmpty()) {
            notes.accept("the checkpoint may lack the latest delayed jobs: " + copy.getProblem());
        }
        if (!counts.isEmpty()) {
            notes.accept("delayed jobs are missing: " + BackupFolder.some(counts));
        }
    }
}
