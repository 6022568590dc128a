package io.weirlog.server.queue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.Demand;
import io.weirlog.internal.v1.OfferRecordsRequest;
import io.weirlog.internal.v1.OfferRecordsResponse;
import io.weirlog.log.LogClosedException;
import io.weirlog.log.OffsetRange;
import io.weirlog.memory.Holder;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.MirrorProblems;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Timers;
import io.weirlog.server.partition.ArchiveWait;
import io.weirlog.server.partition.IsolationLevel;
import io.weirlog.server.partition.OffsetQuery;
import io.weirlog.server.partition.OffsetResult;
import io.weirlog.server.partition.PartitionRead;
import io.weirlog.server.partition.PartitionReadResult;
import io.weirlog.server.partition.PartitionReads;
import io.weirlog.server.partition.ReadRefusal;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ProblemException;
import io.weirlog.wire.MirrorMark;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Tells coordinators which records follow in the partitions that this broker leads. A request that finds none waits
/// for the partition to wake it. Thread-safe.
public final class LocalOffers {
    private static final int SLICE_BYTES = 8 << 20;
    /// A scan may hold one unpacked batch, so this bounds their memory.
    private static final int SCANS_MAX = 8;

    private final TopicLookup topics;
    private final ReplicaManager partitions;
    private final PartitionReads reads;
    private final Executor executor;
    private final Semaphore scans = new Semaphore(SCANS_MAX, true);
    private final WaitingOffers waiting;

    /// @param executor runs blocking tasks
    public LocalOffers(TopicLookup topics, ReplicaManager partitions, Executor executor) {
        this.topics = topics;
        this.partitions = partitions;
        this.reads = new PartitionReads(partitions);
        this.executor = executor;
        var heap = partitions.account().heap();
        this.waiting = new WaitingOffers(
                bytes -> heap.charge(Holder.QUEUES, bytes), bytes -> heap.release(Holder.QUEUES, bytes));
    }

    /// Fails with a [ProblemException].
    public CompletableFuture<OfferRecordsResponse> offer(OfferRecordsRequest request) {
        return offer(request, request.getWaits() ? Demand.WAIT_MILLIS : 0);
    }

    CompletableFuture<OfferRecordsResponse> offer(OfferRecordsRequest request, int waitMillis) {
        var id = LeaseMessages.decode(request.getPartition());
        var image = topics.image();
        var topic = image.topic(id.topicId());
        if (topic.isEmpty()) {
            return CompletableFuture.failedFuture(failure(id, new ReadRefusal.NotLeader()));
        }
        // Offer nothing during a restore: it sets queue positions last, so a queue would repeat finished jobs.
        if (RestoredTopics.awaitsReaders(image, topic.get())) {
            return ProblemException.failed(QueueProblems.restoring());
        }
        // A promotion seeks its new queues too. One that had found its start by then would keep that first offset.
        if (RestoredTopics.closedByMirror(topic.get()).equals(Optional.of(MirrorMark.State.PROMOTED))) {
            return ProblemException.failed(QueueProblems.restoring().toBuilder()
                    .setMessage(MirrorProblems.whyClosed(MirrorMark.State.PROMOTED))
                    .build());
        }
        // A start offset that was just looked up is returned without waiting, so that the coordinator stores it.
        return CompletableFuture.completedFuture(id)
                .thenComposeAsync(
                        _ -> read(id, request, start(id, request), request.hasOffset() ? waitMillis : 0), executor);
    }

    private long start(TopicPartition id, OfferRecordsRequest request) {
        if (request.hasOffset()) {
            return request.getOffset();
        }
        OffsetQuery query = request.hasTimestampMillis()
                ? new OffsetQuery.AtTime(request.getTimestampMillis())
                : request.hasLatest() ? new OffsetQuery.Latest() : new OffsetQuery.Earliest();
        return switch (reads.list(id, query, isolation(request)).join()) {
            case OffsetResult.Found found -> found.offset().value();
            case OffsetResult.TooLate late -> late.end().value();
            case OffsetResult.Refused(var refusal) -> throw failure(id, refusal);
        };
    }

    private static IsolationLevel isolation(OfferRecordsRequest request) {
        return request.getCommittedOnly() ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED;
    }

    private CompletableFuture<OfferRecordsResponse> read(
            TopicPartition id, OfferRecordsRequest request, long from, int waitMillis) {
        var epoch = request.hasLastEpoch() && from == request.getOffset()
                ? Optional.of(new LeaderEpoch(request.getLastEpoch()))
                : Optional.<LeaderEpoch>empty();
        var read = new PartitionRead(id, from, epoch, SLICE_BYTES, isolation(request), false).loadingAtMost(0);
        return switch (readDownloaded(read.withExactEpoch())) {
            case PartitionReadResult.Data data -> {
                var offer = scan(id, request, from, data);
                yield waitMillis > 0 && offer.getNextOffset() == from
                        ? grown(id, request, data, from, waitMillis)
                                .thenComposeAsync(_ -> read(id, request, from, 0), executor)
                        : CompletableFuture.completedFuture(offer);
            }
            case PartitionReadResult.Refused(ReadRefusal.OutOfRange(var start, var end)) ->
                from < start.value()
                        ? read(id, request, start.value(), 0)
                        : truncated(end, reads.epochBefore(id, end.value()));
            case PartitionReadResult.Refused(ReadRefusal.Truncated(var last, var end)) ->
                truncated(end, Optional.of(last));
            case PartitionReadResult.Refused(var refusal) -> throw failure(id, refusal);
        };
    }

    /// Waits for the archive, because an empty offer would say that the partition has no more jobs.
    private PartitionReadResult readDownloaded(PartitionRead read) {
        var wait = ArchiveWait.ofMillis(Demand.WAIT_MILLIS);
        var result = reads.read(read).join();
        while (result instanceof PartitionReadResult.Data data
                && data.download().isPresent()) {
            result = wait.awaited(data.download())
                    ? reads.read(read).join()
                    : new PartitionReadResult.Refused(ReadRefusal.SLOW_ARCHIVE);
        }
        return result;
    }

    private OfferRecordsResponse scan(
            TopicPartition id, OfferRecordsRequest request, long from, PartitionReadResult.Data data) {
        var scan = new RunScan(
                data,
                from,
                request,
                offset -> reads.epochBefore(id, offset + 1),
                new RunScan.Permits(scans, partitions.account().work()));
        try (var _ = data.slice()) {
            scan.run();
        } catch (MalformedBatchException e) {
            reads.report(id, OffsetRange.at(new Offset(scan.next())), Optional.empty());
            if (scan.next() == from) {
                throw failure(id, new ReadRefusal.Corrupt());
            }
        } catch (LogClosedException e) {
            throw failure(id, new ReadRefusal.NotLeader());
        } catch (IOException e) {
            throw failure(id, reads.refusal(id, e));
        }
        var offer = OfferRecordsResponse.newBuilder()
                .setLogStartOffset(Math.min(from, data.logStartOffset().value()))
                .setFromOffset(from)
                .addAllRuns(scan.runs())
                .setNextOffset(scan.next())
                .setCompactedAfter(scan.compacted())
                .setHighWatermark(data.toldWatermark().value());
        reads.epochBefore(id, scan.next()).ifPresent(last -> offer.setLastEpoch(last.value()));
        return offer.build();
    }

    /// Completes when the partition has more to offer or another role, or when the wait is over.
    private CompletableFuture<Boolean> grown(
            TopicPartition id, OfferRecordsRequest request, PartitionReadResult.Data data, long from, int millis) {
        var woken = new CompletableFuture<Boolean>();
        var seen = request.getCommittedOnly() ? data.lastStableOffset() : data.highWatermark();
        var at = new Offset(Math.max(from, seen.value()));
        Runnable wake = () -> woken.complete(true);
        var watch = request.getCommittedOnly() ? partitions.watchStable(id, at, wake) : partitions.watch(id, at, wake);
        waiting.began();
        return Timers.completeOnTimeout(woken, false, millis, TimeUnit.MILLISECONDS)
                .whenComplete((_, _) -> {
                    waiting.ended();
                    watch.close();
                });
    }

    private static CompletableFuture<OfferRecordsResponse> truncated(Offset end, Optional<LeaderEpoch> epoch) {
        var offer = OfferRecordsResponse.newBuilder().setTruncated(true).setNextOffset(end.value());
        epoch.ifPresent(last -> offer.setLastEpoch(last.value()));
        return CompletableFuture.completedFuture(offer.build());
    }

    private ProblemException failure(TopicPartition id, ReadRefusal refusal) {
        return new ProblemException(
                switch (refusal) {
                    case ReadRefusal.Overloaded(var limit) -> ServerProblems.overloaded(limit);
                    case ReadRefusal.Corrupt() ->
                        ServerProblems.storageFailed("its log is damaged at the queue's position");
                    case ReadRefusal.StorageFailed(var message) -> ServerProblems.storageFailed(message);
                    case ReadRefusal.NotLeader _,
                            ReadRefusal.Loading _,
                            ReadRefusal.UnknownEpoch _,
                            ReadRefusal.OutOfRange _,
                            ReadRefusal.Truncated _ ->
                        topics.notLeader(topics.image().topicName(id.topicId()), id);
                });
    }
}
