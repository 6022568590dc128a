package io.weirlog.deploy.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.deploy.History;
import io.weirlog.deploy.chaos.judge.Entry;
import io.weirlog.deploy.chaos.judge.Value;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Kafka's own clients go on while leaders of partitions and coordinators of groups are killed (-9) in turn.
/// Nothing that was acknowledged is lost, in another order or there twice, and no program hears of an error.
///
/// The long run is `-Dweirlog.kafka.kills=100`.
@Tag("side-by-side")
@Tag("long")
class KafkaFaultsTest {
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 4;
    private static final int MEMBERS = 2;
    private static final int KILLS = Integer.getInteger("weirlog.kafka.kills", 6);

    /// What runs.
    private record Scene(KafkaNodes nodes, SteadyProducer producer, List<NotedGroup> groups) {}

    @Test
    void nothingIsLostDoubledOrReordered(@TempDir Path folder) throws Exception {
        try (var nodes = KafkaNodes.start(folder)) {
            nodes.create(TOPIC, PARTITIONS);
            try (var producer = SteadyProducer.start(
                            nodes.bootstrap(), TOPIC, PARTITIONS, number -> Value.of(History.WRITER, number));
                    var classic = NotedGroup.start(nodes.bootstrap(), "classic", MEMBERS, TOPIC, producer.history);
                    var consumer = NotedGroup.start(nodes.bootstrap(), "consumer", MEMBERS, TOPIC, producer.history)) {
                var scene = new Scene(nodes, producer, List.of(classic, consumer));
                awaitProgress(scene);
                killInTurn(scene);
                var sent = producer.finish();
                awaitAllRead(scene);
                classic.finish();
                consumer.finish();
                System.out.println(sent + " records; " + scene.groups());
                assertEquals(sent, readAll(nodes, producer.history), "each is there, and once");
                producer.history.assertSound(1_000);
            }
        }
    }

    private static void killInTurn(Scene scene) throws Exception {
        var pauses = new ArrayList<String>();
        for (var kill = 0; kill < KILLS; kill++) {
            scene.nodes().awaitInSync(TOPIC);
            // A leader and a coordinator in turn: each time of another partition, and of another group.
            var ofGroup = kill % 2 == 1;
            var number = kill / 2;
            var group = scene.groups().get(number % scene.groups().size());
            var victim = ofGroup
                    ? scene.nodes().group(group.name()).coordinator().id()
                    : scene.nodes().leader(TOPIC, number % PARTITIONS);
            scene.nodes().processes.run(victim).kill();
            var killed = System.nanoTime();
            awaitProgress(scene);
            pauses.add((ofGroup ? "coordinator " : "leader ") + victim + ": "
                    + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killed) + " ms");
            scene.nodes().processes.start(victim);
        }
        System.out.println("until all had gone on after the killing of " + pauses);
    }

    /// Waits until more was written to each partition, and all groups have read that.
    private static void awaitProgress(Scene scene) throws InterruptedException {
        var before = scene.producer().history.ends();
        await("each partition is written to", () -> {
            var now = scene.producer().history.ends();
            return now.size() == PARTITIONS
                    && now.entrySet().stream().allMatch(end -> end.getValue() > before.getOrDefault(end.getKey(), 0L));
        });
        awaitAllRead(scene);
    }

    private static void awaitAllRead(Scene scene) throws InterruptedException {
        var ends = scene.producer().history.ends();
        await(
                () -> "read up to " + ends + ": " + scene.groups(),
                () -> scene.groups().stream().allMatch(group -> group.hasRead(ends)));
    }

    /// Reads what the log holds in the end, and returns how many records that are.
    private static long readAll(KafkaNodes nodes, History history) {
        var stored = new ArrayList<Entry>();
        try (var reader = new CommittedReader(
                nodes.bootstrap(),
                TOPIC,
                PARTITIONS,
                record -> stored.add(new Entry.FinalRead(record.partition(), record.offset(), record.value())))) {
            reader.readToEnds();
        }
        stored.forEach(history::add);
        return stored.size();
    }
}
