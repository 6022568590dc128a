package io.weirlog.server.peer;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.weirlog.internal.v1.LinkServiceGrpc;
import io.weirlog.internal.v1.ProbeRequest;
import io.weirlog.internal.v1.ProbeResponse;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.ServiceBuilder;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Carries the probes of one sound connection, one at a time, because a message costs far less than a call.
///
/// A stream stays on its connection, so it is given up when that has a successor. It also ends after a minute, because
/// the other node may have asked for a new connection. One thread sends and ends; answers come on a network thread.
final class ProbeStream implements StreamObserver<ProbeResponse> {
    private static final Duration LIFE = Duration.ofMinutes(1);

    private final NodeConnections connections;
    private final Endpoint address;
    private final long generation;
    private final long endNanos = System.nanoTime() + LIFE.toNanos();
    private final AtomicReference<@Nullable StreamObserver<ProbeResponse>> awaited = new AtomicReference<>();
    private final StreamObserver<ProbeRequest> requests;
    private volatile boolean ended;

    /// @param waitMax how long the last probe may wait
    ProbeStream(NodeConnections connections, Endpoint address, Duration waitMax) {
        this.connections = connections;
        this.address = address;
        var channel = connections.channel(address);
        this.generation = connections.generation(address);
        this.requests = LinkServiceGrpc.newStub(channel)
                .withExecutor(Runnable::run)
                .withDeadlineAfter(LIFE.plus(waitMax).toMillis(), TimeUnit.MILLISECONDS)
                .probes(this);
    }

    /// Whether a probe on this stream would measure the present connection to the address.
    boolean isUsable(Endpoint wanted) {
        return !ended
                && awaited.get() == null
                && address.equals(wanted)
                && generation == connections.generation(address)
                && System.nanoTime() - endNanos < 0;
    }

    /// Ends `answer` as a unary call would.
    void send(ProbeRequest request, StreamObserver<ProbeResponse> answer) {
        awaited.set(answer);
        requests.onNext(request);
        if (ended) {
            onCompleted();
        }
    }

    /// A probe that is on its way still gets its answer, because the other node may only be slow.
    void end() {
        requests.onCompleted();
    }

    @Override
    public void onNext(ProbeResponse response) {
        connections.heardFrom(address);
        var answer = awaited.getAndSet(null);
        if (answer != null) {
            answer.onNext(response);
            answer.onCompleted();
        }
    }

    @Override
    public void onError(Throwable failure) {
        ended = true;
        var answer = awaited.getAndSet(null);
        if (answer != null) {
            answer.onError(failure);
        }
    }

    @Override
    public void onCompleted() {
        onError(Status.UNAVAILABLE
                .withDescription("the stream of probes has ended")
                .asRuntimeException());
    }

    /// Answers the probes of other brokers' streams. A caller that does not read its answers gets no further ones.
    static ServerCallHandler<ProbeRequest, ProbeResponse> answering(Function<ProbeRequest, ProbeResponse> answer) {
        return (call, _) -> {
            call.sendHeaders(new Metadata());
            call.request(1);
            return new ServerCall.Listener<>() {
                private boolean isOwed;
                private boolean refused;

                @Override
                public void onMessage(ProbeRequest request) {
                    try {
                        call.sendMessage(answer.apply(request));
                        isOwed = true;
                        onReady();
                    } catch (ProblemException e) {
                        refused = true;
                        var _ = ServiceBuilder.refuse(call, e.problem());
                    }
                }

                @Override
                public void onReady() {
                    if (isOwed && call.isReady()) {
                        isOwed = false;
                        call.request(1);
                    }
                }

                @Override
                public void onHalfClose() {
                    if (!refused) {
                        call.close(Status.OK, new Metadata());
                    }
                }
            };
        };
    }
}
