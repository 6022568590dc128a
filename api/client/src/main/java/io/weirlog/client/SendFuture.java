package io.weirlog.client;

/// Serves as both future and callback, so that a record needs only this object and its acknowledgement.
final class SendFuture extends SenderFuture<Acknowledgement> implements SendCallback {
    SendFuture(SenderThread thread) {
        super(thread);
    }

    @Override
    public void onAcknowledged(Acknowledgement acknowledgement) {
        complete(acknowledgement);
    }

    @Override
    public void onFailed(WeirlogException failure) {
        completeExceptionally(failure);
    }
}
