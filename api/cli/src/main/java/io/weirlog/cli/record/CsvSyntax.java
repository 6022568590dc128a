package io.weirlog.cli.record;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import com.google.common.base.CharMatcher;
import io.weirlog.cli.support.LineReader;
import io.weirlog.cli.support.Quantities;
import io.weirlog.server.input.MalformedInput;
import io.weirlog.server.input.MalformedInput.Place;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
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

    /// The reader of lines bounds a row.
    private static final CsvFactory PARSERS = CsvFactory.builder()
            .enable(CsvParser.Feature.EMPTY_UNQUOTED_STRING_AS_NULL)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .build();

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
        var text = new String(bytes, ISO_8859_1);
        // Without quotes, a blank field would look like an empty line or a null value.
        boolean quoted =
                text.isBlank() || CharMatcher.anyOf("\"\r\n" + separators).matchesAnyOf(text);
        out.writeBytes(quoted ? ('"' + text.replace("\"", "\"\"") + '"').getBytes(ISO_8859_1) : bytes);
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

    /// Splits a row, which may end in a carriage return. Each byte passes as one character, so binary fields stay
    /// whole.
    static List<Field> fields(byte[] row, char separator) throws MalformedInput {
        int end = row.length > 0 && row[row.length - 1] == '\r' ? row.length - 1 : row.length;
        var fields = new ArrayList<Field>();
        try (var parser = PARSERS.createParser(new String(row, 0, end, ISO_8859_1))) {
            parser.setSchema(CsvSchema.emptySchema().withColumnSeparator(separator));
            parser.nextToken();
            while (parser.nextToken().isScalarValue()) {
                if (fields.size() == COLUMNS_MAX) {
                    throw new MalformedInput("has more than " + Quantities.count(COLUMNS_MAX, "column"), "");
                }
                var text = parser.getValueAsString();
                int offset = Math.clamp(parser.currentTokenLocation().getCharOffset(), 0, end);
                fields.add(new Field(text == null ? null : text.getBytes(ISO_8859_1), offset));
            }
            if (parser.nextToken() != null) {
                throw new MalformedInput("has a carriage return outside of quotes", LineReader.TO_LINE_FEEDS);
            }
            return fields;
        } catch (JsonProcessingException e) {
            throw new MalformedInput("is not valid CSV", e.getOriginalMessage())
                    .at(Place.of(row, Math.clamp(e.getLocation().getCharOffset(), 0, end)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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
