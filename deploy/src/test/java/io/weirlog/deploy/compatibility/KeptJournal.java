package io.weirlog.deploy.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.ProducerOptions;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.WeirlogClient;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Acknowledged records whose only copy is in the journals, as after a power failure.
final class KeptJournal {
    private static final String TOPIC = "journaled";
    private static final String FILLER = "filler";
    private static final List<String> VALUES =
            IntStream.range(0, 20).mapToObj(number -> "entry " + number).toList();

    private KeptJournal() {}

    static void write(WeirlogClient client, List<Path> nodes) {
        KeptData.create(client, FILLER, 1, nodes.size(), Map.of("segment.bytes", "1048576"));
        KeptData.create(client, TOPIC, 1, nodes.size(), Map.of());
        try (var producer =
                client.producer(ProducerOptions.builder().linger(Duration.ZERO).build())) {
            // A data directory creates its journal only after many small syncs.
            while (!nodes.stream().allMatch(node -> usesJournal(node, FILLER))) {
                producer.send(ProducerRecord.of(FILLER, "")).join();
            }
            VALUES.forEach(
                    value -> producer.send(ProducerRecord.of(TOPIC, value)).join());
        }
        client.admin().deleteTopic(FILLER);
    }

    private static boolean usesJournal(Path node, String topic) {
        var keys = KeptData.firstSegment(node, topic)
                .resolveSibling(".")
                .toFile()
                .list((_, name) -> name.startsWith("journal."));
        return keys != null && keys.length > 0;
    }

    /// Cuts a killed node's segment within a batch. A kill alone loses nothing, because the page cache survives it.
    static void losePower(Path node) throws IOException {
        assertTrue(usesJournal(node, TOPIC), node::toString);
        try (var segment = FileChannel.open(KeptData.firstSegment(node, TOPIC), StandardOpenOption.WRITE)) {
            segment.truncate(segment.size() / 2);
        }
    }

    static void assertNeedsReplay(Path node) throws IOException {
        var segment = Files.readString(KeptData.firstSegment(node, TOPIC), StandardCharsets.ISO_8859_1);
        assertTrue(segment.contains(VALUES.getFirst()) && !segment.contains(VALUES.getLast()), node::toString);
    }

    static void check(WeirlogClient client) {
        assertEquals(VALUES, KeptData.committedValues(client, TOPIC));
    }
}
