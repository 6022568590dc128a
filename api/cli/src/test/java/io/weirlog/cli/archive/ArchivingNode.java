package io.weirlog.cli.archive;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.Console;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.common.ArchiveHead;
import io.weirlog.common.Offset;
import io.weirlog.fixture.Archives;
import io.weirlog.log.archive.ArchivedObject;
import io.weirlog.log.archive.Manifest;
import io.weirlog.log.store.StoreLocation;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/// A node with a folder as its store. It uploads each record as an object, and writes checkpoints only on a flush.
record ArchivingNode(TestNode node, Path store) implements AutoCloseable {
    static ArchivingNode start(Path folder, String clusterId) throws NodeStartException {
        var store = folder.resolve("store");
        return new ArchivingNode(
                NodeSetup.in(folder.resolve(clusterId))
                        .with(NodeKeys.CLUSTER_ID, clusterId)
                        .with(ArchiveKeys.ARCHIVE_URL, store.toString())
                        .with(ArchiveKeys.ARCHIVE_ROUND_BYTES, "1KiB")
                        .with(ArchiveKeys.ARCHIVE_INTERVAL_MS, "50")
                        .with(ArchiveKeys.ARCHIVE_CHECKPOINT_INTERVAL_MS, "3600000")
                        .start(),
                store);
    }

    void create(String topic, int records, String config) {
        run(0, "topic create " + topic + " --partitions 1 -c remote.storage.enable=true -c " + config);
        write(topic, records);
    }

    void write(String topic, int records) {
        try (var producer = node.client().producer()) {
            for (int i = 0; i < records; i++) {
                var noise = Stream.generate(() -> UUID.randomUUID().toString())
                        .limit(80)
                        .toList();
                producer.send(ProducerRecord.of(topic, noise.getFirst(), noise.toString()))
                        .join();
            }
        }
        run(0, "archive flush");
    }

    /// Returns the keys of the manifest, the pages and the first three objects.
    List<String> keys(String topic) throws Exception {
        var key = head(topic).manifestKey().orElseThrow();
        return Stream.of(
                        Stream.of(key),
                        source().read(key).pages().stream().map(Manifest.Page::key),
                        objects(topic).stream().limit(3).map(ArchivedObject::key))
                .flatMap(keys -> keys)
                .toList();
    }

    List<ArchivedObject> objects(String topic) throws Exception {
        return Archives.objectsFrom(source().read(head(topic)), Offset.ZERO, source());
    }

    private ArchiveHead head(String topic) throws Exception {
        var image = MetadataImage.of(
                SnapshotCodec.decode(node.client().controllers().export()));
        return image.topic(topic).orElseThrow().archiveHead(0).orElseThrow();
    }

    private Manifest.Source source() {
        return Manifest.Source.of(new StoreLocation.Folder(store).open());
    }

    /// Returns the sorted keys in a part of this cluster's folder.
    List<String> list(String part) throws IOException {
        var folder = node.client().admin().describeArchive(Optional.empty()).getFolder();
        try (var files = Files.walk(store.resolve(folder).resolve(part))) {
            return files.filter(Files::isRegularFile)
                    .map(file -> store.relativize(file).toString())
                    .sorted()
                    .toList();
        }
    }

    /// Returns each record's key and the hash of its value, by offset.
    SortedMap<Long, String> records(String topic) {
        var records = new TreeMap<Long, String>();
        try (var consumer = node.client()
                .consumer(ConsumerOptions.builder()
                        .topic(topic)
                        .start(StartAt.earliest())
                        .build())) {
            await(() -> "the end of " + topic + " after " + records.keySet(), () -> {
                consumer.poll(Duration.ofMillis(20))
                        .forEach(one -> records.put(
                                one.offset(),
                                one.keyText() + " " + one.valueText().hashCode()));
                return consumer.caughtUp();
            });
        }
        return records;
    }

    String run(int code, String line) {
        return offline(code, line + " -b " + node.clientAddress());
    }

    String verify(int code, String options) {
        return run(code, "archive verify --archive " + store + " " + options);
    }

    /// Checks a command's exit code, and returns all that it printed.
    static String offline(int code, String line) {
        var console = Console.run(line.split(" +"));
        assertEquals(code, console.code(), () -> line + ": " + console);
        return console.out() + console.err();
    }

    static void assertSays(String words, String output) {
        assertTrue(output.contains(words), () -> "'" + words + "' is not in: " + output);
    }

    @Override
    public void close() {
        node.close();
    }
}
