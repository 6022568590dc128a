package io.weirlog.cli.record;

import io.weirlog.cli.support.OutputOption;
import io.weirlog.cli.support.Streams;
import io.weirlog.client.ConsumerRecord;
import io.weirlog.common.SafeText;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.Record;
import io.weirlog.record.RecordHeader;
import io.weirlog.server.text.Decoding;
import io.weirlog.server.text.JsonRecordWriter;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Prints selected fields of records as text, hexadecimal or CSV, or whole records as JSON.
public final class RecordPrinter {
    private static final Pattern NUMBER = Pattern.compile("[+-]\\d+(\\.\\d+)?");

    private final PrintStream out;
    private final OutputOption output;
    private final List<Field> fields;
    private final BytesForm form;
    private final String missing;
    private final boolean shown;
    private final Consumer<String> notes;
    private boolean begun;
    private boolean noted;

    enum Field {
        TOPIC,
        PARTITION,
        OFFSET,
        TIMESTAMP,
        KEY,
        VALUE,
        HEADERS;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// The text format of keys, values and header values.
    enum BytesForm {
        TEXT,
        HEX,
        CSV,
        /// CSV with escaped formulas, and a byte order mark by which a spreadsheet recognises UTF-8.
        SPREADSHEET
    }

    /// @param missing the placeholder for a null key or value, except in CSV
    /// @param notes receives one note if the output may be misread
    RecordPrinter(
            Streams streams,
            OutputOption output,
            List<Field> fields,
            BytesForm form,
            String missing,
            Consumer<String> notes) {
        this.notes = notes;
        this.out = streams.out();
        this.shown = streams.shown();
        this.missing = missing;
        this.output = output;
        this.fields = List.copyOf(fields);
        this.form = form;
    }

    /// Returns a printer of values as text, or of whole records as JSON.
    public static RecordPrinter ofValues(Streams streams, OutputOption output) {
        return new RecordPrinter(streams, output, List.of(Field.VALUE), BytesForm.TEXT, "", _ -> {});
    }

    public void print(ConsumerRecord record) {
        print(record, Decoding.NONE, Decoding.NONE);
    }

    void print(ConsumerRecord record, Decoding key, Decoding value) {
        if (output.json()) {
            long millis = record.timestampMillis().orElse(BatchFormat.NO_TIMESTAMP);
            var stored = new Record(record.offset(), millis, record.key(), record.value(), record.headers());
            out.println(JsonRecordWriter.line(record.topic(), record.partition(), stored, key, value));
            return;
        }
        if (isCsv() && !begun) {
            out.print(form == BytesForm.SPREADSHEET && !shown ? "\ufeff" : "");
            out.print(fields.stream().map(Field::toString).collect(Collectors.joining(",")) + "\n");
        }
        begun = true;
        for (int i = 0; i < fields.size(); i++) {
            if (i > 0) {
                out.write(isCsv() ? ',' : '\t');
            }
            print(fields.get(i), record, key, value);
        }
        out.write('\n');
    }

    private boolean isCsv() {
        return form == BytesForm.CSV || form == BytesForm.SPREADSHEET;
    }

    private void print(Field field, ConsumerRecord record, Decoding key, Decoding value) {
        switch (field) {
            case TOPIC -> printName(record.topic(), record);
            case PARTITION -> out.print(record.partition());
            case OFFSET -> out.print(record.offset());
            case TIMESTAMP ->
                record.timestampMillis()
                        .ifPresent(
                                millis -> printName(Instant.ofEpochMilli(millis).toString(), record));
            case KEY -> printPart(record.key(), key, record);
            case VALUE -> printPart(record.value(), value, record);
            case HEADERS -> printHeaders(record);
        }
    }

    private void printPart(byte @Nullable [] bytes, Decoding decoding, ConsumerRecord record) {
        if (decoding instanceof Decoding.Done(var _, var json)) {
            printName(SafeText.ofJson(json), record);
        } else {
            printBytes(bytes, record);
        }
    }

    /// Prints text that is never hexadecimal. A topic, a year or a number may begin with a minus.
    private void printName(String text, ConsumerRecord record) {
        if (isCsv()) {
            printBytes(text.getBytes(StandardCharsets.UTF_8), record);
        } else {
            out.print(text);
        }
    }

    private void printHeaders(ConsumerRecord record) {
        if (isCsv()) {
            printBytes(joined(record.headers()), record);
            return;
        }
        var separator = "";
        for (var header : record.headers()) {
            out.print(separator + (shown ? harmless(header.key()) : header.key()) + "=");
            printBytes(header.value(), record);
            separator = ",";
        }
    }

    /// Joins the headers as bytes, because their values need not be text.
    private static byte[] joined(List<RecordHeader> headers) {
        var joined = new ByteArrayOutputStream();
        for (var header : headers) {
            joined.writeBytes(((joined.size() == 0 ? "" : ",") + header.key() + "=").getBytes(StandardCharsets.UTF_8));
            var value = header.value();
            if (value != null) {
                joined.writeBytes(value);
            }
        }
        return joined.toByteArray();
    }

    private void printBytes(byte @Nullable [] bytes, ConsumerRecord record) {
        if (bytes == null) {
            out.print(isCsv() ? "" : missing);
            return;
        }
        switch (form) {
            case TEXT -> {
                if (!noted && !shown && hasLineFeed(bytes)) {
                    note(record, "has a line break, so it takes several lines; -o json keeps records apart");
                }
                var plain = plain(bytes);
                out.write(plain, 0, plain.length);
            }
            case HEX -> out.print(HexFormat.of().formatHex(bytes));
            case CSV -> {
                if (!noted && CsvSyntax.isFormula(bytes) && !isNumber(bytes)) {
                    note(record, "looks like a formula; --format spreadsheet keeps such fields as text");
                }
                CsvSyntax.print(out, plain(bytes), ",");
            }
            case SPREADSHEET -> CsvSyntax.print(out, CsvSyntax.escaped(plain(bytes)), CsvSyntax.SEPARATORS);
        }
    }

    private static boolean hasLineFeed(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1).indexOf('\n') >= 0;
    }

    private static boolean isNumber(byte[] bytes) {
        return NUMBER.matcher(new String(bytes, StandardCharsets.ISO_8859_1)).matches();
    }

    private void note(ConsumerRecord record, String text) {
        noted = true;
        notes.accept("offset " + record.offset() + " of " + record.partitionRef() + " " + text);
    }

    private byte[] plain(byte[] bytes) {
        return shown ? harmless(new String(bytes, StandardCharsets.UTF_8)).getBytes(StandardCharsets.UTF_8) : bytes;
    }

    /// Escapes control characters, so that a record cannot control the reader's terminal. Piped output is not escaped.
    private static String harmless(String written) {
        var text = new StringBuilder();
        written.codePoints().forEach(point -> {
            if (SafeText.isUnsafe(point) && point != '\n' && point != '\t') {
                text.append(String.format(point <= 0xff ? "\\x%02x" : "\\u{%x}", point));
            } else {
                text.appendCodePoint(point);
            }
        });
        return text.toString();
    }
}
