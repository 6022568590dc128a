package io.weirlog.deploy.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.GroupOptions;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/// kcat, the smallest of the programs over librdkafka, and clients of gRPC see the same groups.
@Tag("long")
@Tag("side-by-side")
@Needs(Tool.KCAT)
@ExtendWith(SharedNodes.class)
@ResourceLock(value = SharedNodes.LOCK, mode = ResourceAccessMode.READ)
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has loopback addresses beside 127.0.0.1")
class KcatTest {
    private static KafkaNodes nodes;

    @BeforeAll
    static void take(KafkaNodes shared) {
        nodes = shared;
    }

    private static Run kcat(String arguments) {
        return Run.shell("kcat -b " + nodes.bootstrap() + " " + arguments, Path.of("."));
    }

    @Test
    void eachGoesOnInTheGroupOfTheOther() throws Exception {
        nodes.create("kcat-shared", 1);
        write(1, 20);
        assertEquals(lines(1, 10), readInGroup());
        var options = GroupOptions.builder("kcat-readers").topic("kcat-shared").build();
        var found = new ArrayList<String>();
        try (var consumer = nodes.client.groupConsumer(options)) {
            while (found.size() < 10) {
                var records = consumer.poll(Duration.ofSeconds(60));
                assertTrue(!records.isEmpty(), () -> "only these came: " + found);
                records.forEach(record -> found.add(record.valueText().orElseThrow()));
            }
        }
        assertEquals(lines(11, 20), found);
        write(21, 30);
        // Members of one protocol keep those of others out. On a busy machine the coordinator may hear late of a leave.
        await("the group is empty", () -> nodes.group("kcat-readers").groupState() == GroupState.EMPTY);
        assertEquals(lines(21, 30), readInGroup());
    }

    /// librdkafka's sticky assignor adds data to the assignment of a member that has had one before.
    @Test
    void cooperativeGroupConvertsBothWays() throws Exception {
        var name = "kcat-converts";
        nodes.create(name, 6);
        var reading = "-X partition.assignment.strategy=cooperative-sticky -X heartbeat.interval.ms=200 -G " + name
                + " " + name;
        var configs = Map.<String, Object>of(
                "bootstrap.servers", nodes.bootstrap(), "group.id", name, "group.protocol", "consumer");
        try (var first = kcat(reading)) {
            first.line(line -> line.contains("incremental assignment of 6"));
            try (var second = kcat(reading)) {
                await(second::output, () -> shares(name).equals(List.of(3, 3)));
                try (var consumer = new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer())) {
                    consumer.subscribe(List.of(name));
                    await(
                            first::output,
                            () -> consumer.poll(Duration.ofMillis(100)).isEmpty()
                                    && consumer.assignment().size() == 2);
                }
                await(
                        first::output,
                        () -> nodes.group(name).type() == GroupType.CLASSIC
                                && shares(name).equals(List.of(3, 3)));
                assertFalse((first.output() + second.output()).contains("lost"));
            }
        }
    }

    private static List<Integer> shares(String group) throws Exception {
        return nodes.group(group).members().stream()
                .map(member -> member.assignment().topicPartitions().size())
                .toList();
    }

    private static void write(int from, int to) throws InterruptedException {
        try (var writing = kcat("-t kcat-shared -P")) {
            writing.input(String.join("\n", lines(from, to)) + "\n").success();
        }
    }

    private static List<String> readInGroup() throws InterruptedException {
        try (var reading = kcat("-q -X auto.offset.reset=earliest -c 10 -G kcat-readers kcat-shared")) {
            return reading.success();
        }
    }

    private static List<String> lines(int from, int to) {
        return IntStream.rangeClosed(from, to).mapToObj(Integer::toString).toList();
    }
}
