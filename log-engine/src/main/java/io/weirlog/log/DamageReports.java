package io.weirlog.log;

import io.weirlog.log.storage.IoCall;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Tells a listener the offsets at which a log operation has found damage. Thread-safe.
final class DamageReports {
    /// The most reports queued before there is a listener. Later reads report the dropped ones again.
    private static final int EARLY_MAX = 16;

    private final List<OffsetRange> early = new ArrayList<>();
    private @Nullable Consumer<OffsetRange> listener;

    void report(DamagedLogException damage) {
        damage.suspect().ifPresent(this::report);
    }

    synchronized void report(OffsetRange range) {
        if (listener != null) {
            listener.accept(range);
        } else if (early.size() < EARLY_MAX) {
            early.add(range);
        }
    }

    synchronized void listen(Consumer<OffsetRange> newListener) {
        listener = newListener;
        early.forEach(newListener);
        early.clear();
    }

    /// Runs a read, and reports the damage that fails it.
    <T> T reporting(IoCall<T> read) throws IOException {
        try {
            return read.run();
        } catch (DamagedLogException e) {
            report(e);
            throw e;
        }
    }
}
