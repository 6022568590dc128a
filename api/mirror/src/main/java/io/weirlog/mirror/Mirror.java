package io.weirlog.mirror;

import io.weirlog.mirror.core.MirrorOptions;
import io.weirlog.mirror.core.Progress;
import io.weirlog.mirror.site.Site;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

public final class Mirror implements AutoCloseable {
    /// Starts at once.
    ///
    /// @param notes gets a sentence for each change of state, on the mirror's thread
    public Mirror(Site source, Site target, MirrorOptions options, Consumer<String> notes) {}

    /// Completes with the reason if the mirror refuses to run. It has then written nothing.
    public CompletableFuture<String> refusal() {
        throw new UnsupportedOperationException();
    }

    public Progress progress() {
        throw new UnsupportedOperationException();
    }

    /// Stops, and lets another process take over at once. The caller closes the clients.
    @Override
    public void close() {}
}
