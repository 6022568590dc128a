package io.weirlog.mirror;

import io.grpc.Status;
import io.weirlog.client.WeirlogException;
import io.weirlog.mirror.copy.Comparisons;
import io.weirlog.mirror.copy.LaneTransactions;
import io.weirlog.mirror.copy.PartitionStreams;
import io.weirlog.mirror.core.Change;
import io.weirlog.mirror.core.Checkpoint;
import io.weirlog.mirror.core.Effect;
import io.weirlog.mirror.core.Event;
import io.weirlog.mirror.core.Lane;
import io.weirlog.mirror.core.LaneEvent;
import io.weirlog.mirror.core.MirrorOptions;
import io.weirlog.mirror.readers.DelayedJobs;
import io.weirlog.mirror.rights.AccessCopy;
import io.weirlog.mirror.rights.Rights;
import io.weirlog.mirror.schemas.SchemaMirror;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.mirror.state.StateConflict;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.server.Timers;
import io.weirlog.server.Uuids;
import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.server.request.ProblemException;
import io.weirlog.storage.v1.MirroredPartition;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// Carries out the machine's effects from one `Leave` to the next. Blocking work runs on virtual threads, and its
/// events return to the mirror's thread, on which all methods must be called.
final class Session implements AutoCloseable {
    private final MirrorOptions options;
    private final ScheduledExecutorService loop;
    private final Consumer<Event> events;
    private final Site source;
    private final Site target;
    private final StateLog log;
    private final Surveyor surveyor;
    private final SchemaMirror schemas;
    private final AccessCopy access;
    private final Comparisons comparisons;
    private final PartitionStreams streams;

    /// Thousands of topics may need a change at once.
    private final Semaphore changing = new Semaphore(16, true);

    /// What the latest comparison of each partition has found open in its copy, until the lane begins to copy.
    private final Map<String, Resumed> resumed = new ConcurrentHashMap<>();

    private volatile boolean isClosed;

    private record Resumed(long laneId, LaneTransactions transactions) {}

    Session(Site source, Site target, MirrorOptions options, ScheduledExecutorService loop, Consumer<Event> events) {
        this.options = options;
        this.loop = loop;
        this.events = events;
        this.source = new Site(source.client(), () -> isClosed);
        this.target = new Site(target.client(), () -> isClosed);
        log = new StateLog(this.target);
        surveyor = new Surveyor(this.source, this.target, log, options);
        schemas = new SchemaMirror(this.source, this.target);
        access = new AccessCopy(this.source, this.target, this::renewClaim);
        comparisons = new Comparisons(this.source, this.target);
        streams = new PartitionStreams(this.source, this.target, loop, schemas::copy, events::accept);
    }

    void look() {
        run(surveyor::look, problem -> new Event.LookFailed(problem.getMessage(), Optional.empty()));
    }

    void claim(Effect.Claim claim) {
        run(
                () -> claimed(claim),
                problem -> isDenied(problem)
                        ? new Event.Refused(problem.getMessage())
                        : new Event.Lost(problem.getMessage()));
    }

    private Event claimed(Effect.Claim claim) {
        var missing = Rights.missing(source, target, claim.topics());
        if (!missing.isEmpty()) {
            return new Event.Refused(String.join("\n", missing));
        }
        var own = claim.isFirst() ? schemas.ownSubject() : Optional.<String>empty();
        if (own.isPresent()) {
            // A promotion since the look has opened the registry, and then its schemas are rightly its own.
            if (log.state().end() != log.read().end()) {
                throw new StateConflict();
            }
            return new Event.Refused("the target has schemas that are not the source's, such as in the subject '"
                    + own.get() + "'. Their ids stay taken even after a deletion, so set the target up again as an"
                    + " empty cluster. If the direction is wrong, weirlog mirror promote --force opens it again");
        }
        // A standby refuses other names.
        var trial = CreateTopicRequest.newBuilder()
                .setName("weirlog-canary-" + UUID.randomUUID())
                .putAllConfigs(options.configs())
                .setValidateOnly(true);
        options.replicas().ifPresent(trial::setReplicationFactor);
        try {
            var configs = options.configs().isEmpty() && options.replicas().isEmpty()
                    ? Map.<String, String>of()
                    : target.call(AdminServiceGrpc.getCreateTopicMethod(), trial.build())
                            .getParsedConfigsMap();
            return new Event.Claimed(log.write(claim.changes()), configs);
        } catch (ProblemException e) {
            if (e.problem().getReason() == ErrorReason.ERROR_REASON_INVALID_CONFIG) {
                return new Event.Refused(
                        "the target refuses the configs: " + e.problem().getMessage());
            }
            throw e;
        }
    }

    static boolean isDenied(Problem problem) {
        return !RestoreProblems.isTransient(problem)
                && (problem.getCode() == Status.Code.PERMISSION_DENIED.value()
                        || problem.getReason() == ErrorReason.ERROR_REASON_NOT_LOGGED_IN
                        || problem.getReason() == ErrorReason.ERROR_REASON_LOGIN_REFUSED);
    }

    void write(Changes changes) {
        attempt(() -> log.write(changes), Event.Written::new);
    }

    void survey(boolean withPositions) {
        run(
                () -> new Event.Surveyed(surveyor.survey(withPositions)),
                problem -> new Event.SurveyFailed(problem.getMessage()));
    }

    void apply(String topic, Change change) {
        attempt(
                () -> {
                    changing.acquireUninterruptibly();
                    try {
                        apply(change);
                    } finally {
                        changing.release();
                    }
                },
                failure -> new Event.Changed(topic, failure));
    }

    /// The id makes a repeated attempt succeed.
    private void apply(Change change) {
        var id = Uuids.bytes(UUID.randomUUID());
        switch (change) {
            case Change.Create(var request) ->
                target.call(
                        AdminServiceGrpc.getCreateTopicMethod(),
                        request.toBuilder().setRequestId(id).build());
            case Change.Alter(var request) ->
                target.call(
                        AdminServiceGrpc.getAlterTopicMethod(),
                        request.toBuilder().setRequestId(id).build());
            case Change.Delete deletion -> new Deletions(target).deleteTopic(deletion);
            case Change.Grow(var request) ->
                target.call(
                        AdminServiceGrpc.getCreatePartitionsMethod(),
                        request.toBuilder().setRequestId(id).build());
        }
    }

    void compare(Lane lane, MirroredPartition checked) {
        run(() -> compared(lane, checked), problem -> new LaneEvent.Broken(lane, problem));
    }

    private LaneEvent compared(Lane lane, MirroredPartition checked) {
        var result = comparisons.records(lane, checked);
        if (result instanceof LaneEvent.Equal equal) {
            var commits = surveyor.commits();
            long end = commits.isOn() ? equal.end().getCheckedOffset() : 0;
            var transactions = LaneTransactions.resume(source, target, lane, end, () -> commits.settled(lane));
            resumed.merge(
                    lane.toString(),
                    new Resumed(lane.id(), transactions),
                    BinaryOperator.maxBy(Comparator.comparingLong(Resumed::laneId)));
        }
        return result;
    }

    void copy(Lane lane, MirroredPartition from) {
        streams.open(
                lane,
                from,
                Objects.requireNonNull(resumed.remove(lane.toString())).transactions());
    }

    void compareKeys(Lane lane, long end) {
        run(
                () -> comparisons.keys(lane, end),
                problem -> RestoreProblems.isTransient(problem)
                        ? new LaneEvent.Broken(lane, problem)
                        : new LaneEvent.KeysRefused(lane, problem));
    }

    PartitionStreams streams() {
        return streams;
    }

    void store(Checkpoint checkpoint) {
        var decided = log.state();
        attempt(
                () -> {
                    // The recovery point covers the logins and rights too.
                    var _ = access.copy();
                    new CheckpointWriter(target, log, schemas, () -> DelayedJobs.copyNew(source, log, surveyor::copies))
                            .store(checkpoint, decided);
                },
                failure -> new Event.Stored(log.state(), failure));
    }

    void copyAccess() {
        run(() -> new Event.AccessCopied(Optional.of(access.copy())), _ -> new Event.AccessCopied(Optional.empty()));
    }

    private void renewClaim() {
        var _ = log.update(
                state -> new Changes().put(Kind.PROCESS, state.get(Kind.PROCESS).orElseThrow()));
    }

    private void attempt(Runnable work, Function<Optional<Problem>, Event> result) {
        run(
                () -> {
                    work.run();
                    return result.apply(Optional.empty());
                },
                problem -> result.apply(Optional.of(problem)));
    }

    private void run(Supplier<Event> work, Function<Problem, Event> failure) {
        Thread.startVirtualThread(() -> {
            Event event;
            try {
                event = work.get();
            } catch (StateConflict e) {
                event = new Event.Lost(String.valueOf(e.getMessage()));
            } catch (RuntimeException e) {
                // The caller closes the clients next, which makes running calls fail in any way.
                if (isClosed) {
                    return;
                }
                event = failure.apply(problem(e));
            } catch (Error e) {
                // Otherwise the machine would wait for this work for ever, and keep other processes out meanwhile.
                post(new Event.Refused("the mirror has failed: " + e));
                throw e;
            }
            post(event);
        });
    }

    private static Problem problem(RuntimeException failure) {
        return failure instanceof WeirlogException known
                ? Problems.problem(known.code(), known.reason(), known.getMessage())
                : RestoreProblems.of(failure);
    }

    private void post(Event event) {
        Timers.tryExecute(loop, () -> {
            if (!isClosed) {
                events.accept(event);
            }
        });
    }

    /// Returns the state as this session knows it, after its running write. It blocks, and any thread may call it.
    MirrorState lastState() {
        return log.write(new Changes());
    }

    @Override
    public void close() {
        isClosed = true;
        streams.close();
    }
}
