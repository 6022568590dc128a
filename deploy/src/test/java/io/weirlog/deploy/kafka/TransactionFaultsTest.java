package io.weirlog.deploy.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Records;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.cluster.Namespaces;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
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
                    var ofKafka = new CommittedNumbers(nodes.bootstrap(), KAFKA, PARTITIONS, new Effects(PARTITIONS));
                    var ofGrpc = new CommittedNumbers(nodes.bootstrap(), GRPC, PARTITIONS, new Effects(PARTITIONS))) {
                var results = Map.of(KAFKA, ofKafka, GRPC, ofGrpc);
                LongConsumer awaitResults = count -> results.forEach((group, copies) ->
                        copies.await(count, members::assertAlive, () -> nodes.state(group) + members.output()));
                awaitResults.accept(1);
                new HostFaults(hosts, nodes, members)
                        .run(TOPICS, HostFaults.LONG_FAULT_SECONDS, () -> awaitResults.accept(numbers.sent()));
                var inputs = numbers.finish();
                awaitResults.accept(inputs);
                results.forEach((group, copies) -> {
                    copies.assertEachOnce(inputs, () -> nodes.state(group) + members.output());
                    assertEquals(List.of(), readByGrpc(nodes, group).anomalies(inputs), group + ", read by gRPC");
                });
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

    /// For gRPC clients the broker leaves out what was aborted; Kafka's clients do it themselves.
    private static Effects readByGrpc(KafkaNodes nodes, String topic) {
        var effects = new Effects(PARTITIONS);
        for (var record : Records.committed(nodes.client, topic)) {
            effects.add(
                    record.partition(),
                    record.offset(),
                    Long.parseLong(record.valueText().orElseThrow()));
        }
        return effects;
    }
}
