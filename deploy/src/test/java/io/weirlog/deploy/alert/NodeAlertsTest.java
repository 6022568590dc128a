package io.weirlog.deploy.alert;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.GroupSeek;
import io.weirlog.client.JobResult;
import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.QueueSettings;
import io.weirlog.client.SeekTo;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Ballast;
import io.weirlog.deploy.Command;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.access.SecretBytes;
import io.weirlog.metadata.codec.AccessCodec;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.metadata.inspect.SoleVoter;
import io.weirlog.server.security.BrokerAuthenticator;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AlterSiteRequest;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.ImportAccessRequest;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SiteRole;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What goes wrong with a node alone.
@Timeout(300)
@Needs(Tool.PROMETHEUS)
@Tag("long")
@Tag("side-by-side")
class NodeAlertsTest implements Watched {
    private static final int NODE = 1;
    private static final int TRIES = 20;
    private static final int COMPACTED_RECORDS = 40;
    private static final int SCRUBBED_RECORDS = 30;
    private static final int FILES_MAX = 2_000;

    @TempDir
    private Path folder;

    @AutoClose
    private WatchedCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = new WatchedCluster(
                folder,
                1,
                "metrics.group.lag.interval=1s",
                "log.cleaner.backoff.ms=100",
                "scrub.bytes.per.second=64KiB");
    }

    @Override
    public WatchedCluster cluster() {
        return cluster;
    }

    private Path partition(String topic) {
        return Damage.partition(cluster.servers().dataDir(NODE), topic, 0);
    }

    @Fires("WeirlogNodeRestarts")
    void itIsKilledAgainAndAgain() throws Exception {
        // A slow machine cannot start a node three times within the shortened window.
        cluster.watchInRealTime(folder.resolve("real-time"));
        var alerts = Set.of("WeirlogNodeRestarts");
        for (var times = 0; times < TRIES && !prometheus().tells(alerts, Duration.ofSeconds(6)); times++) {
            cluster.kill(NODE);
            cluster.heal();
        }
    }

    @Fires("WeirlogRecoveryOpen")
    void itIsForcedToBeTheOnlyController() throws Exception {
        cluster.stop(NODE);
        SoleVoter.make(cluster.servers().dataDir(NODE), false);
        cluster.heal();
    }

    @Fires("WeirlogOpenFilesNearLimit")
    void itMayOpenFewFiles() throws Exception {
        // A node refuses to take so many files for partitions, so it inherits them.
        var script = "ulimit -n %d; for _ in $(seq %d); do exec {file}</dev/null; done; exec \"$@\""
                .formatted(FILES_MAX, FILES_MAX * 8 / 10);
        cluster.restart(NODE, List.of("bash", "-c", script, "bash"));
    }

    /// The idle node counts as 208 files, of the 221 that it may keep open.
    @Fires("WeirlogRoomRunsOut")
    void itHasNoRoomForMoreFiles() throws Exception {
        cluster.restart(NODE, List.of("sh", "-c", "ulimit -n 260; exec \"$@\"", "sh"));
    }

    @Fires("WeirlogHeapNearlyFull")
    void itsHeapIsFullOfWhatItDoesNotCount() throws Exception {
        cluster.restart(NODE, Ballast.PREFIX);
        Ballast.load(cluster.run(NODE).pid(), folder);
        collect();
    }

    /// What lives is known after a collection of the whole heap only.
    private void collect() throws Exception {
        var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        try (var run =
                Run.of(new ProcessBuilder(jcmd, Long.toString(cluster.run(NODE).pid()), "GC.run"))) {
            run.success();
        }
    }

    /// Who reads a pipe that nobody writes to waits for ever.
    @Fires("WeirlogRecoveryStandsStill")
    void itsDiskHangsWhileItStarts() throws Exception {
        cluster.create(new NewTopic("stuck", 1, 1, Map.of()));
        cluster.kill(NODE);
        var file = partition("stuck").resolve("leader-epoch-checkpoint");
        Files.delete(file);
        try (var pipe = Run.of(new ProcessBuilder("mkfifo", file.toString()))) {
            pipe.success();
        }
        cluster.launch(NODE, List.of());
    }

    /// Opening a pipe that has no reader waits as a write to a hung disk does.
    @Fires("WeirlogDiskHangs")
    void itsDiskHangsWhileItServes() throws Exception {
        var probe = cluster.servers().dataDir(NODE).resolve("disk-probe");
        Files.delete(probe);
        try (var pipe = Run.of(new ProcessBuilder("mkfifo", probe.toString()))) {
            pipe.success();
        }
    }

    @Fires({"WeirlogCompactionFails", "WeirlogDamageUnrepairable"})
    void aSegmentThatIsToBeCompactedIsDamaged() throws Exception {
        var topic = NewTopic.named("compacted")
                .withConfig("cleanup.policy", "compact")
                .withConfig("segment.bytes", "65536")
                .withConfig("min.cleanable.dirty.ratio", "0.01")
                .withConfig(
                        "min.compaction.lag.ms",
                        Long.toString(Duration.ofDays(1).toMillis()));
        cluster.create(topic);
        try (var client = cluster.client();
                var producer = client.producer()) {
            for (var count = 0; count < COMPACTED_RECORDS; count++) {
                producer.send("compacted", "key", "x".repeat(10_000)).get(30, TimeUnit.SECONDS);
            }
        }
        Damage.inTheMiddle(Damage.segment(partition("compacted")));
        try (var client = cluster.client()) {
            client.admin().alterTopic("compacted", Map.of("min.compaction.lag.ms", "0"), Set.of());
        }
    }

    /// The pass has been running since 1970, and the rest of it takes minutes.
    @Fires("WeirlogScrubOverdue")
    void theScrubberIsTooSlow() throws Exception {
        cluster.create(new NewTopic("large", 1, 1, Map.of()));
        var random = new Random(1);
        try (var client = cluster.client();
                var producer = client.producer()) {
            for (var count = 0; count < SCRUBBED_RECORDS; count++) {
                var value = new byte[500_000];
                random.nextBytes(value);
                producer.send(ProducerRecord.of("large", value)).get(30, TimeUnit.SECONDS);
            }
        }
        cluster.stop(NODE);
        Files.writeString(partition("large").resolveSibling("scrub-checkpoint"), "version=0\nbegan=1\nposition=a 0\n");
        cluster.start(NODE, List.of());
    }

    @Fires({"WeirlogCertificateEndsSoon", "WeirlogCertificateNotTakenIntoUse", "WeirlogAcceptsPlainText"})
    void theChangeToTlsIsForgottenAndARenewalFails() throws Exception {
        var tls = folder.resolve("tls");
        var host = cluster.internalAddress(NODE).split(":", 2)[0];
        Command.run("tls", "init", tls.toString(), "--node", host, "--days", "29")
                .success();
        cluster.restart(
                NODE,
                List.of(
                        "env",
                        "WEIRLOG_TLS_MODE=allow",
                        "WEIRLOG_TLS_RELOAD_INTERVAL=1s",
                        "WEIRLOG_TLS_CA=" + tls.resolve("ca.crt"),
                        "WEIRLOG_TLS_CERTIFICATE=" + tls.resolve(host + ".crt"),
                        "WEIRLOG_TLS_KEY=" + tls.resolve(host + ".key")));
        prometheus().awaitValue("weirlog_tls_reloads_total");
        Files.writeString(tls.resolve(host + ".key"), "no key");
    }

    /// Only a standby takes a token that was created in the past.
    @Fires("WeirlogTokenEndsSoon")
    void aProgramKeepsItsTokenForEightyDays() {
        var text = "wlt_a-token-from-eighty-days-ago";
        var now = Instant.now();
        var token = new AccessToken(
                        "shop", SecretBytes.of(BrokerAuthenticator.hash(text)), now.plus(Duration.ofDays(10)), "")
                .createdAt(now.minus(Duration.ofDays(80)));
        var follow = new AccessRequest.Follow(0, List.of(new AccessRequest.CreateToken(token)), List.of(), List.of());
        try (var client = cluster.client();
                var shop = WeirlogClient.builder()
                        .bootstrap(cluster.addresses())
                        .token(text)
                        .build()) {
            var calls = client.calls();
            var known = calls.call(
                    ClusterServiceGrpc.getDescribeClusterMethod(), DescribeClusterRequest.getDefaultInstance());
            var site = known.getSite().toBuilder()
                    .setRole(SiteRole.SITE_ROLE_STANDBY)
                    .setPair(known.getClusterIdentity());
            calls.call(
                    ClusterServiceGrpc.getAlterSiteMethod(),
                    AlterSiteRequest.newBuilder().setSite(site).build());
            calls.call(
                    AccessServiceGrpc.getImportAccessMethod(),
                    ImportAccessRequest.newBuilder()
                            .setChanges(AccessCodec.bytes(follow))
                            .build());
            shop.admin().listTopics();
        }
    }

    @Fires("WeirlogSchemaRegistryFills")
    void aTeamRegistersManySchemas() throws Exception {
        cluster.restart(NODE, List.of("env", "WEIRLOG_SCHEMAS_PORT=0", "WEIRLOG_SCHEMAS_MAX_BYTES=1MiB"));
        try (var client = cluster.client()) {
            for (var count = 0; count < 9; count++) {
                var text = "{\"type\":\"fixed\",\"name\":\"F%d\",\"size\":1,\"doc\":\"%s\"}"
                        .formatted(count, "x".repeat(100_000));
                client.schemas()
                        .register(
                                "shop-" + count,
                                SchemaDefinition.newBuilder().setText(text).build());
            }
        }
    }

    @Fires({"WeirlogArchiveStoreFails", "WeirlogArchiveBehind"})
    void theFolderOfTheArchiveVanishes() throws Exception {
        var store = folder.resolve("archive");
        cluster.restart(NODE, List.of("env", "WEIRLOG_ARCHIVE_URL=" + store, "WEIRLOG_ARCHIVE_INTERVAL_MS=100"));
        cluster.create(new NewTopic("archived", 1, 1, Map.of("remote.storage.enable", "true")));
        Files.move(store, folder.resolve("unmounted"));
        try (var client = cluster.client();
                var producer = client.producer()) {
            producer.send(ProducerRecord.of("archived", "waits")).get(30, TimeUnit.SECONDS);
        }
    }

    @Fires("WeirlogArchiveLoss")
    void theStoreLosesTheOnlyCopy() throws Exception {
        var store = folder.resolve("archive");
        cluster.restart(
                NODE,
                List.of(
                        "env",
                        "WEIRLOG_ARCHIVE_URL=" + store,
                        "WEIRLOG_ARCHIVE_INTERVAL_MS=100",
                        "WEIRLOG_ARCHIVE_KEEP_MS=4000"));
        cluster.create(
                new NewTopic("archived", 1, 1, Map.of("remote.storage.enable", "true", "local.retention.bytes", "0")));
        try (var client = cluster.client();
                var producer = client.producer()) {
            producer.send(ProducerRecord.of("archived", "lost")).get(30, TimeUnit.SECONDS);
            await(() -> Files.notExists(partition("archived").resolve("00000000000000000000.log")));
            var own = store.resolve(
                    client.admin().describeArchive(Optional.empty()).getFolder());
            Files.move(own.resolve("topics"), folder.resolve("lost"));
        }
    }

    @Fires("WeirlogGroupLag")
    void nobodyReadsForAGroup() throws Exception {
        cluster.create(NewTopic.named("unread"));
        var longAgo = Instant.now().minus(Duration.ofHours(1));
        try (var client = cluster.client();
                var producer = client.producer()) {
            client.groups().seek("readers", List.of(GroupSeek.topic("unread", SeekTo.position(StartAt.earliest()))));
            producer.send(ProducerRecord.of("unread", "left").at(longAgo)).get(30, TimeUnit.SECONDS);
        }
    }

    @Fires({"WeirlogQueueLag", "WeirlogQueueFull", "WeirlogQueueJobsDie", "WeirlogQueueJobsGone"})
    void jobsHangDieAndAreDeleted() throws Exception {
        var longAgo = Instant.now().minus(Duration.ofHours(1));
        var wait = Duration.ofSeconds(30);
        try (var client = cluster.client()) {
            var queues = client.queues();
            for (var queue : List.of("stuck", "lossy")) {
                queues.create(
                        queue,
                        Map.of(),
                        QueueSettings.builder()
                                .maxOpenJobs(1)
                                .lease(Duration.ofHours(1))
                                .build());
                queues.put(
                        Collections.nCopies(3, ProducerRecord.of(queue, "job").at(longAgo)));
            }
            prometheus().awaitValue("count(weirlog_queue_full) == 2");
            queues.settle(queues.take("stuck", 1, wait), JobResult.bury("bad"));
            assertEquals(1, queues.take("stuck", 1, wait).size());
            assertEquals(1, queues.take("lossy", 1, wait).size());
            client.admin().deleteTopic("lossy");
        }
    }

    @Fires("WeirlogDelayedJobsOverdue")
    void aTopicNoLongerTakesItsDelayedJob() throws Exception {
        cluster.create(NewTopic.named("later"));
        try (var client = cluster.client()) {
            client.queues().put(List.of(ProducerRecord.of("later", "x".repeat(100_000))), Duration.ofSeconds(15));
            client.admin().alterTopic("later", Map.of("max.message.bytes", "2048"), Set.of());
        }
    }
}
