package io.weirlog.deploy.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.PartitionRef;
import io.weirlog.client.TrashRestore;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Records;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// A deleted topic, and deleted records of another one. They wait in the trash while nodes change their versions.
final class Mistakes implements Holdover {
    private static final int RECORDS = 20;
    private static final int DELETED_END = 12;

    private final WeirlogClient operator;
    private final String deleted;
    private final String trimmed;

    Mistakes(FullCluster cluster, String name) {
        operator = cluster.operator();
        deleted = name + "-deleted";
        trimmed = name + "-trimmed";
        try (var producer = operator.producer()) {
            for (var topic : List.of(deleted, trimmed)) {
                cluster.createTopic(topic, 1, Map.of());
                var sent = values(topic).stream().map(value -> producer.send(topic, value));
                sent.toList().forEach(record -> record.join());
            }
        }
        operator.admin().deleteTopic(deleted);
        operator.admin().deleteRecords(Map.of(new PartitionRef(trimmed, 0), (long) DELETED_END));
    }

    /// Restores both entries, and checks that all records are back.
    @Override
    public void finish() {
        for (var topic : List.of(deleted, trimmed)) {
            var report = operator.trash().restore(TrashRestore.of(topic), Duration.ofMinutes(2), _ -> {});
            assertEquals(List.of(), report.problems(), report::toString);
        }
        assertEquals(values(deleted), read(deleted));
        assertEquals(values(trimmed).subList(0, DELETED_END), read(trimmed + ".restored"));
        assertEquals(values(trimmed).subList(DELETED_END, RECORDS), read(trimmed));
    }

    private static List<String> values(String topic) {
        return IntStream.range(0, RECORDS)
                .mapToObj(number -> topic + " " + number)
                .toList();
    }

    private List<String> read(String topic) {
        return Records.committed(operator, topic).stream()
                .map(record -> record.valueText().orElseThrow())
                .toList();
    }
}
