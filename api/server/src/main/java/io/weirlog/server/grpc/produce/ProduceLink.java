package io.weirlog.server.grpc.produce;

import com.google.protobuf.Duration;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.weirlog.common.BrokerId;
import io.weirlog.memory.UserShares;
import io.weirlog.replication.append.Acks;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.Timers;
import io.weirlog.server.grpc.produce.InFlightAppends.Entry;
import io.weirlog.server.partition.CheckedBatch;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.relay.RelayedRpc;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ProduceAppend;
import io.weirlog.v1.ProduceInitial;
import io.weirlog.v1.ProduceRequest;
import io.weirlog.v1.ProduceResponse;
import io.weirlog.v1.Routing;
import io.weirlog.wire.Framed;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One Produce stream to another broker, which leads the partitions of the appends that are sent over it.
///
/// ```
/// state     leaves it when
/// opening   the leader answers -> open; the call fails: no waiting append was written -> ended
/// open      the leader drains -> closing; the call fails: the outcome of the appends is unknown -> ended
/// closing   the last append is answered, or the call fails -> ended
/// ```
/// The stream is cancelled when it is no longer needed or does not open in time. It then ends like a failed call.
///
/// Appends wait until the leader has answered `initial`, so an unreachable leader has certainly appended nothing.
/// Answers are delivered outside the monitor, in arrival order.
final class ProduceLink implements StreamObserver<ProduceResponse> {
    private static final long OPEN_MILLIS_MAX = 2_000;
    private static final long LOOK_MILLIS = 100;

    private final ProduceForwarder.Dependencies dependencies;
    private final BrokerId leader;
    private final RelayedRpc rpc;
    private final String clientId;
    private final RelayedAnswers answers;
    private final InFlightAppends inFlight;
    private State state = State.UNUSED;
    private @Nullable ClientCallStreamObserver<Framed<ProduceRequest>> requests;
    private boolean everOpen;
    private long openedNanos;
    private long heardNanos;
    private boolean looking;

    private enum State {
        UNUSED,
        OPENING,
        OPEN,
        CLOSING,
        CALLED_OFF,
        ENDED
    }

    private record Told(Entry entry, LeaderAnswer answer) {}

    ProduceLink(ProduceForwarder.Dependencies dependencies, BrokerId leader, RelayedRpc rpc, String clientId) {
        this.dependencies = dependencies;
        this.leader = leader;
        this.rpc = rpc;
        this.clientId = clientId;
        this.answers = new RelayedAnswers(dependencies.topics(), dependencies.relay(), leader);
        this.inFlight = new InFlightAppends(dependencies.topics(), leader);
    }

    /// Opens the stream on first use.
    ///
    /// @return false if the stream is over: another one is needed
    synchronized boolean open(Context context) {
        if (state != State.UNUSED) {
            return state == State.OPENING || state == State.OPEN;
        }
        var call = dependencies.relay().newCall(context, leader, dependencies.produce());
        if (call.isEmpty()) {
            state = State.ENDED;
            return true;
        }
        state = State.OPENING;
        openedNanos = dependencies.nanoTime().getAsLong();
        heardNanos = openedNanos;
        var opened =
                (ClientCallStreamObserver<Framed<ProduceRequest>>) ClientCalls.asyncBidiStreamingCall(call.get(), this);
        requests = opened;
        opened.onNext(Framed.of(ProduceRequest.newBuilder()
                .setInitial(ProduceInitial.newBuilder().setClientId(clientId).setRouting(Routing.ROUTING_LEADER_ONLY))
                .build()));
        return true;
    }

    /// Sends the batch once. The callback always receives an answer. The caller keeps ownership of the batch.
    void append(CheckedBatch batch, Consumer<LeaderAnswer> told) {
        var id = batch.append().id();
        var unreachable = dependencies.relay().unreachable(leader);
        if (unreachable.isPresent()) {
            told.accept(answers.notAppended(id, unreachable.get()));
            return;
        }
        // An append waits only for its leader, and the memory of requests bounds those of one user.
        if (!dependencies.relay().tryEnter(rpc, UserShares.UNKNOWN_USER)) {
            told.accept(answers.notAppended(id, Relay.full()));
            return;
        }
        synchronized (this) {
            if (state == State.OPENING || state == State.OPEN) {
                var entry = new Entry(batch, told, dependencies.nanoTime().getAsLong());
                var correlationId = inFlight.add(entry);
                if (state == State.OPEN) {
                    send(entry, correlationId);
                }
                lookLater();
                return;
            }
        }
        dependencies.relay().leave(rpc, UserShares.UNKNOWN_USER);
        told.accept(answers.silent(id, "its stream has ended"));
    }

    private void send(Entry entry, long correlationId) {
        var append = entry.batch.append();
        var leftNanos = Math.max(
                1_000_000, append.deadlineNanos() - dependencies.nanoTime().getAsLong());
        var request = ProduceAppend.newBuilder()
                .setCorrelationId(correlationId)
                .setTopic(entry.batch.topic())
                .setTopicId(
                        UnsafeByteOperations.unsafeWrap(append.id().topicId().toBytes()))
                .setPartition(append.id().partition())
                .setAcks(acks(append.acks()))
                .setImported(append.imported())
                .setTimeout(Duration.newBuilder()
                        .setSeconds(leftNanos / 1_000_000_000)
                        .setNanos((int) (leftNanos % 1_000_000_000)));
        append.expectedBaseOffset().ifPresent(expected -> request.setExpectedBaseOffset(expected.value()));
        append.partitionsMax().ifPresent(request::setMaxPartitions);
        append.transactionalId().ifPresent(request::setTransactionalId);
        var bytes = append.batch().share();
        dependencies.relay().passedOn(rpc, bytes.length());
        if (requests != null) {
            requests.onNext(
                    Framed.of(ProduceRequest.newBuilder().setAppend(request).build(), bytes));
        }
    }

    private static io.weirlog.v1.Acks acks(Acks acks) {
        return switch (acks) {
            case NONE -> io.weirlog.v1.Acks.ACKS_NONE;
            case LEADER -> io.weirlog.v1.Acks.ACKS_LEADER;
            case ALL -> io.weirlog.v1.Acks.ACKS_ALL;
        };
    }

    @Override
    public void onNext(ProduceResponse response) {
        List<Told> told = new ArrayList<>();
        synchronized (this) {
            heardNanos = dependencies.nanoTime().getAsLong();
            switch (response.getResponseCase()) {
                case INITIAL -> {
                    if (state == State.OPENING) {
                        state = State.OPEN;
                        everOpen = true;
                        inFlight.forEach(this::send);
                    }
                }
                case RESULT -> arrived(response.getResult(), told);
                case DRAINING -> state = state == State.OPEN ? State.CLOSING : state;
                case HEARTBEAT, THROTTLED, RESULTS, RESPONSE_NOT_SET -> {}
            }
            leaveWhenEmpty();
        }
        tell(told);
    }

    private void arrived(AppendResult result, List<Told> told) {
        var answer = RelayedAnswers.of(result);
        inFlight.take(result.getCorrelationId()).ifPresent(entry -> told.add(new Told(entry, answer)));
    }

    private void leaveWhenEmpty() {
        if (state == State.CLOSING && inFlight.isEmpty() && requests != null) {
            state = State.ENDED;
            requests.onCompleted();
        }
    }

    private void tell(List<Told> told) {
        for (var each : told) {
            dependencies.relay().leave(rpc, UserShares.UNKNOWN_USER);
            each.entry.answers.accept(each.answer);
        }
    }

    @Override
    public void onError(Throwable failure) {
        dependencies.relay().failed(leader);
        var problem = Relay.problem(leader, failure);
        List<Told> told = new ArrayList<>();
        synchronized (this) {
            // A stopping broker ends a stream only after it has answered every append that it accepted.
            var surelyNot = !everOpen || problem.getReason() == ErrorReason.ERROR_REASON_SHUTTING_DOWN;
            state = State.ENDED;
            for (var entry : inFlight.takeAll()) {
                var id = entry.batch.append().id();
                told.add(new Told(entry, surelyNot ? answers.notAppended(id, problem) : answers.unknown(id, problem)));
            }
        }
        tell(told);
    }

    @Override
    public void onCompleted() {
        onError(Status.UNAVAILABLE.withDescription("it has ended the stream").asRuntimeException());
    }

    /// Schedules one check of the timeouts while appends are in flight.
    private synchronized void lookLater() {
        if (looking || inFlight.isEmpty()) {
            return;
        }
        var step = Scheduler.step("relay-timeouts", this::look, this::lookLater);
        // If the node is stopping, the call ends with its connection.
        looking = Timers.trySchedule(dependencies.relay().timers(), LOOK_MILLIS, step);
    }

    /// Fails overdue appends, and cancels the stream if it did not open in time.
    private void look() {
        List<Told> told = new ArrayList<>();
        boolean late;
        synchronized (this) {
            looking = false;
            var now = dependencies.nanoTime().getAsLong();
            late = state == State.OPENING
                    && now - openedNanos > TimeUnit.MILLISECONDS.toNanos(OPEN_MILLIS_MAX)
                    && requests != null;
            for (var entry : inFlight.takeOverdue(now, heardNanos)) {
                var id = entry.batch.append().id();
                told.add(new Told(
                        entry, everOpen ? answers.overdue(id) : answers.silent(id, "it does not answer in time")));
            }
            lookLater();
            leaveWhenEmpty();
        }
        tell(told);
        if (late) {
            close();
        }
    }

    /// Cancels the stream. Appends that were already sent fail with an unknown outcome.
    void close() {
        ClientCallStreamObserver<Framed<ProduceRequest>> call;
        synchronized (this) {
            call = requests;
            if (call == null || state == State.CALLED_OFF || state == State.ENDED) {
                return;
            }
            // Nothing is sent over a call that was cancelled.
            state = State.CALLED_OFF;
        }
        call.cancel("the stream is not needed any more, or does not open", null);
    }
}
