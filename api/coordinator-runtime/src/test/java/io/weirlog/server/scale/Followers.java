package io.weirlog.server.scale;

import io.grpc.Drainable;
import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.ControllerServiceGrpc;
import io.weirlog.internal.v1.FollowMetadataResponse;
import io.weirlog.metadata.LocalFeed;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.codec.FeedReader;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.metadata.core.Applied;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.server.controller.FeedCall;
import io.weirlog.server.controller.FeedServer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// A controller's [FeedServer] with a call for each broker. gRPC serializes every message of every call into a
/// buffer, and only the broker [#OBSERVER] reads its messages.
final class Followers implements AutoCloseable {
    static final BrokerId OBSERVER = new BrokerId(1);

    private static final long WAIT_NANOS_MAX = TimeUnit.MINUTES.toNanos(2);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final LocalFeed feed = new LocalFeed();
    private final FeedServer server = new FeedServer(feed, () -> true);
    private final Map<BrokerId, FeedCall> calls = new HashMap<>();
    private final Map<BrokerId, AtomicLong> messagesSent = new HashMap<>();
    private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();
    private final BlockingQueue<byte[]> inbox = new LinkedBlockingQueue<>();
    private final FeedReader reader = new FeedReader();

    private volatile Optional<Thread> sender = Optional.empty();
    private MetadataState state = MetadataState.EMPTY;
    private long messagesRead;

    /// @param serverMillis the processor time of the server's own thread
    /// @param readMillis the processor time in which the observer decodes the messages, and builds its image
    record Delivery(FeedReader.Received received, long bytes, double serverMillis, double readMillis) {}

    /// Starts all brokers at once, so each needs a snapshot.
    Delivery start(MetadataState first) throws InterruptedException, MalformedRecordException {
        for (var broker : first.brokers().keySet()) {
            var sent = new AtomicLong();
            messagesSent.put(broker, sent);
            calls.put(broker, new FeedCall(server, 0, message -> {
                send(broker, message);
                sent.incrementAndGet();
            }));
        }
        feed.reset(first);
        return delivery(0);
    }

    private void send(BrokerId broker, FollowMetadataResponse message) {
        sender = Optional.of(Thread.currentThread());
        buffer.reset();
        try (var stream = ControllerServiceGrpc.getFollowMetadataMethod().streamResponse(message)) {
            ((Drainable) stream).drainTo(buffer);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (broker.equals(OBSERVER)) {
            inbox.add(buffer.toByteArray());
        }
    }

    /// Ends the calls of the brokers that are fenced in this state.
    void lose(MetadataState after) {
        for (var broker : after.brokers().values()) {
            if (broker.fenced() && messagesSent.remove(broker.id()) != null) {
                Objects.requireNonNull(calls.remove(broker.id())).cancel();
            }
        }
    }

    double serverMillis() {
        return Costs.millis(sender.orElseThrow());
    }

    /// Hands a log entry to the server, which encodes it on the calling thread.
    void publish(Applied applied) {
        server.onEvents(MetadataImage.of(applied.state()), applied.events());
    }

    /// Lets the observer read the next update, and waits until all brokers were sent as much.
    Delivery delivery(double serverMillisBefore) throws InterruptedException, MalformedRecordException {
        double begin = Costs.ownMillis();
        long bytes = 0;
        Optional<FeedReader.Received> received = Optional.empty();
        while (received.isEmpty()) {
            byte[] message = Objects.requireNonNull(inbox.poll(WAIT_NANOS_MAX, TimeUnit.NANOSECONDS), "a message");
            messagesRead++;
            bytes += message.length;
            received = reader.read(
                    state,
                    ControllerServiceGrpc.getFollowMetadataMethod().parseResponse(new ByteArrayInputStream(message)));
        }
        double readMillis = Costs.ownMillis() - begin;
        state = received.get().state();
        long deadline = System.nanoTime() + WAIT_NANOS_MAX;
        while (messagesSent.values().stream().anyMatch(sent -> sent.get() < messagesRead)) {
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException("a broker was not sent the metadata at " + state.index());
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        return new Delivery(received.get(), bytes, serverMillis() - serverMillisBefore, readMillis);
    }

    @Override
    public void close() {
        server.close();
        feed.close();
    }
}
