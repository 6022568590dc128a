package io.weirlog.client;

import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.weirlog.v1.ConsumeInitial;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.DataPlane;
import io.weirlog.wire.Framed;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/// One `Consume` stream to one broker. Messages are queued until the consumer's thread takes them. The credit bounds
/// the queued bytes, and gRPC flow control bounds the message count. In a group, a revocation must not wait behind
/// records, so messages are requested eagerly and the credit also bounds the count.
final class ConsumeStream {
    private static final int INBOUND_AHEAD = 256;

    private static final int QUEUE_SIZE_FIRST = 16;

    private final Address address;
    private final Connection channel;
    private final Inbox inbox;
    private final BlockingQueue<Waiting> arrived =
            new PriorityBlockingQueue<>(QUEUE_SIZE_FIRST, Comparator.comparingLong(Waiting::order));
    private final AtomicLong arrivals = new AtomicLong();
    private final Responses responses = new Responses();
    private volatile long heardNanos = System.nanoTime();
    private volatile boolean closed;

    /// A message or the end of the stream.
    sealed interface Event {}

    /// A message, which the receiver must close.
    record Arrived(Framed<ConsumeResponse> message) implements Event {}

    /// The stream is over; nothing follows.
    record Ended(Problem problem) implements Event {}

    /// Determines how messages reach the consumer.
    ///
    /// @param onArrival called for each event, on any thread; must not block
    /// @param atOnce runs on a network thread, and returns true if it handled the message, which is then not queued
    /// @param atEnd called on any thread when the stream ends, possibly more than once
    /// @param controlFirst whether control messages overtake queued records
    record Inbox(Runnable onArrival, Predicate<ConsumeResponse> atOnce, Runnable atEnd, boolean controlFirst) {
        static Inbox inOrder(Runnable onArrival) {
            return new Inbox(onArrival, message -> false, () -> {}, false);
        }

        /// Returns whether a message must stay in order with the records.
        private boolean keepsItsPlace(ConsumeResponse message) {
            return !controlFirst
                    || message.hasBatch()
                    || message.hasEndOfPartition()
                    || message.hasProblem()
                    || message.hasPreferred();
        }
    }

    /// @param order the priority; the lowest value is taken first
    private record Waiting(long order, Event event) {}

    ConsumeStream(Address address, Connection channel, Inbox inbox) {
        this.address = address;
        this.channel = channel;
        this.inbox = inbox;
    }

    void open(DataPlane dataPlane, ConsumeInitial initial, CallOptions options) {
        var call = channel.newCall(dataPlane.consume(), options.withStreamTracerFactory(new Arrivals()));
        ClientCalls.asyncBidiStreamingCall(call, responses);
        send(ConsumeRequest.newBuilder().setInitial(initial));
    }

    Address address() {
        return address;
    }

    ManagedChannel channel() {
        return channel;
    }

    /// Sends a request from any thread. Requests after the stream's end are dropped.
    synchronized void send(ConsumeRequest.Builder request) {
        if (!closed) {
            responses.requests().onNext(request.build());
        }
    }

    /// Waits up to the timeout for the next event.
    Optional<Event> take(long timeoutNanos) throws InterruptedException {
        var first = timeoutNanos <= 0 ? arrived.poll() : arrived.poll(timeoutNanos, TimeUnit.NANOSECONDS);
        if (first == null) {
            return Optional.empty();
        }
        if (first.event() instanceof Arrived && !inbox.controlFirst()) {
            responses.requests().request(1);
        }
        return Optional.of(first.event());
    }

    /// Returns whether an event waits that overtakes records.
    boolean hasControl() {
        var first = arrived.peek();
        return first != null && first.order() < 0;
    }

    /// Returns when the broker's last bytes arrived. On a slow link, a whole message may take longer than any timeout.
    long heardNanos() {
        long ownNanos = heardNanos;
        return ownNanos + Math.max(0, channel.slowFrameNanos() - ownNanos);
    }

    /// Ends the stream; a [#take] that waits gets `Ended`.
    void close(String why) {
        synchronized (this) {
            closed = true;
            responses.requests().cancel(why, null);
        }
        dropArrived();
        ended(WeirlogException.explain(
                why, Status.CANCELLED.withDescription("closed by the client").asRuntimeException()));
    }

    /// Half-closes the stream and discards incoming messages. Unlike with [#close], the broker processes all earlier
    /// requests before it ends the stream.
    void finish() {
        synchronized (this) {
            closed = true;
            responses.requests().onCompleted();
        }
        dropArrived();
    }

    private void dropArrived() {
        for (var first = arrived.poll(); first != null; first = arrived.poll()) {
            if (first.event() instanceof Arrived message) {
                message.message().close();
            }
        }
    }

    private void ended(Problem problem) {
        // In a group, the stream's end overtakes queued records: they could not be committed and will be read again.
        add(new Ended(problem), !inbox.controlFirst());
        inbox.atEnd().run();
        inbox.onArrival().run();
    }

    private Waiting add(Event event, boolean keepsItsPlace) {
        var place = arrivals.getAndIncrement();
        var waiting = new Waiting(keepsItsPlace ? place : place + Long.MIN_VALUE, event);
        arrived.add(waiting);
        return waiting;
    }

    private final class Arrivals extends ClientStreamTracer.Factory {
        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void inboundWireSize(long bytes) {
                    heardNanos = System.nanoTime();
                }
            };
        }
    }

    private final class Responses extends CallObserver<ConsumeRequest, Framed<ConsumeResponse>> {

        @Override
        public void beforeStart(ClientCallStreamObserver<ConsumeRequest> stream) {
            super.beforeStart(stream);
            stream.disableAutoRequestWithInitial(INBOUND_AHEAD);
        }

        @Override
        public void onNext(Framed<ConsumeResponse> message) {
            heardNanos = System.nanoTime();
            if (inbox.controlFirst()) {
                requests().request(1);
            }
            if (inbox.atOnce().test(message.message())) {
                message.close();
            } else {
                var waiting = add(new Arrived(message), inbox.keepsItsPlace(message.message()));
                // A concurrent close() may have emptied the queue just before this message was added.
                if (closed && arrived.remove(waiting)) {
                    message.close();
                }
            }
            inbox.onArrival().run();
        }

        @Override
        public void onError(Throwable failure) {
            var problem = WeirlogException.explain("the connection to " + address + " broke", failure);
            // A stopping broker cancels its remaining streams. Treat that as a lost connection.
            if (!closed
                    && problem.getReason() == ErrorReason.ERROR_REASON_UNSPECIFIED
                    && problem.getCode() == Status.Code.CANCELLED.value()) {
                problem = problem.toBuilder()
                        .setCode(Status.Code.UNAVAILABLE.value())
                        .build();
            }
            ended(problem);
        }

        @Override
        public void onCompleted() {
            ended(WeirlogException.explain(
                    address + " ended the stream",
                    Status.UNAVAILABLE.withDescription("it gave no reason").asRuntimeException()));
        }
    }
}
