package io.weirlog.server.grpc.produce;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.weirlog.replication.execution.CallerRunsExecutor;
import io.weirlog.server.NodeFacts;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.grpc.OpenStreams;
import io.weirlog.server.metrics.RequestMonitor;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.AppendResponse;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.Draining;
import io.weirlog.v1.Heartbeat;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProduceAppend;
import io.weirlog.v1.ProduceInitial;
import io.weirlog.v1.ProduceInitialized;
import io.weirlog.v1.ProduceRequest;
import io.weirlog.v1.ProduceResponse;
import io.weirlog.v1.Throttled;
import io.weirlog.wire.DataPlane;
import io.weirlog.wire.Framed;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Serves one Produce stream: accepts appends up to its in-flight limit and sends each result as soon as it is known.
/// A grouped stream sends the results that one thread's work has brought in one message.
///
/// Requests come one after the other from the call's executor; results come from the partitions' owners. Both meet in
/// this object's monitor, which is held only to count and to hand a message to the transport.
final class ProduceStream implements StreamObserver<Framed<ProduceRequest>>, OpenStreams.OpenStream {
    private static final int ALIAS_MAX = 1000;
    /// The in-flight limit for a client with a quota. It is low because all in-flight appends wait while the client is
    /// throttled, and each has a deadline.
    private static final int LIMITED_IN_FLIGHT_MAX = 16;
    /// Gathered results leave at once at this size, far below the limit of any client.
    private static final int GATHERED_BYTES_MAX = 64 << 10;

    private final NodeFacts facts;
    private final OpenStreams openStreams;
    private final Appender appender;
    /// Opens the route for a client id.
    private final Function<String, AppendRoute> routes;
    private final RequestMonitor monitor;
    private final DataPlane methods;
    private final ServerCallStreamObserver<ProduceResponse> responses;
    private final CallRights rights = CallRights.current();
    private final Map<Integer, String> aliases = new HashMap<>();
    private @Nullable ProduceInitial initial;
    private @Nullable AppendRoute route;
    private final ExpectedResults expected = new ExpectedResults();
    private final ProduceQuota quota;
    private final AppendResponse.Builder gathered = AppendResponse.newBuilder();
    private int gatheredBytes;
    private boolean grouped;
    private boolean halfClosed;
    private boolean draining;
    private boolean ended;
    private boolean sentSinceHeartbeat;
    /// When an append was last answered, or arrived while none was waiting.
    private long progressNanos;

    record Dependencies(
            NodeFacts facts, OpenStreams openStreams, Appender appender, RequestMonitor monitor, DataPlane methods) {}

    ProduceStream(
            Dependencies shared,
            Function<String, AppendRoute> routes,
            ServerCallStreamObserver<ProduceResponse> responses) {
        this.facts = shared.facts();
        this.openStreams = shared.openStreams();
        this.appender = shared.appender();
        this.routes = routes;
        this.monitor = shared.monitor();
        this.methods = shared.methods();
        this.responses = responses;
        this.quota = new ProduceQuota(new ProduceQuota.Stream() {
            @Override
            public void throttled(Duration delay) {
                var notice = Throttled.newBuilder().setDelay(ProtoTimes.duration(delay));
                send(ProduceResponse.newBuilder().setThrottled(notice).build());
            }

            @Override
            public void served() {
                completeIfDone();
            }

            @Override
            public void resume() {
                requestOwed();
            }

            @Override
            public void fail(Problem problem) {
                ProduceStream.this.fail(problem);
            }
        });
        responses.disableAutoRequest();
        responses.setOnReadyHandler(this::requestOwed);
        responses.setOnCancelHandler(this::end);
        openStreams.opened(this);
        responses.request(1);
    }

    @Override
    public void onNext(Framed<ProduceRequest> framed) {
        if (framed.message().getAppendsCount() > 0) {
            framed.close();
            onAppends(framed.message());
            return;
        }
        switch (framed.message().getRequestCase()) {
            case INITIAL -> onInitial(framed.message().getInitial());
            case APPEND -> {
                receive(framed);
                if (grouped) {
                    requestOwed();
                }
            }
            case REQUEST_NOT_SET -> {
                framed.close();
                fail(ServerProblems.invalidRequest("a request is neither `initial` nor `append`"));
            }
        }
    }

    private void onAppends(ProduceRequest request) {
        int count = request.getAppendsCount();
        int countMax = facts.limits().produceMaxInFlightAppends();
        if (!grouped || request.hasInitial() || request.hasAppend() || count > countMax) {
            fail(ServerProblems.invalidRequest("`appends` needs a stream that is `grouped`, a message of its own,"
                    + " and at most " + countMax + " entries"));
            return;
        }
        synchronized (this) {
            expected.grouped(count);
        }
        request.getAppendsList().forEach(append -> receive(methods.alone(append)));
        requestOwed();
    }

    private void onInitial(ProduceInitial request) {
        if (initial != null) {
            fail(ServerProblems.initialExpected("`initial` came twice: it is the first message of a stream only"));
            return;
        }
        if (!request.getClusterId().isEmpty() && !request.getClusterId().equals(facts.clusterId())) {
            fail(ServerProblems.clusterMismatch(request.getClusterId(), facts.clusterId()));
            return;
        }
        if (!begin(request)) {
            return;
        }
        send(ProduceResponse.newBuilder()
                .setInitial(ProduceInitialized.newBuilder()
                        .setClusterId(facts.clusterId())
                        .setBrokerId(facts.nodeId().value())
                        .setMaxInFlightAppends(facts.limits().produceMaxInFlightAppends() - keptBack())
                        .setMaxInFlightBytes(facts.limits().requestMemoryBytesPerAddress())
                        .setMaxRequestBytes(facts.limits().maxRequestBytes())
                        .setGrouped(grouped))
                .build());
        quota.opened();
        requestOwed();
    }

    private synchronized boolean begin(ProduceInitial request) {
        if (!ended) {
            initial = request;
            grouped = request.getGrouped();
            RequestOrigin.current().named(request.getClientId());
            expected.begin(facts.limits().produceMaxInFlightAppends());
            route = routes.apply(request.getClientId());
        }
        return !ended;
    }

    /// Charges an append to the quota regardless of its outcome, because it has used the network.
    private void receive(Framed<ProduceRequest> framed) {
        if (initial != null && (quota.isHeld() || quota.isLimited())) {
            long bytes = framed.payload().length()
                    + (long) framed.message().getAppend().getRecords().getSerializedSize();
            quota.receive(new ProduceQuota.Append(bytes, () -> onAppend(framed), framed::close));
        } else {
            onAppend(framed);
        }
    }

    private void onAppend(Framed<ProduceRequest> framed) {
        var defaults = initial;
        var way = route;
        if (defaults == null || way == null) {
            framed.close();
            fail(ServerProblems.initialExpected("the first message of a Produce stream must be `initial`"));
            return;
        }
        if (!take()) {
            framed.close();
            return;
        }
        var append = framed.message().getAppend();
        var correlationId = append.getCorrelationId();
        var topic = topicOf(append);
        if (topic == null) {
            framed.close();
            refuse(append, aliasProblem(append));
            return;
        }
        var refusal = rights.writeRefusal(topic, append.getTransactionalId());
        if (refusal.isPresent()) {
            framed.close();
            refuse(append, refusal.get());
            return;
        }
        var begunNanos = System.nanoTime();
        var order = ClientAppend.of(append, framed.payload(), topic, defaults);
        expect(appender.submit(order, way, result -> onResult(correlationId, begunNanos, result)));
    }

    /// Registers an append before it is submitted, or returns false if the stream has ended. A client that gets the
    /// shutdown error therefore knows that its unanswered appends were not written.
    private synchronized boolean take() {
        if (!ended) {
            if (expected.isNone()) {
                progressNanos = System.nanoTime();
            }
            expected.submitting();
        }
        return !ended;
    }

    /// Returns the append's topic name, and registers or resolves its alias; null for an unknown or invalid alias.
    private @Nullable String topicOf(ProduceAppend append) {
        var alias = append.getTopicAlias();
        if (alias == 0) {
            return append.getTopic();
        }
        if (append.getTopic().isEmpty()) {
            return aliases.get(alias);
        }
        if (alias < 0 || alias > ALIAS_MAX) {
            return null;
        }
        aliases.put(alias, append.getTopic());
        return append.getTopic();
    }

    private static Problem aliasProblem(ProduceAppend append) {
        var alias = Integer.toUnsignedString(append.getTopicAlias());
        return ServerProblems.invalidRequest(
                append.getTopic().isEmpty()
                        ? "topic alias " + alias + " has not been named on this stream: send `topic` with it once"
                        : "topic alias " + alias + " is not between 1 and " + ALIAS_MAX);
    }

    private void refuse(ProduceAppend append, Problem problem) {
        var partition = append.hasPartition() ? OptionalInt.of(append.getPartition()) : OptionalInt.empty();
        expect(1);
        onResult(
                append.getCorrelationId(),
                System.nanoTime(),
                AppendAnswers.notAppended(partition, problem).toBuilder());
    }

    private synchronized void expect(int results) {
        expected.submitted(results);
        completeIfDone();
    }

    private void onResult(long correlationId, long begunNanos, AppendResult.Builder result) {
        var built = result.setCorrelationId(correlationId).build();
        long nowNanos = System.nanoTime();
        synchronized (this) {
            progressNanos = nowNanos;
            expected.arrived();
            if (grouped) {
                gather(built);
            } else {
                send(ProduceResponse.newBuilder().setResult(built).build());
            }
            completeIfDone();
        }
        monitor.produced(result.hasFailure() ? result.getFailure().getProblem().getCode() : 0, nowNanos - begunNanos);
        CallerRunsExecutor.afterwards(() -> {
            sendGathered();
            requestOwed();
        });
    }

    private void gather(AppendResult result) {
        gathered.addResults(result);
        gatheredBytes += result.getSerializedSize();
        if (gatheredBytes >= GATHERED_BYTES_MAX) {
            sendGathered();
        }
    }

    /// Must precede the stream's end, because a client may take an append without a result for one that was not taken.
    private synchronized void sendGathered() {
        if (gathered.getResultsCount() > 0) {
            var response = ProduceResponse.newBuilder().setResults(gathered).build();
            gathered.clear();
            gatheredBytes = 0;
            send(response);
        }
    }

    /// Requests one more message for each answered request, unless the client has stopped reading. Must not run inside
    /// the monitor, because on the network thread the next request is delivered before this method returns.
    private void requestOwed() {
        var owed = takeOwed();
        if (owed > 0) {
            responses.request(owed);
        }
    }

    private synchronized int takeOwed() {
        // A client that does not read its results may not send more, nor one that is beyond a quota.
        if (ended || quota.isHeld() || !responses.isReady()) {
            return 0;
        }
        // A message of a grouped stream may use up the whole limit.
        return grouped || quota.isLimited() ? expected.takeOneOwed(keptBack()) : expected.takeRequestsOwed();
    }

    private int keptBack() {
        return quota.isLimited() ? Math.max(0, facts.limits().produceMaxInFlightAppends() - LIMITED_IN_FLIGHT_MAX) : 0;
    }

    private synchronized void send(ProduceResponse response) {
        if (!ended) {
            sentSinceHeartbeat = true;
            responses.onNext(response);
        }
    }

    private synchronized void fail(Problem problem) {
        sendGathered();
        if (!ended) {
            end();
            responses.onError(Problems.toStatus(problem));
        }
    }

    private synchronized void completeIfDone() {
        if (ended || !expected.isNone()) {
            return;
        }
        if (halfClosed && !quota.hasAppends()) {
            sendGathered();
            end();
            responses.onCompleted();
        } else if (draining) {
            fail(ServerProblems.shuttingDown());
        }
    }

    private synchronized void end() {
        ended = true;
        quota.close();
        openStreams.closed(this);
        if (route != null) {
            route.close();
        }
    }

    /// Sends a heartbeat on an idle stream, unless the client has stopped reading.
    @Override
    public synchronized void heartbeat() {
        sendGathered();
        if (initial != null && !sentSinceHeartbeat && responses.isReady()) {
            send(ProduceResponse.newBuilder()
                    .setHeartbeat(Heartbeat.getDefaultInstance())
                    .build());
        }
        sentSinceHeartbeat = false;
    }

    @Override
    public synchronized void drain(Duration grace) {
        draining = true;
        send(ProduceResponse.newBuilder()
                .setDraining(Draining.newBuilder()
                        .setGrace(com.google.protobuf.Duration.newBuilder().setSeconds(grace.toSeconds())))
                .build());
        completeIfDone();
    }

    @Override
    public synchronized void interrupt(OpenStreams.Interruption interruption) {
        if (initial != null && !expected.isNone() && interruption.ends(progressNanos)) {
            fail(interruption.problem());
        }
    }

    @Override
    public void onError(Throwable cancelled) {
        end();
    }

    @Override
    public synchronized void onCompleted() {
        halfClosed = true;
        completeIfDone();
    }
}
