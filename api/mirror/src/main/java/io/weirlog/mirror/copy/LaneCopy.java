package io.weirlog.mirror.copy;

import io.weirlog.log.ContiguousBatches;
import io.weirlog.log.storage.NoRoomException;
import io.weirlog.mirror.core.Lane;
import io.weirlog.mirror.core.LaneEvent;
import io.weirlog.record.CheckedBatches;
import io.weirlog.record.DecompressedTooLargeException;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.AbortedBatches;
import io.weirlog.server.request.ProblemException;
import io.weirlog.storage.v1.MirroredPartition;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.Batch;
import io.weirlog.v1.ExplicitPartition;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.Problem;
import io.weirlog.v1.StartPosition;
import io.weirlog.wire.ImportWindow;
import io.weirlog.wire.Payload;
import io.weirlog.wire.ReceivedPayload;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes one lane's messages from the source's stream to the target's. A message is parsed only when the target has
/// room for its batches, which change in place.
///
/// ```
/// │ acknowledged │ begun: in flight, ready, being parsed │ waiting: unparsed │
///                                                     begunEnd           arrivedEnd
/// ```
/// A lane may stop reading and drop its waiting messages at any time. It reads on when it has nothing left to send.
final class LaneCopy {
    private static final Logger LOG = LoggerFactory.getLogger(LaneCopy.class);
    private static final int IN_FLIGHT_MAX = 64;
    private static final int IN_FLIGHT_BYTES_MAX = 4 << 20;

    private final Lane lane;
    private final Function<Isolation, SourceStream> sources;
    private final TargetStream target;
    private final SchemaGate gate;
    private final Consumer<LaneCopy> onNews;
    private final ImportWindow window;
    private final ContiguousBatches batches;
    private final LaneTransactions transactions;
    private SourceStream source;
    private final Deque<Piece> waiting = new ArrayDeque<>();
    private final Deque<Piece> begun = new ArrayDeque<>();
    private final Deque<ByteBuffer> ready = new ArrayDeque<>();
    /// The rest of the last piece in `begun`.
    private @Nullable CheckedBatches unparsed;

    private long arrivedEnd;
    private long begunEnd;
    private long countedEnd;
    /// The source's leader epoch in the last batch that was parsed.
    private OptionalInt epoch;

    /// Whether the lane sends only one batch until its next answer. A partition that takes nothing then holds little of
    /// the target's stream.
    private boolean isProbing = true;
    /// Whether the target held a message back at the last tick, and has answered nothing of this lane since.
    private boolean wasStuck;

    private final List<LaneEvent.Missed> gaps = new ArrayList<>();
    private LaneEvent.@Nullable Copied unreported;
    private @Nullable Problem failure;
    private boolean isEnded;

    /// A range of offsets: a message, or records that the source has deleted.
    private static final class Piece {
        final long base;
        final long end;
        final ReceivedPayload bytes;

        /// Present if the message has only decided transactions.
        Optional<AbortedBatches> aborted = Optional.empty();

        long schemaRun;
        boolean isMissed;
        boolean isReported;
        /// The offsets for which the source is not known to have a record or a marker.
        long holes;

        OptionalInt epoch = OptionalInt.empty();

        Piece(long base, long end, ReceivedPayload bytes) {
            this.base = base;
            this.end = end;
            this.bytes = bytes;
        }
    }

    /// The streams of a lane.
    ///
    /// @param sources returns a stream to the source's leader
    record Streams(Function<Isolation, SourceStream> sources, TargetStream target) {}

    /// Joins both streams.
    ///
    /// @param onNews learns that there is progress or a failure to report
    LaneCopy(
            Lane lane,
            MirroredPartition from,
            LaneTransactions transactions,
            Streams streams,
            SchemaGate gate,
            Consumer<LaneCopy> onNews) {
        this.lane = lane;
        this.transactions = transactions;
        this.sources = streams.sources();
        this.target = streams.target();
        this.gate = gate;
        this.onNews = onNews;
        arrivedEnd = from.getCheckedOffset();
        begunEnd = arrivedEnd;
        epoch = from.hasLeaderEpoch() ? OptionalInt.of(from.getLeaderEpoch()) : OptionalInt.empty();
        window = new ImportWindow(arrivedEnd, IN_FLIGHT_MAX, IN_FLIGHT_BYTES_MAX);
        batches = new ContiguousBatches(arrivedEnd, ready::add);
        source = sources.apply(isolation());
        source.add(this);
        target.add(this);
    }

    /// Only a reader of committed records learns which transactions were aborted, so the lane reads the history as one.
    private Isolation isolation() {
        return transactions.isUnsettled(arrivedEnd)
                ? Isolation.ISOLATION_READ_UNCOMMITTED
                : Isolation.ISOLATION_READ_COMMITTED;
    }

    private boolean hasPassedHistory() {
        return source.readsCommitted() && transactions.isUnsettled(arrivedEnd);
    }

    Lane lane() {
        return lane;
    }

    /// Returns where to read on. All messages must be parsed.
    ExplicitPartition position() {
        var position = ExplicitPartition.newBuilder()
                .setTopic(lane.topic())
                .setTopicId(lane.source().id())
                .setPartition(lane.partition())
                .setStart(StartPosition.newBuilder().setOffset(arrivedEnd));
        epoch.ifPresent(position::setLastLeaderEpoch);
        return position.build();
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /// @param bytes are closed when the target has acknowledged them, or when they are dropped
    void arrived(Batch message, ReceivedPayload bytes) {
        if (message.getBaseOffset() != arrivedEnd || message.getNextOffset() < arrivedEnd) {
            bytes.close();
            fail(ServerProblems.internal("the source has sent offset " + message.getBaseOffset() + " of " + lane
                    + " in place of " + arrivedEnd));
            return;
        }
        var piece = add(message.getNextOffset(), bytes);
        piece.aborted = Optional.of(AbortedBatches.of(message.getAbortedTransactionsList()))
                .filter(_ -> source.readsCommitted());
        piece.holes = piece.end - piece.base;
        piece.schemaRun = gate.enter(this);
    }

    /// Fills the offsets up to the source's start. The copy's own start moves only with a checkpoint (Y3).
    ///
    /// @return false if the source has deleted nothing that the copy lacks
    boolean skipTo(long start) {
        if (start <= arrivedEnd) {
            return false;
        }
        var piece = add(start, Payload.of(ByteBuffer.allocate(0)));
        piece.isMissed = piece.base > 0;
        wake();
        return true;
    }

    List<LaneEvent.Missed> takeGaps() {
        var taken = isEnded ? List.<LaneEvent.Missed>of() : List.copyOf(gaps);
        gaps.clear();
        return taken;
    }

    void allowGapsBefore(long end) {
        countedEnd = Math.max(countedEnd, end);
        wake();
    }

    private Piece add(long end, ReceivedPayload bytes) {
        var piece = new Piece(arrivedEnd, end, bytes);
        waiting.add(piece);
        arrivedEnd = end;
        return piece;
    }

    void wake() {
        if (!isEnded) {
            target.offer(this);
        }
    }

    /// Returns the next batch to send, if there is one and the lane has room for it.
    Optional<ImportWindow.InFlightBatch> next() {
        if (isEnded || (isProbing && !window.isEmpty())) {
            return Optional.empty();
        }
        try {
            prepare();
        } catch (IOException | MalformedBatchException | RuntimeException e) {
            fail(problemOf(lane + " after offset " + window.position(), e));
            return Optional.empty();
        }
        if (ready.isEmpty() && window.isEmpty()) {
            reportGap();
        }
        if (ready.isEmpty() && waiting.isEmpty()) {
            if (hasPassedHistory()) {
                source.remove(this);
                source = sources.apply(isolation());
                source.add(this);
            }
            source.read(this);
        }
        if (ready.isEmpty() || !window.hasRoom(ready.element().remaining())) {
            return Optional.empty();
        }
        return Optional.of(window.add(ready.remove()));
    }

    /// A gap counts once the target has the records before it. If the lane broke sooner, those would be missed too.
    private void reportGap() {
        var piece = waiting.peek();
        if (piece != null && piece.isMissed && !piece.isReported) {
            piece.isReported = true;
            gaps.add(new LaneEvent.Missed(lane, transactions.firstLostWith(piece.base), piece.end));
            onNews.accept(this);
        }
    }

    /// Parses until a batch is ready. The last batch waits as long as more can be parsed, so that it can take the
    /// offsets of the markers after it.
    private void prepare() throws IOException, MalformedBatchException {
        while (ready.isEmpty()) {
            if (unparsed != null && unparsed.hasNext()) {
                parse(unparsed.next(), begun.getLast());
            } else if (mayBegin()) {
                var piece = waiting.remove();
                begun.add(piece);
                begunEnd = piece.end;
                if (piece.isMissed) {
                    transactions.missGap();
                }
                epoch = OptionalInt.empty();
                unparsed = new CheckedBatches(piece.bytes.buffer(), piece.base, piece.end);
            } else {
                transactions.abortVanished(begunEnd, batches);
                batches.approach(begunEnd);
                return;
            }
        }
    }

    private boolean mayBegin() {
        var piece = waiting.peek();
        return piece != null && gate.hasEnded(piece.schemaRun) && (!piece.isMissed || piece.end <= countedEnd);
    }

    private void parse(RecordBatch batch, Piece piece) throws IOException, MalformedBatchException {
        epoch = batch.leaderEpoch() < 0 ? OptionalInt.empty() : OptionalInt.of(batch.leaderEpoch());
        piece.epoch = epoch;
        if (!batch.lacksRecords()) {
            piece.holes -= Math.max(0, batch.nextOffset() - Math.max(batch.baseOffset(), piece.base));
        }
        transactions.add(batch, piece.base, piece.aborted, batches);
    }

    /// @param result has the number that the lane's window gave to the batch
    void answered(AppendResult result) {
        if (isEnded) {
            return;
        }
        isProbing = false;
        wasStuck = false;
        var refusal = window.answered(result);
        while (!begun.isEmpty() && begun.element().end <= window.acknowledgedEnd()) {
            acknowledged(begun.remove());
        }
        refusal.ifPresentOrElse(refused -> fail(refused.problem()), this::wake);
    }

    private void acknowledged(Piece piece) {
        if (begun.isEmpty()) {
            unparsed = null;
        }
        piece.bytes.close();
        var end = MirroredPartition.newBuilder().setCheckedOffset(piece.end);
        piece.epoch.ifPresent(end::setLeaderEpoch);
        unreported = new LaneEvent.Copied(
                lane, end.build(), piece.holes > 0 || (unreported != null && unreported.hasHoles()));
        onNews.accept(this);
    }

    /// Gives the credit of a partition that the target does not take to the other lanes. A lane that only waits for
    /// its turn at a busy broker keeps its messages, or it might lose them before each turn.
    void tick() {
        boolean isStuck = mayBegin() && (!window.isEmpty() || target.isStalled());
        if (isStuck && wasStuck && source.lacksCredit()) {
            source.stopReading(this);
            dropWaiting();
            isProbing = true;
        }
        wasStuck = isStuck;
        if (hasPassedHistory()) {
            wake();
        }
    }

    private void dropWaiting() {
        waiting.forEach(piece -> piece.bytes.close());
        waiting.clear();
        arrivedEnd = begunEnd;
    }

    Optional<LaneEvent.Copied> takeProgress() {
        var progress = Optional.ofNullable(unreported);
        unreported = null;
        return progress;
    }

    Optional<Problem> failure() {
        return Optional.ofNullable(failure);
    }

    void fail(Problem problem) {
        if (!isEnded) {
            end();
            failure = problem;
            onNews.accept(this);
        }
    }

    /// Leaves both streams, and returns all credit.
    void end() {
        isEnded = true;
        dropWaiting();
        begun.forEach(piece -> piece.bytes.close());
        begun.clear();
        source.remove(this);
        target.remove(this);
    }

    static Problem problemOf(String subject, Throwable failure) {
        return switch (failure) {
            case ProblemException e -> e.problem();
            case NoRoomException _, DecompressedTooLargeException _ ->
                ServerProblems.internal("the mirror lacks heap to copy " + subject + ": raise -Xmx");
            case MalformedBatchException e -> ServerProblems.logCorrupt(subject + " is damaged: " + e.getMessage());
            default -> {
                LOG.error("{} cannot be copied", subject, failure);
                yield ServerProblems.internal(subject + " cannot be copied: " + failure);
            }
        };
    }
}
