package io.weirlog.cli.support;

import me.tongfei.progressbar.ConsoleProgressBarConsumer;
import me.tongfei.progressbar.ProgressBar;
import me.tongfei.progressbar.ProgressBarBuilder;
import me.tongfei.progressbar.ProgressBarStyle;
import org.jspecify.annotations.Nullable;

/// A progress bar, shown only on a terminal.
public final class Progress implements AutoCloseable {
    private static final int WIDTH_CHARS = 79;
    private static final int UPDATE_MILLIS = 100;
    private static final long MIB = 1024 * 1024;

    private final @Nullable ProgressBar bar;

    private Progress(@Nullable ProgressBar bar) {
        this.bar = bar;
    }

    /// @param total the expected number of bytes, or 0 if unknown
    public static Progress ofBytes(Streams streams, String task, long total) {
        return of(streams, task, total, " MiB", MIB);
    }

    public static Progress ofRecords(Streams streams, String task, long total) {
        return of(streams, task, total, " records", 1);
    }

    public static Progress ofVersions(Streams streams, String task, long total) {
        return of(streams, task, total, " versions", 1);
    }

    private static Progress of(Streams streams, String task, long total, String unit, long unitSize) {
        if (!streams.terminal()) {
            return new Progress(null);
        }
        return new Progress(new ProgressBarBuilder()
                .setTaskName(task)
                .setUnit(unit, unitSize)
                .setInitialMax(total == 0 ? -1 : total)
                .setUpdateIntervalMillis(UPDATE_MILLIS)
                .setStyle(ProgressBarStyle.ASCII)
                .showSpeed()
                .setConsumer(new ConsoleProgressBarConsumer(streams.err(), WIDTH_CHARS))
                .build());
    }

    public void at(long done) {
        if (bar != null) {
            bar.stepTo(done);
        }
    }

    @Override
    public void close() {
        if (bar != null) {
            bar.close();
        }
    }
}
