package io.weirlog.server.grpc.consume;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.v1.ConsumeInitialized;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.Heartbeat;
import io.weirlog.v1.PartitionProblem;
import io.weirlog.v1.Problem;
import io.weirlog.v1.Throttled;
import io.weirlog.wire.Framed;
import java.time.Duration;

/// Sends a Consume stream's responses. Charges batches to the client's quota, tracks unread bytes, and accepts further
/// requests as long as the client reads. Runs on the stream's sequential executor.
final class ConsumeResponses {
    private static final int BURST_MESSAGES_MAX = 100;

    private final ServerCallStreamObserver<Framed<ConsumeResponse>> observer;
    private final UnreadAnswers unread;
    private final RequestFlowControl flowControl;
    private final ConsumeQuota quota;
    private boolean ended;
    private boolean sentSinceHeartbeat;
    private long progressNanos = System.nanoTime();

    /// @param goOn called when a throttled client may receive records again
    ConsumeResponses(ServerCallStreamObserver<Framed<ConsumeResponse>> observer, UnreadAnswers unread, Runnable goOn) {
        this.observer = observer;
        this.unread = unread;
        this.flowControl = new RequestFlowControl(observer);
        this.quota = new ConsumeQuota(RequestOrigin.current(), this::sendThrottled, goOn);
    }

    private void sendThrottled(Duration delay) {
        send(ConsumeResponse.newBuilder()
                .setThrottled(Throttled.newBuilder().setDelay(ProtoTimes.duration(delay)))
                .build());
    }

    void send(ConsumeResponse response) {
        send(Framed.of(response));
    }

    /// Sends the response and always releases its payload.
    void send(Framed<ConsumeResponse> response) {
        if (ended) {
            response.close();
            return;
        }
        sentSinceHeartbeat = true;
        flowControl.sending();
        long bytes = response.payload().length() + (long) response.message().getSerializedSize();
        try {
            observer.setMessageCompression(response.message().hasBatch());
            observer.onNext(response);
            if (!observer.isReady()) {
                unread.add(bytes);
            }
        } finally {
            response.close();
        }
        if (response.message().hasBatch()) {
            quota.sent(bytes);
            progressNanos = System.nanoTime();
        }
    }

    /// Returns when the last batch was sent, or else when the stream began.
    long progressNanos() {
        return progressNanos;
    }

    /// Compresses the batches, if the client's gRPC accepts gzip. Must precede the first response.
    void compress() {
        observer.setCompression("gzip");
    }

    /// Sends the first answer.
    void open(ConsumeInitialized initialized) {
        send(ConsumeResponse.newBuilder().setInitial(initialized).build());
        quota.opened();
    }

    void sendProblem(int assignment, Problem problem) {
        send(ConsumeResponse.newBuilder()
                .setProblem(
                        PartitionProblem.newBuilder().setAssignment(assignment).setProblem(problem))
                .build());
    }

    /// Sends a heartbeat if nothing else was sent since the last call.
    void heartbeat() {
        if (!sentSinceHeartbeat) {
            send(ConsumeResponse.newBuilder()
                    .setHeartbeat(Heartbeat.getDefaultInstance())
                    .build());
        }
        sentSinceHeartbeat = false;
    }

    /// Asks for the client's next request, as soon as the client has read enough responses.
    void requestNext() {
        flowControl.next();
    }

    /// Updates flow control and releases the unread bytes if the transport is ready again.
    void lookAgain() {
        flowControl.lookAgain();
        if (observer.isReady()) {
            unread.clear();
        }
    }

    /// Whether the client reads what it is sent.
    boolean isReady() {
        return observer.isReady();
    }

    /// Whether another batch may follow. gRPC reports a full transport at 32 KiB. A short burst goes beyond that,
    /// so that the small batches of many partitions share one write. It counts as unread.
    boolean acceptsRecords() {
        return isReady() || (unread.allowBurst() && flowControl.unreadAnswers() < BURST_MESSAGES_MAX);
    }

    /// Returns whether the client is throttled by its quota. Heartbeats and replies are still sent.
    boolean isHeld() {
        return quota.isHeld();
    }

    /// Returns whether the client's quota allows a batch now. Otherwise the stream is held until it does.
    boolean takeTurn() {
        return quota.takeTurn();
    }

    /// Refunds the quota that [#takeTurn] charged, if no batch was sent.
    void endTurn() {
        quota.endTurn();
    }

    /// Returns the size limit that the client's quota sets for the next message.
    int bytesMax() {
        return (int) Math.min(Integer.MAX_VALUE, quota.bytesMax());
    }

    /// Returns whether the memory for unread responses has room.
    boolean haveRoom() {
        return unread.haveRoom();
    }

    /// Returns whether the client has left responses unread for too long, and the memory for them is full.
    boolean areInTheWay() {
        return unread.areInTheWay();
    }

    /// See [UnreadAnswers#discard].
    void discard(Problem problem) {
        unread.discard(problem);
    }

    /// Stops sending messages. Only the call's final status may follow.
    void end() {
        ended = true;
        quota.close();
        unread.end();
    }

    void complete() {
        observer.onCompleted();
    }

    void fail(StatusRuntimeException status) {
        observer.onError(status);
    }
}
