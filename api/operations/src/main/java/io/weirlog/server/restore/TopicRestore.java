package io.weirlog.server.restore;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.archive.ArchiveKey;
import io.weirlog.log.archive.ObjectFooter;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.backup.BackupContext;
import io.weirlog.server.backup.BackupFolder;
import io.weirlog.server.backup.ClusterCalls;
import io.weirlog.server.backup.PartitionEnds;
import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.server.backup.RetentionLimits;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.trash.RestoreReporter;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.MissingCause;
import io.weirlog.v1.RestoreState;
import io.weirlog.v1.RestoredTopic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/// Carries out a [TopicPlan]. The topic has `importing=true` from its creation until its records and its readers'
/// offsets are back, so nobody writes to a half-restored topic.
final class TopicRestore implements ReaderRestore.Target {
    private final BackupContext context;
    private final ClusterCalls calls;
    private final TopicPlan plan;
    private final RestoredRanges partitions = new RestoredRanges();

    /// The objects to copy, by partition.
    private final Map<Integer, PartitionCheck> copies = new ConcurrentSkipListMap<>();

    /// By partition, the oldest offset that a queue holds.
    private final Map<Integer, Long> holds = new ConcurrentSkipListMap<>();

    private volatile RestoreState state = RestoreState.RESTORE_STATE_PLANNED;
    private volatile String failure = "";
    private volatile boolean rebuilt;
    private volatile boolean ranOutOfTime;
    private volatile long delayedJobs;
    private volatile long missingDelayedJobs;

    TopicRestore(BackupContext context, ClusterCalls calls, TopicPlan plan) {
        this.context = context;
        this.calls = calls;
        this.plan = plan;
        if (plan.wasDeleted()) {
            state = RestoreState.RESTORE_STATE_RESTORED_BEFORE;
        } else {
            plan.conflict().ifPresentOrElse(this::fail, () -> skipIfFinished(plan.cluster()));
        }
    }

    TopicPlan plan() {
        return plan;
    }

    @Override
    public String name() {
        return plan.name();
    }

    @Override
    public TopicId id() {
        return plan.id();
    }

    @Override
    public boolean isPending() {
        return state == RestoreState.RESTORE_STATE_PLANNED;
    }

    boolean hasFailed() {
        return state == RestoreState.RESTORE_STATE_FAILED;
    }

    boolean wasRebuilt() {
        return rebuilt;
    }

    boolean ranOutOfTime() {
        return ranOutOfTime;
    }

    void countDelayed(long restored, long missing) {
        delayedJobs = restored;
        missingDelayedJobs = missing;
    }

    @Override
    public void fail(String why) {
        failure = why;
        state = RestoreState.RESTORE_STATE_FAILED;
    }

    /// Runs a step unless an earlier one has failed, and returns whether the topic is still pending.
    boolean attempt(Runnable step) {
        try {
            if (isPending()) {
                step.run();
            }
        } catch (ProblemException e) {
            fail(e.problem().getMessage());
        }
        return isPending();
    }

    /// Leaves the topic alone if another restore has finished it: its readers may have continued since.
    void skipIfFinished(MetadataImage image) {
        if (image.topic(id()).filter(RestoredTopics::isFinished).isPresent()) {
            state = RestoreState.RESTORE_STATE_RESTORED_BEFORE;
        }
    }

    @Override
    public boolean hasPartition(int partition) {
        return partition >= 0 && partition < plan.partitions();
    }

    boolean lacks(MissingCause cause) {
        return partitions.lacks(cause);
    }

    /// Returns the offsets at which a partition's restored records break off, as far as they are known.
    LongStream breaks(int partition) {
        return LongStream.concat(
                partitions.gapStarts(partition),
                plan.origin().stream().mapToLong(origin -> origin.end(partition).value()));
    }

    @Override
    public long clamp(int partition, long offset) {
        return partitions.clamp(partition, offset, !plan.isCopied());
    }

    @Override
    public void hold(int partition, long offset) {
        holds.merge(partition, offset, Math::min);
    }

    /// Compares a partition's manifest with the store's listing, to report losses in the plan.
    void inspect(int partition) {
        describe(partition, check(partition, head(plan.heads(), partition)));
    }

    /// Checks a partition of the created topic, and gives it a manifest in its own folder. The source's cluster deletes
    /// a manifest soon after its next upload.
    void takeOver(int partition, LongConsumer progress, BooleanSupplier hasTime) {
        // A new head counts as progress, so that slow reading does not use up the time for retrying a refused commit.
        var headsSeen = ConcurrentHashMap.<Long>newKeySet();
        calls.retry(
                () -> {
                    var head = head(created().archive().heads(), partition);
                    headsSeen.add(head.version());
                    var check = check(partition, head);
                    if (readsObjects()) {
                        read(check, progress, hasTime);
                    }
                    if (sweepsSource()) {
                        check.contestUnproven();
                    }
                    readSuspects(check);
                    // Another restore may have finished the topic, whose heads then belong to its leaders.
                    skipIfFinished(context.image());
                    describe(partition, check);
                    if (state != RestoreState.RESTORE_STATE_RESTORED_BEFORE
                            && (!check.hasLosses() || plan.from().request().getAcceptLoss())) {
                        writeManifest(partition, head, check);
                    }
                    return check;
                },
                headsSeen::size);
    }

    /// In a folder that this cluster does not sweep, the restore's mark protects even the objects that no head names.
    private boolean sweepsSource() {
        var swept = context.image().state().archives().sweptPrefixes();
        return swept.contains(plan.from().backup().name());
    }

    private void readSuspects(PartitionCheck check) {
        for (var object : check.suspects()) {
            calls.retry(() -> {
                check.readWhole(object);
                return object;
            });
        }
    }

    /// Copying validates each block anyway. The objects are read beforehand only to find all losses.
    void prepareCopy(int partition, LongConsumer progress) {
        var check = check(partition, head(plan.heads(), partition));
        if (readsObjects() || check.hasLosses()) {
            read(check, progress, () -> true);
        }
        describe(partition, check);
        copies.put(partition, check);
    }

    private void read(PartitionCheck check, LongConsumer progress, BooleanSupplier hasTime) {
        boolean more = true;
        while (more) {
            more = calls.retry(() -> check.readNext(progress, hasTime));
        }
        if (!check.isRead()) {
            ranOutOfTime = true;
        }
    }

    private boolean readsObjects() {
        return plan.isCopied() ? plan.acceptsLoss() : !plan.from().request().getSkipReading();
    }

    long bytesToRead() {
        long bytes =
                plan.heads().values().stream().mapToLong(ArchiveHead::sizeBytes).sum();
        return (readsObjects() ? bytes : 0) + (plan.isCopied() ? bytes : 0);
    }

    private static ArchiveHead head(Map<Integer, ArchiveHead> heads, int partition) {
        return heads.getOrDefault(
                partition, ArchiveHead.emptyAt(Offset.ZERO, Optional.empty(), ArchiveHead.NO_VERSION));
    }

    private PartitionCheck check(int partition, ArchiveHead head) {
        return calls.retry(() -> new PartitionCheck(
                context.store(), plan.source(), partition, head, context.clock().millis()));
    }

    private void describe(int partition, PartitionCheck check) {
        var writtenEnd = Optional.ofNullable(plan.from()
                        .laggingEnds()
                        .get(new TopicPartition(plan.source().id(), partition)))
                .filter(end -> end != PartitionEnds.UNKNOWN)
                .map(Offset::new);
        partitions.put(RestoreReporter.withGaps(
                check.describe(
                        partition,
                        RetentionLimits.of(plan.configs()),
                        holds.getOrDefault(partition, Long.MAX_VALUE),
                        writtenEnd,
                        context.clock().millis()),
                plan.source().configs()));
        if (check.wasRebuilt()) {
            rebuilt = true;
        }
    }

    private void writeManifest(int partition, ArchiveHead head, PartitionCheck check) {
        var folder = ArchiveKey.partitionFolder(
                context.own().name(), created().archive().id(), partition);
        if (head.manifestKey().filter(key -> !key.startsWith(folder)).isEmpty()
                && !check.hasLosses()
                && !check.wasRebuilt()) {
            return;
        }
        Function<ArchiveKey.Kind, String> newKey = kind -> {
            // The copies may take long, and this broker runs no other restore meanwhile.
            calls.checkCancelled();
            long random = ThreadLocalRandom.current().nextLong();
            return new ArchiveKey(head.version(), random, kind).in(folder);
        };
        var written = calls.retry(() -> check.writeRepaired(newKey), check::copiesLeft);
        var epoch = created().partitions().get(partition).leaderEpoch();
        calls.propose(new MetadataCommand.AlterArchive(
                Uuids.newRequestId(),
                new ArchiveRequest.Commit(
                        List.of(new ArchiveRequest.HeadChange(new TopicPartition(id(), partition), epoch, written)))));
        if (!head(created().archive().heads(), partition).manifestKey().equals(written.manifestKey())) {
            throw new ProblemException(ServerProblems.unavailable(
                    ErrorReason.ERROR_REASON_NOT_LEADER,
                    "the leader or the archive of partition " + partition + " keeps changing"));
        }
    }

    /// Copies all partitions that it can, and then reports the first failure.
    void copy(LongConsumer progress) {
        var failures = new ArrayList<String>();
        if (!copies.isEmpty()) {
            awaitLeaders();
        }
        copies.forEach((partition, check) -> {
            var objects = check.soundObjects(plan.acceptsLoss());
            var head = head(plan.heads(), partition);
            boolean stopsEarly = !plan.acceptsLoss() && check.hasLosses();
            if (head.end().equals(Offset.ZERO) || (stopsEarly && objects.isEmpty())) {
                return;
            }
            try {
                var copy = new PartitionCopy(calls, created(), partition);
                copy.run(
                        (stopsEarly ? objects.getLast().end() : head.end()).value(),
                        (from, batches) -> ArchivedBatches.read(
                                context.store(),
                                partition,
                                objects,
                                new Offset(Math.max(from, head.start().value())),
                                visitor(check, batches, progress)));
                if (head.start().value() > 0
                        && TopicConfigs.effective(created().configs())
                                .list(TopicConfigs.CLEANUP_POLICY)
                                .contains("delete")) {
                    copy.deleteBefore(head.start().value());
                }
            } catch (ProblemException e) {
                if (RestoreProblems.isTransient(e.problem())) {
                    throw e;
                }
                failures.add("partition " + partition + ": " + e.getMessage());
                if (e.problem().getReason() == ErrorReason.ERROR_REASON_LOG_CORRUPT) {
                    read(check, progress, () -> true);
                    describe(partition, check);
                }
            }
        });
        if (!failures.isEmpty()) {
            fail(BackupFolder.some(failures));
            failIfDamaged();
        }
    }

    private static ArchivedBatches.Visitor visitor(
            PartitionCheck check, PartitionCopy.Batches batches, LongConsumer progress) {
        return new ArchivedBatches.Visitor() {
            @Override
            public boolean skips(ObjectFooter.Block block) {
                return check.isDamaged(block);
            }

            @Override
            public void visit(int number, RecordBatch batch, long start) throws IOException, MalformedBatchException {
                batches.accept(batch, start);
                progress.accept(batch.sizeBytes());
            }
        };
    }

    /// The store may be a copy that is still incomplete, so only an operator may accept a loss.
    void failIfDamaged() {
        partitions.values().stream()
                .filter(one -> !one.getDamage().isEmpty() && !plan.acceptsLoss())
                .findFirst()
                .ifPresent(one -> fail("partition " + one.getPartition() + " cannot be read completely: "
                        + one.getDamage() + ". Put the objects back, or restore all other records with --accept-loss"));
    }

    void awaitLeaders() {
        context.openings().await(created());
    }

    void open() {
        plan.completion().ifPresent(calls::propose);
        awaitLeaders();
        state = RestoreState.RESTORE_STATE_RESTORED;
    }

    private TopicImage created() {
        return context.image()
                .topic(id())
                .or(() -> context.newestImage().topic(id()))
                .orElseThrow(() -> RestoreProblems.refused("the topic was deleted during the restore"));
    }

    RestoredTopic result() {
        var result = RestoredTopic.newBuilder()
                .setName(name())
                .setState(state)
                .setFailure(failure)
                .setDelayedJobs(delayedJobs)
                .setMissingDelayedJobs(missingDelayedJobs)
                .setReplicationFactor(plan.replicationFactor());
        if (isPending() || state == RestoreState.RESTORE_STATE_RESTORED) {
            result.addAllPartitions(partitions.values());
        } else if (state == RestoreState.RESTORE_STATE_FAILED && lacks(MissingCause.MISSING_CAUSE_LOST)) {
            partitions
                    .values()
                    .forEach(one -> result.addPartitions(one.toBuilder().clearDamage()));
        }
        return result.build();
    }
}
