package io.weirlog.cli.record;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Progress;
import io.weirlog.cli.support.Streams;
import io.weirlog.client.Acknowledgement;
import io.weirlog.client.Producer;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.SendCallback;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.Charset;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// What `produce` makes of files as spreadsheets, other systems and people write them.
class InputFilesTest {
    private static final List<String> TWO = List.of("ann=two books, one lamp", "null=M\u00fcller");

    private final List<ProducerRecord> sent = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    /// Keeps what it is given.
    private final class Kept implements Producer {
        @Override
        public CompletableFuture<Acknowledgement> send(ProducerRecord record) {
            throw new UnsupportedOperationException("lines are sent with a callback");
        }

        @Override
        public void send(ProducerRecord record, SendCallback callback) {
            sent.add(record);
        }

        @Override
        public void flush(Duration timeout) {}

        @Override
        public void close(Duration timeout) {}

        @Override
        public void close() {}
    }

    private void send(byte[] input, String... flags) throws Exception {
        var parsed = new RecordFlags();
        new CommandLine(parsed).parseArgs(flags);
        var streams = Streams.of(
                new ByteArrayInputStream(input), new ByteArrayOutputStream(), new ByteArrayOutputStream(), false);
        new LineSender(
                        new RecordLines("t", Optional.empty(), parsed, notes::add),
                        new Kept(),
                        new SendTally(),
                        Progress.ofBytes(streams, "write", 0))
                .send(streams.in());
    }

    private List<String> read(String input, String form) throws Exception {
        send(input.getBytes(UTF_8), "--format", form);
        return sent.stream()
                .map(record -> text(record.key()) + "=" + text(record.value()))
                .toList();
    }

    private static String text(byte @Nullable [] bytes) {
        return bytes == null ? "null" : new String(bytes, UTF_8);
    }

    private String refusal(byte[] input, String form) {
        return String.valueOf(assertThrows(CommandFailed.class, () -> send(input, "--format", form))
                .getMessage());
    }

    private String refusal(String input, String form) {
        return refusal(input.getBytes(UTF_8), form);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "key,value\nann,\"two books, one lamp\"\n,M\u00fcller\n",
                "sep=;\r\nkey;value\r\nann;two books, one lamp\r\n;M\u00fcller\r\n",
                "\"key\";\"value\"\n\"ann\";\"two books, one lamp\"\n;\"M\u00fcller\"",
                "key\tvalue\nann\ttwo books, one lamp\n\tM\u00fcller\n",
                "\ufeffKey , VALUE\nann,\"two books, one lamp\"\n,M\u00fcller\n",
                "\n \nkey,value\n\nann,\"two books, one lamp\"\n  \n,M\u00fcller\n\n\n",
                "key,value,\nann,\"two books, one lamp\",\n,M\u00fcller,\n",
                "key,value\rann,\"two books, one lamp\"\r,M\u00fcller\r",
                "\"value\";key\r\"two books, one lamp\";ann\r\"M\u00fcller\";",
                "key,value\r\r\nann,\"two books, one lamp\"\r\r\n,M\u00fcller\r\r\n",
                "key;value;price, net\nann;two books, one lamp;1,5\n;M\u00fcller;\n",
                ",key,value\n0,ann,\"two books, one lamp\"\n1,,M\u00fcller\n",
                "value,key\n\"two books, one lamp\",ann\nM\u00fcller,\n",
                "key,value\nann,\"two books, one lamp\"\n,M\u00fcller\n,\n , \n"
            })
    void rowsAreReadAsSpreadsheetsWriteThem(String input) throws Exception {
        assertEquals(TWO, read(input, "csv"));
    }

    /// A separator that stands between quotes is none, nor is a quote within a field.
    @Test
    void separatorsAreThoseOfTheHeading() throws Exception {
        assertEquals(List.of("a,\"b\"=c;\n\"d\"", "e=f"), read("key;value\na,\"b\";\"c;\n\"\"d\"\"\"\ne;f\n", "csv"));
    }

    @Test
    void emptyRowsAreLeftOutWithAWord() throws Exception {
        read("key,value\na,b\n,\n,\n", "csv");
        assertEquals(List.of("line 3 has nothing in any column: such lines are skipped"), notes);
    }

    @Test
    void returnsEndLinesOnlyWhereTheFirstLineEndsSo() throws Exception {
        assertEquals(List.of("null=a\rb", "null=c"), read("value\r\"a\rb\"\rc\r", "csv"));
        sent.clear();
        assertEquals(List.of("null=a\rb"), read("value\r\na\rb\r\n", "csv"));
    }

    @Test
    void unusedColumnsAreLeftOutWithANote() throws Exception {
        assertEquals(List.of("a=b"), read("Key,Remark,value,remark,offset\na,x,b,y,5\n", "csv"));
        assertEquals(1, notes.size(), notes::toString);
        assertTrue(notes.getFirst().contains("ignored: 'remark';"), notes::toString);
    }

    /// `consume --format csv` prints a tombstone so.
    @Test
    void anEmptyLineOfASingleColumnIsLeftOutWithANote() throws Exception {
        assertEquals(List.of("null=a", "null=b"), read("value\na\n\nb\n\n", "csv"));
        assertEquals(1, notes.size(), notes::toString);
        assertTrue(notes.getFirst().startsWith("line 3 is empty"), notes::toString);
    }

    @Test
    void headersMayShareAName() throws Exception {
        send("v\n".getBytes(UTF_8), "-H", "trace=a", "-H", "trace=b=c");
        assertEquals(
                List.of("trace:a", "trace:b=c"),
                sent.getFirst().headers().stream()
                        .map(header -> header.key() + ":" + text(header.value()))
                        .toList());
    }

    @Test
    void whatIsNoTableIsToldWithItsCause() {
        assertTrue(refusal("Orders of May\n\nkey,value\na,b\n", "csv").contains("line 1 has a column 'orders of may'"));
        assertTrue(
                refusal("key,value,\na,b,c\n", "csv").contains("line 2 has something in column 3, which has no name"));
        assertTrue(refusal("key,value,value\na,b,c\n", "csv").contains("each column once"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-01-31T12:00:00Z",
                "2026-01-31 12:00:00Z",
                "2026-01-31T12:00Z",
                "2026-01-31T12:00:00+0000",
                "2026-01-31 07:00:00 -0500",
                "2026-01-31 13:00:00+01",
                "2026-01-31 12:00:00 UTC",
                "2026-01-31T17:30:00+05:30",
                " 2026-01-31T12:00:00.000+00:00 "
            })
    void timesMayBeSpeltInSeveralWays(String time) throws Exception {
        var noon = List.of(Instant.parse("2026-01-31T12:00:00Z").toEpochMilli());
        send(("value,timestamp\na," + time + "\n").getBytes(UTF_8), "--format", "csv");
        assertEquals(noon, times());
        sent.clear();
        send(("{\"value\":\"a\",\"timestamp\":\"" + time + "\"}").getBytes(UTF_8), "--format", "json");
        assertEquals(noon, times());
    }

    private List<Long> times() {
        return sent.stream()
                .map(record -> record.timestampMillis().orElseThrow())
                .toList();
    }

    @Test
    void partitionsMayBeSpeltAsOtherNumbersAre() throws Exception {
        send("value,partition\na,1.0\n".getBytes(UTF_8), "--format", "csv", "--keep-partitions");
        send("{\"value\":\"a\",\"partition\":1.0}".getBytes(UTF_8), "--format", "json", "--keep-partitions");
        assertEquals(
                List.of(1, 1),
                sent.stream().map(record -> record.partition().orElseThrow()).toList());
        for (var wrong : List.of("1.5", "n/a", "1e999999999")) {
            var input = ("value,partition\na," + wrong).getBytes(UTF_8);
            var refused = assertThrows(CommandFailed.class, () -> send(input, "--format", "csv", "--keep-partitions"));
            assertTrue(String.valueOf(refused.getMessage()).contains("line 2 has the partition '" + wrong + "'"));
        }
    }

    @Test
    void nullIsNothingInJson() throws Exception {
        assertEquals(
                List.of("null=a"),
                read("{\"value\":\"a\",\"key\":null,\"headers\":null,\"timestamp\":null,\"partition\":null}", "json"));
    }

    @Test
    void jsonThatIsNotByLinesIsToldSo() {
        assertTrue(refusal("{\r\n \"value\": \"a\"\r\n}\n", "json").contains("each line must be a complete object"));
        assertTrue(refusal("[{\"value\":\"a\"}]\n", "json").contains("each line must be one"));
    }

    /// As some editors, and the `>` of some shells, write it.
    @Test
    void otherEncodingsAreNamed() throws Exception {
        for (var form : List.of("csv", "json", "hex")) {
            assertTrue(refusal("\ufeffvalue\na\n".getBytes(UTF_16LE), form).contains("is UTF-16"), form);
        }
        send("\ufeffa\n".getBytes(UTF_16LE), "--format", "text");
        assertTrue(notes.getFirst().contains("is UTF-16"), notes::toString);
        notes.clear();
        send("value\na\nM\u00fcller\nM\u00fcller\n".getBytes(Charset.forName("windows-1252")), "--format", "csv");
        assertEquals(1, notes.size(), notes::toString);
        assertTrue(notes.getFirst().startsWith("line 3 is not UTF-8"), notes::toString);
    }
}
