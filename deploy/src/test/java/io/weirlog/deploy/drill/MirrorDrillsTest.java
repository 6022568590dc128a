package io.weirlog.deploy.drill;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.*;

import com.google.common.collect.Sets;
import com.google.gson.*;
import io.weirlog.cli.drill.Drill;
import io.weirlog.cli.drill.DrillBase;
import io.weirlog.cli.drill.Section;
import io.weirlog.client.WeirlogClient;
import io.weirlog.common.TopicId;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Records;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.installed.InstalledCluster;
import io.weirlog.deploy.installed.SystemdHosts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;

/// Two installed clusters of one node each follow the guide to the mirror and its runbook, under a [SiteLoad]. The
/// mirror's service runs in both sites, with the guide's logins.
@Tag("long")
@Timeout(1_200)
@Needs(Tool.SYSTEMD)
class MirrorDrillsTest extends DrillBase {
    private static final String GUIDE = "guides/mirror.md#";
    private static final String RUNBOOK = "runbooks/standby.md#";
    private static final String EAST = "east/admin.env";
    private static final String WEST = "west/admin.env";
    private static final int EAST_NODE = 1;
    private static final int WEST_NODE = 4;
    private static final int ROUNDS = 50;

    /// A busy machine must not add faults.
    private static final String[] OPTIONS =
            "--schemas -c disk.timeout.ms=30000 -c group.initial.rebalance.delay.ms=0".split(" ");

    private final SystemdHosts hosts;
    private final InstalledCluster east;
    private final InstalledCluster west;
    private final SiteLoad shop = new SiteLoad();
    private final Instant begun = Instant.now();

    MirrorDrillsTest(@TempDir Path machines) throws IOException, InterruptedException {
        hosts = new SystemdHosts(machines, WEST_NODE);
        east = new InstalledCluster(hosts, "east");
        west = new InstalledCluster(hosts, "west");
        opened.addAll(List.of(hosts, shop));
    }

    @Override
    protected List<String> connection() {
        throw new AssertionError("each command of these pages must name its cluster");
    }

    @Test
    @Drill(of = GUIDE + "start-the-copy", withOutput = true)
    @Drill(of = GUIDE + "the-planned-switch", withOutput = true)
    @Drill(of = RUNBOOK + "failover", withOutput = true)
    @Drill(of = RUNBOOK + "failback", withOutput = true)
    @Drill(of = RUNBOOK + "verify", withOutput = true)
    void switchesLoseNothingAndAFailoverSkipsNothing() throws Exception {
        setUp();
        switchAndReturn();
        var lost = failOver();
        failBack(lost);
        operator.assertAllRan();
        hosts.runOn(WEST_NODE, "sudo /opt/weirlog/install --remove-mirror && ! pgrep --uid weirlog-mirror");
    }

    private void setUp() throws Exception {
        east.installOn(new int[] {EAST_NODE}, OPTIONS);
        var sharing = Stream.concat(
                Stream.of(OPTIONS), Stream.of("--authority-of", east.file("").toString()));
        west.installOn(new int[] {WEST_NODE}, sharing.toArray(String[]::new));
        try (var client = client(east)) {
            SiteLoad.create(client);
        }
        for (var section : List.of("logins", "the-service")) {
            for (var block : Section.at(GUIDE + section).blocks()) {
                hosts.run(block.text());
            }
        }
        var status =
                hosts.runOn(WEST_NODE, "sudo cat /proc/$(systemctl show --value -p MainPID weirlog-mirror)/status");
        assertTrue(status.containsAll(List.of("Seccomp:\t2", "CapBnd:\t0000000000000000")), status::toString);
        hosts.runOn(WEST_NODE, "sudo pgrep --uid weirlog-mirror");

        operator.varying("(?<=up to |about )\\d+|offsets \\d+ to \\d+");
        shop.start(client(east));
        operator.step("mirror demote", WEST, west.file("admin.env"));
        operator.awaitStep("mirror status", " ago)", WEST, west.file("admin.env"));
        say("the standby follows");
    }

    private void switchAndReturn() throws Exception {
        var ids = List.of(topicIds(east), topicIds(west));
        shop.awaitRounds(ROUNDS);
        shop.stop();
        operator.step("mirror demote", EAST, east.file("admin.env"));
        operator.step("mirror promote", WEST, west.file("admin.env"));
        assertNothingIsLost(east, west);

        shop.start(client(west));
        shop.awaitRounds(ROUNDS);
        awaitRecoveryPoint(east);
        switchOver(west, east);
        shop.start(client(east));
        awaitRecoveryPoint(west);
        assertEquals(ids, List.of(topicIds(east), topicIds(west)), "no topic is copied again");
    }

    private void switchOver(InstalledCluster from, InstalledCluster to) throws IOException {
        shop.stop();
        from.command("mirror demote --yes").success();
        to.command("mirror promote --yes").success();
        assertNothingIsLost(from, to);
    }

    /// The new primary may already have further jobs, because it delivers the delayed ones.
    private void assertNothingIsLost(InstalledCluster from, InstalledCluster to) throws IOException {
        try (var former = client(from);
                var primary = client(to)) {
            shop.assertStored(primary, Instant.MAX);
            int count = 0;
            for (var topic : SiteLoad.TOPICS) {
                var original = records(former, topic);
                var copy = records(primary, topic);
                copy.removeIf(
                        record -> record.contains("delayed ") && topic.equals("mail") && !original.contains(record));
                assertEquals(original, copy, topic);
                count += original.size();
            }
            say("after the switch, both sites have the same " + count + " records; "
                    + SiteLoad.repeatedDelays(SiteLoad.values(primary, "mail")) + " delayed jobs are repeated");
        }
    }

    /// Returns the acknowledged orders that the new primary lacks.
    private Set<String> failOver() throws Exception {
        shop.awaitRounds(ROUNDS);
        awaitRecoveryPoint(west);
        shop.awaitRounds(10);
        // The mirror stalls before the site dies, so that the failback has records to save.
        signalMirror("STOP");
        shop.awaitRounds(10);
        hosts.powerOff(EAST_NODE);
        shop.close();
        signalMirror("CONT");

        var recoveryPoint = recoveryPoint(west).orElseThrow();
        operator.step("mirror promote", WEST, west.file("admin.env"));
        try (var client = client(west)) {
            shop.assertStored(client, recoveryPoint);
            shop.finishWork(client(west), recoveryPoint);
            var lost = Set.copyOf(Sets.difference(
                    shop.acknowledged(Instant.MAX, "order"), Set.copyOf(SiteLoad.values(client, "orders"))));
            say("after the failover, %d transactions are whole, %d delayed jobs are done, and %d orders are lost"
                    .formatted(
                            shop.acknowledged(recoveryPoint, "transaction").size(),
                            shop.acknowledged(recoveryPoint, "delayed").size(),
                            lost.size()));
            assertFalse(lost.isEmpty());
            shop.forget(recoveryPoint);
            return lost;
        }
    }

    private void signalMirror(String signal) throws InterruptedException {
        hosts.runOn(WEST_NODE, "sudo systemctl kill --kill-who main --signal " + signal + " weirlog-mirror");
    }

    private void failBack(Set<String> lost) throws Exception {
        shop.start(client(west));
        east.powerOn(EAST_NODE, List.of(), List.of());
        east.awaitSuccess("cluster health");
        var connection = east.file("admin.env");
        var said = operator.step("mirror failback", EAST, connection, WEST, west.file("admin.env"));
        var tail = Pattern.compile("of topic 'orders' in topic '([^']+)'").matcher(said);
        assertTrue(tail.find(), said);
        try (var client = client(west)) {
            assertTrue(SiteLoad.values(client, tail.group(1)).containsAll(lost));
        }
        awaitRecoveryPoint(east);
        switchOver(west, east);
        shop.finishWork(client(east), Instant.MAX);
        operator.awaitStep("mirror status", " ago)", WEST, west.file("admin.env"));
        say("the failback has saved the lost orders");
    }

    /// Waits for a checkpoint that begins after now, and for a status without problems.
    private static void awaitRecoveryPoint(InstalledCluster standby) {
        var now = Instant.now();
        await(
                () -> standby.command("mirror status").output(),
                () -> recoveryPoint(standby).filter(now::isBefore).isPresent());
        standby.awaitSuccess("mirror status");
    }

    private static JsonObject status(InstalledCluster cluster) {
        var output = cluster.command("mirror status -o json").output();
        return JsonParser.parseString(output.substring(output.indexOf('{'), output.lastIndexOf('}') + 1))
                .getAsJsonObject();
    }

    private static Optional<Instant> recoveryPoint(InstalledCluster standby) {
        return Optional.ofNullable(status(standby).get("recovery_point"))
                .filter(JsonElement::isJsonPrimitive)
                .map(time -> Instant.parse(time.getAsString()));
    }

    private WeirlogClient client(InstalledCluster cluster) throws IOException {
        return cluster.client(cluster.equals(east) ? EAST_NODE : WEST_NODE)
                .token(cluster.adminToken())
                .build();
    }

    private List<TopicId> topicIds(InstalledCluster cluster) throws IOException {
        try (var client = client(cluster)) {
            return SiteLoad.TOPICS.stream()
                    .map(topic -> client.admin().describeTopic(topic).id())
                    .toList();
        }
    }

    private static List<String> records(WeirlogClient client, String topic) {
        return Records.committed(client, topic).stream()
                .map(one -> List.of(
                                one.partition(), one.offset(), one.timestampMillis(), one.keyText(), one.valueText())
                        .toString())
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private void say(String what) {
        System.out.println(Duration.between(begun, Instant.now()).toSeconds() + " s: " + what);
    }
}
