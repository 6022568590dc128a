package io.weirlog.deploy.artifact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Run;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Writes numbers, one after the other, from a container of its own until it is told to stop, and follows them from
/// another. In the end what was acknowledged must be there, where it should be, once and in order, for who followed it
/// and for who comes later.
final class ContainerLoad implements AutoCloseable {
    private static final String BROKERS = "node-1:7171,node-2:7171,node-3:7171";
    private static final Pattern ACK = Pattern.compile("(\\d+)\t(\\d+)\t(\\d+|-)");
    private static final Pattern RECORD = Pattern.compile("(\\d+)\t(\\d+)\t(\\d+)");

    private static final String READ = "weirlog consume %s --print partition,offset,value";

    private final Podman podman;
    private final String image;
    private final String topic;
    private final Run writer;
    private final Run follower;

    private ContainerLoad(Podman podman, String image, String topic) {
        this.podman = podman;
        this.image = image;
        this.topic = topic;
        this.writer = inContainer("writer", write(topic));
        this.follower = inContainer("follower", READ.formatted(topic) + " --follow");
    }

    /// @param image that of the writer and the readers
    static ContainerLoad start(Podman podman, String image, String topic) throws InterruptedException {
        var load = new ContainerLoad(podman, image, topic);
        load.awaitMore(200);
        return load;
    }

    private Run inContainer(String name, String command) {
        return podman.start(
                "run",
                "--rm",
                "--name=" + name,
                "--network=" + podman.network,
                "--tmpfs=/tmp",
                "--read-only",
                "--env=WEIRLOG_BOOTSTRAP_SERVER=" + BROKERS,
                "--entrypoint=sh",
                image,
                "-c",
                command);
    }

    /// Writes 200 a second, until `/tmp/stop` exists. The keys spread them, so each fault meets a busy leader.
    private static String write(String topic) {
        return """
            number=0
            while [ ! -e /tmp/stop ]; do
                burst=0
                while [ $burst -lt 20 ]; do
                    burst=$((burst + 1))
                    number=$((number + 1))
                    echo $number:$number
                done
                sleep 0.1
            done | weirlog produce %s --key-separator : --print-acks
            """.formatted(topic);
    }

    private static long matching(Run run, Pattern pattern) {
        return run.lines().stream().filter(pattern.asMatchPredicate()).count();
    }

    /// Waits until so many more records were acknowledged.
    void awaitMore(int records) throws InterruptedException {
        var enough = matching(writer, ACK) + records;
        podman.await(records + " more acknowledgements", () -> matching(writer, ACK) >= enough);
    }

    /// Ends the writer, none of whose records may have failed, and reads all that there is.
    ///
    /// @return how many records were written
    int finish() throws InterruptedException {
        podman.run("exec", "writer", "sh", "-c", ": >/tmp/stop");
        writer.success();
        try (var reader = inContainer("reader", READ.formatted(topic) + " --timeout 3s")) {
            var read = records(reader.success());
            assertTrue(read.size() > 1, "the load has stayed in one partition");
            var written = compare(read);
            assertOnceAndInOrder(read, written);
            podman.await(
                    "who followed from the start has seen all of " + written,
                    () -> matching(follower, RECORD) >= written);
            assertEquals(read, records(follower.lines()), "what was followed");
            return written;
        }
    }

    /// Values by partition and offset, each of which may occur once.
    private static Map<Integer, SortedMap<Long, Integer>> records(List<String> lines) {
        Map<Integer, SortedMap<Long, Integer>> records = new HashMap<>();
        for (var line : lines) {
            var record = RECORD.matcher(line);
            if (record.matches()) {
                var before = records.computeIfAbsent(Integer.parseInt(record.group(1)), _ -> new TreeMap<>())
                        .put(Long.parseLong(record.group(2)), Integer.parseInt(record.group(3)));
                assertNull(before, () -> "read twice: " + line);
            }
        }
        return records;
    }

    /// Every acknowledged record is where the acknowledgement said.
    private int compare(Map<Integer, SortedMap<Long, Integer>> read) {
        var acknowledged = new HashSet<Integer>();
        for (var line : writer.lines()) {
            var ack = ACK.matcher(line);
            if (ack.matches()) {
                var number = Integer.parseInt(ack.group(1));
                var partition = read.getOrDefault(Integer.parseInt(ack.group(2)), new TreeMap<>());
                assertTrue(acknowledged.add(number), () -> line + " was acknowledged twice");
                // Of what was tried again for long the broker may not know the offset any more.
                if (!ack.group(3).equals("-")) {
                    assertEquals(number, partition.get(Long.parseLong(ack.group(3))), () -> "lost: " + line);
                }
            }
        }
        assertTrue(
                writer.output().contains("produced " + String.format("%,d", acknowledged.size())),
                () -> acknowledged.size() + " were acknowledged, but "
                        + writer.lines().getLast());
        return acknowledged.size();
    }

    private static void assertOnceAndInOrder(Map<Integer, SortedMap<Long, Integer>> read, int written) {
        var seen = new HashSet<Integer>();
        for (var partition : read.values()) {
            List<Integer> numbers = new ArrayList<>(partition.values());
            assertEquals(numbers.stream().sorted().toList(), numbers, "out of order");
            numbers.forEach(number -> assertTrue(seen.add(number), () -> number + " is there twice"));
        }
        assertEquals(written, seen.size(), "records in the topic");
    }

    @Override
    public void close() {
        writer.close();
        follower.close();
    }
}
