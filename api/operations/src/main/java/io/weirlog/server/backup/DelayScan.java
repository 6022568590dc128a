package io.weirlog.server.backup;

import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.StatusRuntimeException;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.delay.StepLog;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.Positions;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.delay.DelayCodec;
import io.weirlog.server.request.ProblemException;
import io.weirlog.storage.v1.CheckpointStep;
import io.weirlog.storage.v1.CopiedParcel;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.FetchedPartition;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.ListOffsetsRequest;
import io.weirlog.v1.ListedOffset;
import io.weirlog.v1.Problem;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/// Reads the committed parcels of all steps of `__delayed`, while their movers go on. It blocks.
///
/// A parcel can leave a step that is not read yet for one that is, and its mover then deletes it in the first. So the
/// scan reads in *rounds*, each up to the ends that the steps have at its beginning. It is complete after a round that
/// skips no deleted offset. Each parcel that was put before that round is then either read or delivered (A10).
public final class DelayScan {
    private static final long CALL_SECONDS = 5;
    private static final long FETCH_WAIT_MILLIS = 200;

    /// An open transaction hides the rest of its step. A round waits this long for it.
    private static final long STALL_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Channel services;
    private final TopicId steps;
    private final List<CheckpointStep.Builder> positions;
    private final Visitor visitor;

    /// Different steps call it at the same time.
    @FunctionalInterface
    public interface Visitor {
        void read(int step, List<CopiedParcel> parcels) throws IOException;
    }

    /// @param positions one for each step. The scan advances their offsets, and clears one whose log was truncated.
    public DelayScan(Channel services, TopicId steps, List<CheckpointStep.Builder> positions, Visitor visitor) {
        this.services = services;
        this.steps = steps;
        this.positions = positions;
        this.visitor = visitor;
    }

    /// Returns why the scan is incomplete. Only a complete scan advances the cursors.
    ///
    /// @param patience how long failed rounds are repeated
    public Optional<String> run(Deadline deadline, Duration patience) {
        var givingUp = Optional.<Deadline>empty();
        for (boolean isFirst = true; ; ) {
            // A move behind these cursors has committed, so the round finds its parcels in their next steps.
            var cursors = positions.stream()
                    .map(CheckpointStep.Builder::getSeenCursor)
                    .toList();
            try {
                if (round(deadline) && !isFirst) {
                    for (int step = 0; step < positions.size(); step++) {
                        positions.get(step).setCursor(cursors.get(step));
                    }
                    return Optional.empty();
                }
                isFirst = false;
                requireTime(deadline);
            } catch (ProblemException e) {
                givingUp = givingUp.or(() -> Optional.of(Deadline.after(patience.toMillis(), TimeUnit.MILLISECONDS)));
                if (givingUp.get().isExpired()
                        || deadline.isExpired()
                        || Thread.currentThread().isInterrupted()) {
                    return Optional.of(e.problem().getMessage());
                }
                isFirst = true;
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    /// Reads every step that it can, and returns whether none has skipped an offset.
    private boolean round(Deadline deadline) {
        var request = ListOffsetsRequest.newBuilder().setIsolation(Isolation.ISOLATION_READ_UNCOMMITTED);
        var numbers = IntStream.range(0, positions.size()).boxed().toList();
        numbers.forEach(step -> request.addPartitions(
                Positions.query(InternalTopics.DELAYED, Uuids.bytes(steps), step, Positions.LATEST)));
        List<ListedOffset> ends;
        try {
            ends = stub().listOffsets(request.build()).getOffsetsList();
        } catch (StatusRuntimeException e) {
            throw new ProblemException(RestoreProblems.of(e));
        }
        var problems = new ConcurrentSkipListMap<Integer, Problem>();
        var whole = ServiceCalls.concurrently(numbers, step -> {
            try {
                return read(step, ends.get(step), deadline);
            } catch (IOException | ProblemException | StatusRuntimeException e) {
                problems.put(step, RestoreProblems.of(e));
                return false;
            }
        });
        ProblemException.throwIfPresent(problems.values().stream().findFirst());
        return !whole.contains(false);
    }

    private boolean read(int step, ListedOffset end, Deadline deadline) throws IOException {
        if (!end.hasOffset()) {
            throw new ProblemException(end.getProblem());
        }
        var position = positions.get(step);
        boolean whole = true;
        long movedNanos = System.nanoTime();
        // A position beyond the end is fetched too, so that the leader reports the truncation.
        for (boolean more = position.getEnd() != end.getOffset(); more; more = position.getEnd() < end.getOffset()) {
            requireTime(deadline);
            long from = position.getEnd();
            var page = fetch(step, position);
            if (page.hasProblem()) {
                skip(position, page.getProblem());
                whole = false;
            } else {
                take(step, position, page);
            }
            if (position.getEnd() != from) {
                movedNanos = System.nanoTime();
            } else if (System.nanoTime() - movedNanos > STALL_NANOS_MAX) {
                throw timedOut("a transaction is open in partition " + step + " of " + InternalTopics.DELAYED);
            }
        }
        return whole;
    }

    private FetchedPartition fetch(int step, CheckpointStep.Builder position) {
        var request = FetchRequest.newBuilder()
                .setIsolation(Isolation.ISOLATION_READ_COMMITTED)
                .setMinBytes(1)
                .setMaxWait(ProtoTimes.duration(FETCH_WAIT_MILLIS));
        var partition = request.addPartitionsBuilder()
                .setTopic(InternalTopics.DELAYED)
                .setTopicId(Uuids.bytes(steps))
                .setPartition(step)
                .setOffset(position.getEnd());
        if (position.hasLastLeaderEpoch()) {
            partition.setLastLeaderEpoch(position.getLastLeaderEpoch());
        }
        return stub().fetch(request.build()).getPartitions(0);
    }

    /// Continues at the log's start, after a deletion or a truncation.
    private static void skip(CheckpointStep.Builder position, Problem problem) {
        if (problem.getReason() != ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE
                && problem.getReason() != ErrorReason.ERROR_REASON_TRUNCATED) {
            throw new ProblemException(problem);
        }
        long start = Long.parseLong(problem.getMetadataOrDefault("log_start_offset", "0"));
        if (start <= position.getEnd()) {
            position.clear().setTruncated(true);
        }
        position.setEnd(start)
                .setSeenCursor(Math.max(start, position.getSeenCursor()))
                .clearLastLeaderEpoch();
    }

    private void take(int step, CheckpointStep.Builder position, FetchedPartition page) throws IOException {
        var parcels = new ArrayList<CopiedParcel>();
        long cursor = position.getSeenCursor();
        for (var record : page.getRecords().getRecordsList()) {
            var value = record.getValue().asReadOnlyByteBuffer();
            switch (DelayCodec.decode(new TopicPartition(steps, step), record.getOffset(), 0, value)) {
                case StepLog.Held held ->
                    parcels.add(CopiedParcel.newBuilder()
                            .setOffset(held.offset())
                            .setParcel(DelayCodec.stored(held.parcel()))
                            .build());
                case StepLog.Checkpoint checkpoint -> cursor = Math.max(cursor, checkpoint.cursor());
            }
        }
        visitor.read(step, parcels);
        position.setSeenCursor(cursor).setEnd(Math.max(position.getEnd(), page.getNextOffset()));
        if (page.hasLastLeaderEpoch()) {
            position.setLastLeaderEpoch(page.getLastLeaderEpoch());
        }
    }

    private ConsumerServiceGrpc.ConsumerServiceBlockingStub stub() {
        return ConsumerServiceGrpc.newBlockingStub(services).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    private void requireTime(Deadline deadline) {
        if (deadline.isExpired()) {
            throw timedOut("the time ran out before the end of " + InternalTopics.DELAYED);
        }
    }

    private static ProblemException timedOut(String message) {
        return new ProblemException(ServerProblems.unavailable(ErrorReason.ERROR_REASON_TIMED_OUT, message));
    }
}
