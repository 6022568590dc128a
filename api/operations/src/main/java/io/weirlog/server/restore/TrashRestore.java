package io.weirlog.server.restore;

import io.weirlog.common.Durability;
import io.weirlog.internal.v1.ReadTrashRequest;
import io.weirlog.log.ImportableBatch;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.TrashRequest;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.backup.ClusterCalls;
import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.server.delay.DelayedTopic;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.security.CallRights;
import io.weirlog.server.trash.PieceReader;
import io.weirlog.server.trash.RestoreReporter;
import io.weirlog.server.trash.TrashedPartition;
import io.weirlog.server.trash.TrashedTopic;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.RestoreResponse;
import io.weirlog.v1.RestoreState;
import io.weirlog.v1.RestoreTrashRequest;
import io.weirlog.v1.RestoredTopic;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies one entry of the trash into a new topic (ADR 67): the source's configs, the topic with `importing=true`, the
/// records, the readers, and the opening. Each step may be repeated, also by another broker at the same time.
/// [TrashPlan] decides what the steps do.
final class TrashRestore {
    private static final Logger LOG = LoggerFactory.getLogger(TrashRestore.class);
    private static final int PARTITIONS_AT_ONCE = 4;
    private static final int READ_BYTES = 1 << 20;

    private final TrashApi.Parts parts;
    private final ClusterCalls calls;
    private final RequestOrigin origin;
    private final RestoreTrashRequest request;
    private final RestoreReporter report;
    private final TrashPlan plan;

    record Caller(CallRights rights, RequestOrigin origin, Consumer<RestoreResponse> responses) {}

    /// @throws ProblemException if the request is invalid
    TrashRestore(
            TrashApi.Parts parts, ClusterCalls calls, Caller caller, RestoreTrashRequest request, TrashedTopic source) {
        this.parts = parts;
        this.calls = calls;
        this.origin = caller.origin();
        this.request = request;
        report = new RestoreReporter(response -> {
            calls.checkCancelled();
            caller.responses().accept(response);
        });
        plan = new TrashPlan(parts, calls, caller.rights(), request, source, report::note);
    }

    /// @param notes explain the choice of the source
    void run(List<String> notes) {
        var result = RestoredTopic.newBuilder().setName(plan.name());
        notes.forEach(report::note);
        try {
            plan.check();
            plan.unended().omitted().forEach(part -> report.addUnread(part.partition(), part.offsets()));
            if (!request.getValidateOnly()) {
                carryOut();
            } else if (!request.getWithoutOffsets()) {
                TrashReaders.preview(calls, parts::image, plan, report::note);
            }
            noteDroppedJobs();
            result.setState(
                    request.getValidateOnly()
                            ? RestoreState.RESTORE_STATE_PLANNED
                            : RestoreState.RESTORE_STATE_RESTORED);
        } catch (ProblemException e) {
            calls.checkCancelled();
            if (parts.newestImage()
                    .topic(plan.topic().topicId())
                    .filter(one -> !RestoredTopics.isImporting(one))
                    .isPresent()) {
                result.setState(RestoreState.RESTORE_STATE_RESTORED_BEFORE);
            } else {
                result.setState(RestoreState.RESTORE_STATE_FAILED)
                        .setFailure(e.problem().getMessage());
            }
        }
        plan.numbers()
                .forEach(number -> result.addPartitions(RestoreReporter.withGaps(
                        report.describe(number, plan.partition(number), plan.position(number)),
                        plan.topic().configs())));
        report.finish(result.setReplicationFactor(plan.topic().replicationFactor()));
    }

    /// The trash drops delayed jobs for lack of space. The movers count them only by the name of their topic.
    private void noteDroppedJobs() {
        var image = parts.image();
        if (!plan.source().isDeleted() || DelayedTopic.TOPIC.in(image).isEmpty()) {
            return;
        }
        var from = plan.source().topic().name();
        var dropped = parts.census().apply(image).map(census -> census.dropped().getOrDefault(from, 0L));
        if (dropped.isEmpty()) {
            report.note("the brokers could not count whether they have dropped delayed jobs of topic " + from);
        } else if (dropped.get() > 0) {
            report.note("delayed jobs of deleted topics named %s that were dropped, and do not come back: %s"
                    .formatted(from, dropped.get()));
        }
    }

    private void carryOut() {
        LOG.info(
                "restoring the trash of topic {} ({}) as {}",
                plan.source().topic().name(),
                plan.source().topic().id(),
                plan.name());
        create();
        if (plan.resetsSource()) {
            calls.propose(plan.reset());
            plan.checkAfterReset();
            calls.propose(plan.begin(plan.lacksRecords()));
        }
        var target = target();
        parts.openings().await(target);
        report.expect(plan.remainingBytes());
        // Partitions that are copied together would each need the room of a segment.
        plan.numbers()
                .gather(Gatherers.mapConcurrent(
                        plan.freesSource() ? 1 : PARTITIONS_AT_ONCE, partition -> copy(target, partition)))
                .forEach(_ -> report.advance(0));
        awaitDurable();
        if (!request.getWithoutOffsets()) {
            new TrashReaders(calls, parts::image, plan, report::note).run();
        }
        calls.checkCancelled();
        var erasure = new TrashRequest.Erasure(plan.source().topic().id(), plan.erasedBefore());
        calls.propose(new MetadataCommand.AlterTrash(
                Uuids.newRequestId(),
                new TrashRequest.FinishRestore(
                        erasure,
                        target.id(),
                        plan.source().isDeleted() ? plan.source().image().index() : 0)));
        // The trash forgets a restore when its entry is emptied, and then leaves the complete copy closed.
        if (RestoredTopics.isImporting(target())
                && !(plan.source().isDeleted()
                        && RestoredTopics.isImporting(plan.source().topic()))) {
            var original = plan.source().topic();
            calls.propose(TopicPlan.completion(
                    target.id(),
                    plan.source().isDeleted()
                            ? TopicConfigs.mirrorAfterRestore(
                                    original.configs(), original.name().equals(target.name()))
                            : Map.of()));
        }
        parts.openings().await(target());
        LOG.info("topic {} is restored from the trash", plan.name());
    }

    /// The end of a restore erases its source, and with `durability=page-cache` no append has waited for a sync.
    private void awaitDurable() {
        if (TopicConfigs.effective(target().configs()).durability() == Durability.FSYNC) {
            return;
        }
        var ends = new TreeMap<Integer, Long>();
        plan.numbers()
                .filter(one -> plan.partition(one).end() > 0)
                .forEach(one -> ends.put(one, plan.partition(one).end()));
        calls.retry(() -> {
            var pending = parts.holders().sync(parts.image(), target(), ends);
            if (!pending.isEmpty()) {
                throw new ProblemException(ServerProblems.unavailable(
                        ErrorReason.ERROR_REASON_TIMED_OUT,
                        "brokers " + pending + " have not synced the copy to their disks: repeat the restore"));
            }
            return pending;
        });
    }

    /// Creates the topic, or joins the restore that has just created it.
    private void create() {
        if (plan.source().target().isEmpty()) {
            var wait = origin.admit(
                    QuotaKey.PARTITIONS_CREATED_PER_MINUTE, plan.topic().partitions());
            if (!wait.isZero()) {
                throw new ProblemException(ServerProblems.quotaExceeded(QuotaKey.PARTITIONS_CREATED_PER_MINUTE, wait));
            }
        }
        var command = plan.begin(plan.lacksRecords());
        var reply = calls.retry(() -> parts.metadata().propose(command).join());
        if (reply instanceof MetadataReply.Rejected && plan.source().target().isEmpty()) {
            plan.survey();
            if (plan.source().target().isPresent()) {
                plan.check();
                create();
                return;
            }
        }
        ClusterCalls.requireAccepted(reply);
        plan.configuration().ifPresent(calls::propose);
    }

    private TopicImage target() {
        return parts.image()
                .topic(plan.topic().topicId())
                .or(() -> parts.newestImage().topic(plan.topic().topicId()))
                .orElseThrow(() -> RestoreProblems.refused("the topic was deleted during the restore"));
    }

    private int copy(TopicImage target, int number) {
        var partition = plan.partition(number);
        if (partition.end() > plan.position(number)) {
            var copy = new PartitionCopy(calls, target, number, bytes -> awaitRoom(number, bytes));
            copy.beginAt(partition.start());
            copy.run(partition.end(), (from, batches) -> {
                for (var piece : partition.pieces()) {
                    read(copy, number, piece, Math.max(from, piece.start()), batches);
                }
            });
        }
        return number;
    }

    private long awaitRoom(int number, long bytes) {
        try {
            return calls.retry(() -> {
                report.advance(0);
                return parts.holders().makeRoom(parts.image(), target(), number, bytes);
            });
        } catch (ProblemException e) {
            // The copy's own retries would wait for another minute.
            throw RestoreProblems.refused(e.problem().getMessage());
        }
    }

    private void read(
            PartitionCopy copy, int number, TrashedPartition.Piece piece, long start, PartitionCopy.Batches batches)
            throws IOException {
        var reader = new PieceReader(piece, (broker, from) -> {
            calls.checkCancelled();
            var read = ReadTrashRequest.newBuilder()
                    .setTopicId(Uuids.bytes(
                            piece.copy().orElse(plan.source().topic().id())))
                    .setPartition(number)
                    .setFromOffset(from)
                    .setEndOffset(piece.end())
                    .setMaxBytes(READ_BYTES);
            if (plan.source().isDeleted()) {
                read.setCommittedEndOffset(plan.partition(number).end())
                        .addAllCommittedProducerIds(plan.unended().committedProducers(number));
            }
            return parts.holders().read(parts.image(), broker, read);
        });
        for (long from = start; from < piece.end(); ) {
            var response = reader.read(from);
            if (response.isEmpty()) {
                if (copy.logEnd() > from) {
                    throw new ProblemException(ServerProblems.unavailable(
                            ErrorReason.ERROR_REASON_TIMED_OUT, "another restore has copied and freed these records"));
                }
                long end = reader.endOfLoss(from);
                readArchive(number, from, end, batches);
                from = end;
                continue;
            }
            var bytes = ByteBuffer.wrap(response.get().getBatches().toByteArray());
            for (int at = bytes.position(); at < bytes.limit(); ) {
                var batch = RecordBatch.at(bytes, at);
                send(batch, from, piece.end(), batches);
                at += batch.sizeBytes();
            }
            report.advance(bytes.remaining());
            from = response.get().getNextOffset();
        }
    }

    /// Supplies the records that no broker has, or gives them up.
    private void readArchive(int number, long from, long end, PartitionCopy.Batches batches) throws IOException {
        plan.archive().read(plan.source(), number, from, end, new DeletedObjects.Reader() {
            @Override
            public void accept(RecordBatch batch, long start, long limit) throws IOException {
                send(batch, start, limit, batches);
                report.advance(batch.sizeBytes());
            }

            @Override
            public void lost(long start, long limit) {
                giveUp(number, new TrashedPartition.Gap(start, limit, true));
            }
        });
    }

    /// A deletion, or another holder's piece, can begin and end inside a batch.
    private void send(RecordBatch batch, long from, long end, PartitionCopy.Batches batches) throws IOException {
        try {
            var part = batch.baseOffset() >= from && batch.nextOffset() <= end
                    ? batch
                    : ImportableBatch.part(ImportableBatch.unpacking(calls.work()), batch, from, end);
            batches.accept(part, from);
        } catch (MalformedBatchException e) {
            throw new IOException("the batch at offset " + batch.baseOffset() + " is malformed: " + e.getMessage(), e);
        }
    }

    private void giveUp(int partition, TrashedPartition.Gap gap) {
        boolean isFirst = report.addUnread(partition, gap);
        if (!request.getAcceptLoss()) {
            throw RestoreProblems.refused(
                    "no broker and no archive can supply the offsets from %s to %s of partition %s: restore all other records with --accept-loss"
                            .formatted(gap.start(), gap.end() - 1, partition));
        }
        if (isFirst) {
            report.note("the entry stays in the trash, because the copy lacks records");
        }
        calls.propose(plan.begin(true));
    }
}
