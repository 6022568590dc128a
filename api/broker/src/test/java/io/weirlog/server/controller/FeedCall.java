package io.weirlog.server.controller;

import io.grpc.stub.ServerCallStreamObserver;
import io.weirlog.internal.v1.FollowMetadataResponse;
import java.util.Optional;
import java.util.function.Consumer;

/// A follower's call to a [FeedServer], without a network. It is always ready.
public final class FeedCall extends ServerCallStreamObserver<FollowMetadataResponse> {
    private final Consumer<FollowMetadataResponse> receiver;
    private volatile boolean cancelled;
    private Runnable onCancel = () -> {};

    /// @param receiver gets all messages but heartbeats, on the server's thread
    public FeedCall(FeedServer server, long knownIndex, Consumer<FollowMetadataResponse> receiver) {
        this.receiver = receiver;
        server.follow(knownIndex, Optional.empty(), this);
    }

    public void cancel() {
        cancelled = true;
        onCancel.run();
    }

    @Override
    public void onNext(FollowMetadataResponse message) {
        if (!message.hasHeartbeat()) {
            receiver.accept(message);
        }
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {
        onCancel = handler;
    }

    @Override
    public void setOnReadyHandler(Runnable handler) {}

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
