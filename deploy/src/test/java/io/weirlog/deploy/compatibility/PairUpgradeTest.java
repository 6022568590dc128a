package io.weirlog.deploy.compatibility;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.GroupPosition;
import io.weirlog.client.Isolation;
import io.weirlog.client.JobResult;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.QueueSettings;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Networks;
import io.weirlog.deploy.Records;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Tool;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// A pair of the latest release, with the logins of its guide, is upgraded while its mirrors run. The primary works
/// before and after each step, and the standby must follow with the topics that it had. A copy of the standby is taken
/// after each step that can change it, and takes over once the pair is gone.
@Timeout(600)
@Tag("long")
@Tag("side-by-side")
@Needs(Tool.RELEASED_VERSION)
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has loopback addresses beside 127.0.0.1")
class PairUpgradeTest {
    /// The name of a topic, of its queue and of a subject.
    private static final String MAIL = "mail";

    private static final PartitionRef LEDGER = new PartitionRef("ledger", 0);

    /// The primary deletes all its records, as `retention.queue` does whenever the workers have caught up.
    private static final PartitionRef DRAINED = new PartitionRef("drained", 0);

    private static final List<String> TOPICS = List.of(MAIL, LEDGER.topic(), DRAINED.topic());
    private static final String GROUP = "auditors";
    private static final SchemaDefinition SCHEMA = KeptSchemas.schema(SchemaType.SCHEMA_TYPE_AVRO, "'string'");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /// Each site has these users, with tokens of its own.
    private static final List<String> USERS = List.of("mirror-source", "mirror-target", "operator");

    private final Map<UpgradedSite, Map<String, String>> tokens = new HashMap<>();
    private final List<Executable> failovers = new ArrayList<>();
    private int rounds;

    @TempDir
    private Path folder;

    /// East is the primary.
    private enum Step {
        EAST_NODE,
        EAST_MIRROR,
        EAST_RAISE,
        WEST_NODE,
        WEST_MIRROR,
        WEST_RAISE
    }

    /// Without a registry, the mirror's logins may not alter the cluster.
    @Test
    void theStandbyGoesFirst() {
        check(
                false,
                Step.WEST_NODE,
                Step.WEST_MIRROR,
                Step.WEST_RAISE,
                Step.EAST_MIRROR,
                Step.EAST_NODE,
                Step.EAST_RAISE);
    }

    @Test
    void thePrimaryGoesFirst() {
        check(
                true,
                Step.EAST_NODE,
                Step.EAST_MIRROR,
                Step.EAST_RAISE,
                Step.WEST_MIRROR,
                Step.WEST_NODE,
                Step.WEST_RAISE);
    }

    private void check(boolean hasRegistry, Step... steps) {
        assertAll(() -> upgrade(hasRegistry, steps), () -> assertAll(failovers));
    }

    private void upgrade(boolean hasRegistry, Step... steps) throws Exception {
        var network = "127.71." + Networks.claim() + ".";
        try (var east = new UpgradedSite(folder.resolve("east"), network + 1, hasRegistry);
                var west = new UpgradedSite(folder.resolve("west"), network + 2, hasRegistry)) {
            setUp(east, west, hasRegistry);
            workAndCopy("the start", east, west);
            var eastIds = topicIds(east);
            var westIds = topicIds(west);
            for (var step : steps) {
                take(step, east, west);
                workAndCopy(step.name(), east, west);
                assertEquals(westIds, topicIds(west), step.name());
                checkLogins();
                if (step != Step.EAST_MIRROR) {
                    keepForFailover(step, west, hasRegistry);
                }
            }

            east.command("acl add program --operation describe:cluster").success();
            var program = east.admin().admin().access().createToken("program", Duration.ofDays(1), "");
            for (var site : List.of(east, west)) {
                addRules(site, Repository.ROOT.resolve("docs/guides/upgrading.md"), true);
            }
            workAndCopy("the new rules", east, west);
            awaitCleanStatus(west);
            checkLogin(west, "program", program.text());

            east.ownCommand("mirror demote --yes");
            west.ownCommand("mirror promote --yes");
            workAndCopy("the switch", west, east);
            awaitCleanStatus(east);
            assertEquals(eastIds, topicIds(east));
            checkLogins();
            System.out.println(Instant.now() + " the pair is upgraded, and has switched");
        }
    }

    private void setUp(UpgradedSite east, UpgradedSite west, boolean hasRegistry) throws Exception {
        for (var site : List.of(east, west)) {
            site.startNode();
            addRules(site, Released.LATEST.files().resolve("docs/guides/mirror.md"), hasRegistry);
            site.command("acl add operator --operation all:cluster").success();
            var own = tokens.computeIfAbsent(site, _ -> new HashMap<>());
            var access = site.admin().admin().access();
            USERS.forEach(user -> own.put(
                    user, access.createToken(user, Duration.ofDays(1), "").text()));
        }
        var client = east.admin();
        TOPICS.forEach(topic -> KeptData.create(client, topic, 1, 1, Map.of()));
        if (hasRegistry) {
            client.schemas().register(MAIL, SCHEMA);
        }
        var queues = client.queues();
        // The primary's raise gives the queue a hold and a dead topic.
        queues.create(
                MAIL, Map.of(MAIL, 0), QueueSettings.builder().deadTopic("").build());
        queues.put(List.of(ProducerRecord.of(MAIL, "finished")));
        queues.settle(queues.take(MAIL, 1, TIMEOUT).getFirst(), JobResult.done());
        queues.put(List.of(ProducerRecord.of(MAIL, "next year")), Duration.ofDays(365));
        west.ownCommand("mirror demote --yes");
        startMirror(east, west);
        startMirror(west, east);
    }

    /// Runs the page's commands that give the mirror's users their rules.
    private static void addRules(UpgradedSite site, Path page, boolean hasRegistry) throws IOException {
        var commands = Files.readAllLines(page).stream()
                .map(String::strip)
                .filter(line -> line.startsWith("weirlog acl add mirror-"))
                .filter(line -> hasRegistry || !line.endsWith("# Only for schemas."))
                .toList();
        assertFalse(commands.isEmpty(), page + " has no rules");
        commands.forEach(
                line -> site.command(line.replaceAll("^weirlog |'| #.*", "")).success());
    }

    private void startMirror(UpgradedSite source, UpgradedSite target) throws InterruptedException {
        target.startMirror(source, token(source, "mirror-source"), token(target, "mirror-target"));
    }

    private String token(UpgradedSite site, String user) {
        return Objects.requireNonNull(Objects.requireNonNull(tokens.get(site)).get(user));
    }

    private void take(Step step, UpgradedSite east, UpgradedSite west) throws Exception {
        // The step finds a copy under way.
        work(east.admin());
        switch (step) {
            case EAST_NODE -> east.upgradeNode();
            case WEST_NODE -> west.upgradeNode();
            case EAST_RAISE -> east.ownCommand("cluster upgrade --yes");
            case WEST_RAISE -> west.ownCommand("cluster upgrade --yes");
            case EAST_MIRROR -> {
                east.stopMirrorToUpgrade();
                startMirror(west, east);
            }
            case WEST_MIRROR -> {
                awaitCopy("the work before " + step, west);
                west.stopMirrorToUpgrade();
                // The new mirror finds no record to compare, and new leaders, as during a rolling restart.
                var admin = east.admin().admin();
                long end = admin.listOffsets(DRAINED.topic(), StartAt.latest())
                        .getFirst()
                        .offset()
                        .orElseThrow();
                admin.deleteRecords(Map.of(DRAINED, end));
                assertEquals(List.of(), records(east.admin(), DRAINED.topic()));
                east.restartNode();
                startMirror(east, west);
            }
        }
    }

    /// A copy may leave the aborted record out, so the ends of the two logs differ.
    private void work(WeirlogClient client) {
        var text = "round " + ++rounds;
        client.queues().put(List.of(ProducerRecord.of(MAIL, text)));
        try (var producer = client.transactions(GROUP)) {
            producer.run(transaction -> {
                transaction.send(ProducerRecord.of(LEDGER.topic(), text));
                transaction.send(ProducerRecord.of(DRAINED.topic(), text));
                transaction.commit(GROUP, Map.of(new PartitionRef(MAIL, 0), GroupPosition.of(rounds)));
            });
            assertThrows(
                    CancellationException.class,
                    () -> producer.run(transaction -> {
                        transaction.send(LEDGER.topic(), "aborted " + text);
                        await("the record is written", () -> lastWritten(client).equals("aborted " + text));
                        throw new CancellationException();
                    }));
        }
    }

    private static String lastWritten(WeirlogClient client) {
        var options = ConsumerOptions.builder()
                .topic(LEDGER.topic())
                .start(StartAt.earliest())
                .isolation(Isolation.READ_UNCOMMITTED);
        return Records.readToEnd(client, options.build()).getLast().valueText().orElseThrow();
    }

    private void workAndCopy(String after, UpgradedSite primary, UpgradedSite standby) {
        work(primary.admin());
        awaitCopy(after, standby);
        for (var topic : TOPICS) {
            var originals = records(primary.admin(), topic);
            // A deletion of records follows its recovery point.
            await(
                    () -> "after %s, %s has %s, not %s"
                            .formatted(after, topic, records(standby.admin(), topic), originals),
                    () -> records(standby.admin(), topic).equals(originals));
        }
        primary.checkMirrorRuns();
    }

    /// Waits for a checkpoint with the last round, which stores the group's offset after the records and the queue.
    private void awaitCopy(String after, UpgradedSite standby) {
        Supplier<String> status = () -> standby.command("mirror status").output();
        Supplier<String> failure = () -> "a checkpoint after " + after + ":\n" + status.get() + standby.mirrorOutput();
        await(failure, () -> {
            standby.checkMirrorRuns();
            return committedRound(standby.admin()) == rounds;
        });
        await(failure, () -> status.get().contains("recovery point: 2"));
        var last = status.get();
        assertFalse(last.contains("is stopped"), "after " + after + ":\n" + last);
        System.out.println(Instant.now() + " the standby follows after " + after);
    }

    private static long committedRound(WeirlogClient client) {
        try {
            return client.groups()
                    .committed(GROUP)
                    .getOrDefault(new PartitionRef(MAIL, 0), GroupPosition.of(0))
                    .nextOffset();
        } catch (WeirlogException e) {
            if (e.reason() != ErrorReason.ERROR_REASON_UNKNOWN_GROUP) {
                throw e;
            }
            return 0;
        }
    }

    private static void awaitCleanStatus(UpgradedSite standby) {
        await(
                () -> standby.command("mirror status").output(),
                () -> standby.command("mirror status").exitCode() == 0);
    }

    private void checkLogins() {
        tokens.forEach((site, own) -> own.forEach((user, token) -> checkLogin(site, user, token)));
    }

    /// Each user has rules, and may list them.
    private static void checkLogin(UpgradedSite site, String user, String token) {
        try (var client =
                WeirlogClient.builder().bootstrap(site.address()).token(token).build()) {
            var who = user + " at " + site.address();
            var rules = assertDoesNotThrow(() -> client.admin().access().listRules(Optional.of(user)), who);
            assertFalse(rules.isEmpty(), who);
        }
    }

    private void keepForFailover(Step step, UpgradedSite west, boolean hasRegistry) throws Exception {
        var ledger = records(west.admin(), LEDGER.topic());
        var mail = records(west.admin(), MAIL);
        int round = rounds;
        var copy = west.copy(folder.resolve(step.name()));
        failovers.add(() -> assertAll("the failover after " + step, () -> {
            try (copy) {
                copy.startNode();
                copy.ownCommand("mirror promote --force --yes");
                var client = copy.admin();
                assertEquals(ledger, records(client, LEDGER.topic()));
                assertEquals(mail, records(client, MAIL));
                checkPromoted(client, round);
                if (hasRegistry) {
                    assertEquals(1, client.schemas().lookUp(MAIL, SCHEMA).getId());
                }
                USERS.forEach(user -> checkLogin(copy, user, token(west, user)));
                System.out.println(Instant.now() + " the failover works after " + step);
            }
        }));
    }

    private static void checkPromoted(WeirlogClient client, int round) {
        assertEquals(round, committedRound(client));
        var queues = client.queues();
        assertEquals("round 1", queues.take(MAIL, 1, TIMEOUT).getFirst().text());
        await(
                "the delayed job is there",
                () -> queues.describe(MAIL).figures().delayed().orElse(0) == 1);
        try (var producer = client.transactions(GROUP)) {
            producer.run(transaction -> transaction.send(ProducerRecord.of(LEDGER.topic(), "promoted")));
        }
        await(
                "the new record is read",
                () -> KeptData.committedValues(client, LEDGER.topic()).getLast().equals("promoted"));
    }

    private static List<String> records(WeirlogClient client, String topic) {
        return Records.committed(client, topic).stream()
                .map(record -> record.offset() + ": " + record.valueText().orElseThrow())
                .toList();
    }

    private static List<?> topicIds(UpgradedSite site) {
        return TOPICS.stream()
                .map(topic -> site.admin().admin().describeTopic(topic).id())
                .toList();
    }
}
