package io.weirlog.server.grpc.produce;

import io.grpc.Context;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.weirlog.server.NodeFacts;
import io.weirlog.server.grpc.OpenStreams;
import io.weirlog.server.metrics.RequestMonitor;
import io.weirlog.server.partition.AppendProblems;
import io.weirlog.server.partition.BatchAppends;
import io.weirlog.server.partition.ProducerIds;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.partition.TopicSettings;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.relay.RelayedRpc;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.AppendResponse;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProduceRequest;
import io.weirlog.v1.ProduceResponse;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.wire.DataPlane;
import io.weirlog.wire.Framed;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// `weirlog.v1.ProducerService`.
public final class ProducerApi implements AutoCloseable {
    private final NodeFacts facts;
    private final DataPlane methods;
    private final OpenStreams openStreams;
    private final Appender appender;
    private final Appender own;
    private final ProducerInits inits;
    private final BatchAppends appends;
    /// The dependencies for forwarding to other leaders; empty in the service that other brokers call.
    private final Optional<ProduceForwarder.Dependencies> forwarding;
    /// The forwarder that all unary Append calls share.
    private final Optional<ProduceForwarder> singles;
    private final RequestMonitor monitor;

    /// @param relay forwards to other leaders; empty in the service that other brokers call, which never forwards
    public ProducerApi(
            NodeFacts facts,
            OpenStreams openStreams,
            TopicLookup topics,
            TopicSettings settings,
            BatchAppends appends,
            ProducerIds producerIds,
            RequestMonitor monitor,
            Optional<Relay> relay,
            DataPlane methods) {
        this.facts = facts;
        this.openStreams = openStreams;
        this.appender = new Appender(
                topics,
                settings,
                appends,
                // Forwarded appends mix many clients, whose memory shares the forwarding broker enforces.
                () -> relay.map(_ -> RequestOrigin.current().client()));
        this.own = new Appender(topics, settings, appends, Optional::empty);
        this.monitor = monitor;
        this.methods = methods;
        this.appends = appends;
        this.forwarding =
                relay.map(way -> new ProduceForwarder.Dependencies(way, topics, System::nanoTime, methods.produce()));
        this.singles = forwarding.map(
                shared -> new ProduceForwarder(appends, shared, RelayedRpc.APPEND, "relay", Context.ROOT));
        this.inits = new ProducerInits(producerIds);
    }

    public ServerServiceDefinition definition() {
        return new ServiceBuilder(ProducerServiceGrpc.getServiceDescriptor())
                .add(
                        methods.append(),
                        ServerCalls.asyncUnaryCall((request, responses) -> append(appender, request, responses)))
                .add(methods.produce(), ServerCalls.asyncBidiStreamingCall(this::produce))
                .async(ProducerServiceGrpc.getInitProducerMethod(), inits::init)
                .build();
    }

    private StreamObserver<Framed<ProduceRequest>> produce(StreamObserver<ProduceResponse> responses) {
        var shared = new ProduceStream.Dependencies(facts, openStreams, appender, monitor, methods);
        return new ProduceStream(shared, this::streamRoute, (ServerCallStreamObserver<ProduceResponse>) responses);
    }

    /// Must run in the stream's gRPC context, so that the route's links end with the call.
    private AppendRoute streamRoute(String clientId) {
        return forwarding.isPresent()
                ? new ProduceForwarder(appends, forwarding.get(), RelayedRpc.PRODUCE, clientId, Context.current())
                : AppendRoute.of(appends);
    }

    private AppendRoute callRoute() {
        return singles.isPresent() ? singles.get().ofCall() : AppendRoute.of(appends);
    }

    /// Appends for a caller in this process.
    public CompletableFuture<AppendResponse> append(AppendRequest request) {
        return ServiceBuilder.responseOf(response -> append(appender, Framed.of(request), response));
    }

    /// Returns why a client's plain records for one partition would be refused, as far as this broker can tell.
    public CompletableFuture<Optional<Problem>> check(AppendRequest request) {
        return appender.check(ClientAppend.of(Framed.of(request)));
    }

    /// Appends on the broker's own behalf: also to `__delayed`, and within a Write regardless of quotas.
    public CompletableFuture<AppendResponse> appendAsBroker(AppendRequest request) {
        return ServiceBuilder.responseOf(response -> append(own, Framed.of(request), response));
    }

    private void append(Appender appender, Framed<AppendRequest> request, StreamObserver<AppendResponse> responses) {
        var order = ClientAppend.of(request);
        // The HTTP port calls within this process, and shows all results in the body of its answer.
        var collected = new CollectedResults(
                responses,
                openStreams,
                RequestOrigin.current().client().isHttp() ? Integer.MAX_VALUE : AppendErrors.TRAILER_BYTES_MAX);
        appender.onceKnown(order, collected::add)
                .ifPresentOrElse(
                        known -> TopicLookup.then(
                                known,
                                responses,
                                () -> collected.expect(appender.submit(order, callRoute(), collected::add))),
                        () -> collected.expect(1));
    }

    @Override
    public void close() {
        singles.ifPresent(ProduceForwarder::closeLinks);
    }

    /// Gathers the results of a request that went to several partitions, and answers it as a whole.
    private static final class CollectedResults implements OpenStreams.OpenStream {
        private final OpenStreams openStreams;
        private final long begunNanos = System.nanoTime();
        private final StreamObserver<AppendResponse> responses;
        private final int trailerBytesMax;
        private final List<AppendResult> results = new ArrayList<>();
        private int expected = Integer.MAX_VALUE;
        private boolean answered;

        CollectedResults(StreamObserver<AppendResponse> responses, OpenStreams openStreams, int trailerBytesMax) {
            this.openStreams = openStreams;
            this.responses = responses;
            this.trailerBytesMax = trailerBytesMax;
        }

        synchronized void add(AppendResult.Builder result) {
            results.add(result.build());
            answerIfComplete();
        }

        synchronized void expect(int count) {
            expected = count;
            answerIfComplete();
            if (!answered) {
                openStreams.opened(this);
            }
        }

        @Override
        public void heartbeat() {}

        /// A stopping node waits for its appends.
        @Override
        public void drain(Duration grace) {}

        @Override
        public synchronized void interrupt(OpenStreams.Interruption interruption) {
            if (!answered && interruption.ends(begunNanos)) {
                end();
                responses.onError(Problems.toStatus(interruption.problem(), AppendOutcome.APPEND_OUTCOME_UNKNOWN));
            }
        }

        private void end() {
            answered = true;
            openStreams.closed(this);
        }

        private void answerIfComplete() {
            if (answered || results.size() < expected) {
                return;
            }
            end();
            results.sort(Comparator.comparingInt(AppendResult::getPartition));
            var failed = AppendProblems.ofRequest(results);
            if (failed.isPresent()) {
                responses.onError(AppendErrors.of(failed.get(), results, trailerBytesMax));
            } else {
                responses.onNext(
                        AppendResponse.newBuilder().addAllResults(results).build());
                responses.onCompleted();
            }
        }
    }
}
