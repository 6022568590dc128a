package io.weirlog.deploy.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.Isolation;
import io.weirlog.client.StartAt;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.cluster.Namespaces;
import io.weirlog.testing.Sampled;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Members of a group take numbers from one topic and write them to another in transactions, with Kafka's clients of
/// today and older ones, which keep their epoch (before KIP-890). Each has a host of its own, as each of the three
/// brokers has. Always one member and one broker at a time are killed, stopped or cut off. In the end each number has
/// its effect once.
@Sampled(2)
@Needs({Tool.KAFKA_JARS, Tool.NETWORK_NAMESPACES})
class TransactionFaultsTest {
    private static final List<String> TOPICS = List.of("numbers", "results", "__offsets", "__transactions");
    private static final int PARTITIONS = 6;
    private static final int MEMBERS = 3;
    /// So many at least: each kind of fault, for members and for brokers.
    private static final int FAULTS_MIN = 3;
    private static final long SECONDS = Long.getLong("weirlog.transactions.seconds", 0);
    private static final long SEED = Long.getLong("weirlog.transactions.seed", System.nanoTime());
    /// Less than the session timeout of members and the timeout of transactions, and more.
    private static final int FAULT_SECONDS_MAX = 10;

    private final Effects effects = new Effects(PARTITIONS);

    @TempDir
    private Path folder;

    @Test
    void eachNumberHasItsEffectOnce() throws Exception {
        System.out.println("-Dweirlog.transactions.seed=" + SEED);
        try (var hosts = Namespaces.create(KafkaNodes.COUNT + MEMBERS);
                var nodes = KafkaNodes.start(folder, hosts::address, hosts::prefix)) {
            nodes.create("numbers", PARTITIONS);
            nodes.create("results", PARTITIONS);
            try (var members = TransferMembers.start(nodes.bootstrap(), hosts, KafkaNodes.COUNT + 1, MEMBERS);
                    var numbers = SteadyProducer.start(nodes.bootstrap(), "numbers", PARTITIONS, Long::toString);
                    var reader = new CommittedReader(
                            nodes.bootstrap(),
                            "results",
                            PARTITIONS,
                            record ->
                                    effects.add(record.partition(), record.offset(), Long.parseLong(record.value())))) {
                awaitEffects(reader, nodes, members, 1);
                var faults = new HostFaults(hosts, nodes.processes, members, new Random(SEED));
                var pauses = new ArrayList<String>();
                var endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
                while (pauses.size() < FAULTS_MIN || System.nanoTime() - endNanos < 0) {
                    nodes.awaitInSync(TOPICS);
                    var fault = faults.next(FAULT_SECONDS_MAX);
                    var overNanos = System.nanoTime();
                    awaitEffects(reader, nodes, members, numbers.sent());
                    pauses.add(fault + ": " + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - overNanos) + " ms");
                }
                var inputs = numbers.finish();
                awaitEffects(reader, nodes, members, inputs);
                reader.readToEnds();
                System.out.println(inputs + " numbers; until all was caught up after\n" + String.join("\n", pauses));
                assertEquals(
                        List.of(),
                        effects.anomalies(inputs),
                        () -> nodes.state(TransferMembers.GROUP) + members.output());
                assertEquals(List.of(), ofGrpc(nodes, inputs).anomalies(inputs), "as clients of gRPC see it");
            }
        }
    }

    private void awaitEffects(CommittedReader reader, KafkaNodes nodes, TransferMembers members, long numbers) {
        reader.readUntil(
                () -> String.join(
                        "\n",
                        "only " + effects + " of " + numbers + " numbers came, up to " + reader,
                        nodes.state(TransferMembers.GROUP),
                        members.output()),
                () -> effects.complete() >= numbers);
    }

    /// For these the broker leaves out what was aborted; Kafka's clients do it themselves.
    private static Effects ofGrpc(KafkaNodes nodes, long inputs) {
        var effects = new Effects(PARTITIONS);
        var options = ConsumerOptions.builder().isolation(Isolation.READ_COMMITTED);
        for (var partition = 0; partition < PARTITIONS; partition++) {
            options.partition("results", partition, StartAt.earliest());
        }
        try (var consumer = nodes.client.consumer(options.build())) {
            for (var count = 0L; count < inputs; ) {
                var records = consumer.poll(Duration.ofSeconds(30));
                if (records.isEmpty()) {
                    break;
                }
                records.forEach(record -> effects.add(
                        record.partition(),
                        record.offset(),
                        Long.parseLong(record.valueText().orElseThrow())));
                count += records.size();
            }
        }
        return effects;
    }
}
