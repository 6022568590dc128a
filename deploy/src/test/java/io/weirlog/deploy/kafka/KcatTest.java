package io.weirlog.deploy.kafka;

import static io.weirlog.testing.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.Acknowledgement;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.ConsumerRecord;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.ProducerOptions;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import io.weirlog.record.Compression;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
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
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// kcat, the smallest of the programs over librdkafka, and clients of gRPC see the same records and groups.
@Tag("side-by-side")
@Needs(Tool.KCAT)
@ExtendWith(SharedNodes.class)
@ResourceLock(value = SharedNodes.LOCK, mode = ResourceAccessMode.READ)
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has loopback addresses beside 127.0.0.1")
class KcatTest {
    private static final int COUNT = 2_000;
    private static final long TIME = 1_700_000_000_000L;

    private static KafkaNodes nodes;

    @BeforeAll
    static void take(KafkaNodes shared) {
        nodes = shared;
    }

    private static Run kcat(String arguments) {
        return Run.shell("kcat -b " + nodes.bootstrap() + " " + arguments, Path.of("."));
    }

    @ParameterizedTest
    @EnumSource
    void recordsAreTheSame(Compression codec, @TempDir Path folder) throws Exception {
        var name = codec.name().toLowerCase(Locale.ROOT);
        var topic = "kcat-" + name;
        nodes.create(topic, 1);
        var lines = IntStream.range(0, COUNT)
                .mapToObj(i -> "key " + i + ":value " + i)
                .toList();
        var input = Files.write(folder.resolve("lines"), lines);
        var headers = " -H written-by=kcat -H codec=" + name;
        try (var writing = kcat("-t " + topic + " -P -K: -z " + name + headers + " -l " + input)) {
            assertEquals(List.of(), writing.success());
        }
        // librdkafka sends nothing compressed if the broker's versions are not those that it looks for.
        var plainBytes = Files.size(input);
        var bytes = bytes(topic);
        assertTrue(codec == Compression.NONE || bytes < plainBytes, bytes + " bytes, plain " + plainBytes);
        writeByGrpc(topic, codec);

        var byGrpc = readByGrpc(topic);
        try (var reading = kcat("-t " + topic + " -C -o beginning -e -q -f '%o %T %h %k:%s\\n'")) {
            assertEquals(byGrpc, reading.success());
        }
        for (var number = 0; number < COUNT; number++) {
            var ofKcat = byGrpc.get(number).split(" ", 3);
            assertEquals("written-by=kcat,codec=" + name + " " + lines.get(number), ofKcat[2]);
            assertEquals(
                    COUNT + number + " " + (TIME + number) + " written-by=grpc,number=" + number + " "
                            + lines.get(number),
                    byGrpc.get(COUNT + number));
        }
    }

    private static long bytes(String topic) throws Exception {
        return nodes.admin.describeLogDirs(List.of(1)).allDescriptions().get().values().stream()
                .flatMap(directories -> directories.values().stream())
                .flatMap(directory -> directory.replicaInfos().entrySet().stream())
                .filter(replica -> replica.getKey().topic().equals(topic))
                .mapToLong(replica -> replica.getValue().size())
                .sum();
    }

    private static void writeByGrpc(String topic, Compression codec) {
        var options = ProducerOptions.builder().compression(codec).build();
        var sent = new ArrayList<CompletableFuture<Acknowledgement>>();
        try (var producer = nodes.client.producer(options)) {
            for (var number = 0; number < COUNT; number++) {
                sent.add(producer.send(ProducerRecord.of(topic, "key " + number, "value " + number)
                        .at(TIME + number)
                        .withHeader("written-by", "grpc".getBytes(UTF_8))
                        .withHeader("number", Integer.toString(number).getBytes(UTF_8))));
            }
            sent.forEach(CompletableFuture::join);
        }
    }

    /// All records, each as kcat is asked to print it.
    private static List<String> readByGrpc(String topic) {
        var found = new ArrayList<String>();
        var options = ConsumerOptions.builder()
                .partition(topic, 0, StartAt.earliest())
                .build();
        try (var consumer = nodes.client.consumer(options)) {
            while (found.size() < 2 * COUNT) {
                var records = consumer.poll(Duration.ofSeconds(30));
                assertTrue(!records.isEmpty(), () -> "only " + found.size() + " came");
                records.stream().map(KcatTest::printed).forEach(found::add);
            }
        }
        return found;
    }

    private static String printed(ConsumerRecord record) {
        var headers = record.headers().stream()
                .map(header -> header.key() + "=" + new String(header.value(), UTF_8))
                .collect(Collectors.joining(","));
        return record.offset() + " " + record.timestampMillis().orElseThrow() + " " + headers + " "
                + record.keyText().orElseThrow() + ":" + record.valueText().orElseThrow();
    }

    @Test
    @Tag("long")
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
    @Tag("long")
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
