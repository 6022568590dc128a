package io.weirlog.cli.support;

import io.weirlog.client.StartAt;
import io.weirlog.common.BrokerId;
import io.weirlog.server.config.Units;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.TypeConversionException;

/// Reads the values of options.
public final class Converters {
    private static final Pattern OFFSET = Pattern.compile("\\d{1,19}");
    private static final Pattern DATE = Pattern.compile("\\d{4}-\\d\\d-\\d\\d");
    private static final Pattern AGO = Pattern.compile("-\\d+[a-z]+");

    private Converters() {}

    /// Makes a parser read values as all commands do.
    public static CommandLine addTo(CommandLine parser) {
        return parser.registerConverter(Duration.class, Converters::duration)
                .registerConverter(Instant.class, Converters::time)
                .registerConverter(StartAt.class, Converters::startAt)
                .setCaseInsensitiveEnumValuesAllowed(true);
    }

    /// @throws IllegalArgumentException if no node can have this id
    public static BrokerId brokerId(int id) {
        if (id < 0) {
            throw new IllegalArgumentException(id + " is not a valid node.id: ids start at 0");
        }
        return new BrokerId(id);
    }

    public static Duration duration(String text) {
        try {
            return Units.parseDuration(text);
        } catch (IllegalArgumentException malformed) {
            throw new TypeConversionException("'" + text + "' is not a duration such as 500ms, 5s or 2m");
        }
    }

    public static Instant time(String text) {
        try {
            return instant(text);
        } catch (DateTimeException | IllegalArgumentException | ArithmeticException malformed) {
            throw new TypeConversionException("'" + text + "' is not a time such as 2026-01-31T12:00:00Z");
        }
    }

    /// Reads a time with its zone, the start of a day in UTC, or a duration before now such as `-1h`.
    private static Instant instant(String text) {
        if (AGO.matcher(text).matches()) {
            return Instant.now().minus(Units.parseDuration(text.substring(1)));
        }
        return DATE.matcher(text).matches()
                ? LocalDate.parse(text).atStartOfDay(ZoneOffset.UTC).toInstant()
                : Units.parseTime(text);
    }

    /// Converts topic configs with units, such as `retention.ms=7d`, to plain numbers. Brokers use the same parser.
    public static Map<String, String> plainConfigs(Map<String, String> configs) {
        var plain = new TreeMap<String, String>();
        configs.forEach((key, value) -> plain.put(key, Units.plainConfig(key, value)));
        return plain;
    }

    /// Returns empty if the text is not an offset.
    public static OptionalLong offset(String text) {
        try {
            return OFFSET.matcher(text).matches() ? OptionalLong.of(Long.parseLong(text)) : OptionalLong.empty();
        } catch (NumberFormatException tooLarge) {
            return OptionalLong.empty();
        }
    }

    /// `earliest`, `latest`, an offset, or a time. `kcat` and `rpk` have other words for the first two.
    public static StartAt startAt(String text) {
        try {
            return switch (text) {
                case "earliest", "beginning", "start" -> StartAt.earliest();
                case "latest", "end" -> StartAt.latest();
                default ->
                    OFFSET.matcher(text).matches()
                            ? StartAt.offset(Long.parseLong(text))
                            : StartAt.timestamp(instant(text));
            };
        } catch (DateTimeException | IllegalArgumentException | ArithmeticException malformed) {
            throw new TypeConversionException(
                    "'" + text + "' is neither earliest, latest, an offset nor a time such as -1h, 2026-01-31 or"
                            + " 2026-01-31T12:00:00Z");
        }
    }
}
