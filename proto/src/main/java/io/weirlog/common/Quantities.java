package io.weirlog.common;

import java.util.Map;
import java.util.regex.Pattern;

/// Parses numbers with units, and throws [IllegalArgumentException] for any other text. The metadata machine reads
/// stored defaults with it, so a new unit needs a feature level.
public final class Quantities {
    private static final Pattern QUANTITY = Pattern.compile("(\\d{1,18})\\s*([A-Za-z]*)");
    private static final long KIB = 1024;
    private static final Map<String, Long> BYTES = Map.ofEntries(
            Map.entry("", 1L),
            Map.entry("B", 1L),
            Map.entry("KiB", KIB),
            Map.entry("MiB", KIB * KIB),
            Map.entry("GiB", KIB * KIB * KIB),
            Map.entry("TiB", KIB * KIB * KIB * KIB),
            Map.entry("kB", 1_000L),
            Map.entry("KB", 1_000L),
            Map.entry("MB", 1_000_000L),
            Map.entry("GB", 1_000_000_000L),
            Map.entry("TB", 1_000_000_000_000L));
    private static final Map<String, Long> MILLIS =
            Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "min", 60_000L, "h", 3_600_000L, "d", 86_400_000L);

    private Quantities() {}

    public static long bytes(String text) {
        return quantity(text, BYTES);
    }

    public static long millis(String text) {
        return quantity(text, MILLIS);
    }

    /// Returns the shortest text that [#millis] reads as this duration.
    public static String showMillis(long millis) {
        if (millis == 0 || millis % 1_000 != 0) {
            return millis + "ms";
        }
        long seconds = millis / 1_000;
        if (seconds % 86_400 == 0) {
            return seconds / 86_400 + "d";
        }
        if (seconds % 3_600 == 0) {
            return seconds / 3_600 + "h";
        }
        return seconds % 60 == 0 ? seconds / 60 + "m" : seconds + "s";
    }

    private static long quantity(String text, Map<String, Long> units) {
        var matcher = QUANTITY.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("not a quantity: " + text);
        }
        var factor = units.get(matcher.group(2));
        if (factor == null) {
            throw new IllegalArgumentException("unknown unit in " + text);
        }
        try {
            return Math.multiplyExact(Long.parseLong(matcher.group(1)), factor);
        } catch (ArithmeticException tooLarge) {
            throw new IllegalArgumentException("too large: " + text, tooLarge);
        }
    }
}
