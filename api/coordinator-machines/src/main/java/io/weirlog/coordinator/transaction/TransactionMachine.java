package io.weirlog.coordinator.transaction;

import io.weirlog.coordinator.ExpiryPause;
import io.weirlog.coordinator.MemoryBudget;
import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.RequestNumber;
import io.weirlog.coordinator.Timetable;
import io.weirlog.coordinator.transaction.TransactionRequest.Patient;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/// All transactional ids of one partition of `__transactions`: a pure state machine (KIP-98, with the epochs of
/// KIP-890). [Phase] has its transition table. The partition's leader replays the log into a new machine, sends it
/// `Loaded` and the existing partitions, and then passes it all events.
///
/// Only records change the persistent state, in the same way in a step as in a replay. Timeouts and pending requests
/// are kept in memory only. Timeouts need a monotonic clock, so the next coordinator gives each open transaction its
/// whole timeout again.
///
/// A machine that throws an [io.weirlog.common.InvariantViolation] contradicts itself, and must not be used further.
public final class TransactionMachine {
    /// The delay before a timeout abort is retried when no spare producer id was available.
    private static final long RETRY_MILLIS = 100;
    /// Each change of a transaction writes all its partitions. A short step writes at most this many.
    static final int SHORT_PARTITIONS_MAX = 256;

    private final SpareProducerId spare = new SpareProducerId();
    private final Timetable<TransactionalId> timeouts = new Timetable<>();
    private final WaitingRequests waiting = new WaitingRequests();
    private final TransactionStore store;
    private final Transitions transitions;
    private final Endings endings;
    private final IdDescriptions descriptions;
    private final Eviction idEviction;
    private final Eviction writeEviction;
    private final RequestChecks checks;
    private final Producers producers;
    private final Writes writes;
    private final IdExpiry expiry;

    private boolean loaded;
    private boolean partitionsKnown;
    /// Whether the loaded state is still larger than the memory allows.
    private boolean trimming;
    private long nowMillis;

    /// @param partitionBudget the memory budget for the partitions of transactions that are open or ending
    public TransactionMachine(TransactionConfig config, MemoryBudget partitionBudget) {
        store = new TransactionStore(config, partitionBudget);
        transitions = new Transitions(store, spare);
        endings = new Endings(store, transitions);
        descriptions = new IdDescriptions(store);
        idEviction = new Eviction(store.idHoldings(), "transactional ids");
        writeEviction = new Eviction(store.writeHoldings(), "the answers to Writes");
        checks = new RequestChecks(config);
        producers = new Producers(idEviction, store, spare, transitions, endings);
        writes = new Writes(config, store, spare, transitions, endings, writeEviction);
        expiry = new IdExpiry(config, store);
    }

    /// Continues the pause of this broker's former coordinators of the partition. Call it before the first event.
    public void inherit(ExpiryPause pause) {
        expiry.use(pause);
    }

    /// Applies one record of the log. Replay all records in order before the first event.
    public void replay(TransactionRecord record) {
        store.apply(record);
    }

    /// Returns the minimum metadata index that the coordinator needs; empty once it has such metadata. Until then,
    /// older metadata are ignored and every request is refused.
    public OptionalLong metadataIndexNeeded() {
        return partitionsKnown ? OptionalLong.empty() : OptionalLong.of(store.metadataIndex());
    }

    /// Whether the machine has used up the producer id that it was given last.
    public boolean needsProducerId() {
        return spare.isMissing();
    }

    /// Supplies a cluster-wide unique producer id. Call it only when `needsProducerId` returns true.
    public void giveProducerId(long id) {
        spare.give(id);
    }

    public TransactionResult step(TransactionEvent event) {
        var changes = new Changes(store, event.now());
        nowMillis = event.now().monotonicMillis();
        switch (event) { // No default: a new event must not compile until it is handled.
            case TransactionEvent.Loaded(var now) -> load(now, changes);
            case TransactionEvent.TopicsChanged(var _, var partitions) -> {
                if (partitions.metadataIndex() >= store.metadataIndex()) {
                    transitions.knows(partitions);
                    partitionsKnown = true;
                }
            }
            case TransactionEvent.Tick _ -> tick(changes);
            case TransactionEvent.Requested(var _, var number, var request) -> ask(number, request, changes);
        }
        settle(changes);
        for (var delayed : endings.settlePause(changes)) {
            ask(delayed.number(), delayed.request(), changes);
            settle(changes);
        }
        endings.handOut(changes);
        return changes.outcome();
    }

    /// Returns whether the request is a step of a small transaction, and no other request waits for that. Only the
    /// attempts of one request wait for the markers of a Write. The callbacks of movers may be long.
    public boolean isShort(TransactionRequest request) {
        return switch (request) {
            case TransactionRequest.Confirm confirm ->
                isShort(confirm.id(), confirm.partitions().size());
            case TransactionRequest.End end -> isShort(end.id(), 0);
            case TransactionRequest.BeginWrite begin ->
                begin.write().keepsAnswer()
                        && isShort(begin.id(), begin.partitions().size());
            case TransactionRequest.CommitWrite commit -> commit.write().keepsAnswer() && isShort(commit.id(), 0);
            case TransactionRequest.MarkersWritten written -> isShort(written.id(), 0);
            case TransactionRequest.TakeEndings _ -> endings.isQuiet();
            case TransactionRequest _ -> false;
        };
    }

    private boolean isShort(TransactionalId id, int addedPartitions) {
        int partitions =
                store.find(id).map(state -> state.phase().partitions().size()).orElse(0);
        return partitions + addedPartitions <= SHORT_PARTITIONS_MAX && (id.isWriter() || !waiting.contains(id));
    }

    /// When a [TransactionEvent.Tick] is due, by the monotonic clock; empty before the machine answers requests.
    public OptionalLong nextTickMillis() {
        if (!isReady()) {
            return OptionalLong.empty();
        }
        var next = trimming ? nowMillis : expiry.nextMillis(nowMillis);
        next = Math.min(next, timeouts.nextMillis().orElse(next));
        next = Math.min(next, endings.nextTickMillis());
        return OptionalLong.of(Math.min(next, waiting.nextMillis().orElse(next)));
    }

    /// Returns the minimal records that rebuild the state. Equal states give equal records.
    public List<TransactionRecord> records() {
        return store.records();
    }

    private boolean isReady() {
        return loaded && partitionsKnown;
    }

    private void load(Moment now, Changes changes) {
        loaded = true;
        expiry.begin(now);
        trimming = idEviction.hasSurplus() || writeEviction.hasSurplus();
        store.ids().keySet().forEach(id -> follow(id, changes));
    }

    private void tick(Changes changes) {
        if (!isReady()) {
            return;
        }
        endings.completePostponed(changes);
        for (var id : timeouts.due(nowMillis)) {
            timeouts.set(id, nowMillis + RETRY_MILLIS);
            var _ = producers.abort(id, OptionalInt.empty(), EndCause.TIMEOUT, changes);
            changes.endPart();
        }
        waiting.due(nowMillis).forEach(one -> ask(one.number(), one.request(), changes));
        expiry.tick(changes);
        trimming = trimming && (writeEviction.trim(changes) || idEviction.trim(changes));
    }

    /// Updates the timeouts, endings and waiting requests of all changed ids, which may cause further changes.
    private void settle(Changes changes) {
        for (var id = changes.nextTouched(); id.isPresent(); id = changes.nextTouched()) {
            follow(id.get(), changes);
        }
    }

    private void follow(TransactionalId id, Changes changes) {
        var state = store.find(id);
        endings.changed(id, state);
        if (state.filter(one -> one.phase() instanceof Phase.Open).isEmpty()) {
            timeouts.remove(id);
        } else if (timeouts.atMillis(id).isEmpty()) {
            timeouts.set(id, nowMillis + state.get().timeoutMillis());
        }
        if (state.filter(one -> one.phase() instanceof Phase.Ending).isEmpty()) {
            waiting.ended(id).forEach(one -> ask(one.number(), one.request(), changes));
        }
    }

    private void ask(RequestNumber number, TransactionRequest request, Changes changes) {
        if (request instanceof TransactionRequest.MarkersWritten written
                && waiting.contains(written.id())
                && endings.postpone(written, changes)) {
            changes.answerAtOnce(number, new TransactionReply.Done());
            waiting.ended(written.id()).forEach(one -> resume(one, written.end(), changes));
            return;
        }
        if (endings.delays(number, request, changes)) {
            return;
        }
        if (!(request instanceof TransactionRequest.TakeEndings)) {
            endings.completePostponed(changes);
        }
        var reply = answer(number, request, changes);
        if (reply.isPresent()) {
            changes.answer(number, reply.get());
        } else if (request instanceof Patient patient) {
            waiting.add(number, patient, nowMillis);
        }
        changes.endPart();
    }

    /// Answers the commit of a Write as soon as readers see its records (ADR 194).
    private void resume(WaitingRequests.Waiting one, EndedTransaction end, Changes changes) {
        if (one.request() instanceof TransactionRequest.CommitWrite commit
                && commit.producer().equals(end.producer())) {
            changes.answerAtOnce(one.number(), new TransactionReply.Ended(end.next(), true));
        } else {
            ask(one.number(), one.request(), changes);
        }
    }

    /// Returns the reply, or empty if the request must wait.
    private Optional<TransactionReply> answer(RequestNumber number, TransactionRequest request, Changes changes) {
        if (!isReady()) {
            return Optional.of(TransactionRefusals.refused(
                    TransactionError.COORDINATOR_LOADING,
                    "the transaction's coordinator is still loading its state: try again"));
        }
        var problem = checks.problem(request);
        if (problem.isPresent()) {
            return Optional.of(problem.get());
        }
        return switch (request) { // No default: a new request must not compile until it is handled.
            case TransactionRequest.Init init -> producers.init(init, changes);
            case TransactionRequest.Confirm confirm -> producers.confirm(confirm, changes);
            case TransactionRequest.End end -> producers.end(end, changes);
            case TransactionRequest.BeginWrite begin -> writes.begin(begin, changes);
            case TransactionRequest.FindWrite find ->
                Optional.of(writes.find(find).orElseGet(TransactionReply.Done::new));
            case TransactionRequest.CommitWrite commit -> writes.commit(commit, changes);
            case TransactionRequest.TakeEndings _ -> {
                endings.take(number, changes);
                yield Optional.empty();
            }
            case TransactionRequest.PauseCommits pause -> endings.pause(number, pause, changes);
            case TransactionRequest.MarkersWritten written -> Optional.of(endings.written(written, changes));
            case TransactionRequest.MarkersOverdue overdue -> Optional.of(endings.overdue(overdue));
            case TransactionRequest.Describe(var id) -> Optional.of(descriptions.describe(id, abortMillis(id)));
            case TransactionRequest.ListIds(var after, var countMax) -> Optional.of(descriptions.list(after, countMax));
            case TransactionRequest.Abort(var id, var epoch) ->
                Optional.of(producers.abort(id, epoch, EndCause.OPERATOR, changes));
            case TransactionRequest.Delete(var id) -> Optional.of(producers.delete(id, changes));
            case TransactionRequest.Release release -> Optional.of(producers.release(release, changes));
        };
    }

    private OptionalLong abortMillis(TransactionalId id) {
        var at = timeouts.atMillis(id);
        return at.isPresent() ? OptionalLong.of(Math.max(0, at.getAsLong() - nowMillis)) : OptionalLong.empty();
    }
}
