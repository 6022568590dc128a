package io.weirlog.cli.support;

import io.weirlog.common.SafeText;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// A status line that is updated once a second, on a terminal only. Not thread-safe.
public final class LiveLine implements AutoCloseable {
    private static final long NANOS = TimeUnit.SECONDS.toNanos(1);
    /// The escape sequence that clears the current line.
    private static final String ANEW = "\r\u001b[K";

    private final Streams streams;
    private long nextNanos = System.nanoTime() + NANOS;

    public LiveLine(Streams streams) {
        this.streams = streams;
    }

    /// @param text called only when an update is due
    public void tell(long nowNanos, Supplier<String> text) {
        if (streams.terminal() && nowNanos - nextNanos >= 0) {
            nextNanos = nowNanos + NANOS;
            streams.err().print(ANEW + SafeText.of(text.get()));
            streams.err().flush();
        }
    }

    /// Makes room for other output.
    public void clear() {
        if (streams.terminal()) {
            streams.err().print(ANEW);
            streams.err().flush();
        }
    }

    @Override
    public void close() {
        clear();
    }
}
