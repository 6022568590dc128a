package io.weirlog.server.config;

import io.weirlog.common.Quantities;
import io.weirlog.metadata.core.TopicConfigs;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;

/// Parses and formats sizes such as `64MiB` and durations such as `30s`, and parses times.
public final class Units {
    private static final List<String> BYTE_UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");
    private static final Pattern TIME = Pattern.compile(
            "([-+\\d]+)(?:T| +)(\\d\\d:\\d\\d)(:[\\d.]+)? *(?:Z|UTC|([-+]\\d\\d)(?::?(\\d\\d))?)",
            Pattern.CASE_INSENSITIVE);
    private static final long KIB = 1024;

    private Units() {}

    /// A plain number is bytes; `KiB`, `MiB`, … are powers of 1024 and `kB`, `MB`, … of 1000. Throws
    /// [IllegalArgumentException] for anything else, numbers beyond a long included.
    public static long parseBytes(String text) {
        return Quantities.bytes(text);
    }

    /// Parses a number with its unit: `ms`, `s`, `m` (or `min`), `h`, `d`. A bare number throws
    /// [IllegalArgumentException], because it could mean seconds or milliseconds.
    public static Duration parseDuration(String text) {
        return Duration.ofMillis(Quantities.millis(text));
    }

    /// Converts a topic config's duration or size with a unit to the plain number that brokers expect. Any other value
    /// is returned unchanged, and is left to the config's own validation.
    public static String plainConfig(String key, String value) {
        return TopicConfigs.plain(key, value);
    }

    /// Formats a size in the largest unit that divides it, so that it parses back to the same number.
    public static String showBytes(long bytes) {

        int unit = 0;
        long amount = bytes;
        while (unit < BYTE_UNITS.size() - 1 && amount >= KIB && amount % KIB == 0) {
            amount /= KIB;
            unit++;
        }
        return amount + BYTE_UNITS.get(unit);
    }

    /// Formats a size for display, rounded to one decimal: `1.5 KiB`.
    public static String showSize(long bytes) {
        double amount = bytes;
        int unit = 0;
        while (unit < BYTE_UNITS.size() - 1 && amount >= KIB) {
            amount /= KIB;
            unit++;
        }
        return unit == 0 ? bytes + " B" : String.format(Locale.ROOT, "%.1f %s", amount, BYTE_UNITS.get(unit));
    }

    /// Formats a duration in the largest unit that divides it, so that it parses back to the same milliseconds.
    public static String showDuration(Duration duration) {
        return Quantities.showMillis(duration.toMillis());
    }

    /// A time with its zone, as in ISO 8601 and RFC 3339. A blank may stand for the `T` and before the zone, which is
    /// `Z`, `UTC`, or an offset such as `+01:00`, `+0100` or `+01`.
    ///
    /// @throws DateTimeParseException if the text is not such a time
    public static Instant parseTime(String text) {
        var parts = TIME.matcher(text.strip());
        if (!parts.matches()) {
            return Instant.parse(text.strip());
        }
        var seconds = Objects.requireNonNullElse(parts.group(3), ":00");
        var zone =
                parts.group(4) == null ? "Z" : parts.group(4) + ":" + Objects.requireNonNullElse(parts.group(5), "00");
        return Instant.parse(parts.group(1) + "T" + parts.group(2) + seconds + zone);
    }
}
