package io.weirlog.server.text;

import io.weirlog.record.RecordHeader;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.config.Units;
import io.weirlog.server.input.MalformedInput;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A record as a file or a request gives it.
@SuppressWarnings("ArrayRecordComponent") // Records are passed on, and never compared.
public record GivenRecord(
        byte @Nullable [] key,
        byte @Nullable [] value,
        List<RecordHeader> headers,
        Optional<Instant> timestamp,
        OptionalInt partition) {
    /// These lengths cover the years 1973 to 5138. Seconds are shorter and microseconds longer, and would pass for
    /// another time. An exponent is refused because a spreadsheet has rounded such a number.
    private static final Pattern MILLIS = Pattern.compile("(0|[1-9]\\d{11,13})(?:\\.0+)?");

    private static final int NUMBER_CHARS_MAX = 100;

    /// Reads a time with its zone, or milliseconds since 1970.
    public static Instant parseTime(String text) throws MalformedInput {
        var millis = MILLIS.matcher(text.strip());
        try {
            return millis.matches() ? Instant.ofEpochMilli(Long.parseLong(millis.group(1))) : Units.parseTime(text);
        } catch (DateTimeException malformed) {
            throw new MalformedInput(
                    "has the timestamp '" + ServerProblems.shortened(text) + "'",
                    "give a time such as 2026-01-31T12:00:00Z, or milliseconds such as 1769860800000");
        }
    }

    /// Also reads `1.0`, which programs without an integer type write.
    public static int parsePartition(String text) throws MalformedInput {
        try {
            // The time to parse a decimal number grows with the square of its length.
            if (text.strip().length() > NUMBER_CHARS_MAX) {
                throw new NumberFormatException();
            }
            return new BigDecimal(text.strip()).intValueExact();
        } catch (ArithmeticException | NumberFormatException malformed) {
            throw new MalformedInput(
                    "has the partition '" + ServerProblems.shortened(text) + "'", "it is not an integer");
        }
    }
}
