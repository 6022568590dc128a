package io.weirlog.server.controller;

import io.grpc.stub.ServerCallStreamObserver;
import io.weirlog.internal.v1.FollowMetadataResponse;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// A follower's call to a [FeedServer], without a network.
public final class FeedCall extends ServerCallStreamObserver<FollowMetadataResponse> {
    private final Consumer<FollowMetadataResponse> receiver;
    private volatile boolean cancelled;
    private Runnable onCancel = () -> {};
    private Runnable onReady = () -> {};
    /// The number of messages that the transport still takes.
    private final AtomicLong credit;

    /// Makes a call that is always ready.
    ///
    /// @param receiver gets all messages but heartbeats, on the server's thread
    public FeedCall(FeedServer server, long knownIndex, Consumer<FollowMetadataResponse> receiver) {
        this(server, knownIndex, Long.MAX_VALUE, receiver);
    }

    /// Makes a call that takes this many messages, and then none until [#resume].
    FeedCall(FeedServer server, long knownIndex, long messages, Consumer<FollowMetadataResponse> receiver) {
        this.credit = new AtomicLong(messages);
        this.receiver = receiver;
        server.follow(knownIndex, Optional.empty(), this);
    }

    void resume() {
        credit.set(Long.MAX_VALUE);
        onReady.run();
    }

    public void cancel() {
        cancelled = true;
        onCancel.run();
    }

    @Override
    public void onNext(FollowMetadataResponse message) {
        if (!message.hasHeartbeat()) {
            credit.decrementAndGet();
            receiver.accept(message);
        }
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public boolean isReady() {
        return credit.get() > 0;
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {
        onCancel = handler;
    }

    @Override
    public void setOnReadyHandler(Runnable handler) {
        onReady = handler;
    }

    @Override
    public void setCompression(String compression) {}

    @Override
    public void setMessageCompression(boolean enable) {}

    @Override
    public void disableAutoInboundFlowControl() {}

    @Override
    public void request(int count) {}

    @Override
    public void onError(Throwable failure) {
        cancel();
    }

    @Override
    public void onCompleted() {
        cancel();
    }
}
