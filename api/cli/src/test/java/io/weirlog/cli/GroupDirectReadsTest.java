package io.weirlog.cli;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.GroupConsumer;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.common.BrokerId;
import io.weirlog.fixture.LossyProxy;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.ErrorReason;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Members join at broker 1. Brokers 2 and 3 advertise proxies, and each broker has a rack of its own.
@Tag("slow")
@Timeout(240)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has loopback addresses beside 127.0.0.1")
@SuppressWarnings("NullAway.Init")
class GroupDirectReadsTest {
    private static final int PARTITIONS = 3;
    private static final String PROXY_HOST = "127.0.0.2";
    private static final String RELAYED = "weirlog_relay_bytes_total.*consume.*";
    private static final String FROM_FOLLOWER = "weirlog_replication_follower_read_bytes_total.*";

    @AutoClose
    private TestCluster nodes;

    private WeirlogClient client;
    private final List<LossyProxy> proxies = new ArrayList<>();
    private String topic = "t";
    /// The number of records in each partition.
    private long written;
    /// The offset that must come next in each partition, whichever member reads it.
    private final long[] next = new long[PARTITIONS];

    @BeforeAll
    void start(@TempDir Path folder) {
        nodes = new TestCluster(folder, 3, 1)
                .with(NodeKeys.HTTP_PORT, "0")
                .with(NodeKeys.INTERNAL_ADVERTISED_HOST, "127.0.0.1")
                .with(2, NodeKeys.CLIENT_ADVERTISED_HOST, PROXY_HOST)
                .with(3, NodeKeys.CLIENT_ADVERTISED_HOST, PROXY_HOST);
        for (int id = 1; id <= 3; id++) {
            nodes.with(id, ControllerKeys.BROKER_RACK, "rack-" + id);
        }
        nodes.startAll();
    }

    @BeforeEach
    void begin() throws IOException {
        topic += "t";
        written = 0;
        Arrays.fill(next, 0);
        nodes.createTopic(topic, PARTITIONS);
        proxy(2);
        proxy(3);
        client = WeirlogClient.connect(nodes.node(1).clientAddress());
    }

    @AfterEach
    void end() throws IOException {
        client.close();
        closeProxies();
    }

    @Test
    void readsFromTheLeadersAndThroughItsOwnBrokerOnceTheyAreOutOfReach() throws Exception {
        var member = client.groupConsumer(options().bufferRecords(4).build());
        awaitDirect(member);
        write(20);
        await(() -> poll(member) > 0);

        closeProxies();
        write(5);

        readAll(member);
    }

    @Test
    void aMemberThatReachesOneAddressReadsEverything() throws Exception {
        proxies.removeLast().close();
        proxies.getFirst().loseAnswers();
        write(5);
        var before = metric(1, RELAYED);

        readAll(client.groupConsumer(options().build()));

        assertTrue(metric(1, RELAYED) > before);
    }

    @Test
    void readsFromItsRack() throws Exception {
        var member = client.groupConsumer(options().rack("rack-3").build());

        await(() -> {
            var near = metric(3, FROM_FOLLOWER);
            var far = metric(1, FROM_FOLLOWER);
            return readsDirectly(member) && metric(3, FROM_FOLLOWER) > near && metric(1, FROM_FOLLOWER) == far;
        });
    }

    @Test
    void seeksAndPausesDiscardWhatIsBuffered() throws Exception {
        var member = client.groupConsumer(options().build());
        awaitDirect(member);
        write(10);
        await(() -> poll(member) > 0);
        member.pause(member.assignment());
        write(1);
        assertEquals(0, poll(member));
        member.resume(member.assignment());
        readAll(member);

        write(3);
        member.assignment().forEach(partition -> member.seek(partition, StartAt.offset(2)));
        Arrays.fill(next, 2);
        readAll(member);
        await(() -> poll(member) == 0 && member.caughtUp());
    }

    @Test
    void revokedPartitionsStopAndTheirNextOwnersRepeatNothing() throws Exception {
        var first = client.groupConsumer(options().build());
        awaitDirect(first);
        var members = List.of(
                first,
                client.groupConsumer(options().build()),
                client.groupConsumer(options().build()));

        await(() -> {
            write(3);
            members.forEach(this::poll);
            return members.stream().allMatch(member -> member.assignment().size() == 1);
        });

        readAll(members.toArray(GroupConsumer[]::new));
    }

    @Test
    void aMemberThatIsCutOffFromItsGroupStopsWithinItsSession() throws Exception {
        var session = Duration.ofSeconds(3);
        var home = proxy(1);
        try (var cutOff = WeirlogClient.connect(PROXY_HOST + ":" + nodes.node(1).clientPort())) {
            var member = cutOff.groupConsumer(
                    options().sessionTimeout(session).manualCommits().build());
            awaitDirect(member);
            home.deafen();
            assertEquals(List.of(), member.poll(session));

            write(1);

            assertEquals(List.of(), member.poll(Duration.ofSeconds(1)));
        }
    }

    @Test
    void followsNewLeadersAndASeekWithAnOldEpochFindsTheTruncation() throws Exception {
        var member = client.groupConsumer(options().build());
        awaitDirect(member);
        var moves = new HashMap<PartitionRef, List<BrokerId>>();
        for (int i = 0; i < PARTITIONS; i++) {
            var leader = nodes.node(1).fetchAvailable(topic, i, 0).getLeader().getBrokerId();
            moves.put(
                    new PartitionRef(topic, i),
                    List.of(new BrokerId(leader % 3 + 1), new BrokerId((leader + 1) % 3 + 1)));
        }
        assertEquals(Map.of(), client.reassignments().start(moves));
        await(() -> client.reassignments().ongoing().isEmpty());
        awaitDirect(member);

        var stream = ConsumerServiceGrpc.newBlockingV2Stub(nodes.node(1).channel)
                .withDeadlineAfter(Duration.ofMinutes(1))
                .consume();
        var request = ConsumeRequest.newBuilder();
        request.getInitialBuilder()
                .getPartitionsBuilder()
                .addPartitionsBuilder()
                .setTopic(topic)
                .setPartition(0);
        stream.write(request.build());
        request.getSeekBuilder()
                .setAssignment(1)
                .setLastLeaderEpoch(0)
                .getPositionBuilder()
                .setOffset(written);
        stream.write(request.build());
        request.getCreditBuilder().setRecords(1).setBytes(1);
        stream.write(request.build());
        var answer = stream.read();
        while (!answer.hasProblem() && !answer.hasEndOfPartition()) {
            answer = stream.read();
        }
        stream.cancel("the test is over", null);
        assertEquals(
                ErrorReason.ERROR_REASON_TRUNCATED,
                answer.getProblem().getProblem().getReason());
    }

    private GroupOptions.Builder options() {
        return GroupOptions.builder(topic).topic(topic).maxPollRecords(2);
    }

    private LossyProxy proxy(int id) throws IOException {
        var port = nodes.node(id).clientPort();
        proxies.add(new LossyProxy(
                new InetSocketAddress(PROXY_HOST, port),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
        return proxies.getLast();
    }

    private void closeProxies() throws IOException {
        while (!proxies.isEmpty()) {
            proxies.removeLast().close();
        }
    }

    private void write(int count) {
        for (int i = 0; i < PARTITIONS; i++) {
            nodes.node(1).append(topic, i, Collections.nCopies(count, "v").toArray(String[]::new));
        }
        written += count;
    }

    private int poll(GroupConsumer member) {
        var records = member.poll(Duration.ofMillis(20));
        records.forEach(record -> assertEquals(next[record.partitionRef().partition()]++, record.offset()));
        return records.size();
    }

    private void readAll(GroupConsumer... members) {
        await(() -> Arrays.toString(next) + " of " + written, () -> {
            Arrays.stream(members).forEach(this::poll);
            return Arrays.stream(next).allMatch(offset -> offset == written);
        });
    }

    private void awaitDirect(GroupConsumer member) throws Exception {
        await("broker 1 forwards no more", () -> readsDirectly(member));
    }

    private boolean readsDirectly(GroupConsumer member) throws Exception {
        var before = metric(1, RELAYED);
        write(1);
        readAll(member);
        return metric(1, RELAYED) == before;
    }

    private long metric(int id, String pattern) {
        return nodes.node(id)
                .metrics()
                .lines()
                .filter(line -> line.toLowerCase(Locale.ROOT).matches(pattern))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }
}
