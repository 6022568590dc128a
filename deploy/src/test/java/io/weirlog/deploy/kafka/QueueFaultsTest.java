package io.weirlog.deploy.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.ProducerRecord;
import io.weirlog.client.QueueFigures;
import io.weirlog.client.QueueSettings;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.cluster.Namespaces;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two queues hand out the numbers of one topic, while brokers and workers suffer [HostFaults]. The workers of one
/// settle in transactions, and those of the other use Kafka's share consumer. Some numbers fail, and some are delayed
/// until the faults. In the end each number is done or dead in each queue: exactly once with transactions, and at least
/// once without.
@Tag("long")
@Needs(Tool.NETWORK_NAMESPACES)
class QueueFaultsTest {
    private static final String NUMBERS = "numbers";
    /// The names of the queues, and of the topics with their results.
    private static final String EXACT = "exact";

    private static final String SHARED = "shared";
    private static final int PARTITIONS = 3;
    /// Each number takes a transaction, and the workers must catch up beside many cold JVMs.
    private static final Duration PAUSE = Duration.ofMillis(200);
    /// Delayed numbers begin here.
    private static final long DELAYED_FIRST = 1_000_000_000;

    private final Random random = new Random(1);
    private long delayed;

    @TempDir
    private Path folder;

    @Test
    void eachJobIsDoneOrDead() throws Exception {
        try (var hosts = Namespaces.create(HostFaults.HOSTS);
                var nodes = KafkaNodes.start(folder, hosts::address, hosts::prefix)) {
            nodes.create(NUMBERS, PARTITIONS);
            var brokers = String.join(",", nodes.processes.addresses());
            try (var exact = new Outcomes(nodes, EXACT);
                    var shared = new Outcomes(nodes, SHARED);
                    var workers = Members.start(
                            host -> Programs.javaOn(
                                    hosts.prefix(host), Programs.WEIRLOG, "QueueWorker.java", brokers, EXACT, EXACT),
                            host -> Programs.javaOn(
                                    hosts.prefix(host),
                                    Programs.currentClients(),
                                    "ShareWorker.java",
                                    nodes.bootstrap(),
                                    SHARED,
                                    SHARED,
                                    NUMBERS));
                    var numbers = SteadyProducer.ofNumbers(nodes.bootstrap(), NUMBERS, PARTITIONS, PAUSE)) {
                var both = List.of(exact, shared);
                Runnable catchUp = () -> {
                    // Later numbers may stand in for those whose leases or transactions have yet to time out.
                    long sent = Math.max(1, numbers.sent());
                    both.forEach(one -> one.awaitCount(sent, workers));
                    putDelayed(nodes);
                };
                catchUp.run();
                var topics = nodes.admin
                        .listTopics(new ListTopicsOptions().listInternal(true))
                        .names()
                        .get();
                new HostFaults(hosts, nodes, workers).run(List.copyOf(topics), HostFaults.LONG_FAULT_SECONDS, catchUp);
                var inputs = LongStream.concat(
                                LongStream.range(0, numbers.finish()),
                                LongStream.range(DELAYED_FIRST, DELAYED_FIRST + delayed))
                        .boxed()
                        .collect(Collectors.toSet());
                both.forEach(one -> one.assertDoneOrDead(inputs, workers));
                assertEquals(
                        inputs.size(), exact.effects.size() + exact.letters.size(), "Q9: effects and dead letters");
            }
        }
    }

    private void putDelayed(KafkaNodes nodes) {
        for (int i = 0; i < 20; i++) {
            var job = ProducerRecord.of(NUMBERS, Long.toString(DELAYED_FIRST + delayed++));
            nodes.client.queues().put(List.of(job), Duration.ofMillis(random.nextInt(1, 8_000)));
        }
    }

    /// Creates a queue, and reads the committed results and dead letters of its jobs.
    private static final class Outcomes implements AutoCloseable {
        final List<Long> effects = new ArrayList<>();
        final List<Long> letters = new ArrayList<>();
        private final Set<Long> finished = new HashSet<>();
        private final KafkaNodes nodes;
        private final String queue;
        private final CommittedReader ofEffects;
        private final CommittedReader ofLetters;

        Outcomes(KafkaNodes nodes, String queue) {
            this.nodes = nodes;
            this.queue = queue;
            this.ofEffects = createTopic(queue, effects);
            this.ofLetters = createTopic(queue + ".dead", letters);
            var settings = QueueSettings.builder()
                    .lease(Duration.ofSeconds(5))
                    .maxAttempts(5)
                    .backoff(Duration.ofMillis(20));
            nodes.client
                    .queues()
                    .create(
                            queue,
                            Map.of(NUMBERS, 0),
                            settings.deadTopic(queue + ".dead").build());
        }

        private CommittedReader createTopic(String topic, List<Long> numbers) {
            nodes.create(topic, PARTITIONS);
            return new CommittedReader(nodes.bootstrap(), topic, PARTITIONS, record -> {
                numbers.add(Long.parseLong(record.value()));
                finished.add(numbers.getLast());
            });
        }

        private QueueFigures figures() {
            return nodes.client.queues().describe(queue).figures();
        }

        void awaitCount(long count, Members workers) {
            Supplier<String> state = () -> "%s has finished %d of %d: %s%n%s%n%s"
                    .formatted(queue, finished.size(), count, figures(), nodes.state(queue), workers.output());
            ofEffects.readUntil(state, () -> {
                workers.assertAlive();
                ofLetters.readUntil(state, () -> true);
                return finished.size() >= count;
            });
        }

        void assertDoneOrDead(Set<Long> inputs, Members workers) {
            awaitCount(inputs.size(), workers);
            await(() -> queue + ": " + figures(), () -> figures().unfinished() == 0);
            ofEffects.readToEnds();
            ofLetters.readToEnds();
            var figures = figures();
            long hopeless = inputs.stream()
                    .filter(number -> number % 100 == 13 || number % 100 == 14)
                    .count();
            System.out.printf(
                    "%s: %d jobs, %d effects (%d distinct), %d dead letters (%d by intent)%n",
                    queue, inputs.size(), effects.size(), Set.copyOf(effects).size(), letters.size(), hopeless);
            assertEquals(inputs, finished, "Q3");
            assertEquals(inputs.size(), figures.done() + figures.dead(), figures::toString);
            assertEquals(figures.dead(), letters.size(), "Q7: dead letters");
            assertEquals(letters.size(), Set.copyOf(letters).size(), "Q7: distinct dead letters");
            assertTrue(letters.size() - hopeless <= inputs.size() / 100, "faults have used up too many attempts");
        }

        @Override
        public void close() {
            ofEffects.close();
            ofLetters.close();
        }
    }
}
