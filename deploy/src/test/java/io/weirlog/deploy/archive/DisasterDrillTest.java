package io.weirlog.deploy.archive;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.weirlog.cli.Commands;
import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.ResourceType;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Command;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Networks;
import io.weirlog.deploy.Records;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.cluster.ServerProcesses;
import io.weirlog.fixture.PageCommand;
import io.weirlog.log.archive.ArchiveKey;
import io.weirlog.log.store.ObjectStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A cluster is killed under load, and restored and adopted elsewhere with the commands of the manual. Then it gets
/// power again, and deletes its records. All nodes are processes, and the store is SeaweedFS.
/// `-Dweirlog.drill.nodes=3` sets the size of the old cluster.
@Tag("long")
@Timeout(1800)
class DisasterDrillTest {
    private static final String TOKEN = "0123456789abcdef0123456789abcdef";
    private static final String PASSWORD = "ann's password";
    private static final String VERIFYING = "guides/backups.md#verifying-a-backup";

    @TempDir
    private Path folder;

    private final String network = "127.76." + Networks.claim() + ".";

    /// @param announced the records at risk in the last status
    /// @param beforeStatus the records that were acknowledged when that status was requested
    private record Outage(String backup, long announced, Set<String> beforeStatus, Set<String> beforeKill) {}

    @Test
    @Needs(Tool.SEAWEEDFS)
    void theLossIsNoMoreThanAnnounced() throws Exception {
        int size = Integer.getInteger("weirlog.drill.nodes", 1);
        try (var service = SeaweedFs.start(folder.resolve("store"));
                var store = service.open();
                var old = new ServerProcesses(
                        folder.resolve("old"), size, id -> network + id, _ -> List.of(), settings(service));
                var fresh = new ServerProcesses(
                        folder.resolve("new"), 1, _ -> network + 9, _ -> List.of(), settings(service));
                var client = client(fresh)) {
            var outage = killUnderLoad(old);
            var bucket = service.settings().entrySet().stream()
                    .map(setting -> " --set=" + setting)
                    .collect(Collectors.joining());
            follow(VERIFYING, "verify$", bucket);
            var archived = exported(bucket);

            fresh.startAll();
            Checkpoints.awaitStore(client);
            var cluster = " --token " + TOKEN + " -b " + fresh.address(1);
            follow("runbooks/cluster-lost.md#steps", "list|restore", cluster);
            await(
                    "the compacted topic is archived again",
                    () -> run("archive adopt shop" + cluster).output().contains("nothing was adopted"));
            follow("runbooks/cluster-lost.md#releasing-the-old-backup", "adopt", cluster);

            var adopted = keys(store, outage.backup() + "/");
            returnAndDelete(old);
            awaitSweeps(client, store, outage.backup());
            assertEquals(Set.of(), without(keys(store, outage.backup() + "/"), adopted), "uploads of the old cluster");
            assertTrue(follow(VERIFYING, "--repair", bucket + cluster).contains("no problems"));
            assertServes(client, archived);
            assertGroupSkipsNothing(client, archived);
            try (var ann = WeirlogClient.builder()
                    .bootstrap(fresh.addresses())
                    .login("ann", PASSWORD.toCharArray())
                    .build()) {
                assertFalse(Records.committed(ann, "prices").isEmpty());
            }
            assertLoss(outage, Set.copyOf(archived));
        }
    }

    private List<String> settings(SeaweedFs service) throws IOException {
        var settings = new ArrayList<>(List.of(
                "cluster.id=shop",
                "http.port=off",
                "auth.mode=on",
                "auth.admin.token.file=" + Files.writeString(folder.resolve("token"), TOKEN),
                "archive.interval.ms=500",
                "archive.checkpoint.interval.ms=500",
                "archive.keep.ms=3000"));
        service.settings().forEach((key, value) -> settings.add(key + "=" + value));
        return settings;
    }

    private static WeirlogClient client(ServerProcesses nodes) {
        return WeirlogClient.builder().bootstrap(nodes.addresses()).token(TOKEN).build();
    }

    private static Outage killUnderLoad(ServerProcesses old) throws InterruptedException {
        old.startAll();
        int size = old.addresses().size();
        try (var client = client(old)) {
            Checkpoints.awaitStore(client);
            client.admin().access().createUser("ann", PASSWORD.toCharArray());
            client.admin()
                    .access()
                    .alterRules(
                            List.of(),
                            List.of(AccessRule.allow("ann", AccessOperation.READ, ResourceType.TOPIC, "prices")),
                            false);
            try (var load = new ShopLoad(client(old), size)) {
                for (int i = 0; i < 2; i++) {
                    load.awaitMore(15);
                    Checkpoints.awaitCurrent(client);
                }
                load.awaitMore(10);
                var beforeStatus = load.acknowledged();
                var status = client.admin().describeArchive(Optional.empty());
                old.killAll();
                assertEquals(0, status.getAtRiskUnknownPartitions());
                assertTrue(status.hasAtRiskRecords());
                return new Outage(status.getFolder(), status.getAtRiskRecords(), beforeStatus, load.acknowledged());
            }
        }
    }

    private static void returnAndDelete(ServerProcesses old) throws InterruptedException {
        old.startAll();
        try (var client = client(old);
                var producer = client.producer()) {
            producer.send(ProducerRecord.of("mail", "late")).join();
            var _ = client.admin().deleteRecords(Map.of(ShopLoad.JOBS, 10L));
            client.admin().deleteTopic("invoices");
            await(
                    "each old broker has stopped",
                    () -> client.admin().describeArchive(Optional.empty()).getBrokersList().stream()
                                    .filter(broker -> broker.getProblem().contains("has adopted the folder"))
                                    .count()
                            == old.addresses().size());
        }
    }

    /// Both clusters have the same settings. When the new one has swept a topic that it deleted later, the old one has
    /// had the time to sweep its own.
    private static void awaitSweeps(WeirlogClient client, ObjectStore store, String oldBackup) throws IOException {
        var topics = ArchiveKey.topicsFolder(
                client.admin().describeArchive(Optional.empty()).getFolder());
        var before = keys(store, topics);
        client.admin().createTopic(new NewTopic("scratch", 1, 1, Map.of("remote.storage.enable", "true")));
        try (var producer = client.producer()) {
            producer.send(ProducerRecord.of("scratch", "value")).join();
        }
        client.admin().deleteTopic("scratch");
        var scratch = without(keys(store, topics), before);
        assertFalse(scratch.isEmpty());
        await("the sweep of the new backup", () -> Collections.disjoint(keys(store, topics), scratch));
        await(
                "the sweep of the old backup",
                () -> keys(store, oldBackup + "/").stream()
                        .noneMatch(key -> key.contains("/checkpoints/") || key.endsWith(".manifest")));
    }

    /// No record was read before the sweeps, so the broker's cache hides no loss.
    private static void assertServes(WeirlogClient client, List<String> archived) {
        var served = ShopLoad.TOPICS.stream()
                .flatMap(topic -> Records.committed(client, topic).stream())
                .map(record -> record.valueText().orElseThrow())
                .toList();
        assertEquals(archived, served);
        assertFalse(served.contains("aborted"));
        assertEquals("mail 1", ShopLoad.nextJob(client).text());
    }

    private static void assertGroupSkipsNothing(WeirlogClient client, List<String> served) {
        long position = Objects.requireNonNull(
                        client.groups().committed(ShopLoad.GROUP).get(ShopLoad.JOBS))
                .nextOffset();
        assertTrue(position > 1, "the group has lost its position");
        LongStream.range(1, position)
                .forEach(round ->
                        assertTrue(served.contains("invoices " + round), () -> "the group skips job " + round));
    }

    private static void assertLoss(Outage outage, Set<String> served) {
        int lost = without(outage.beforeStatus(), served).size();
        System.out.println(
                "acknowledged until the status: " + outage.beforeStatus().size() + " records; real loss: " + lost
                        + "; acknowledged between the status and the kill: "
                        + without(outage.beforeKill(), outage.beforeStatus()).size());
        System.out.println("announced loss, with markers and aborted records: " + outage.announced());
        assertTrue(lost <= outage.announced());
    }

    private static List<String> exported(String bucket) {
        return ShopLoad.TOPICS.stream()
                .flatMap(topic -> {
                    var out = new ByteArrayOutputStream();
                    assertEquals(
                            0,
                            Commands.run(
                                    InputStream.nullInputStream(),
                                    out,
                                    System.err,
                                    ("log export " + topic + bucket).split(" ")));
                    return out.toString(StandardCharsets.UTF_8).lines();
                })
                .map(line -> JsonParser.parseString(line)
                        .getAsJsonObject()
                        .get("value")
                        .getAsString())
                .toList();
    }

    /// Runs the matching commands of a section of the manual, and returns their output.
    private static String follow(String link, String pattern, String options) throws IOException {
        var parts = link.split("#", 2);
        var output = PageCommand.allOf(Repository.ROOT.resolve("docs").resolve(parts[0])).stream()
                .filter(block -> block.section().equals(parts[1]))
                .flatMap(block -> block.text().lines())
                .filter(Pattern.compile(pattern).asPredicate())
                .map(line -> "$ " + line + "\n"
                        + String.join(
                                "\n",
                                run(line.substring("weirlog ".length()) + options)
                                        .success()))
                .collect(Collectors.joining("\n"));
        assertFalse(output.isEmpty(), link);
        System.out.println(output);
        return output;
    }

    private static Command run(String line) {
        return Command.run(line.split(" "));
    }

    private static Set<String> keys(ObjectStore store, String folder) throws IOException {
        var keys = new TreeSet<String>();
        store.forEachPage(folder, page -> {
            page.objects().forEach(object -> keys.add(object.key()));
            for (var inner : page.folders()) {
                keys.addAll(keys(store, inner));
            }
        });
        return keys;
    }

    private static Set<String> without(Set<String> all, Set<String> some) {
        return all.stream().filter(one -> !some.contains(one)).collect(Collectors.toSet());
    }
}
