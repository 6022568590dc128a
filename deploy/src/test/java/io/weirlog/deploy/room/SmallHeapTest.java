package io.weirlog.deploy.room;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerOptions;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.memory.Holder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Valid use fills a node with a heap of 128 MiB. The node refuses growth, serves its clients, starts again after a
/// kill, and lets the operator make room.
///
/// `-Dweirlog.room.heap.mib=512` sets another heap.
@Tag("long")
@Timeout(3600)
@EnabledOnOs(value = OS.LINUX, disabledReason = "it needs thousands of open files")
class SmallHeapTest {
    private static final int HEAP_MIB = Integer.getInteger("weirlog.room.heap.mib", 128);
    /// The account is full at 85 %. The rest of this share is the tolerance of its estimates.
    private static final int LIVE_PERCENT_MAX = 90;
    /// A refusal comes at once, and not at the end of the request's timeout. This allows for a busy machine.
    private static final Duration REFUSAL_MAX = Duration.ofSeconds(15);

    private static final String MORE_HEAP = "-Xmx";
    private static final String MORE_FILES = "ulimit -n";

    private final long beginNanos = System.nanoTime();

    @TempDir
    private Path folder;

    private SmallNode node;
    // Each test sets both in `start`, once it has chosen its prefix.
    @SuppressWarnings("NullAway.Init")
    private Clients clients;

    @SuppressWarnings("NullAway.Init")
    private LargeRequests large;

    private List<String> prefix = List.of();

    @BeforeEach
    void describeNode() {
        // With their default limits, the coordinators could not fill the heap alone.
        node = new SmallNode(folder, HEAP_MIB, "coordinator.memory.bytes=16GiB", "schemas.max.bytes=512MiB");
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
        if (clients != null) {
            clients.close();
        }
    }

    @Test
    void producers() throws Exception {
        fillAlone(Filling.PRODUCERS);
    }

    @Test
    void partitions() throws Exception {
        fillAlone(Filling.PARTITIONS);
    }

    @Test
    void topics() throws Exception {
        fillAlone(Filling.TOPICS);
    }

    @Test
    void segments() throws Exception {
        start();
        assertEquals(Optional.empty(), clients.add(Filling.SEGMENTS, node.heapBytes));
        assertTrue(charge(Holder.SEGMENTS) < node.heapBytes / 4);
        assertOthersHaveRoom();
    }

    @Test
    void offsets() throws Exception {
        fillAlone(Filling.OFFSETS);
    }

    @Test
    void transactionalIds() throws Exception {
        fillAlone(Filling.TRANSACTIONAL_IDS);
    }

    @Test
    void queues() throws Exception {
        fillAlone(Filling.QUEUES);
    }

    @Test
    void schemas() throws Exception {
        fillAlone(Filling.SCHEMAS);
    }

    @Test
    void connections() throws Exception {
        fillAlone(Filling.CONNECTIONS);
    }

    @Test
    void cachesGiveWay() throws Exception {
        start();
        assertEquals(Optional.empty(), clients.add(Filling.FETCH_SESSIONS, node.heapBytes / 8));
        long before = charge(Holder.CACHES);
        assertTrue(before > node.heapBytes / 64, () -> before + " bytes of caches");
        fill(Filling.QUEUES);
        await("the caches shrink", () -> charge(Holder.CACHES) < before / 2);
        assertEquals(Optional.empty(), clients.add(Filling.FETCH_SESSIONS, node.heapBytes / 8));
        survive(Filling.QUEUES);
    }

    @Test
    void allTogether() throws Exception {
        start();
        var growing = EnumSet.allOf(Filling.class);
        // The first round is large, so that each holder has a good share before any is refused.
        long bytes = (node.heapBytes - node.chargedBytes()) / 16;
        while (!growing.equals(Set.of(Filling.SEGMENTS, Filling.FETCH_SESSIONS))) {
            for (var filling : List.copyOf(growing)) {
                var refusal = clients.add(filling, bytes);
                if (refusal.isPresent()) {
                    say(filling + " got: " + refusal.get().getMessage());
                    assertTrue(namesRemedy(refusal.get()), refusal.get()::getMessage);
                    growing.remove(filling);
                }
            }
            bytes = node.heapBytes / 64;
        }
        var charges = node.charges();
        survive(Collections.max(
                List.of(Filling.PARTITIONS, Filling.QUEUES),
                Comparator.comparingLong(filling -> Objects.requireNonNull(charges.get(filling.holder)))));
    }

    @Test
    void partitionsWithAThousandFiles() throws Exception {
        prefix = List.of("prlimit", "--nofile=1000");
        start();
        var refusal = fill(Filling.PARTITIONS);
        assertTrue(refusal.names("replicas", MORE_FILES), refusal::getMessage);
        assertTwentyConnectionsAreServed();
        assertHealthNames(Holder.REPLICAS);
        clients.goOn();
        restart();
        clients.written.appendEverywhere(clients.socket());
        assertTwentyConnectionsAreServed();
        makeRoom(Filling.PARTITIONS);
    }

    @Test
    void connectionsWithAThousandFiles() throws Exception {
        prefix = List.of("prlimit", "--nofile=1000");
        start();
        var refusal = fill(Filling.CONNECTIONS);
        assertTrue(refusal.names("connections", MORE_FILES), refusal::getMessage);
        clients.written.appendEverywhere(clients.socket());
        survive(Filling.CONNECTIONS);
    }

    /// Each producer writes more than its buffer holds, and the last one more than its heap.
    @Test
    void largeBatchesWithSmallClients() throws Exception {
        node.start(prefix);
        var value = "v".repeat(100);
        var filling = ProducerOptions.builder().batchBytes(1_000_000).linger(Duration.ofMinutes(1));
        try (var client = node.client()) {
            client.admin().createTopic(NewTopic.named("large").withPartitions(6));
            try (var producer = client.producer(filling.build())) {
                for (int key = 1; key <= 400_000; key++) {
                    var _ = producer.send("large", "a" + key, value);
                }
            }
        }
        var produce = "produce large --key-separator :";
        shell("seq 400000 | sed 's/.*/b&:" + value + "/' | " + weirlog(128, produce));
        shell("seq 700000 | sed 's/.*/c&:" + value + "/' | " + weirlog(64, produce));

        var counts = shell(weirlog(64, "consume large --print key") + " | cut -c1 | sort | uniq -c");
        assertEquals(
                List.of("400000 a", "400000 b", "700000 c"),
                counts.stream().map(String::strip).toList());
        node.assertSound();
    }

    private String weirlog(int heapMib, String command) {
        return "WEIRLOG_JAVA_OPTS='-Xmx" + heapMib + "m -XX:+UseG1GC -XX:TieredStopAtLevel=1"
                + " -XX:+ExitOnOutOfMemoryError' ./weirlog " + command + " -b " + node.address();
    }

    private List<String> shell(String command) throws InterruptedException {
        try (var run = Run.shell(command, Repository.ROOT)) {
            var lines = run.success(SmallNode.PATIENCE.toSeconds());
            say(run.output());
            return lines;
        }
    }

    private void start() throws Exception {
        node.start(prefix);
        clients = new Clients(node);
        large = new LargeRequests(clients, node.heapBytes);
        say("ready");
    }

    private void fillAlone(Filling filling) throws Exception {
        start();
        var refusal = fill(filling);
        assertTrue(refusal.names(filling.holder.label()) && namesRemedy(refusal), refusal::getMessage);
        survive(filling);
    }

    /// In a large heap, the system's limit of open files may come first.
    private static boolean namesRemedy(Refusal refusal) {
        return refusal.names(MORE_HEAP) || refusal.names(MORE_FILES);
    }

    private Refusal fill(Filling filling) throws Exception {
        var refusal = clients.add(filling, 2 * node.heapBytes).orElseThrow();
        say(filling + " got: " + refusal.getMessage());
        // Several steps ran at once, so a little room may be left for single ones.
        for (int step = 0; step < 100; step++) {
            long stepNanos = System.nanoTime();
            if (clients.add(filling, 1).isPresent()) {
                var took = Duration.ofNanos(System.nanoTime() - stepNanos);
                say("a refusal takes " + took.toMillis() + " ms");
                assertTrue(took.compareTo(REFUSAL_MAX) < 0, took::toString);
                return refusal;
            }
        }
        throw new AssertionError("the node still had room when it said: " + refusal.getMessage());
    }

    private void assertOthersHaveRoom() throws Exception {
        assertHeapHolds();
        assertEquals(Optional.empty(), clients.add(Filling.PARTITIONS, 1));
        restart();
        assertHeapHolds();
        assertEquals(Optional.empty(), clients.add(Filling.PARTITIONS, 1));
        node.assertSound();
    }

    private void survive(Filling filling) throws Exception {
        assertHeapHolds();
        clients.goOn();
        assertHealthNames(filling.holder);
        say(large.sendTogether() + " large requests were refused");
        large.sendAlone();
        clients.goOn();
        restart();
        assertHeapHolds();
        makeRoom(filling);
    }

    private void assertHeapHolds() throws Exception {
        var charges = node.charges();
        long live = node.liveBytes();
        charges.replaceAll((_, bytes) -> bytes >> 20);
        say((live >> 20) + " MiB are live, and " + (node.chargedBytes() >> 20) + " charged: " + charges);
        assertTrue(live * 100 < node.heapBytes * LIVE_PERCENT_MAX, () -> live + " bytes are live");
    }

    /// Replicas and connections share few files, so either may be the largest holder.
    private void assertHealthNames(Holder holder) {
        var name = holder == Holder.CONNECTIONS && !prefix.isEmpty() ? MORE_FILES : "its " + holder.label();
        try (var operator = node.client()) {
            var notices = operator.admin().health().notices();
            say("health: " + notices);
            assertTrue(
                    notices.stream().anyMatch(notice -> notice.contains("% of its room") && notice.contains(name)),
                    notices::toString);
        }
    }

    private void restart() throws Exception {
        node.kill();
        node.start(prefix);
        say("ready again");
        clients.reconnect();
        try (var client = node.client()) {
            clients.assertStored(client);
        }
        clients.goOn();
        say("all " + clients.written.count() + " acknowledged records are stored");
    }

    private void makeRoom(Filling filling) throws Exception {
        try (var operator = node.client()) {
            clients.delete(filling, node.heapBytes / 32, operator);
        }
        var next = filling == Filling.PARTITIONS ? filling : Filling.TRANSACTIONAL_IDS;
        await(
                () -> "there is room again",
                SmallNode.PATIENCE,
                () -> clients.add(next, 1).isEmpty());
        node.assertSound();
        say("there is room again");
    }

    private void assertTwentyConnectionsAreServed() throws IOException {
        var sockets = new ArrayList<KafkaSocket>();
        try {
            while (sockets.size() < 20) {
                sockets.add(node.kafka());
                var answer = sockets.getLast().ask(new ApiVersionsRequestData(), 0, ApiVersionsResponseData.class);
                assertFalse(answer.apiKeys().isEmpty());
            }
            say("20 of 20 new connections are served");
        } finally {
            for (var socket : sockets) {
                socket.close();
            }
        }
    }

    private long charge(Holder holder) throws IOException {
        return Objects.requireNonNull(node.charges().get(holder));
    }

    private void say(String text) {
        System.out.println(Duration.ofNanos(System.nanoTime() - beginNanos).toSeconds() + " s: " + text);
    }
}
