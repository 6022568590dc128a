package io.weirlog.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.fixture.FuzzTarget;
import io.weirlog.server.input.MalformedInput;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// An input is a choice of options, and a file for `weirlog produce`.
class CsvFuzzTargetTest extends FuzzTarget {
    private static final int CSV = 0;
    private static final int TABLE = 2;
    private static final List<RecordFlags> OPTIONS = Stream.of(
                    "csv --keep-partitions",
                    "spreadsheet --crlf",
                    "table",
                    "table --key-column key --header-line 1",
                    "csv --strict")
            .map(options -> CommandLine.populateCommand(new RecordFlags(), ("--format " + options).split(" ", -1)))
            .toList();

    @Override
    protected List<byte[]> seeds() {
        var seeds = new ArrayList<byte[]>();
        for (var text : List.of(
                "key,value\nann,\"two books, \"\"one\"\"\nlamp\"\n,'=1+1\n",
                "sep=;\r\nKey;value;timestamp;partition\r\na;M\u00fcller;2026-01-31 12:00:00.5+01:00;1.0\r\n",
                "key\tvalue\ttimestamp\tpartition\ra\t\"\"\t1769860800000\t1e1\r")) {
            for (int choice = 0; choice < OPTIONS.size(); choice++) {
                seeds.add(choosing(choice, text.getBytes(UTF_8)));
                seeds.add(choosing(choice, text.getBytes(StandardCharsets.UTF_16)));
            }
        }
        return seeds;
    }

    @Override
    protected boolean accepts(byte[] input) throws MalformedInput {
        var content = content(input);
        var printed = new ByteArrayOutputStream();
        CsvSyntax.print(new PrintStream(printed), CsvSyntax.escaped(content), CsvSyntax.SEPARATORS);
        var field = CsvSyntax.fields(printed.toByteArray(), ',').getFirst().bytes();
        assertArrayEquals(content, CsvSyntax.unescaped(Objects.requireNonNull(field)), "a printed field is read back");
        try {
            read(choice(input, OPTIONS.size()), content);
            return true;
        } catch (CommandFailed | IOException refused) {
            return false;
        }
    }

    private static void read(int choice, byte[] file) throws CommandFailed, IOException {
        var records = new RecordLines("t", Optional.empty(), OPTIONS.get(choice), _ -> {});
        var lines = records.lines(new ByteArrayInputStream(file));
        long number = 0;
        for (var line = lines.next(); line.isPresent(); line = lines.next()) {
            records.parse(line.get(), ++number);
            lines.separatedBy(records.separator());
        }
        records.end();
    }

    @Test
    void theNumberOfColumnsIsBounded() {
        assertRefused(CSV, "value" + ",".repeat(100_000), "line 1 has more than 100,000 columns");
    }

    @Test
    void theLengthOfAPartitionIsBounded() {
        assertRefused(CSV, "value,partition\nv,1." + "0".repeat(10_000), "line 2 has the partition");
    }

    @Test
    void theGrowthOfARowAsJsonIsBounded() {
        assertRefused(TABLE, "a,b\n1," + "\0".repeat(11 << 20), "line 2 is too long as JSON");
    }

    @Test
    void aTabTakesOnlyTwoBytesAsJson() throws Exception {
        read(TABLE, ("a,b\n1," + "\t".repeat(11 << 20)).getBytes(UTF_8));
    }

    private static void assertRefused(int choice, String file, String start) {
        var message = String.valueOf(assertThrows(CommandFailed.class, () -> read(choice, file.getBytes(UTF_8)))
                .getMessage());
        assertTrue(message.startsWith(start), message);
    }
}
