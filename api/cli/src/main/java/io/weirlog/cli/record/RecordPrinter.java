package io.weirlog.cli.record;

import io.weirlog.cli.support.OutputOption;
import io.weirlog.cli.support.Streams;
import io.weirlog.client.ConsumerRecord;
import io.weirlog.common.SafeText;
import io.weirlog.record.RecordHeader;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Prints selected fields of records as text, hexadecimal or CSV, or whole records as JSON.
public final class RecordPrinter {
    private final PrintStream out;
    private final OutputOption output;
    private final List<Field> fields;
    private final BytesForm form;
    private final String missing;
    private final boolean shown;
    private boolean begun;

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
        CSV
    }

    /// @param missing the placeholder for a null key or value, except in CSV
    RecordPrinter(Streams streams, OutputOption output, List<Field> fields, BytesForm form, String missing) {
        this.out = streams.out();
        this.shown = streams.shown();
        this.missing = missing;
        this.output = output;
        this.fields = List.copyOf(fields);
        this.form = form;
    }

    /// Returns a printer of values as text, or of whole records as JSON.
    public static RecordPrinter ofValues(Streams streams, OutputOption output) {
        return new RecordPrinter(streams, output, List.of(Field.VALUE), BytesForm.TEXT, "");
    }

    public void print(ConsumerRecord record) {
        if (output.json()) {
            output.print(out, record::toString, () -> JsonRecords.of(record));
            return;
        }
        boolean csv = form == BytesForm.CSV;
        if (csv && !begun) {
            out.print(fields.stream().map(Field::toString).collect(Collectors.joining(",")) + "\n");
        }
        begun = true;
        for (int i = 0; i < fields.size(); i++) {
            if (i > 0) {
                out.write(csv ? ',' : '\t');
            }
            print(fields.get(i), record);
        }
        out.write('\n');
    }

    private void print(Field field, ConsumerRecord record) {
        switch (field) {
            case TOPIC -> out.print(record.topic());
            case PARTITION -> out.print(record.partition());
            case OFFSET -> out.print(record.offset());
            case TIMESTAMP -> record.timestampMillis().ifPresent(millis -> out.print(Instant.ofEpochMilli(millis)));
            case KEY -> printBytes(record.key());
            case VALUE -> printBytes(record.value());
            case HEADERS -> printHeaders(record.headers());
        }
    }

    private void printHeaders(List<RecordHeader> headers) {
        if (form == BytesForm.CSV) {
            printBytes(joined(headers));
            return;
        }
        var separator = "";
        for (var header : headers) {
            out.print(separator + (shown ? harmless(header.key()) : header.key()) + "=");
            printBytes(header.value());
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

    private void printBytes(byte @Nullable [] bytes) {
        if (bytes == null) {
            out.print(form == BytesForm.CSV ? "" : missing);
            return;
        }
        switch (form) {
            case TEXT -> {
                var plain = plain(bytes);
                out.write(plain, 0, plain.length);
            }
            case HEX -> out.print(HexFormat.of().formatHex(bytes));
            case CSV -> CsvRecords.print(out, plain(bytes));
        }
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
