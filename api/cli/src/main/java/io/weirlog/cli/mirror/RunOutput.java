package io.weirlog.cli.mirror;

import io.weirlog.cli.support.LiveLine;
import io.weirlog.cli.support.Quantities;
import io.weirlog.cli.support.Streams;
import io.weirlog.mirror.core.Progress;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/// The log of `weirlog mirror run`, and the progress of its first copy. Thread-safe: notes come from the mirror's
/// thread.
final class RunOutput implements AutoCloseable {
    private static final long LOG_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Streams streams;
    private final LiveLine line;
    private OptionalLong loggedNanos = OptionalLong.empty();

    RunOutput(Streams streams) {
        this.streams = streams;
        this.line = new LiveLine(streams);
    }

    synchronized void note(String text) {
        line.clear();
        streams.log(text);
    }

    synchronized void show(Progress progress, long nowNanos) {
        if (!progress.isCopying() || progress.recoveryMillis().isPresent()) {
            if (loggedNanos.isPresent()) {
                line.clear();
                loggedNanos = OptionalLong.empty();
            }
            return;
        }
        line.tell(nowNanos, () -> text(progress));
        if (loggedNanos.isEmpty()) {
            loggedNanos = OptionalLong.of(nowNanos);
        } else if (!streams.terminal() && nowNanos - loggedNanos.getAsLong() >= LOG_NANOS) {
            loggedNanos = OptionalLong.of(nowNanos);
            streams.log(text(progress));
        }
    }

    private static String text(Progress progress) {
        long total = progress.offsets().total();
        long copied = total - progress.offsets().lag();
        return "first copy: " + Quantities.number(copied) + " of " + Quantities.count(total, "offset")
                + (total == 0 ? "" : " (" + (long) (100.0 * copied / total) + " %)")
                + " in " + Quantities.count(progress.topics().following(), "topic");
    }

    @Override
    public synchronized void close() {
        line.close();
    }
}
