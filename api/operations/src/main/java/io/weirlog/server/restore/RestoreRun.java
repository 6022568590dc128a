package io.weirlog.server.restore;

import io.grpc.Deadline;
import io.weirlog.common.ArchiveHead;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.TopicRef;
import io.weirlog.server.Uuids;
import io.weirlog.server.backup.BackupContext;
import io.weirlog.server.backup.BackupFolder;
import io.weirlog.server.backup.ClusterCalls;
import io.weirlog.v1.RestoreProgress;
import io.weirlog.v1.RestoreRequest;
import io.weirlog.v1.RestoreResponse;
import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Plans a restore and carries it out: rights, schemas, topics, records, offsets, delayed jobs, the opening of the
/// topics, quotas and settings. Each step may be repeated.
final class RestoreRun {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreRun.class);
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final BackupContext context;
    private final ClusterCalls calls;
    private final Optional<Deadline> deadline;
    private final Consumer<RestoreResponse> responses;

    // The run's monitor guards these two fields and the responses.
    private final RestoreProgress.Builder progress = RestoreProgress.newBuilder();
    private long reportedNanos = System.nanoTime() - PROGRESS_NANOS;

    RestoreRun(
            BackupContext context,
            ClusterCalls calls,
            Optional<Deadline> deadline,
            Consumer<RestoreResponse> responses) {
        this.deadline = deadline;
        this.context = context;
        this.calls = calls;
        this.responses = responses;
    }

    void run(RestoreRequest request) {
        var notes = new LinkedHashSet<String>();
        var plan = calls.retry(() -> RestorePlan.of(context, calls, request, notes::add));
        plan.check(context.image(), notes::add);
        send(RestoreResponse.newBuilder().setOverview(plan.overview()));
        notes.forEach(this::note);
        if (request.getValidateOnly()) {
            plan.examine(_ -> true, TopicRestore::inspect);
            plan.noteFindings(this::note);
            rewindReaders(plan);
            restoreDelays(plan);
        } else {
            carryOut(plan);
        }
        plan.topics().forEach(topic -> send(RestoreResponse.newBuilder().setTopic(topic.result())));
    }

    private void carryOut(RestorePlan plan) {
        LOG.info(
                "restoring {} topics from the backup {}",
                plan.pending().size(),
                plan.source().backup().name());
        progress.setTopicsTotal(plan.pending().size())
                .setBytesTotal(plan.pending().stream()
                        .mapToLong(TopicRestore::bytesToRead)
                        .sum());
        calls.retry(() -> {
            markUse(plan);
            return plan;
        });
        plan.entries().ifPresent(EntryRestore::restoreRights);
        plan.schemas().run(calls);
        plan.schemas().save(calls);
        ClusterCalls.concurrently(
                plan.pending(),
                topic -> topic.attempt(() -> topic.plan().preparation().ifPresent(calls::propose)));
        requireCheckpoint(plan);
        restoreRecords(plan);
        rewindReaders(plan);
        var image = context.newestImage();
        plan.pending().forEach(topic -> topic.skipIfFinished(image));
        restoreReaders(plan);
        restoreDelays(plan);
        ClusterCalls.concurrently(plan.pending(), topic -> topic.attempt(topic::open));
        plan.entries().map(EntryRestore::restoreLimits).orElse(List.of()).forEach(this::failure);
        calls.checkCancelled();
        LOG.info(
                "the restore from the backup {} has ended",
                plan.source().backup().name());
    }

    /// Copied topics come first, because they must be complete. The other topics are read for half of the remaining
    /// time at most. Otherwise a large backup would outlast the deadline of every repetition.
    private void restoreRecords(RestorePlan plan) {
        LongConsumer read = bytes -> advance(0, bytes);
        plan.examine(TopicPlan::isCopied, (topic, partition) -> topic.prepareCopy(partition, read));
        // One copy at a time keeps a single block in the heap.
        plan.pending().forEach(topic -> topic.attempt(() -> topic.copy(read)));
        var halfTime =
                deadline.map(end -> end.offset(-end.timeRemaining(TimeUnit.NANOSECONDS) / 2, TimeUnit.NANOSECONDS));
        plan.examine(
                topic -> !topic.isCopied(),
                (topic, partition) -> topic.takeOver(
                        partition,
                        read,
                        () -> halfTime.filter(Deadline::isExpired).isEmpty()));
        plan.noteFindings(this::note);
        ClusterCalls.concurrently(
                plan.pending(),
                topic -> topic.attempt(() -> {
                    topic.awaitLeaders();
                    topic.failIfDamaged();
                    advance(1, 0);
                }));
    }

    /// Marks the backup, and those from which its own topics were restored.
    private void markUse(RestorePlan plan) throws IOException {
        if (!plan.source().isOwn() && !plan.pending().isEmpty()) {
            for (var folder : BackupFolder.all(context.store())) {
                if (folder.equals(plan.source().backup())
                        || folder.marks().has(plan.source().backup().name())) {
                    folder.markUsedBy(context.own().name());
                }
            }
            if (plan.source().request().getTakeNewerHeads()) {
                long newest = plan.pending().stream()
                        .flatMap(topic -> topic.plan().source().archive().heads().values().stream())
                        .mapToLong(ArchiveHead::version)
                        .max()
                        .orElse(0);
                plan.source().backup().marks().put(context.own().name(), newest + 1);
            }
        }
    }

    private void restoreDelays(RestorePlan plan) {
        new DelayRestore(context, calls, plan.source(), plan.pending()).run(this::note, this::failure);
    }

    /// Queues come first, because a queue cannot be created under the name of a group.
    private void restoreReaders(RestorePlan plan) {
        var failed = plan.topics().stream()
                .filter(TopicRestore::hasFailed)
                .map(TopicRestore::name)
                .collect(Collectors.toSet());
        ClusterCalls.concurrently(
                plan.readers(),
                reader -> reader.isQueue()
                        && reader.attempt(() -> {
                            if (!plan.source().isOwn()) {
                                reader.createQueue(context.image(), failed, this::note);
                                reader.restoreConfigurers(plan.entries().isPresent());
                            }
                            reader.seekQueue().ifPresent(this::note);
                        }));
        ClusterCalls.concurrently(plan.readers(), reader -> !reader.isQueue() && reader.attempt(reader::commit));
    }

    /// A sweep spares a checkpoint's objects while that checkpoint or an older one exists, and a restored topic's
    /// objects from its creation on. These two periods must overlap (A4). If they do not, the new topic is deleted,
    /// because a repeated restore would otherwise finish it.
    private void requireCheckpoint(RestorePlan plan) {
        var source = plan.source();
        if (!source.undeletes()
                && context.image()
                        .state()
                        .archives()
                        .sweptPrefixes()
                        .contains(source.backup().name())
                && Collections.disjoint(calls.retry(source.backup()::checkpoints), source.keys())) {
            plan.pending().stream()
                    .filter(topic -> topic.plan().existing().isEmpty())
                    .forEach(topic -> topic.attempt(() -> {
                        calls.propose(
                                new MetadataCommand.DeleteTopic(Uuids.newRequestId(), new TopicRef.ById(topic.id())));
                        topic.fail("its checkpoint has just expired: choose a later time");
                    }));
        }
    }

    /// A restore from this cluster's own backup needs no rewind, because the readers' output still exists.
    private void rewindReaders(RestorePlan plan) {
        if (plan.source().isOwn() || !plan.source().restoresReaders()) {
            return;
        }
        var earlier = new EarlierRestores(context, calls, plan);
        var returning = earlier.readers();
        var readers = Stream.concat(plan.readers().stream(), returning.stream()).toList();
        if (!readers.isEmpty()) {
            var outputs = Stream.concat(
                            plan.topics().stream()
                                    .map(one -> new ReaderRewind.Output(
                                            one.name(), one.plan().source(), one::breaks)),
                            earlier.outputs().stream())
                    .toList();
            calls.retry(() -> {
                new ReaderRewind(plan.source(), readers, this::note).run(outputs);
                return plan;
            });
            earlier.move(returning);
        }
    }

    private synchronized void advance(int topics, long bytes) {
        progress.setTopicsDone(progress.getTopicsDone() + topics)
                .setBytesDone(Math.min(progress.getBytesDone() + bytes, progress.getBytesTotal()));
        if (System.nanoTime() - reportedNanos >= PROGRESS_NANOS) {
            reportedNanos = System.nanoTime();
            send(RestoreResponse.newBuilder().setProgress(progress));
        }
    }

    private void failure(String text) {
        send(RestoreResponse.newBuilder().setFailure(text));
    }

    private void note(String text) {
        send(RestoreResponse.newBuilder().setNote(text));
    }

    private synchronized void send(RestoreResponse.Builder response) {
        calls.checkCancelled();
        responses.accept(response.build());
    }
}
