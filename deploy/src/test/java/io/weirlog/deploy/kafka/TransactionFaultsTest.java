package io.weirlog.deploy.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.Isolation;
import io.weirlog.client.StartAt;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.cluster.Namespaces;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Members of two groups take numbers from one topic and write them to the group's own topic, in transactions.
/// One group has Kafka's clients of today and older ones, which keep their epoch (before KIP-890). The other
/// has Weirlog's Java client, which cannot join a classic group. Three hosts have one member of each group, and
/// suffer [HostFaults] together with the brokers. In the end each number has its effect once for each group.
@Tag("long")
@Needs({Tool.KAFKA_JARS, Tool.NETWORK_NAMESPACES})
class TransactionFaultsTest {
    private static final String NUMBERS = "numbers";
    /// The names of the groups, and of the topics with their results.
    private static final String KAFKA = "by-kafka";

    private static final String GRPC = "by-grpc";
    private static final List<String> TOPICS = List.of(NUMBERS, KAFKA, GRPC, "__offsets", "__transactions");
    private static final int PARTITIONS = 6;

    @TempDir
    private Path folder;

    @Test
    void eachNumberHasItsEffectOnce() throws Exception {
        try (var hosts = Namespaces.create(HostFaults.HOSTS);
                var nodes = KafkaNodes.start(folder, hosts::address, hosts::prefix)) {
            List.of(NUMBERS, KAFKA, GRPC).forEach(topic -> nodes.create(topic, PARTITIONS));
            try (var members = Members.start(
                            host -> kafkaMember(nodes, hosts, host), host -> grpcMember(nodes, hosts, host));
                    var numbers = SteadyProducer.start(nodes.bootstrap(), NUMBERS, PARTITIONS, Long::toString);
                    var ofKafka = new Results(nodes, members, KAFKA);
                    var ofGrpc = new Results(nodes, members, GRPC)) {
                var results = List.of(ofKafka, ofGrpc);
                results.forEach(one -> one.await(1));
                new HostFaults(hosts, nodes, members).run(TOPICS, HostFaults.LONG_FAULT_SECONDS, () -> {
                    var sent = numbers.sent();
                    results.forEach(one -> one.await(sent));
                });
                var inputs = numbers.finish();
                results.forEach(one -> one.assertEachOnce(inputs));
                System.out.println(inputs + " numbers, each with its effect once\n" + members.output());
            }
        }
    }

    /// A host's transactional id stays the same when its member starts again.
    private static Run kafkaMember(KafkaNodes nodes, Namespaces hosts, int host) throws IOException {
        var clients = host == Members.FIRST_HOST ? Programs.olderClients() : Programs.currentClients();
        var id = KAFKA + "-" + host;
        return Programs.javaOn(
                hosts.prefix(host), clients, "Transfers.java", nodes.bootstrap(), NUMBERS, KAFKA, KAFKA, id);
    }

    private static Run grpcMember(KafkaNodes nodes, Namespaces hosts, int host) {
        var brokers = String.join(",", nodes.processes.addresses());
        var id = GRPC + "-" + host;
        return Programs.javaOn(
                hosts.prefix(host), Programs.WEIRLOG, "GrpcTransfers.java", brokers, NUMBERS, GRPC, GRPC, id);
    }

    /// What one group has committed to its topic.
    private static final class Results implements AutoCloseable {
        private final Effects effects = new Effects(PARTITIONS);
        private final KafkaNodes nodes;
        private final Members members;
        private final String name;
        private final CommittedReader reader;

        Results(KafkaNodes nodes, Members members, String name) {
            this.nodes = nodes;
            this.members = members;
            this.name = name;
            this.reader = new CommittedReader(
                    nodes.bootstrap(),
                    name,
                    PARTITIONS,
                    record -> effects.add(record.partition(), record.offset(), Long.parseLong(record.value())));
        }

        void await(long numbers) {
            reader.readUntil(() -> "only " + effects + " of " + numbers + " numbers came, " + state(), () -> {
                members.assertAlive();
                return effects.complete() >= numbers;
            });
        }

        void assertEachOnce(long inputs) {
            await(inputs);
            reader.readToEnds();
            assertEquals(List.of(), effects.anomalies(inputs), this::state);
            assertEquals(List.of(), readByGrpc(nodes, name, inputs).anomalies(inputs), name + ", read by gRPC");
        }

        private String state() {
            return String.join("\n", "read up to " + reader, nodes.state(name), members.output());
        }

        @Override
        public void close() {
            reader.close();
        }
    }

    /// For gRPC clients the broker leaves out what was aborted; Kafka's clients do it themselves.
    private static Effects readByGrpc(KafkaNodes nodes, String topic, long inputs) {
        var effects = new Effects(PARTITIONS);
        var options = ConsumerOptions.builder().isolation(Isolation.READ_COMMITTED);
        for (var partition = 0; partition < PARTITIONS; partition++) {
            options.partition(topic, partition, StartAt.earliest());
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
