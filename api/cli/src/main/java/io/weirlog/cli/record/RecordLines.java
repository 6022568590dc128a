package io.weirlog.cli.record;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.LineReader;
import io.weirlog.client.ProducerRecord;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Converts input lines to records.
public final class RecordLines {
    static final int LINE_BYTES_MAX = 32 * 1024 * 1024;
    private static final byte[] BYTE_ORDER_MARK = {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF};
    /// Matches Excel's `sep=` line. It is redundant, because the separator is detected from the heading.
    private static final Pattern SEPARATOR_LINE = Pattern.compile("\"?sep=.\"?\\r?");
    private static final byte[] UTF_16_LE = {(byte) 0xFF, (byte) 0xFE};
    private static final byte[] UTF_16_BE = {(byte) 0xFE, (byte) 0xFF};

    private final String topic;
    private final Optional<Integer> partition;
    private final RecordFlags flags;
    private final Optional<byte[]> keySeparator;
    private final Consumer<String> notes;
    /// The CSV parser, present once the heading has been read.
    private Optional<CsvRecords> rows = Optional.empty();
    /// These flags ensure that each notice is printed only once.
    private boolean toldOfEncoding;

    private boolean toldOfBareRows;

    /// @param partition the partition for all records, or empty to let the producer choose
    /// @param notes receives notices about the input for the user
    public RecordLines(String topic, Optional<Integer> partition, RecordFlags flags, Consumer<String> notes) {
        this.notes = notes;
        this.topic = topic;
        this.partition = partition;
        this.flags = flags;
        this.keySeparator = flags.keySeparator().map(RecordLines::utf8);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /// Cuts the input into lines. In CSV a line feed between quotes belongs to its line.
    public LineReader lines(InputStream input) {
        return new LineReader(input, LINE_BYTES_MAX, flags.form() == RecordFlags.Form.CSV);
    }

    /// Returns a line's record, or empty for a line without one, such as a heading.
    public Optional<ProducerRecord> parse(byte[] line, long number) throws CommandFailed {
        var plain = plain(line, number);
        return isRecord(plain, number) ? Optional.of(record(plain, number)) : Optional.empty();
    }

    /// Returns the CSV separator that [#parse] detected.
    public char separator() {
        return rows.map(CsvRecords::separator).orElse(',');
    }

    /// Returns false for a CSV heading, and for blank lines in JSON or CSV.
    private boolean isRecord(byte[] line, long number) throws CommandFailed {
        return switch (flags.form()) {
            case TEXT, HEX -> true;
            case JSON -> !isBlank(line);
            case CSV -> isRow(line, number);
        };
    }

    private boolean isRow(byte[] line, long number) throws CommandFailed {
        if (isBlank(line)) {
            if (!toldOfBareRows && rows.filter(CsvRecords::hasOneColumn).isPresent()) {
                toldOfBareRows = true;
                notes.accept("line " + number
                        + " is empty: such lines are skipped. For a record without a value, add a key column"
                        + " (--print key,value) or use --format json");
            }
            return false;
        }
        if (rows.isEmpty()
                && SEPARATOR_LINE
                        .matcher(new String(line, StandardCharsets.ISO_8859_1))
                        .matches()) {
            return false;
        }
        if (rows.isEmpty()) {
            rows = Optional.of(readAs(number, () -> CsvRecords.below(line)));
            rows.get().unusedColumns().ifPresent(notes);
            return false;
        }
        if (!rows.get().isBare(line)) {
            return true;
        }
        if (!toldOfBareRows) {
            toldOfBareRows = true;
            notes.accept("line " + number + " has nothing in any column: such lines are skipped");
        }
        return false;
    }

    private static boolean isBlank(byte[] line) {
        return new String(line, StandardCharsets.ISO_8859_1).isBlank();
    }

    /// Checks a line's encoding, and strips a byte order mark or carriage return where the format allows that.
    private byte[] plain(byte[] line, long number) throws CommandFailed {
        if (number == 1) {
            checkEncoding(line);
            unseen(line).ifPresent(notes);
        }
        if (flags.form() == RecordFlags.Form.CSV && !toldOfEncoding && !isUtf8(line)) {
            toldOfEncoding = true;
            notes.accept("line " + number
                    + " is not UTF-8, and is sent unchanged: if it is text, convert it first, for example"
                    + " with iconv -f WINDOWS-1252 -t UTF-8");
        }
        boolean marked = number == 1 && startsWith(line, BYTE_ORDER_MARK);
        int from = marked && (flags.crlf() || !isPlainText()) ? BYTE_ORDER_MARK.length : 0;
        int to = flags.crlf() && endsWithReturn(line) ? line.length - 1 : line.length;
        return from == 0 && to == line.length ? line : Arrays.copyOfRange(line, from, Math.max(from, to));
    }

    /// Detects UTF-16, which some editors and PowerShell's `>` write. Splitting it into lines would cut characters in
    /// half.
    private void checkEncoding(byte[] line) throws CommandFailed {
        if (startsWith(line, UTF_16_LE) || startsWith(line, UTF_16_BE)) {
            var problem = "the input is UTF-16: convert it first, for example with iconv -f UTF-16 -t UTF-8";
            if (!isPlainText() || flags.crlf()) {
                throw new CommandFailed(problem);
            }
            notes.accept(problem + "; its bytes are kept");
        }
    }

    private static boolean isUtf8(byte[] line) {
        try {
            StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(line));
            return true;
        } catch (CharacterCodingException binary) {
            return false;
        }
    }

    private static boolean startsWith(byte[] line, byte[] start) {
        return line.length >= start.length && Arrays.equals(line, 0, start.length, start, 0, start.length);
    }

    private static boolean endsWithReturn(byte[] line) {
        return line.length > 0 && line[line.length - 1] == '\r';
    }

    /// In plain text, every byte is part of the record.
    private boolean isPlainText() {
        return flags.form() == RecordFlags.Form.TEXT;
    }

    /// Returns a notice if the first line has an invisible byte order mark or carriage return that will be kept.
    private Optional<String> unseen(byte[] line) {
        if (!isPlainText() || flags.crlf()) {
            return Optional.empty();
        }
        if (startsWith(line, BYTE_ORDER_MARK)) {
            return Optional.of("the input begins with a byte order mark, which is kept; --crlf removes it");
        }
        return endsWithReturn(line)
                ? Optional.of("the lines end in a carriage return, which is kept; --crlf removes it")
                : Optional.empty();
    }

    /// @param number the line number, from 1
    private ProducerRecord record(byte[] line, long number) throws CommandFailed {
        return readAs(number, () -> {
            var record = switch (flags.form()) {
                case TEXT, HEX -> separated(line);
                case JSON -> keyed(JsonRecords.parse(topic, line, flags.keepPartitions()));
                case CSV -> keyed(rows.orElseThrow().record(topic, line, flags.keepPartitions()));
            };
            for (var header : flags.headers()) {
                record = record.withHeader(header.key(), header.value());
            }
            return partition.isPresent() ? record.toPartition(partition.get()) : record;
        });
    }

    private static <T> T readAs(long number, Supplier<T> what) throws CommandFailed {
        try {
            return what.get();
        } catch (IllegalArgumentException e) {
            throw new CommandFailed("line " + number + " " + e.getMessage());
        }
    }

    private ProducerRecord keyed(ProducerRecord record) {
        return flags.key().isPresent() ? withKey(record, utf8(flags.key().get())) : record;
    }

    private ProducerRecord withKey(ProducerRecord record, byte[] key) {
        var keyed = ProducerRecord.of(topic, key, record.value()).withHeaders(record.headers());
        if (record.timestampMillis().isPresent()) {
            keyed = keyed.at(record.timestampMillis().getAsLong());
        }
        return record.partition().isPresent()
                ? keyed.toPartition(record.partition().getAsInt())
                : keyed;
    }

    private ProducerRecord separated(byte[] line) {
        if (keySeparator.isEmpty()) {
            return ProducerRecord.of(topic, flags.key().map(RecordLines::utf8).orElse(null), present(line));
        }
        var separator = keySeparator.get();
        for (int at = 0; at + separator.length <= line.length; at++) {
            if (Arrays.equals(line, at, at + separator.length, separator, 0, separator.length)) {
                var value = Arrays.copyOfRange(line, at + separator.length, line.length);
                return ProducerRecord.of(topic, present(Arrays.copyOf(line, at)), present(value));
            }
        }
        throw new IllegalArgumentException("has no key separator");
    }

    private byte @Nullable [] present(byte[] bytes) {
        return flags.missing().filter(text -> Arrays.equals(utf8(text), bytes)).isPresent() ? null : decoded(bytes);
    }

    private byte[] decoded(byte[] bytes) {
        if (flags.form() != RecordFlags.Form.HEX) {
            return bytes;
        }
        try {
            return HexFormat.of().parseHex(new String(bytes, StandardCharsets.ISO_8859_1).strip());
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException("is not hexadecimal", malformed);
        }
    }
}
