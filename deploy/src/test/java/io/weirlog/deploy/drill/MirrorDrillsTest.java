package io.weirlog.deploy.drill;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.*;

import com.google.common.collect.Range;
import com.google.common.collect.Sets;
import com.google.gson.*;
import io.weirlog.cli.drill.Drill;
import io.weirlog.cli.drill.DrillBase;
import io.weirlog.cli.drill.Section;
import io.weirlog.client.WeirlogClient;
import io.weirlog.common.TopicId;
import io.weirlog.deploy.Findings;
import io.weirlog.deploy.LoadThreads;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Records;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.installed.InstalledCluster;
import io.weirlog.deploy.installed.SystemdHosts;
import io.weirlog.deploy.library.SwitchingPrograms;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;

/// Two installed clusters, of three nodes and of one, follow the guides to the mirror and its runbook. The mirror's
/// service runs in both sites, with the guide's logins. The [SwitchingPrograms] know both sites, and are never
/// restarted. The [SiteLoad] knows one, so the operator moves it. All their logins are made in `east`.
@Tag("long")
@Timeout(1_200)
@Needs({Tool.SYSTEMD, Tool.PYTHON_GRPC, Tool.NODE_LIBRARY})
class MirrorDrillsTest extends DrillBase {
    private static final String GUIDE = "guides/mirror.md#";
    private static final String RUNBOOK = "runbooks/standby.md#";
    private static final String EAST = "east/admin.env";
    private static final String WEST = "west/admin.env";
    private static final int[] EAST_NODES = {1, 2, 3};
    private static final int WEST_NODE = 4;
    private static final int ROUNDS = 1;
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(1);

    /// A busy machine must not add faults.
    private static final String[] OPTIONS =
            "--schemas -c disk.timeout.ms=30000 -c group.initial.rebalance.delay.ms=0".split(" ");

    private final SystemdHosts hosts;
    private final InstalledCluster east;
    private final InstalledCluster west;
    private final SiteLoad shop = new SiteLoad();
    private final Findings findings = new Findings();
    private final Instant begun = Instant.now();
    private String shopToken = "";

    MirrorDrillsTest(@TempDir Path machines) throws IOException, InterruptedException {
        hosts = new SystemdHosts(machines, WEST_NODE);
        east = new InstalledCluster(hosts, "east");
        west = new InstalledCluster(hosts, "west");
        opened.addAll(List.of(findings, hosts, shop));
    }

    @Override
    protected List<String> connection() {
        throw new AssertionError("each command of these pages must name its cluster");
    }

    @Test
    @Drill(of = GUIDE + "start-the-copy", withOutput = true)
    @Drill(
            of = "guides/rehearsal.md#steps",
            runs = {"mirror promote --rehearse", "mirror demote"})
    @Drill(of = GUIDE + "the-planned-switch", withOutput = true)
    @Drill(of = RUNBOOK + "failover", withOutput = true)
    @Drill(of = RUNBOOK + "failback", withOutput = true)
    @Drill(of = RUNBOOK + "verify", withOutput = true)
    void switchesLoseNothingAndAFailoverSkipsNothing() throws Exception {
        setUp();
        try (var programs = programs(false)) {
            programs.awaitProgress("the start");
            switchAndReturn(programs);
            var lost = failOver(programs);
            failBack(programs, lost);
        }
        operator.assertAllRan();
        hosts.runOn(WEST_NODE, "sudo /opt/weirlog/install --remove-mirror && ! pgrep --uid weirlog-mirror");
    }

    private void setUp() throws Exception {
        east.installOn(EAST_NODES, OPTIONS);
        var sharing = Stream.concat(
                Stream.of(OPTIONS), Stream.of("--authority-of", east.file("").toString()));
        west.installOn(new int[] {WEST_NODE}, sharing.toArray(String[]::new));
        try (var client = client(east)) {
            SiteLoad.create(client);
            SwitchingPrograms.createTopics(client);
        }
        createLogins();
        say("both clusters are installed");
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
        operator.showing("node-4:7171", "node-4:7171,node-5:7171,node-6:7171");
        startShop(east);
        operator.step("mirror demote", WEST, west.file("admin.env"));
        awaitRecoveryPoint(west);
        operator.awaitStep("mirror status", " ago)", WEST, west.file("admin.env"));
        say("the standby follows");
    }

    private void createLogins() throws IOException {
        var password = Files.writeString(folder.resolve("password"), SwitchingPrograms.PASSWORD);
        for (var user : SwitchingPrograms.LIBRARIES) {
            east.command("user add " + user + " --password-file " + password).success();
            east.command("acl add NAME --read NAME* --write NAME* --group NAME* --transactional-id *"
                            .replace("NAME", user))
                    .success();
        }
        east.command("acl add shop --read * --write * --group * --transactional-id *")
                .success();
        shopToken = east.command("token create shop --expires-in 1d").success().stream()
                .filter(line -> line.startsWith("wlt_"))
                .findFirst()
                .orElseThrow();
    }

    private SwitchingPrograms programs(boolean isRehearsal) {
        var setup = new SwitchingPrograms.Setup(
                "node-1,node-2,node-3,node-4", Optional.of(east.file("ca.crt")), isRehearsal, hosts::start);
        return new SwitchingPrograms(setup, findings);
    }

    private void startShop(InstalledCluster primary) {
        shop.start(primary.client(nodes(primary)).token(shopToken).build());
    }

    /// A record that a rehearsal leaves would show as a doubled one after the switch that follows it.
    private void switchAndReturn(SwitchingPrograms programs) throws Exception {
        var ids = List.of(topicIds(east), topicIds(west));
        rehearse(programs, west);
        switchOver(programs, east, west, () -> {
            operator.step("mirror demote", EAST, east.file("admin.env"));
            operator.step("mirror promote", WEST, west.file("admin.env"));
        });
        startShop(west);

        awaitRecoveryPoint(east);
        betweenSites(hosts.network()::cut);
        rehearse(programs, east);
        betweenSites(hosts.network()::heal);
        switchBack(programs);
        startShop(east);
        shop.awaitRounds(ROUNDS);
        awaitRecoveryPoint(west);
        findings.check(() -> assertEquals(ids, List.of(topicIds(east), topicIds(west)), "no topic is copied again"));
    }

    private void rehearse(SwitchingPrograms programs, InstalledCluster standby) throws IOException {
        var since = Instant.now();
        operator.run("mirror promote --rehearse", WEST, standby.file("admin.env"));
        say("the rehearsal has begun");
        awaitStatus(standby, status -> hasRole(status, "rehearsing"));
        try (var instances = programs(true)) {
            instances.awaitProgress("their start in the rehearsal");
        }
        operator.run("mirror demote", WEST, standby.file("admin.env"));
        programs.awaitProgress("the rehearsal");
        say("the longest waits in the rehearsal: " + programs.longestWaits(since));
    }

    private static void betweenSites(BiConsumer<Integer, Integer> change) {
        for (int node : EAST_NODES) {
            change.accept(node, WEST_NODE);
            change.accept(WEST_NODE, node);
        }
    }

    private void switchBack(SwitchingPrograms programs) throws Exception {
        switchOver(programs, west, east, () -> {
            west.command("mirror demote --yes").success().forEach(System.out::println);
            say("the primary is demoted");
            east.command("mirror promote --yes").success().forEach(System.out::println);
        });
    }

    private void switchOver(
            SwitchingPrograms programs, InstalledCluster from, InstalledCluster to, LoadThreads.Work commands)
            throws Exception {
        awaitRecoveryPoint(to);
        shop.stop();
        var since = Instant.now();
        say("the switch begins");
        commands.run();
        say("the standby is promoted");
        programs.awaitProgress("the switch");
        say("the longest waits in the switch: " + programs.longestWaits(since));
        findings.check(() -> assertNothingIsLost(from, to));
        try (var client = client(to)) {
            programs.checkSwitches(client, since);
        }
    }

    /// The new primary may already have further jobs, because it delivers the delayed ones.
    private void assertNothingIsLost(InstalledCluster from, InstalledCluster to) {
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
    private Set<String> failOver(SwitchingPrograms programs) throws Exception {
        // The link fails before the site does, so that the failback has records to save.
        betweenSites(hosts.network()::cut);
        shop.awaitRounds(ROUNDS);
        programs.awaitProgress("the link's failure");
        var since = Instant.now();
        IntStream.of(EAST_NODES).forEach(hosts.network()::unplug);
        for (int node : EAST_NODES) {
            hosts.powerOff(node);
        }

        var recoveryPoint = recoveryPoint(status(west)).orElseThrow();
        var uncopied = Range.closed(recoveryPoint, Instant.now());
        say("the primary is lost");
        operator.step("mirror promote", WEST, west.file("admin.env"));
        say("the standby is promoted");
        programs.awaitProgress("the failover");
        say("the longest waits since the loss: " + programs.longestWaits(since));
        shop.close();

        // The former primary returns as it was, while the checks run.
        IntStream.of(EAST_NODES).forEach(hosts.network()::plug);
        betweenSites(hosts.network()::heal);
        for (int node : EAST_NODES) {
            east.powerOn(node, List.of(), List.of());
        }
        try (var client = client(west)) {
            programs.checkFailover(client, uncopied);
            say("the programs have lost " + programs.lost());
            findings.check(() -> shop.assertStored(client, recoveryPoint));
            shop.finishWork(client(west), recoveryPoint);
            var lost = Set.copyOf(Sets.difference(
                    shop.acknowledged(Instant.MAX, "order"), Set.copyOf(SiteLoad.values(client, "orders"))));
            say("after the failover, %d transactions are whole, %d delayed jobs are done, and %d orders are lost"
                    .formatted(
                            shop.acknowledged(recoveryPoint, "transaction").size(),
                            shop.acknowledged(recoveryPoint, "delayed").size(),
                            lost.size()));
            findings.check(() -> assertFalse(lost.isEmpty() || programs.lost().isEmpty(), "nothing is lost"));
            shop.forget(recoveryPoint);
            return lost;
        }
    }

    private void failBack(SwitchingPrograms programs, Set<String> lost) throws Exception {
        var since = Instant.now();
        startShop(west);
        for (int node : EAST_NODES) {
            east.awaitSuccess("cluster info -b " + SystemdHosts.name(node));
        }
        awaitStatus(east, status -> hasRole(status, "demoted"));
        say("the former primary has closed itself");
        var said = operator.step("mirror failback", EAST, east.file("admin.env"), WEST, west.file("admin.env"));
        say("the failback has ended");
        try (var client = client(west)) {
            findings.check(() -> assertSaved(lost, SiteLoad.values(client, tail(said, "orders"))));
            programs.lost()
                    .forEach((topic, numbers) -> findings.check(
                            () -> assertSaved(numbers, SwitchingPrograms.stored(client, tail(said, topic)))));
        }
        programs.awaitProgress("the failback");
        say("the longest waits in the failback: " + programs.longestWaits(since));
        switchBack(programs);
        shop.finishWork(client(east), Instant.MAX);
        awaitRecoveryPoint(west);
        operator.awaitStep("mirror status", " ago)", WEST, west.file("admin.env"));
        say("the first site is the primary again");
    }

    private static String tail(String said, String topic) {
        var tail =
                Pattern.compile("of topic '" + topic + "' in topic '([^']+)'").matcher(said);
        assertTrue(tail.find(), () -> "no tail of " + topic + " in: " + said);
        return tail.group(1);
    }

    private static <T> void assertSaved(Set<T> lost, List<T> saved) {
        assertTrue(saved.containsAll(lost), () -> "lost: " + lost + ", saved: " + saved);
    }

    /// Waits for a checkpoint that begins after now, and for a status without problems.
    private static void awaitRecoveryPoint(InstalledCluster standby) {
        var now = Instant.now();
        awaitStatus(
                standby,
                status -> recoveryPoint(status).filter(now::isBefore).isPresent()
                        && status.getAsJsonArray("problems").isEmpty());
    }

    private static void awaitStatus(InstalledCluster cluster, Predicate<JsonObject> isReached) {
        await(() -> cluster.command("mirror status").output(), Duration.ofMinutes(2), () -> {
            // Each look makes new connections, whose cost would slow the sites down.
            LockSupport.parkNanos(BETWEEN_LOOKS.toNanos());
            return isReached.test(status(cluster));
        });
    }

    /// Returns no fields if the cluster does not answer.
    private static JsonObject status(InstalledCluster cluster) {
        var output = cluster.command("mirror status -o json").output();
        return output.contains("{")
                ? JsonParser.parseString(output.substring(output.indexOf('{'), output.lastIndexOf('}') + 1))
                        .getAsJsonObject()
                : new JsonObject();
    }

    private static boolean hasRole(JsonObject status, String role) {
        return new JsonPrimitive(role).equals(status.get("role"));
    }

    private static Optional<Instant> recoveryPoint(JsonObject status) {
        return Optional.ofNullable(status.get("recovery_point"))
                .filter(JsonElement::isJsonPrimitive)
                .map(time -> Instant.parse(time.getAsString()));
    }

    private int[] nodes(InstalledCluster cluster) {
        return cluster.equals(east) ? EAST_NODES : new int[] {WEST_NODE};
    }

    private WeirlogClient client(InstalledCluster cluster) {
        try {
            return cluster.client(nodes(cluster)).token(cluster.adminToken()).build();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<TopicId> topicIds(InstalledCluster cluster) {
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
        var now = Instant.now();
        System.out.println(now + ", after " + Duration.between(begun, now).toSeconds() + " s: " + what);
    }
}
