package io.weirlog.cli.support;

import io.weirlog.server.config.Units;
import java.time.Duration;
import java.util.Locale;
import java.util.OptionalLong;

/// Formats counts, sizes and rates.
public final class Quantities {
    private Quantities() {}

    /// Returns text such as `1 record` or `1,024 records`.
    public static String count(long count, String thing) {
        return count(count, thing, thing + "s");
    }

    public static String count(long count, String thing, String things) {
        return number(count) + " " + (count == 1 ? thing : things);
    }

    public static String number(long value) {
        return String.format(Locale.ROOT, "%,d", value);
    }

    public static String orDash(OptionalLong value) {
        return value.isPresent() ? Long.toString(value.getAsLong()) : "-";
    }

    public static String dashIfEmpty(String text) {
        return text.isEmpty() ? "-" : text;
    }

    public static String seconds(Duration duration) {
        return String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1_000.0);
    }

    /// Returns text such as `12 records, 1.5 KiB in 0.5 s (24 records/s)`. The rate is omitted below 10 ms.
    public static String work(long records, long bytes, Duration duration) {
        var text = count(records, "record") + ", " + Units.showSize(bytes) + " in " + seconds(duration);
        long millis = duration.toMillis();
        return millis < 10 ? text : text + " (" + number(records * 1_000 / millis) + " records/s)";
    }
}
