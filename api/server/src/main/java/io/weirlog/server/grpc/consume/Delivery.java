package io.weirlog.server.grpc.consume;

import io.weirlog.log.storage.ColdReadException;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.relay.Routes;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.Credit;
import io.weirlog.v1.PreferredPartition;
import io.weirlog.v1.Problem;
import io.weirlog.v1.Seek;
import io.weirlog.v1.StartPosition;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the records of a Consume stream's partitions round-robin, within the client's credits. Partitions can be added
/// and removed while the stream is open.
///
/// A partition is in one of these states:
/// ```
/// state     leaves it when
/// ready     it was read to the watermark -> waiting; another broker leads it -> elsewhere;
///           it has no leader, or its start is being looked up -> resting; it met a problem -> halted;
///           the client pauses it -> paused; its records are not in the page cache -> cold
/// cold      they are loaded -> ready
/// waiting   the watermark passes the position, or its download from the archive ends -> ready
/// elsewhere its leader has sent something -> ready; it has another leader -> resting
/// resting   a moment has passed, or the start is known -> ready
/// halted    the client seeks or resumes -> ready
/// paused    the client resumes -> ready
/// ```
/// Used on the stream's sequential executor only. A pass on the network thread only sends cached batches of local logs.
/// At the first cursor that needs more, it leaves the rest to a thread that may wait.
final class Delivery implements RemoteSources.Listener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Delivery.class);

    /// The stream yields the executor's thread after sending this many messages.
    private static final int MESSAGES_A_PUMP_MAX = 32;

    /// A stream that has needed another thread will probably need it again, so it stays there for this many passes.
    private static final int PASSES_AWAY = 16;

    /// A client that grants only a little gets its records this much later.
    private static final long GATHERING_MILLIS_MAX = 5;

    private final Subscriptions subscriptions;
    private final ConsumeStream stream;
    private final ConsumeResponses responses;
    private final BatchSender sender;
    private final Optional<RemoteSources> remote;
    private final CursorTurn turn;
    private final ColdCursors cold;
    private final LagReports lags;
    private final Map<Integer, Cursor> cursors = new HashMap<>();
    private final ArrayDeque<Cursor> ready = new ArrayDeque<>();
    private int passesAway;
    private boolean endsGathering;

    /// @param remote used to read partitions that other brokers lead; empty disables such reads
    Delivery(
            PartitionReader reader,
            Subscriptions subscriptions,
            BatchSender.Form form,
            ConsumeStream stream,
            Optional<RemoteSources.Dependencies> remote,
            RemoteSources.Reader remoteReader) {
        this.subscriptions = subscriptions;
        this.stream = stream;
        this.responses = stream.responses();
        this.sender = new BatchSender(reader, form, responses);
        this.remote = remote.map(dependencies -> new RemoteSources(dependencies, remoteReader, this));
        this.turn = new CursorTurn(reader, subscriptions, sender, stream, this, this.remote);
        this.cold = new ColdCursors(reader, stream, this::awaken);
        this.lags = new LagReports(reader, stream);
    }

    /// Adds cursors and queues them for reading.
    void add(Collection<Cursor> added) {
        for (var cursor : added) {
            cursors.put(cursor.assignment, cursor);
            makeReady(cursor);
        }
    }

    /// Stops reading an assignment and drops its cursor.
    void remove(int assignment) {
        var cursor = find(assignment);
        if (cursor != null) {
            cursors.remove(assignment);
            cold.remove(cursor);
            cursor.removed = true;
            cursor.release();
        }
    }

    int size() {
        return cursors.size();
    }

    /// Returns a lower bound of the log's end: the high watermark of the last batch sent, or 0 if none was sent. The
    /// cursor's position is no such bound, because the client can set it.
    long reached(int assignment) {
        var cursor = cursors.get(assignment);
        return cursor == null ? 0 : cursor.highWatermark;
    }

    Optional<Problem> grant(Credit credit) {
        var credits = sender.credits();
        var problem = credits.grant(credit);
        if (credits.isGathering() && !endsGathering) {
            endsGathering = true;
            stream.later(GATHERING_MILLIS_MAX, () -> {
                endsGathering = false;
                credits.stopGathering();
                pump();
            });
        }
        return problem;
    }

    void pause(int assignment) {
        var cursor = find(assignment);
        if (cursor != null) {
            cursor.paused = true;
            cursor.release();
        }
    }

    void resume(int assignment) {
        var cursor = find(assignment);
        if (cursor != null) {
            cursor.paused = false;
            cursor.halted = false;
            makeReady(cursor);
        }
    }

    void seek(Seek seek) {
        var cursor = find(seek.getAssignment());
        if (cursor == null) {
            return;
        }
        var start = seek.getPosition();
        var wrong = seek.hasEpochReadFrom()
                ? ReadProblems.ofEpochReadFrom(seek.getEpochReadFrom(), seek.hasLastLeaderEpoch(), start)
                : Optional.<Problem>empty();
        if (wrong.isPresent()) {
            halt(cursor, wrong.get());
            return;
        }
        cursor.seekId = seek.getSeekId();
        cursor.sought = true;
        if (seek.hasLastLeaderEpoch() && seek.getLastLeaderEpoch() >= 0 && start.getOffset() > 0) {
            // The first read checks the offset. A lookup would report a truncated one as out of range.
            cursor.resting = false;
            cursor.lookups++;
            cursor.moveTo(start.getOffset());
            cursor.lastEpoch = OptionalInt.of(seek.getLastLeaderEpoch());
            if (seek.hasEpochReadFrom()) {
                cursor.epochReadFrom = OptionalLong.of(seek.getEpochReadFrom());
            }
        } else {
            moveTo(cursor, start);
        }
        makeReady(cursor);
    }

    private void moveTo(Cursor cursor, StartPosition start) {
        var finding = subscriptions.find(new Subscriptions.Beginning(cursor, start), remote.isPresent());
        if (finding.isDone()) {
            cursor.resting = false;
            cursor.lookups++;
            begin(cursor, start, finding.join());
            return;
        }
        cursor.release();
        cursor.unresolvedStart = start;
        cursor.resting = true;
        int lookup = ++cursor.lookups;
        var _ = finding.thenAccept(position -> stream.execute(() -> {
            // Drop the result if another seek has arrived during the lookup.
            if (lookup == cursor.lookups && cursor.unresolvedStart != null) {
                cursor.resting = false;
                begin(cursor, start, position);
                awaken(cursor);
            }
        }));
    }

    private void begin(Cursor cursor, StartPosition start, Position position) {
        switch (position) {
            case Position.At(var offset) -> cursor.moveTo(offset.value());
            case Position.Failed(var problem) -> {
                // The next turn repeats the lookup. Records of the old position must not carry the new seek's id.
                cursor.unresolvedStart = start;
                if (remote.isPresent() && Routes.goesElsewhere(problem)) {
                    cursor.release();
                    cursor.halted = false;
                    remote.get().rest(cursor);
                } else {
                    halt(cursor, problem);
                }
            }
        }
    }

    private @Nullable Cursor find(int assignment) {
        var cursor = cursors.get(assignment);
        if (cursor == null) {
            responses.sendProblem(
                    assignment, ServerProblems.invalidRequest("the stream has no assignment " + assignment));
        }
        return cursor;
    }

    private void makeReady(Cursor cursor) {
        if (cursor.wantsData() && !cursor.queued) {
            cursor.queued = true;
            ready.add(cursor);
        }
    }

    /// Whether there is something to send that the client has given credit for.
    boolean hasMore() {
        return sender.hasCredit() && (!ready.isEmpty() || cold.areDue());
    }

    /// Sends until there is nothing to send, no credit, or no room in the transport.
    @Override
    public void pump() {
        for (var messages = 0; stream.canSend() && sender.hasCredit(); messages++) {
            var cursor = ready.poll();
            if (cursor == null) {
                break;
            }
            if (messages == MESSAGES_A_PUMP_MAX) {
                ready.addFirst(cursor);
                stream.wake();
                break;
            }
            if (cursor.wantsData() && !responses.takeTurn()) {
                ready.addFirst(cursor);
                break;
            }
            cursor.queued = false;
            if (cursor.wantsData() && !deliverOrHalt(cursor)) {
                cursor.queued = true;
                ready.addFirst(cursor);
                passesAway = PASSES_AWAY;
                stream.wake();
                break;
            }
            makeReady(cursor);
        }
        responses.endTurn();
        if (cold.areDue() && stream.canSend() && sender.hasCredit()) {
            cold.loadNext(sender.batchBytesMax());
        }
        // Request nothing from other leaders while the client is throttled: the data would only be buffered here.
        var wanted = responses.isHeld() ? 0 : sender.creditBytes();
        remote.ifPresent(sources -> sources.flush(wanted));
        stream.comeBackForRoom();
        passesAway = Math.max(0, passesAway - 1);
        var relays = remote.filter(RemoteSources::hasLinks).isPresent();
        stream.turns().allowNetwork(passesAway == 0 && sender.isQuick() && !relays);
    }

    /// Delivers from one cursor. An exception halts only that partition and is reported to the client.
    ///
    /// @return false if this is the network thread, and the cursor needs another
    private boolean deliverOrHalt(Cursor cursor) {
        boolean isOnNetwork = stream.turns().isOnNetwork();
        if (isOnNetwork && !turn.isQuick(cursor)) {
            return false;
        }
        try {
            deliver(cursor);
        } catch (ColdReadException e) {
            if (isOnNetwork) {
                return false;
            }
            cold.add(cursor);
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.error("{} could not be read for a consumer", cursor.id, e);
            halt(cursor, ServerProblems.internal("the partition could not be read: see the broker's log"));
        }
        return true;
    }

    private void deliver(Cursor cursor) {
        if (!subscriptions.stillExists(cursor.id)) {
            halt(cursor, ServerProblems.unknownTopic(cursor.topic));
            return;
        }
        var start = cursor.unresolvedStart;
        if (start == null) {
            turn.take(cursor);
        } else {
            moveTo(cursor, start);
        }
    }

    /// Sends the client the preferred replicas in its rack.
    void offerPreferred(String rack) {
        cursors.values().stream()
                .filter(cursor -> !cursor.paused && !cursor.halted && cursor.unresolvedStart == null)
                .forEach(cursor -> subscriptions
                        .preferred(rack, cursor.id)
                        .ifPresent(replica -> responses.send(ConsumeResponse.newBuilder()
                                .setPreferred(PreferredPartition.newBuilder()
                                        .setAssignment(cursor.assignment)
                                        .setReplica(replica))
                                .build())));
    }

    /// Sends the client the lag of each partition in which it is behind.
    void tellLag(long nowMillis) {
        lags.begin(cursors.values(), nowMillis);
    }

    /// Queues the cursor again after the watermark passed its position, the partition's role changed, or a remote
    /// leader sent a message.
    @Override
    public void awaken(Cursor cursor) {
        cursor.unwatch();
        makeReady(cursor);
        pump();
    }

    @Override
    public void halt(Cursor cursor, Problem problem) {
        cursor.release();
        if (cursor.isOfMember && subscriptions.isDeletion(cursor.id, problem) && remote.isPresent()) {
            // The group will revoke the partition, unless a broker has only lagged behind.
            remote.get().rest(cursor);
            return;
        }
        cursor.halted = true;
        responses.sendProblem(cursor.assignment, problem);
    }

    @Override
    public void close() {
        lags.close();
        cursors.values().forEach(Cursor::release);
        remote.ifPresent(RemoteSources::close);
    }
}
