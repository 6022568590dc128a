package io.weirlog.client;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProduceAppend;
import io.weirlog.v1.ProduceInitial;
import io.weirlog.v1.ProduceInitialized;
import io.weirlog.v1.ProduceRequest;
import io.weirlog.v1.ProduceResponse;
import io.weirlog.wire.DataPlane;
import io.weirlog.wire.Framed;
import io.weirlog.wire.Payload;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// One `Produce` stream of a [PartitionImport]. Responses are queued until taken. There is one for each batch in
/// flight, which bounds the queue.
final class ImportStream {
    private final Address address;
    private final ManagedChannel channel;
    private final Responses responses = new Responses();
    private final LinkedBlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private volatile long heardNanos = System.nanoTime();

    interface Event {}

    /// Batches may be sent from now on.
    record Opened(ProduceInitialized initialized) implements Event {}

    record Answered(AppendResult result) implements Event {}

    /// The broker is going to stop, and waits for the end of the stream.
    record Draining() implements Event {}

    /// The stream has ended, so the batches in flight will get no response.
    record Ended(Problem problem) implements Event {}

    ImportStream(Address address, ManagedChannel channel) {
        this.address = address;
        this.channel = channel;
    }

    void open(DataPlane dataPlane, ProduceInitial initial) {
        ClientCalls.asyncBidiStreamingCall(channel.newCall(dataPlane.produce(), CallOptions.DEFAULT), responses);
        responses
                .requests()
                .onNext(Framed.of(
                        ProduceRequest.newBuilder().setInitial(initial).build()));
    }

    void send(ProduceAppend append, Payload batch) {
        responses
                .requests()
                .onNext(Framed.of(ProduceRequest.newBuilder().setAppend(append).build(), batch));
    }

    /// Waits for the next event. Returns empty on timeout.
    Optional<Event> take(long timeoutNanos) throws InterruptedException {
        return Optional.ofNullable(events.poll(timeoutNanos, TimeUnit.NANOSECONDS));
    }

    Address address() {
        return address;
    }

    ManagedChannel channel() {
        return channel;
    }

    /// Returns the time of the broker's last message.
    long heardNanos() {
        return heardNanos;
    }

    void cancel(String why) {
        responses.requests().cancel(why, null);
    }

    /// Receives the broker's responses on network threads.
    private final class Responses extends CallObserver<Framed<ProduceRequest>, ProduceResponse> {

        @Override
        public void onNext(ProduceResponse response) {
            heardNanos = System.nanoTime();
            switch (response.getResponseCase()) {
                case INITIAL -> events.add(new Opened(response.getInitial()));
                case RESULT -> events.add(new Answered(response.getResult()));
                case DRAINING -> events.add(new Draining());
                case HEARTBEAT, THROTTLED, RESPONSE_NOT_SET -> {}
            }
        }

        @Override
        public void onError(Throwable failure) {
            events.add(new Ended(WeirlogException.explain("the connection to " + address + " broke", failure)));
        }

        @Override
        public void onCompleted() {
            onError(Status.UNAVAILABLE.withDescription("it ended the stream").asRuntimeException());
        }
    }
}
