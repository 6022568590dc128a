package io.weirlog.server.grpc.auth;

import io.grpc.ServerCall;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Buffers the events of a call until its real listener exists. They are few: no request arrives before it is asked
/// for.
final class BufferingListener<Q> extends ServerCall.Listener<Q> {
    private final List<Consumer<ServerCall.Listener<Q>>> early = new ArrayList<>();
    private volatile ServerCall.@Nullable Listener<Q> listener;

    /// In order: what happens meanwhile waits for the monitor.
    synchronized void begin(ServerCall.Listener<Q> late) {
        early.forEach(news -> news.accept(late));
        early.clear();
        listener = late;
    }

    private void tell(Consumer<ServerCall.Listener<Q>> news) {
        var there = listener;
        if (there == null) {
            synchronized (this) {
                there = listener;
                if (there == null) {
                    early.add(news);
                    return;
                }
            }
        }
        news.accept(there);
    }

    @Override
    public void onMessage(Q message) {
        tell(listening -> listening.onMessage(message));
    }

    @Override
    public void onHalfClose() {
        tell(ServerCall.Listener::onHalfClose);
    }

    @Override
    public void onCancel() {
        tell(ServerCall.Listener::onCancel);
    }

    @Override
    public void onComplete() {
        tell(ServerCall.Listener::onComplete);
    }

    @Override
    public void onReady() {
        tell(ServerCall.Listener::onReady);
    }
}
