package io.weirlog.cli.record;

import io.weirlog.record.RecordHeader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/// How lines become records.
final class RecordFlags {
    /// What a line is.
    enum Form {
        TEXT,
        HEX,
        JSON,
        CSV;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static final class HeaderConverter implements ITypeConverter<RecordHeader> {
        @Override
        public RecordHeader convert(String text) {
            int equals = text.indexOf('=');
            if (equals < 0) {
                throw new TypeConversionException("'" + text + "' should be in NAME=VALUE format");
            }
            return new RecordHeader(
                    text.substring(0, equals), text.substring(equals + 1).getBytes(StandardCharsets.UTF_8));
        }
    }

    static final class Keys {
        @Option(
                names = "--key-separator",
                paramLabel = "TEXT",
                description = "What stands between key and value of a line; default: no keys.")
        private Optional<String> separator = Optional.empty();

        @Option(names = "--key", paramLabel = "KEY", description = "The key of all records.")
        private Optional<String> key = Optional.empty();
    }

    @Option(
            names = "--format",
            paramLabel = "text|hex|json|csv",
            defaultValue = "text",
            description = {
                "What a line is: the value as it is (text) or in hexadecimal, with --key-separator the key before it;"
                        + " a JSON object as `consume -o json` prints it, or a row of CSV below a heading such as"
                        + " key,value, of both of which topic, partition and offset do not count; default text."
            })
    private Form form = Form.TEXT;

    @ArgGroup(exclusive = true)
    private Keys keys = new Keys();

    @Option(
            names = {"-H", "--header"},
            paramLabel = "NAME=VALUE",
            converter = HeaderConverter.class,
            description = "A header of all records; may be given several times.")
    private List<RecordHeader> headers = List.of();

    @Option(
            names = "--keep-partitions",
            description = "With --format json or csv: writes each record to the partition that it names.")
    private boolean keepPartitions;

    @Option(
            names = "--null",
            paramLabel = "TEXT",
            description = "With --format text or hex: a key or value that is this text is none; default: none is.")
    private Optional<String> missing = Optional.empty();

    @Option(
            names = "--crlf",
            description = "Lines end as on Windows: the carriage return is not part of the value, nor is a byte order"
                    + " mark at the beginning.")
    private boolean crlf;

    Optional<String> missing() {
        return missing;
    }

    boolean crlf() {
        return crlf;
    }

    Form form() {
        return form;
    }

    /// `\t` in it means a tab.
    Optional<String> keySeparator() {
        return keys.separator.map(text -> text.replace("\\t", "\t"));
    }

    Optional<String> key() {
        return keys.key;
    }

    List<RecordHeader> headers() {
        return headers;
    }

    boolean keepPartitions() {
        return keepPartitions;
    }
}
