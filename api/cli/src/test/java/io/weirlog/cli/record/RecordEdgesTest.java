package io.weirlog.cli.record;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.weirlog.cli.Console;
import io.weirlog.cli.Main;
import io.weirlog.cli.support.Progress;
import io.weirlog.cli.support.ResultStream;
import io.weirlog.cli.support.Streams;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.server.fixture.TestNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Input and output of `produce` and `consume` that is not as it should be; `T` stands for the test's own topic.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class RecordEdgesTest {
    @TempDir
    private static Path folder;

    @AutoClose
    private TestNode node;

    private String topic = "";

    @BeforeAll
    void start() throws Exception {
        node = TestNode.start(folder.resolve("node"));
    }

    @BeforeEach
    void create(TestInfo test) {
        topic = test.getTestMethod().orElseThrow().getName();
        node.create(topic, 1);
    }

    private String[] arguments(String line) {
        return Stream.concat(
                        Arrays.stream(line.split(" ")).map(word -> word.equals("T") ? topic : word),
                        Stream.of("--bootstrap-server", node.clientAddress()))
                .toArray(String[]::new);
    }

    private Console run(String input, String line) {
        return Console.runWithInput(input, arguments(line));
    }

    private List<String> values() {
        return run("", "consume T --timeout 200ms").lines();
    }

    private boolean hasRecords() {
        var ends = node.client().admin().listOffsets(List.of(new PartitionRef(topic, 0)), StartAt.latest());
        return ends.getFirst().offset().orElse(0) > 0;
    }

    /// Shorter than the way to the broker and back.
    @Test
    void theTimeoutBeginsAtTheEnd() {
        node.write(topic, 0, 0, 3);
        assertEquals(List.of("0", "1", "2"), run("", "consume T --timeout 1ms").lines());
    }

    @Test
    void theLastRecordsOfATopic() {
        node.write(topic, 0, 0, 10);
        assertEquals(
                List.of("8", "9"), run("", "consume T --last 2 --timeout 100ms").lines());
        assertEquals(10, run("", "consume T --last 50 --timeout 100ms").lines().size());
    }

    /// Returns the lines of a command, and runs `meanwhile` whenever the command writes some.
    private List<String> linesWhile(String line, Runnable meanwhile) {
        var out = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                super.write(bytes, offset, length);
                meanwhile.run();
            }
        };
        var err = new ByteArrayOutputStream();
        var streams = Streams.of(new ByteArrayInputStream(new byte[0]), out, err, false);
        assertEquals(0, Main.run(streams, arguments(line)), () -> err.toString(StandardCharsets.UTF_8));
        return out.toString(StandardCharsets.UTF_8).lines().toList();
    }

    @Test
    void theEndOfAGrowingTopicIsWhereItWas() {
        node.write(topic, 0, 0, 3);
        assertEquals(List.of("0", "1", "2"), linesWhile("consume T -n 9", () -> node.write(topic, 0, 3, 4)));
    }

    @Test
    void theEndMayFollowTheMarkerOfATransaction() {
        // A put that names a delay is always a transaction.
        Runnable transaction = () -> node.client().queues().put(List.of(ProducerRecord.of(topic, "a")), Duration.ZERO);
        transaction.run();
        var line = "consume T -e -n 9 --isolation read_committed";
        // This waits until the marker is written.
        assertEquals(
                List.of("a"),
                run("", "consume T -n 1 --isolation read_committed").lines());
        assertEquals(List.of("a"), linesWhile(line, transaction));
    }

    @Test
    void aGroupCommitsNothingBeyondTheEnd() {
        node.write(topic, 0, 0, 3);
        var next = new AtomicInteger(3);
        assertEquals(
                List.of("0", "1", "2"),
                linesWhile("consume T -g T -e -n 9", () -> run(next.getAndIncrement() + "\n", "produce T")));
        assertEquals(List.of("3"), run("", "consume T -g T -e").lines());
    }

    @Test
    @Tag("slow")
    void theLastRecordsAreFollowedByThoseOfANewPartition() {
        node.write(topic, 0, 0, 3);
        var isFirst = new AtomicBoolean(true);
        assertEquals(List.of("2", "new"), linesWhile("consume T --last 1 -n 2 --timeout 15s", () -> {
            if (isFirst.getAndSet(false)) {
                node.client().admin().createPartitions(topic, 2);
                assertEquals(0, run("new\n", "produce T --partition 1").code());
            }
        }));
    }

    @Test
    void theLastRecordsMayBeNone() {
        node.client().admin().createPartitions(topic, 2);
        node.write(topic, 0, 0, 3);
        assertEquals(new Console(0, "", ""), run("", "consume T --last 0 -e"));
        assertEquals(new Console(0, "2\n", ""), run("", "consume T --last 1 -e"));
        assertEquals(new Console(0, "", ""), run("", "consume T --last 1 --partition 1 -e"));
    }

    @Test
    @Tag("slow")
    void aMemberWithoutPartitionsSaysSo() {
        var console = run("", "consume -g T --topic-pattern absent.* -e");
        assertEquals(0, console.code());
        assertTrue(console.err().contains("has given this member no partition"), console.err());
    }

    @Test
    void aRefusedLineIsNamedWithTheLastStoredOne() {
        var large = "x".repeat(2_000_000);
        var console = run("value\n\"a\nb\"\n" + large + "\n" + "c\n".repeat(50), "produce T --format csv");
        assertEquals(1, console.code());
        int later = Collections.frequency(values(), "c");
        var told = "; line 4 failed; the last stored line is " + (later == 0 ? 3 : 4 + later) + ";";
        assertTrue(console.err().contains(told), console.err());
    }

    @Test
    void aFaultyLineDoesNotHideARefusedOne() {
        var console = run("a:1\nb:" + "x".repeat(2_000_000) + "\nc\n", "produce T --key-separator :");
        assertTrue(
                console.err().contains("line 2 failed; the last stored line is 1; the first failure"), console.err());
    }

    @Test
    void emptyLinesBetweenJsonAreNone() {
        assertEquals(
                0,
                run("{\"value\":\"a\"}\n\n{\"value\":\"b\"}\n\n", "produce T --format json")
                        .code());
        assertEquals(List.of("a", "b"), values());
    }

    @Test
    void mistakesInJsonAreToldInWords() {
        var console = run("{\"value\":\"a\"}\n{\"value\":}\n", "produce T --format json");
        assertEquals(1, console.code());
        assertTrue(console.err().startsWith("weirlog: line 2 is not valid JSON at column 10"), console.err());
        assertTrue(console.err().contains("1 acknowledged"), console.err());
    }

    @Test
    void bytesOfAnotherEncodingAreRefusedInJson() throws Exception {
        var file = Files.write(
                folder.resolve("latin"), "{\"value\":\"M\u00fcller\"}\n".getBytes(StandardCharsets.ISO_8859_1));
        var console = run("", "produce T --format json -f " + file);
        assertEquals(1, console.code());
        assertTrue(console.err().contains("line 1 has invalid UTF-8 at column 12"), console.err());
        assertEquals(List.of(), values());
    }

    @Test
    void filesOfWindowsLoseWhatIsNoText() {
        assertEquals(
                0,
                run("\ufeffa:1\r\nb:2\r\n", "produce T --key-separator : --crlf")
                        .code());
        assertEquals(
                List.of("a\t1", "b\t2"),
                run("", "consume T --timeout 200ms --print key,value").lines());
        var console = run("c\r\nd\r\n", "produce T");
        assertTrue(console.err().contains("--crlf"), console.err());
    }

    /// As in what `consume` has printed.
    @Test
    void bytesOfATextAreKept() {
        var console = run("\ufeffa\n", "produce T");
        assertTrue(console.err().contains("--crlf"), console.err());
        assertEquals(
                List.of("efbbbf61"),
                run("", "consume T --timeout 200ms --format hex").lines());
    }

    @Test
    void aLineThatIsTooLongEndsItWithTheSums() {
        var console = run("a\n" + "b".repeat(RecordLines.LINE_BYTES_MAX + 1), "produce T");
        assertEquals(1, console.code());
        assertTrue(console.err().contains("line 2 is longer than"), console.err());
        assertTrue(console.err().contains("1 acknowledged"), console.err());
    }

    /// As by Ctrl-C in the middle of a long input.
    @Test
    @Tag("slow")
    void whoEndsItHearsHowFarItCame() throws Exception {
        var err = folder.resolve("interrupted");
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var command = Stream.concat(
                        Stream.of(
                                java,
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                System.getProperty("java.class.path"),
                                Main.class.getName()),
                        Arrays.stream(arguments("produce T")))
                .toList();
        var process = new ProcessBuilder(command).redirectError(err.toFile()).start();
        try (var input = process.getOutputStream()) {
            while (true) {
                input.write("line\n".repeat(1_000).getBytes(StandardCharsets.UTF_8));
                if (process.isAlive() && hasRecords()) {
                    process.destroy();
                }
            }
        } catch (IOException ended) {
            await("the process ends", () -> !process.isAlive());
        } finally {
            process.destroyForcibly();
        }
        var told = Files.readString(err);
        assertTrue(told.contains("weirlog: interrupted: "), told);
        assertFalse(told.contains("unexpected"), told);
        assertFalse(told.contains("may be in the log"), told);
    }

    @Test
    void whatWasNotAnsweredMayBeInTheLog() {
        var tally = new SendTally();
        tally.handing();
        tally.handing();
        assertEquals("0 acknowledged, 2 may be in the log", tally.sums());
    }

    @Test
    void whatAClosedProducerDidNotTakeIsNotInTheLog() {
        var producer = node.client().producer();
        producer.close();
        var tally = new SendTally();
        var streams = Streams.of(
                new ByteArrayInputStream(new byte[0]), new ByteArrayOutputStream(), new ByteArrayOutputStream(), false);
        var sender = new LineSender(
                new RecordLines(topic, Optional.empty(), new RecordFlags(), _ -> {}),
                producer,
                tally,
                Progress.ofBytes(streams, "write", 0));
        assertThrows(
                IllegalStateException.class,
                () -> sender.send(new ByteArrayInputStream("a\n".getBytes(StandardCharsets.UTF_8))));
        assertEquals("0 acknowledged", tally.sums());
    }

    @Test
    void whoEndsBeforeTheEndSaysWhere() {
        var read = new PartitionRef("t", 0);
        var unread = new PartitionRef("t", 1);
        assertEquals(Optional.empty(), IdleTimeout.unread(Set.of(read), read::equals));
        assertEquals(
                Optional.of("1 partition may have more records, but none arrived from " + unread),
                IdleTimeout.unread(Set.of(read, unread), read::equals));
        assertTrue(new IdleTimeout(Duration.ZERO, 0).step().isPositive(), "it does not spin");
    }

    @Test
    void numbersBelowZeroAreRefused() {
        assertEquals(2, run("", "consume T --max-records -3").code());
        var drain = run("", "broker drain -7");
        assertEquals(2, drain.code(), drain.out() + drain.err());
    }

    @Test
    void timesOfConfigsMayHaveUnits() {
        assertEquals(
                0,
                run("", "topic alter T -c retention.ms=7d -c segment.bytes=64MiB")
                        .code());
        var configs = node.client().admin().describeTopic(topic).configs().toString();
        assertTrue(configs.contains("604800000") && configs.contains("67108864"), configs);
    }

    /// What a broker serves over HTTP.
    @Test
    void bytesOfHttpAnswersAreBytes() {
        var input = "{\"value\":{\"base64\":\"/wA=\"},\"key\":null}\n{\"value\":{\"base64\":1,\"b\":2}}\n";
        assertEquals(0, run(input, "produce T --format json").code());
        assertEquals(
                List.of("ff00", "7b22626173653634223a312c2262223a327d"),
                run("", "consume T --timeout 200ms --format hex").lines());
        var wrong = run("{\"value_base64\":\"?\"}\n", "produce T --format json");
        assertTrue(wrong.err().startsWith("weirlog: line 1 has invalid base64 in 'value_base64'"), wrong.err());
    }

    @Test
    void rowsComeBackAsTheyWere() {
        var rows = "key,value\nann,\"two books, one lamp\"\nbob,\neve,\"\"\n,\"a \"\"b\"\"\nc\"\n";
        assertEquals(
                0,
                run(rows.replace("bob,\n", "bob,\r\n\r\n"), "produce T --format csv --null=")
                        .code());
        var read = run("", "consume T --timeout 200ms --format csv --print key,value");
        assertEquals(rows, read.out());
        assertEquals(
                List.of("two books, one lamp", "NONE", "", "a \"b\"", "c"),
                run("", "consume T --timeout 200ms --null NONE").lines());
    }

    /// Latin-1, say.
    @Test
    void rowsHaveTheBytesOfHeaders() {
        var headers = "[{\"key\":\"h\",\"value_base64\":\"/wA=\"},{\"key\":\"n\",\"value\":null}]";
        assertEquals(
                0,
                run("{\"value\":\"a\",\"headers\":" + headers + "}", "produce T --format json")
                        .code());
        var out = new ByteArrayOutputStream();
        var streams = Streams.of(new ByteArrayInputStream(new byte[0]), out, new ByteArrayOutputStream(), false);
        assertEquals(0, Main.run(streams, arguments("consume T --timeout 200ms --format csv --print headers")));
        assertEquals("headers\n\"h=\u00ff\0,n=\"\n", out.toString(StandardCharsets.ISO_8859_1));
    }

    /// As programs write them that know nothing of quotes.
    @Test
    void aQuoteWithinAFieldIsACharacter() {
        assertEquals(
                0,
                run("value\n3\" pipe\n5\" pipe\n\"a \"\"b\"\"\"\n", "produce T --format csv")
                        .code());
        assertEquals(List.of("3\" pipe", "5\" pipe", "a \"b\""), values());
    }

    @Test
    void blanksAreAValue() {
        assertEquals(0, run("  \n", "produce T").code());
        var rows = run("", "consume T --timeout 200ms --format csv").out();
        assertEquals("value\n\"  \"\n", rows);
        assertEquals(0, run(rows, "produce T --format csv").code());
        assertEquals(List.of("  ", "  "), values());
    }

    @Test
    void rowsThatAreNoneAreRefused() {
        assertTrue(run("name,price\n", "produce T --format csv").err().contains("line 1 has a column 'name'"));
        assertTrue(run("key,value\na\n", "produce T --format csv").err().contains("line 2 has 1 column"));
        assertTrue(run("value\n\"a\n", "produce T --format csv").err().contains("Missing closing quote"));
        assertEquals(List.of(), values());
    }

    @Test
    void aTextMayStandForNoValue() {
        assertEquals(0, run("a:-\nb:\n", "produce T --key-separator : --null -").code());
        assertEquals(
                List.of("a\t<none>", "b\t"),
                run("", "consume T --timeout 200ms --print key,value --null <none>")
                        .lines());
    }

    @Test
    void recordsDoNotSteerATerminal() {
        assertEquals(
                0,
                run("a\u001b]0;b\u0007\u009bc\td\n", "produce T -H e\u001b=f").code());
        var out = new ByteArrayOutputStream();
        var streams =
                Streams.of(new ByteArrayInputStream(new byte[0]), out, new ByteArrayOutputStream(), true, true, false);
        assertEquals(0, Main.run(streams, arguments("consume T --timeout 200ms --print value,headers")));
        assertEquals("a\\x1b]0;b\\x07\\x9bc\td\te\\x1b=f\n", out.toString(StandardCharsets.UTF_8));
        assertEquals(List.of("a\u001b]0;b\u0007\u009bc\td"), values(), "in a pipe they are what they are");
        var json = run("", "consume T --timeout 200ms -o json").lines().getFirst();
        assertTrue(json.chars().noneMatch(Character::isISOControl), json);
        assertEquals(
                "a\u001b]0;b\u0007\u009bc\td",
                JsonParser.parseString(json).getAsJsonObject().get("value").getAsString());
    }

    /// However long the reader takes, as one that asks somebody does.
    @Test
    void acknowledgementsWaitForTheirReader() throws Exception {
        var printed = new ByteArrayOutputStream();
        var reading = new CountDownLatch(1);
        var out = new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                try {
                    reading.await();
                } catch (InterruptedException e) {
                    throw new InterruptedIOException();
                }
                printed.write(one);
            }
        };
        var input = new ByteArrayInputStream("a\nb\nc\n".getBytes(StandardCharsets.UTF_8));
        var streams = Streams.of(input, out, new ByteArrayOutputStream(), false);
        var code = new FutureTask<>(() -> Main.run(streams, arguments("produce T --print-acks")));
        var command = new Thread(code);
        command.start();
        await("the command waits for its reader", () -> {
            assertTrue(command.isAlive(), "it has ended without its reader");
            return waitsWithoutLimit(command, AckPrinter.class);
        });
        reading.countDown();
        assertEquals(0, code.get());
        assertEquals(
                List.of("1\t0\t0", "2\t0\t1", "3\t0\t2"),
                printed.toString(StandardCharsets.UTF_8).lines().limit(3).toList());
    }

    private static boolean waitsWithoutLimit(Thread thread, Class<?> where) {
        return thread.getState() == Thread.State.WAITING
                && Arrays.stream(thread.getStackTrace())
                        .anyMatch(frame -> frame.getClassName().equals(where.getName()));
    }

    /// As to a full disk.
    @Test
    void outputThatCannotBeWrittenIsAFailure() {
        node.write(topic, 0, 0, 3);
        var full = write("No space left on device");
        assertEquals(1, full.code());
        assertTrue(full.err().contains("No space left on device"), full.err());
        assertEquals(new Console(0, "", ""), write("Broken pipe"), "a reader has seen enough");
    }

    /// Space may come back.
    @Test
    void nothingFollowsAGapInTheOutput() {
        var written = new ByteArrayOutputStream();
        var full = new AtomicBoolean(true);
        var results = new ResultStream(new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                if (full.get()) {
                    throw new IOException("No space left on device");
                }
                written.write(one);
            }
        });
        results.println("a");
        results.flush();
        full.set(false);
        results.println("b");
        results.flush();
        assertEquals("", written.toString(StandardCharsets.UTF_8));
        assertTrue(results.failure().orElseThrow().toString().contains("No space"));
    }

    private Console write(String failure) {
        var out = new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                throw new IOException(failure);
            }
        };
        var err = new ByteArrayOutputStream();
        var streams = Streams.of(new ByteArrayInputStream(new byte[0]), out, err, false);
        int code = Main.run(streams, arguments("consume T --timeout 200ms"));
        return new Console(code, "", err.toString(StandardCharsets.UTF_8));
    }
}
