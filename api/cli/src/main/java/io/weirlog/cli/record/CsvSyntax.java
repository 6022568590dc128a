package io.weirlog.cli.record;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.weirlog.cli.support.Quantities;
import io.weirlog.server.text.MalformedInput;
import io.weirlog.server.text.MalformedInput.Place;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Splits and prints the fields of CSV (RFC 4180). An unquoted empty field is null, and `""` is empty.
final class CsvSyntax {
    /// The separators that are detected. Spreadsheets choose by their locale.
    static final String SEPARATORS = ",;\t|";

    /// Bounds the memory of a row, because even an empty field is an object.
    private static final int COLUMNS_MAX = 100_000;

    private static final String FORMULA_STARTS = "=+-@\t\r\n";
    private static final byte ESCAPE = '\'';

    /// A spreadsheet that expects another separator than the comma ignores the quotes around all fields but the first.
    /// It begins a cell after each separator and line break within them.
    private static final String INNER_CELL = "(?<=[\r\n" + SEPARATORS.replace(",", "") + "])";

    /// The escape within a field is typographic, because files of version 0.4.0 have plain apostrophes there as data.
    private static final String INNER_ESCAPE = new String("’".getBytes(StandardCharsets.UTF_8), ISO_8859_1);

    private static final String FORMULA_AHEAD = "(?=[ \"" + INNER_ESCAPE + "]*+[-=+@])";
    private static final Pattern INNER_FORMULA = Pattern.compile(INNER_CELL + FORMULA_AHEAD);
    private static final Pattern ESCAPED_INNER_FORMULA = Pattern.compile(INNER_CELL + INNER_ESCAPE + FORMULA_AHEAD);

    /// @param offset where the field begins in its row
    @SuppressWarnings("ArrayRecordComponent") // Fields are never compared.
    record Field(byte @Nullable [] bytes, int offset) {
        String text() {
            return bytes == null ? "" : new String(bytes, StandardCharsets.UTF_8);
        }
    }

    private CsvSyntax() {}

    /// @param separators the separators that a reader may assume
    static void print(PrintStream out, byte[] bytes, String separators) {
        if (!needsQuotes(bytes, separators)) {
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

    private static boolean needsQuotes(byte[] bytes, String separators) {
        for (byte one : bytes) {
            if (one == '"' || one == '\n' || one == '\r' || separators.indexOf(one) >= 0) {
                return true;
            }
        }
        // Without quotes, a blank field would look like an empty line or a null value.
        return new String(bytes, ISO_8859_1).isBlank();
    }

    /// Returns whether a spreadsheet may take a field, or a part of it, for a formula.
    static boolean isFormula(byte[] bytes) {
        return isFormula(bytes, ' ')
                || INNER_FORMULA.matcher(new String(bytes, ISO_8859_1)).find();
    }

    private static boolean isFormula(byte[] bytes, int skipped) {
        int at = 0;
        while (at < bytes.length && (bytes[at] == ' ' || bytes[at] == skipped)) {
            at++;
        }
        return at < bytes.length && FORMULA_STARTS.indexOf(bytes[at]) >= 0;
    }

    /// Puts an apostrophe before each formula. One that already looks escaped gets another, so this is reversible.
    static byte[] escaped(byte[] field) {
        var bytes = replaced(field, INNER_FORMULA, INNER_ESCAPE);
        if (!isFormula(bytes, ESCAPE)) {
            return bytes;
        }
        var escaped = new byte[bytes.length + 1];
        escaped[0] = ESCAPE;
        System.arraycopy(bytes, 0, escaped, 1, bytes.length);
        return escaped;
    }

    static byte[] unescaped(byte[] field) {
        var bytes = replaced(field, ESCAPED_INNER_FORMULA, "");
        return isFormula(bytes, ESCAPE) && bytes[0] == ESCAPE ? Arrays.copyOfRange(bytes, 1, bytes.length) : bytes;
    }

    private static byte[] replaced(byte[] bytes, Pattern pattern, String replacement) {
        return pattern.matcher(new String(bytes, ISO_8859_1))
                .replaceAll(replacement)
                .getBytes(ISO_8859_1);
    }

    /// Splits a row, which may end in a carriage return.
    static List<Field> fields(byte[] row, char separator) throws MalformedInput {
        int end = row.length > 0 && row[row.length - 1] == '\r' ? row.length - 1 : row.length;
        var fields = new ArrayList<Field>();
        int at = 0;
        while (true) {
            var field = new ByteArrayOutputStream();
            int offset = at;
            boolean quoted = at < end && row[at] == '"';
            at = quoted ? quoted(row, at + 1, end, field) : plain(row, at, end, separator, field);
            fields.add(new Field(quoted || field.size() > 0 ? field.toByteArray() : null, offset));
            if (at == end) {
                return fields;
            }
            if (fields.size() == COLUMNS_MAX) {
                throw new MalformedInput("has more than " + Quantities.count(COLUMNS_MAX, "column"), "");
            }
            if (row[at] != separator) {
                throw new MalformedInput("has text after a closing quote", "").at(Place.of(row, at));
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

    private static int quoted(byte[] row, int from, int end, ByteArrayOutputStream field) throws MalformedInput {
        for (int at = from; at < end; at++) {
            if (row[at] == '"') {
                if (at + 1 == end || row[at + 1] != '"') {
                    return at + 1;
                }
                at++;
            }
            field.write(row[at]);
        }
        throw new MalformedInput("has a quote that is not closed", "").at(Place.of(row, from - 1));
    }

    /// Counts the separators of one kind outside quotes.
    static int count(byte[] row, char separator) {
        int count = 0;
        boolean quoted = false;
        for (byte one : row) {
            quoted ^= one == '"';
            count += !quoted && one == separator ? 1 : 0;
        }
        return count;
    }
}
