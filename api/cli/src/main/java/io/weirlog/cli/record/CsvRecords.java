package io.weirlog.cli.record;

import io.weirlog.cli.support.Converters;
import io.weirlog.cli.support.Quantities;
import io.weirlog.client.ProducerRecord;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads and writes records as CSV (RFC 4180), with a heading that names the columns. Semicolons or tabs, which some
/// spreadsheets use as separators, are detected from the heading:
///
/// ```
/// key,value
/// ann,"two books, one lamp"
/// bob,
/// eve,""
/// ```
/// An unquoted empty field, such as Bob's, is a null value. `""` is an empty value.
final class CsvRecords {
    private static final Set<String> COLUMNS = Set.of("key", "value", "timestamp", "partition", "topic", "offset");

    private static final char[] SEPARATORS = {',', ';', '\t'};

    private final List<String> columns;
    private final char separator;

    private CsvRecords(List<String> columns, char separator) {
        this.columns = columns;
        this.separator = separator;
    }

    char separator() {
        return separator;
    }

    /// Prints one field of a row.
    static void print(PrintStream out, byte @Nullable [] bytes) {
        if (bytes == null) {
            return;
        }
        if (!needsQuotes(bytes)) {
            out.write(bytes, 0, bytes.length);
            return;
        }
        out.write('"');
        for (byte one : bytes) {
            if (one == '"') {
                out.write('"');
            }
            out.write(one);
        }
        out.write('"');
    }

    private static boolean needsQuotes(byte[] bytes) {
        for (byte one : bytes) {
            if (one == '"' || one == ',' || one == '\n' || one == '\r') {
                return true;
            }
        }
        // Without quotes, a blank field would look like an empty line or a null value.
        return new String(bytes, StandardCharsets.ISO_8859_1).isBlank();
    }

    /// @throws IllegalArgumentException if the heading does not name record fields
    static CsvRecords below(byte[] heading) {
        var refusals = new ArrayList<IllegalArgumentException>();
        // The name of an unused column may contain another separator.
        for (char separator : SEPARATORS) {
            if (contains(heading, separator)) {
                try {
                    return new CsvRecords(columns(heading, separator), separator);
                } catch (IllegalArgumentException refusal) {
                    refusals.add(refusal);
                }
            }
        }
        if (!refusals.isEmpty()) {
            throw refusals.getFirst();
        }
        return new CsvRecords(columns(heading, SEPARATORS[0]), SEPARATORS[0]);
    }

    private static boolean contains(byte[] row, char one) {
        return new String(row, StandardCharsets.ISO_8859_1).indexOf(one) >= 0;
    }

    private static List<String> columns(byte[] heading, char separator) {
        var columns = new ArrayList<String>();
        for (var field : fields(heading, separator)) {
            columns.add(field.map(CsvRecords::text).orElse("").toLowerCase(Locale.ROOT));
        }
        var known = columns.stream().filter(COLUMNS::contains).toList();
        var unknown = unknown(columns);
        if (!known.contains("value") && !unknown.isEmpty()) {
            throw new IllegalArgumentException("has a column '" + unknown.getFirst()
                    + "' and no column value: the first line names the columns, as in key,value");
        }
        if (!known.contains("value") || Set.copyOf(known).size() < known.size()) {
            throw new IllegalArgumentException("must name the column value, and each column once");
        }
        return columns;
    }

    private static List<String> unknown(List<String> columns) {
        return columns.stream()
                .filter(column -> !column.isEmpty() && !COLUMNS.contains(column))
                .distinct()
                .toList();
    }

    /// Returns a note that lists the ignored columns, if there are any.
    Optional<String> unusedColumns() {
        var unused = new ArrayList<String>();
        if (columns.getFirst().isEmpty()) {
            unused.add("the first, which has no name");
        }
        unknown(columns).forEach(column -> unused.add("'" + column + "'"));
        return unused.isEmpty()
                ? Optional.empty()
                : Optional.of("these columns are ignored: " + String.join(", ", unused)
                        + "; a record is made of key, value, timestamp and partition");
    }

    boolean hasOneColumn() {
        return columns.size() == 1;
    }

    /// Returns whether a row has only separators and blanks. Spreadsheets leave such rows below their data.
    boolean isBare(byte[] row) {
        return contains(row, separator)
                && new String(row, StandardCharsets.ISO_8859_1)
                        .replace(separator, ' ')
                        .isBlank();
    }

    /// @param keepPartition whether to use the row's partition; its topic and offset are always ignored
    /// @throws IllegalArgumentException if the row is malformed or does not match the heading
    ProducerRecord record(String topic, byte[] row, boolean keepPartition) {
        var fields = fields(row, separator);
        if (fields.size() != columns.size()) {
            throw new IllegalArgumentException("has " + Quantities.count(fields.size(), "column")
                    + ", but the header has " + Quantities.number(columns.size()));
        }
        // Data frames export row numbers in an unnamed first column. Data in another unnamed column may be the
        // remainder of an unquoted field.
        for (int i = 1; i < columns.size(); i++) {
            if (columns.get(i).isEmpty() && fields.get(i).isPresent()) {
                throw new IllegalArgumentException("has something in column " + (i + 1) + ", which has no name");
            }
        }
        var record = ProducerRecord.of(
                topic, field(fields, "key").orElse(null), field(fields, "value").orElse(null));
        var time = field(fields, "timestamp").map(CsvRecords::text);
        if (time.isPresent()) {
            record = record.at(Converters.recordTime(time.get()));
        }
        var partition = field(fields, "partition").map(CsvRecords::text);
        return keepPartition && partition.isPresent()
                ? record.toPartition(Converters.recordPartition(partition.get()))
                : record;
    }

    private Optional<byte[]> field(List<Optional<byte[]>> fields, String column) {
        int index = columns.indexOf(column);
        return index < 0 ? Optional.empty() : fields.get(index);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8).strip();
    }

    /// Splits a row, which may end in a carriage return. An unquoted empty field becomes an empty `Optional`.
    private static List<Optional<byte[]>> fields(byte[] row, char separator) {
        int end = row.length > 0 && row[row.length - 1] == '\r' ? row.length - 1 : row.length;
        var fields = new ArrayList<Optional<byte[]>>();
        int at = 0;
        while (true) {
            var field = new ByteArrayOutputStream();
            boolean quoted = at < end && row[at] == '"';
            at = quoted ? quoted(row, at + 1, end, field) : plain(row, at, end, separator, field);
            fields.add(quoted || field.size() > 0 ? Optional.of(field.toByteArray()) : Optional.empty());
            if (at == end) {
                return fields;
            }
            if (row[at] != separator) {
                throw new IllegalArgumentException("has text after a closing quote at column " + (at + 1));
            }
            at++;
        }
    }

    private static int plain(byte[] row, int from, int end, char separator, ByteArrayOutputStream field) {
        int at = from;
        while (at < end && row[at] != separator) {
            field.write(row[at++]);
        }
        return at;
    }

    private static int quoted(byte[] row, int from, int end, ByteArrayOutputStream field) {
        for (int at = from; at < end; at++) {
            if (row[at] == '"') {
                if (at + 1 == end || row[at + 1] != '"') {
                    return at + 1;
                }
                at++;
            }
            field.write(row[at]);
        }
        throw new IllegalArgumentException("has a quote that is not closed");
    }
}
