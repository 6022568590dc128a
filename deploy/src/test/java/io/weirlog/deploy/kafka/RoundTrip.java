package io.weirlog.deploy.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;

/// A program writes [NumberedLines] to a topic. A member of a group reads them, and prints them to a file.
final class RoundTrip implements AutoCloseable {
    static final int PARTITIONS = 3;

    /// Starts the writer or the reader.
    @FunctionalInterface
    interface Program {
        /// @param redirected what runs a command with its input or output redirected
        Run start(List<String> redirected);
    }

    final String topic;
    final String group;
    final Path input;
    final Path output;

    private final KafkaNodes nodes;
    private final NumberedLines lines;
    /// They end with their input, once all records are acknowledged.
    private final List<Run> writers;
    private final List<Run> all;

    private RoundTrip(KafkaNodes nodes, Path folder, String topic, String group, List<Run> writers, Run reader) {
        this.nodes = nodes;
        this.topic = topic;
        this.group = group;
        this.input = input(folder, topic);
        this.output = output(folder, topic);
        this.lines = NumberedLines.start(input);
        this.writers = writers;
        this.all = new ArrayList<>(writers);
        all.add(reader);
    }

    /// With programs that take lines from their standard input, and print them to their standard output.
    ///
    /// @param name that of the topic, and of the group
    static RoundTrip ofCommands(KafkaNodes nodes, Path folder, String name, Program writer, Program reader)
            throws InterruptedException {
        nodes.create(name, PARTITIONS);
        var pipe = input(folder, name);
        try (var making = Run.of(new ProcessBuilder("mkfifo", pipe.toString()))) {
            making.success();
        }
        var writing = writer.start(redirected("<", pipe));
        var reading = reader.start(redirected(">", output(folder, name)));
        return new RoundTrip(nodes, folder, name, name, List.of(writing), reading);
    }

    /// With a program that does both, and still has to be told of [#input] and [#output].
    static RoundTrip ofWorker(KafkaNodes nodes, Path folder, String topic, String group, Run worker) {
        nodes.create(topic, PARTITIONS);
        return new RoundTrip(nodes, folder, topic, group, List.of(), worker);
    }

    private static Path input(Path folder, String topic) {
        return folder.resolve(topic + ".input");
    }

    private static Path output(Path folder, String topic) {
        return folder.resolve(topic + ".output");
    }

    private static List<String> redirected(String operator, Path file) {
        return List.of("sh", "-c", "exec \"$@\" " + operator + " \"$0\"", file.toString());
    }

    long written() {
        return lines.written();
    }

    long committed() throws ExecutionException, InterruptedException {
        return nodes.committed(group, topic);
    }

    /// Waits until the group has read the next line and all before it, and has committed again.
    void awaitProgress() throws Exception {
        var count = written() + 1;
        var committed = committed();
        await(() -> "read " + count + " numbers, and committed more than " + committed + ": " + said(), () -> {
            assertTrue(all.stream().allMatch(Run::isAlive), this::said);
            return hasRead(count) && committed() > committed;
        });
    }

    /// Ends the input. Checks that each line is stored once, and that the group has read them all.
    ///
    /// @return what happened, in words
    String finish() throws Exception {
        var count = endInput();
        nodes.assertEachOnce(topic, PARTITIONS, count, this::said);
        return topic + ": " + count + " records, each stored once; " + awaitAllRead(count) + " read again";
    }

    /// The same for a writer that is not idempotent: a line may be stored more than once.
    String finishAtLeastOnce() throws Exception {
        var count = endInput();
        try (var numbers = new CommittedNumbers(nodes.bootstrap(), topic, PARTITIONS, 1)) {
            numbers.assertEachAtLeastOnce(count, this::said);
        }
        return topic + ": " + count + " records, each stored; " + awaitAllRead(count) + " stored or read again";
    }

    private long endInput() throws Exception {
        var count = lines.finish();
        for (var writer : writers) {
            writer.success();
        }
        return count;
    }

    /// Returns how many lines the group has read more than once.
    private long awaitAllRead(long count) throws IOException {
        await(() -> "read all " + count + " numbers: " + said(), () -> hasRead(count));
        var read = read();
        assertEquals(count, read.stream().distinct().count(), "the group has read only what was written");
        return read.size() - count;
    }

    private boolean hasRead(long count) throws IOException {
        var seen = new BitSet();
        read().forEach(seen::set);
        return seen.nextClearBit(0) >= count;
    }

    /// Without a last line that is incomplete, and without what the program has logged in between.
    private List<Integer> read() throws IOException {
        var text = Files.exists(output) ? Files.readString(output) : "";
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .filter(line -> !line.isEmpty() && line.chars().allMatch(Character::isDigit))
                .map(Integer::valueOf)
                .toList();
    }

    private String said() {
        return all.stream().map(Run::output).collect(Collectors.joining("\n", topic + "\n", ""));
    }

    @Override
    public void close() {
        lines.close();
        all.forEach(Run::close);
    }
}
