package io.weirlog.deploy.library;

import static io.weirlog.deploy.Retries.eventually;
import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.ConsumerRecord;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.LoadThreads;
import io.weirlog.deploy.Records;
import io.weirlog.deploy.Run;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// One language's programs from `docs/guides/languages.md`, which all use one topic.
final class Shop implements AutoCloseable {
    private static final Pattern RECORD = Pattern.compile("(stored|read|did) .*");
    private static final int KEYS_PER_PRODUCER = 3;
    private static final int STEP_RECORDS = 100;
    /// The wait is shorter than the rebalance timeout, after which a group goes on without an acknowledged revocation.
    private static final long PROGRESS_SECONDS = 55;

    private final String topic;
    private final Path home;
    private final List<String> command;
    private final Map<String, String> environment;
    private final List<Run> producers = new ArrayList<>();
    private final Run worker;
    private final List<Run> consumers = new ArrayList<>();
    private final AtomicInteger numbers = new AtomicInteger();
    private final Queue<String> stored = new ConcurrentLinkedQueue<>();
    private volatile Duration pause = Duration.ZERO;

    /// Starts a producer and a worker.
    Shop(String topic, Path home, List<String> command, Map<String, String> environment) {
        this.topic = topic;
        this.home = home;
        this.command = command;
        this.environment = environment;
        addProducer();
        worker = start("work", Map.of());
    }

    private Run start(String program, Map<String, String> changes) {
        var builder = new ProcessBuilder(
                Stream.concat(command.stream(), Stream.of(program, topic)).toList());
        // gRPC would send even calls on loopback to a proxy that the environment names.
        builder.environment().keySet().removeIf(name -> name.matches("(?i).*_proxy"));
        builder.environment().putAll(environment);
        builder.environment().putAll(changes);
        return Run.of(builder.directory(home.toFile()));
    }

    void addProducer() {
        producers.add(start("produce", Map.of()));
    }

    void addConsumer() {
        consumers.add(start("consume", Map.of()));
    }

    void pace(Duration betweenLines) {
        pause = betweenLines;
    }

    /// Gives each producer a line as soon as it has stored the last, so that a fault is likely to meet a call. Each has
    /// keys of its own.
    void feed(LoadThreads load) {
        for (var producer : producers) {
            load.start(topic, () -> {
                while (load.goesOnAfter(pause)) {
                    int number = numbers.getAndIncrement();
                    var line = "key-" + producer.pid() + "-" + number % KEYS_PER_PRODUCER + " " + number;
                    producer.send(line);
                    producer.line(("stored " + line)::equals);
                    stored.add(line);
                }
            });
        }
    }

    private List<Run> programs() {
        return Stream.of(producers, List.of(worker), consumers)
                .flatMap(List::stream)
                .toList();
    }

    /// Waits until each program has handled a record that no producer has got yet, and at least this number is reached.
    void awaitProgress(int numberMin) throws InterruptedException {
        for (int number = numbers.get(); number < numberMin; number += STEP_RECORDS) {
            awaitRecord(number);
        }
        awaitRecord(Math.max(numberMin, numbers.get()));
    }

    private void awaitRecord(int next) throws InterruptedException {
        for (var program : programs()) {
            program.line(
                    line -> RECORD.matcher(line).matches()
                            && Integer.parseInt(line.substring(line.lastIndexOf(' ') + 1)) >= next,
                    PROGRESS_SECONDS);
        }
    }

    private static List<String> printed(List<Run> programs, String prefix) {
        return programs.stream()
                .flatMap(program -> program.lines().stream())
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList();
    }

    private static String text(ConsumerRecord record) {
        return record.keyText().orElseThrow() + " " + record.valueText().orElseThrow();
    }

    private static Map<String, List<String>> byKey(Stream<String> lines) {
        return lines.collect(Collectors.groupingBy(line -> line.substring(0, line.indexOf(' '))));
    }

    /// Checks that each line is stored once and in its key's order, and that the worker has done it so.
    void verify(WeirlogClient client) throws InterruptedException {
        for (var producer : producers) {
            assertEquals(0, producer.input("").exitCode(), producer::output);
        }
        var sent = List.copyOf(stored);
        eventually(() -> client.queues().describe(topic).figures(), jobs -> jobs.done() >= sent.size());
        var log = Records.committed(client, topic);
        assertEquals(byKey(sent.stream()), byKey(log.stream().map(Shop::text)), topic);

        var jobs = eventually(() -> client.queues().describe(topic).figures(), left -> left.unfinished() == 0);
        assertEquals(List.of((long) sent.size(), 0L, 0L), List.of(jobs.done(), jobs.dead(), jobs.gone()), topic);
        await(worker::output, () -> printed(List.of(worker), "did ").size() >= sent.size());
        assertEquals(byKey(sent.stream()), byKey(printed(List.of(worker), "did ").stream()), topic);
        if (!consumers.isEmpty()) {
            verifyConsumers(client, log);
        }
    }

    private void verifyConsumers(WeirlogClient client, List<ConsumerRecord> log) throws InterruptedException {
        // The offsets tell a committed record from its aborted attempts.
        var committed =
                log.stream().map(record -> record.offset() + " " + text(record)).collect(Collectors.toSet());
        await(topic + " is read", () -> Set.copyOf(printed(consumers, "read ")).containsAll(committed));
        assertEquals(committed, Set.copyOf(printed(consumers, "read ")), topic);
        eventually(
                () -> client.groups().committed("readers"),
                positions -> log.stream().allMatch(record -> {
                    var position = positions.get(record.partitionRef());
                    return position != null && position.nextOffset() > record.offset();
                }));
        assertTrue(
                consumers.stream().anyMatch(consumer -> consumer.output().contains("another stream")),
                "the consumers have met no fault");
    }

    /// Checks that a refusal ends each program, and is not retried.
    void verifyThatAWrongTokenEndsThem() throws InterruptedException {
        for (var program : consumers.isEmpty() ? List.of("produce", "work") : List.of("produce", "work", "consume")) {
            try (var refused = start(program, Map.of("WEIRLOG_TOKEN", "wrong"))) {
                if (program.equals("produce")) {
                    refused.input("ann two books\n");
                }
                assertEquals(1, refused.exitCode(), refused::output);
                assertTrue(
                        Pattern.compile("(?i)unauthenticated|code 16:")
                                .matcher(refused.output())
                                .find(),
                        refused::output);
            }
        }
    }

    @Override
    public String toString() {
        var retries = programs().stream()
                .flatMap(program -> program.lines().stream())
                .filter(line -> !RECORD.matcher(line).matches())
                .collect(Collectors.joining("\n"));
        return topic + " has stored " + stored.size() + " records:\n" + retries;
    }

    @Override
    public void close() {
        programs().forEach(Run::close);
    }
}
