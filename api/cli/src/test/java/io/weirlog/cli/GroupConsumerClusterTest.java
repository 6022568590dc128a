package io.weirlog.cli;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.GroupConsumer;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.RebalanceListener;
import io.weirlog.client.WeirlogClient;
import io.weirlog.fixture.FreePorts;
import io.weirlog.fixture.LossyProxy;
import io.weirlog.server.fixture.TestCluster;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The Java client's group consumer when the broker that it is connected to goes, one of three.
@Timeout(240)
class GroupConsumerClusterTest {
    private static final int PARTITIONS = 4;
    private static final Duration STEP = Duration.ofMillis(20);

    @TempDir
    private Path folder;

    @AutoClose
    private TestCluster nodes;

    private final List<String> told = new CopyOnWriteArrayList<>();
    private final List<String> written = new ArrayList<>();
    private final List<String> read = new ArrayList<>();

    @BeforeEach
    void start() {
        nodes = new TestCluster(folder, 3, 3).startAll();
    }

    private final class Log implements RebalanceListener {
        @Override
        public void onAssigned(GroupConsumer consumer, Set<PartitionRef> partitions) {
            told.add("assigned " + partitions.size());
        }

        @Override
        public void onRevoked(GroupConsumer consumer, Set<PartitionRef> partitions) {
            told.add("revoked " + partitions.size());
        }

        @Override
        public void onLost(GroupConsumer consumer, Set<PartitionRef> partitions) {
            told.add("lost " + partitions.size());
        }
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private void write(WeirlogClient client, String prefix) {
        try (var producer = client.producer()) {
            var sends = new ArrayList<CompletableFuture<?>>();
            for (int i = 0; i < 50; i++) {
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    var value = prefix + "-" + partition + "-" + i;
                    written.add(value);
                    sends.add(producer.send(ProducerRecord.of("t", value).toPartition(partition)));
                }
            }
            sends.forEach(CompletableFuture::join);
        }
    }

    /// How many partitions came and went, by what the listener was told: several may come one by one, as their offsets
    /// are found.
    private Map<String, Integer> totals() {
        return told.stream()
                .map(line -> line.split(" "))
                .collect(Collectors.toMap(words -> words[0], words -> Integer.parseInt(words[1]), Integer::sum));
    }

    private boolean isTold(String what, int partitions) {
        return totals().getOrDefault(what, 0) == partitions;
    }

    /// Into the midst of what was written, with all partitions: what goes then goes from all of them.
    private void readOnSome(GroupConsumer consumer) {
        pollUntil(consumer, () -> read.size() >= 90 && isTold("assigned", PARTITIONS));
        assertTrue(read.size() < written.size(), "nothing is left to read");
    }

    private void pollUntil(GroupConsumer consumer, BooleanSupplier condition) {
        await(() -> "read " + read.size() + ", told " + told, () -> {
            consumer.poll(STEP).forEach(record -> read.add(record.valueText().orElseThrow()));
            return condition.getAsBoolean();
        });
    }

    private GroupOptions options() {
        return GroupOptions.builder("g")
                .topic("t")
                .listener(new Log())
                .maxPollRecords(30)
                .build();
    }

    /// A broker that stops lets its members commit and go: nothing comes twice.
    @Test
    @Tag("slow")
    void aBrokerThatStopsIsLeftWithEverythingCommitted() throws Exception {
        try (var client = WeirlogClient.connect(nodes.node(1).clientAddress());
                var writing = WeirlogClient.connect(
                        nodes.node(2).clientAddress(), nodes.node(3).clientAddress());
                var consumer = client.groupConsumer(options())) {
            writing.admin().createTopic(new NewTopic("t", PARTITIONS, 3, Map.of()));
            write(writing, "before");
            readOnSome(consumer);
            var stopping = CompletableFuture.runAsync(
                    () -> nodes.stop(1), task -> Thread.ofPlatform().start(task));
            pollUntil(consumer, () -> isTold("revoked", PARTITIONS));
            pollUntil(consumer, stopping::isDone);
            stopping.get(30, TimeUnit.SECONDS);
            write(writing, "after");
            pollUntil(consumer, () -> read.size() >= written.size());
            assertEquals(
                    written.stream().sorted().toList(), read.stream().sorted().toList());
            assertEquals(Map.of("assigned", 8, "revoked", 4), totals());
        }
    }

    /// A connection that breaks without a word: what was not committed comes again, and nothing is lost. The consumer
    /// goes on as the same member, so nobody waits for the session of the broken stream.
    @Test
    @Tag("slow")
    void aBrokerThatIsGoneIsReplacedByAnother() throws Exception {
        var port = FreePorts.next();
        var proxy = new LossyProxy(loopback(port), loopback(nodes.node(1).clientPort()));
        // The others are learnt from the one that it knows.
        try (var client = WeirlogClient.connect("127.0.0.1:" + port);
                var writing = WeirlogClient.connect(
                        nodes.node(2).clientAddress(), nodes.node(3).clientAddress());
                var consumer = client.groupConsumer(options())) {
            writing.admin().createTopic(new NewTopic("t", PARTITIONS, 3, Map.of()));
            write(writing, "before");
            readOnSome(consumer);
            var member = consumer.memberId();
            assertTrue(member.isPresent());
            proxy.close();
            proxy.cut();
            pollUntil(consumer, () -> isTold("lost", PARTITIONS));
            write(writing, "after");
            pollUntil(consumer, () -> new HashSet<>(read).size() >= written.size());
            assertEquals(new HashSet<>(written), new HashSet<>(read));
            assertEquals(Map.of("assigned", 8, "lost", 4), totals());
            assertEquals(member, consumer.memberId());
        }
    }
}
