package io.weirlog.deploy.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.Acknowledgement;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.StartAt;
import io.weirlog.deploy.Command;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/// Three `weirlog server` processes do the main job on both ports, while a leader is killed (-9) and comes back.
/// Clients of each protocol read what both have written, and take turns in one group.
@Tag("side-by-side")
@Order(2)
@ExtendWith(SharedNodes.class)
@ResourceLock(SharedNodes.LOCK)
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has loopback addresses beside 127.0.0.1")
class SmokeTest {
    private static final String TOPIC = "smoke";
    private static final String GROUP = "smoke-readers";
    private static final int EACH = 100;
    private static final Duration POLL = Duration.ofMillis(200);

    private final KafkaNodes nodes;
    private final List<String> acknowledged = new ArrayList<>();

    SmokeTest(KafkaNodes nodes) {
        this.nodes = nodes;
    }

    @Test
    void bothProtocolsLoseNothingWhenALeaderIsKilled() throws Exception {
        nodes.create(TOPIC, 1);
        writeByBoth("before the kill");
        try (var member = nodes.client.groupConsumer(
                GroupOptions.builder(GROUP).topic(TOPIC).build())) {
            assertReads(
                    acknowledged,
                    () -> member.poll(POLL).stream().map(one -> one.valueText().orElseThrow()));
        }
        var committed = acknowledged.size();
        await("the group is empty", () -> nodes.group(GROUP).groupState() == GroupState.EMPTY);

        nodes.awaitInSync(TOPIC);
        // An election returns a partition only to its first replica, which may have lost it on a busy machine.
        var partition = nodes.client.admin().describeTopic(TOPIC).partitions().getFirst();
        var victim = partition.replicas().getFirst().value();
        elect(victim);
        nodes.processes.run(victim).kill();
        writeByBoth("without the first leader");
        nodes.processes.start(victim);
        nodes.awaitInSync(TOPIC);
        // It leads again, so the readers below get its copy.
        elect(victim);
        writeByBoth("after the restart");

        var options = ConsumerOptions.builder()
                .partition(TOPIC, 0, StartAt.earliest())
                .build();
        try (var consumer = nodes.client.consumer(options)) {
            assertReads(
                    acknowledged,
                    () -> consumer.poll(POLL).stream()
                            .map(one -> one.valueText().orElseThrow()));
        }
        assertKafkasMemberReads(acknowledged.subList(committed, acknowledged.size()));
        assertEquals(acknowledged.size(), nodes.committed(GROUP, TOPIC));
    }

    @Nested
    @Needs(Tool.KCAT)
    class Kcat extends KcatRecords {
        Kcat() {
            super(nodes);
        }
    }

    private void elect(int preferred) throws Exception {
        await(() -> "node " + preferred + " leads\n" + nodes.processes.output(), () -> {
            var _ = Command.run("topic", "elect-leaders", "-b", nodes.processes.address(preferred));
            return nodes.leader(TOPIC, 0) == preferred;
        });
    }

    private void writeByBoth(String when) throws Exception {
        var byGrpc = values("by gRPC " + when);
        try (var producer = nodes.client.producer()) {
            List<CompletableFuture<Acknowledgement>> sent =
                    byGrpc.stream().map(value -> producer.send(TOPIC, value)).toList();
            awaitAll(sent);
        }
        acknowledged.addAll(byGrpc);

        var byKafka = values("by Kafka's client " + when);
        var configs = Map.<String, Object>of("bootstrap.servers", nodes.bootstrap());
        try (var producer = new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer())) {
            awaitAll(byKafka.stream()
                    .map(value -> producer.send(new ProducerRecord<>(TOPIC, value)))
                    .toList());
        }
        acknowledged.addAll(byKafka);
    }

    private static List<String> values(String text) {
        return IntStream.range(0, EACH).mapToObj(number -> text + " " + number).toList();
    }

    private static void awaitAll(List<? extends Future<?>> sent) throws Exception {
        for (var one : sent) {
            one.get(60, TimeUnit.SECONDS);
        }
    }

    private void assertKafkasMemberReads(List<String> expected) {
        var configs = Map.<String, Object>of(
                "bootstrap.servers",
                nodes.bootstrap(),
                "group.id",
                GROUP,
                "group.protocol",
                "consumer",
                "auto.offset.reset",
                "none");
        try (var member = new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of(TOPIC));
            assertReads(
                    expected,
                    () -> StreamSupport.stream(member.poll(POLL).spliterator(), false)
                            .map(one -> one.value()));
            member.commitSync();
        }
    }

    private static void assertReads(List<String> expected, Supplier<Stream<String>> poll) {
        var read = new ArrayList<String>();
        await(() -> "read only " + read.size() + " of " + expected.size() + " records", () -> {
            poll.get().forEach(read::add);
            return read.size() >= expected.size();
        });
        assertEquals(expected, read);
    }
}
