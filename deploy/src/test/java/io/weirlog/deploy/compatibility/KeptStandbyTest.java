package io.weirlog.deploy.compatibility;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.GroupPosition;
import io.weirlog.client.JobResult;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.QueueSettings;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Command;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.cluster.ServerProcesses;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A release's primary, standby and mirror were killed. Today's mirror continues the copy, both clusters are raised to
/// the newest feature level, and a planned switch brings everything over.
///
/// `-Dweirlog.released.data=anew` lets the latest release write its folders again.
@Timeout(300)
@Tag("long")
@Tag("side-by-side")
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has loopback addresses beside 127.0.0.1")
class KeptStandbyTest {
    /// The metadata contain these addresses.
    private static final String EAST = "127.94.30.1";

    private static final String WEST = "127.94.30.2";
    private static final List<String> SETTINGS = List.of("http.port=off", "schemas.port=8081", "disk.ballast=4KiB");

    /// The name of a topic, of its queue and of a subject.
    private static final String MAIL = "mail";

    private static final PartitionRef PARTITION = new PartitionRef(MAIL, 0);
    private static final String GROUP = "auditors";
    private static final List<String> JOBS = List.of("finished", "waiting", "after the upgrade");
    private static final SchemaDefinition SCHEMA = KeptSchemas.schema(SchemaType.SCHEMA_TYPE_AVRO, "'string'");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    private Path folder;

    @ParameterizedTest
    @EnumSource(from = "V0_6_0")
    void theStandbyGoesOnAndTakesOver(Released release, @TempDir Path scratch) throws Exception {
        var archive = release.kept().resolve("standby.zip");
        if (release.isKeptAnew()) {
            write(release, scratch);
            Archives.pack(folder, archive);
        } else {
            Archives.unpack(archive, folder);
        }
        try (var eastNode = new NodesInProcess(folder.resolve("east"), 1, _ -> EAST, SETTINGS);
                var westNode = new NodesInProcess(folder.resolve("west"), 1, _ -> WEST, SETTINGS);
                var east = new AdminSession(eastNode.awaitAddresses());
                var west = new AdminSession(westNode.awaitAddresses());
                var _ = mirror(List.of())) {
            assertEquals(JOBS.subList(0, 2), KeptData.committedValues(west.client(), MAIL));
            east.client().queues().put(List.of(ProducerRecord.of(MAIL, JOBS.getLast())));
            await(
                    "the copy goes on",
                    () -> KeptData.committedValues(west.client(), MAIL).equals(JOBS));
            west.raiseLevel();
            east.raiseLevel();
            east.command("mirror demote --yes");
            west.command("mirror promote --yes");
            checkPromoted(west.client());
        }
    }

    private static void checkPromoted(WeirlogClient client) {
        var position = client.groups().committed(GROUP).get(PARTITION);
        assertEquals(2, Objects.requireNonNull(position).nextOffset());
        assertEquals(1, client.schemas().lookUp(MAIL, SCHEMA).getId());
        var queues = client.queues();
        assertEquals(JOBS.get(1), queues.take(MAIL, 1, TIMEOUT).getFirst().text());
        // The age of the data decides whether the job is due.
        await(
                "the delayed job is there",
                () -> queues.describe(MAIL).figures().delayed().orElse(0) == 1
                        || KeptData.committedValues(client, MAIL).contains("next year"));
        NewWork.check(client);
    }

    private void write(Released release, Path scratch) throws Exception {
        var prefix = new ArrayList<>(OtherMachine.prefix(folder, scratch));
        prefix.addAll(release.prefix());
        try (var eastNode =
                        new ServerProcesses(OtherMachine.FOLDER.resolve("east"), 1, _ -> EAST, _ -> prefix, SETTINGS);
                var westNode =
                        new ServerProcesses(OtherMachine.FOLDER.resolve("west"), 1, _ -> WEST, _ -> prefix, SETTINGS)) {
            eastNode.startAll();
            westNode.startAll();
            try (var east = eastNode.client();
                    var west = new AdminSession(westNode.addresses())) {
                fill(east);
                west.command("mirror demote --yes");
                try (var mirror = mirror(prefix)) {
                    await(() -> "the standby has a recovery point: " + mirror.output(), () -> {
                        var status = Command.run("mirror", "status", "-b", westNode.address(1));
                        return status.exitCode() == 0 && status.output().contains("recovery point: 2");
                    });
                    mirror.killWithChildren();
                }
            }
            eastNode.run(1).killWithChildren();
            westNode.run(1).killWithChildren();
        }
    }

    private static void fill(WeirlogClient client) {
        KeptData.create(client, MAIL, 1, 1, Map.of());
        client.schemas().register(MAIL, SCHEMA);
        var queues = client.queues();
        queues.create(MAIL, Map.of(MAIL, 0), QueueSettings.builder().build());
        JOBS.subList(0, 2).forEach(job -> queues.put(List.of(ProducerRecord.of(MAIL, job))));
        queues.settle(queues.take(MAIL, 1, TIMEOUT).getFirst(), JobResult.done());
        queues.put(List.of(ProducerRecord.of(MAIL, "next year")), Duration.ofDays(365));
        try (var producer = client.transactions(GROUP)) {
            producer.run(transaction -> transaction.commit(GROUP, Map.of(PARTITION, GroupPosition.of(2))));
        }
    }

    private static Run mirror(List<String> prefix) {
        var command = Run.weirlogBuilder("mirror run --from %s:7171 -b %s:7171 --interval 1s --metrics-port 0"
                .formatted(EAST, WEST)
                .split(" "));
        command.command().addAll(0, prefix);
        return Run.of(command);
    }
}
