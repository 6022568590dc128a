package io.weirlog.wire;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.ProduceAppend;
import io.weirlog.v1.ProduceInitial;
import io.weirlog.v1.ProduceInitialized;
import io.weirlog.v1.ProduceRequest;
import io.weirlog.v1.ProduceResponse;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// The `Produce` stream of an import that blocks, for one thread. It is internal to Weirlog.
///
/// Responses are queued until taken. There is one for each batch in flight, so an [ImportWindow] bounds the queue.
public final class ImportStream implements AutoCloseable {
    private static final DataPlane DATA_PLANE = new DataPlane(BufferSource.HEAP);

    private final ClientCall<Framed<ProduceRequest>, ProduceResponse> call;
    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private volatile long heardNanos = System.nanoTime();

    public sealed interface Event {}

    public record Opened(ProduceInitialized initialized) implements Event {}

    public record Answered(AppendResult result) implements Event {}

    /// The broker is going to stop, and waits for the end of the stream.
    public record Draining() implements Event {}

    /// The stream has ended, so the batches in flight will get no response.
    public record Ended(StatusRuntimeException failure) implements Event {}

    public ImportStream(Channel channel, ProduceInitial initial) {
        call = channel.newCall(DATA_PLANE.produce(), CallOptions.DEFAULT);
        call.start(new Responses(), new Metadata());
        call.request(1);
        call.sendMessage(
                Framed.of(ProduceRequest.newBuilder().setInitial(initial).build()));
    }

    public void send(ProduceAppend append, ByteBuffer batch) {
        call.sendMessage(
                Framed.of(ProduceRequest.newBuilder().setAppend(append).build(), Payload.of(batch.duplicate())));
    }

    /// Waits for the next event. Returns empty on timeout.
    public Optional<Event> take(long timeoutNanos) throws InterruptedException {
        return Optional.ofNullable(events.poll(timeoutNanos, TimeUnit.NANOSECONDS));
    }

    /// Returns the time of the broker's last message.
    public long heardNanos() {
        return heardNanos;
    }

    @Override
    public void close() {
        call.cancel("the import has left the stream", null);
    }

    /// Receives the broker's responses on network threads.
    private final class Responses extends ClientCall.Listener<ProduceResponse> {
        @Override
        public void onMessage(ProduceResponse response) {
            heardNanos = System.nanoTime();
            switch (response.getResponseCase()) {
                case INITIAL -> events.add(new Opened(response.getInitial()));
                case RESULT -> events.add(new Answered(response.getResult()));
                case DRAINING -> events.add(new Draining());
                case HEARTBEAT, THROTTLED, RESULTS, RESPONSE_NOT_SET -> {}
            }
            call.request(1);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            var failure = status.isOk() ? Status.UNAVAILABLE.withDescription("it ended the stream") : status;
            events.add(new Ended(failure.asRuntimeException(trailers)));
        }
    }
}
