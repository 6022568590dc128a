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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// One language's programs from `docs/guides/languages.md`, which all use one topic.
final class Shop implements AutoCloseable {
    private static final int KEYS = 20;
    /// The wait is shorter than the rebalance timeout, after which a group goes on without an acknowledged revocation.
    private static final long PROGRESS_SECONDS = 55;

    private final String topic;
    private final List<String> command;
    private final Map<String, String> environment;
    private final Run producer;
    private final Run worker;
    private final List<Run> consumers = new ArrayList<>();
    private final AtomicInteger stored = new AtomicInteger();

    /// Starts a producer, a consumer and a worker.
    Shop(String topic, List<String> command, Map<String, String> environment) {
        this.topic = topic;
        this.command = command;
        this.environment = environment;
        producer = start("produce", Map.of());
        worker = start("work", Map.of());
        addConsumer();
    }

    private Run start(String program, Map<String, String> changes) {
        var builder = new ProcessBuilder(
                Stream.concat(command.stream(), Stream.of(program, topic)).toList());
        // Ruby's gRPC would send even calls on loopback to a proxy that the environment names.
        builder.environment().keySet().removeIf(name -> name.matches("(?i).*_proxy"));
        builder.environment().putAll(environment);
        builder.environment().putAll(changes);
        return Run.of(builder);
    }

    void addConsumer() {
        consumers.add(start("consume", Map.of()));
    }

    private static String line(int number) {
        return "key-" + number % KEYS + " " + number;
    }

    /// Gives the producer each line as soon as it has stored the last, so that a fault is likely to meet a call.
    void feed(LoadThreads load) {
        load.start(topic, () -> {
            while (load.goesOn()) {
                var line = line(stored.get());
                producer.send(line);
                producer.line(("stored " + line)::equals);
                stored.incrementAndGet();
            }
        });
    }

    private List<Run> programs() {
        return Stream.concat(Stream.of(producer, worker), consumers.stream()).toList();
    }

    /// Waits until each program has handled a record that the producer has yet to get.
    void awaitProgress() throws InterruptedException {
        int next = stored.get() + 1;
        for (var program : programs()) {
            program.line(
                    line -> line.matches("(stored|read|did) .*")
                            && Integer.parseInt(line.substring(line.lastIndexOf(' ') + 1)) >= next,
                    PROGRESS_SECONDS);
        }
    }

    private static Set<String> printed(List<Run> programs, String prefix) {
        return programs.stream()
                .flatMap(program -> program.lines().stream())
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .collect(Collectors.toSet());
    }

    private static String text(ConsumerRecord record) {
        return record.keyText().orElseThrow() + " " + record.valueText().orElseThrow();
    }

    private static Map<String, List<String>> byKey(Stream<String> lines) {
        return lines.collect(Collectors.groupingBy(line -> line.substring(0, line.indexOf(' '))));
    }

    /// Checks that each line is stored once and in its key's order, and that the readers have got exactly these.
    void verify(WeirlogClient client) throws InterruptedException {
        assertEquals(0, producer.input("").exitCode(), producer::output);
        var sent = IntStream.range(0, stored.get()).mapToObj(Shop::line).toList();
        eventually(() -> client.queues().describe(topic).figures(), jobs -> jobs.done() >= sent.size());
        var log = Records.committed(client, topic);
        assertEquals(byKey(sent.stream()), byKey(log.stream().map(Shop::text)), topic);

        var jobs = eventually(() -> client.queues().describe(topic).figures(), left -> left.unfinished() == 0);
        assertEquals(List.of((long) sent.size(), 0L, 0L), List.of(jobs.done(), jobs.dead(), jobs.gone()), topic);
        await(worker::output, () -> printed(List.of(worker), "did ").equals(Set.copyOf(sent)));

        // The offsets tell a committed record from its aborted attempts.
        var committed =
                log.stream().map(record -> record.offset() + " " + text(record)).collect(Collectors.toSet());
        await(topic + " is read", () -> printed(consumers, "read ").containsAll(committed));
        assertEquals(committed, printed(consumers, "read "), topic);
        eventually(
                () -> client.groups().committed("readers"),
                positions -> log.stream().allMatch(record -> {
                    var position = positions.get(record.partitionRef());
                    return position != null && position.nextOffset() > record.offset();
                }));

        for (var program : programs()) {
            assertTrue(program.output().contains("leaving "), () -> "it has met no fault:\n" + program.output());
        }
    }

    /// Checks that a refusal ends each program, and is not retried.
    void verifyThatAWrongTokenEndsThem() throws InterruptedException {
        for (var program : List.of("produce", "consume", "work")) {
            try (var refused = start(program, Map.of("WEIRLOG_TOKEN", "wrong"))) {
                if (program.equals("produce")) {
                    refused.input("ann two books\n");
                }
                assertEquals(1, refused.exitCode(), refused::output);
                assertTrue(refused.output().contains("Unauthenticated"), refused::output);
            }
        }
    }

    @Override
    public String toString() {
        var retries = programs().stream()
                .flatMap(program -> program.lines().stream())
                .filter(line -> !line.matches("(stored|read|did) .*"))
                .collect(Collectors.joining("\n"));
        return topic + " has stored " + stored + " records:\n" + retries;
    }

    @Override
    public void close() {
        programs().forEach(Run::close);
    }
}
