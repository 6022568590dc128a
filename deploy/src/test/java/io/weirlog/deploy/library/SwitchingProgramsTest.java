package io.weirlog.deploy.library;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Range;
import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Command;
import io.weirlog.deploy.Findings;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.cluster.ServerProcesses;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The programs of all three libraries run through a rehearsal, a planned switch, the way back and a failover, without
/// a restart. A program with Kafka's client takes part in the switches, through a proxy.
@Tag("long")
@Tag("side-by-side")
@Timeout(600)
@Needs({Tool.PYTHON_GRPC, Tool.NODE_LIBRARY})
class SwitchingProgramsTest {
    private final List<Run> mirrors = new ArrayList<>();

    @AfterEach
    void stop() {
        mirrors.forEach(Run::close);
    }

    @Test
    void switchesLoseAndRepeatNothing(@TempDir Path folder) throws Exception {
        try (var findings = new Findings();
                var kafka = new KafkaBehindProxy();
                var east = ServerProcesses.onLoopback(folder.resolve("east"), 1, kafka.settings());
                var west = ServerProcesses.onLoopback(folder.resolve("west"), 1, kafka.settings())) {
            pair(east, west);
            var both = west.address(1) + "," + east.address(1);
            assertEquals(2, Command.run("mirror", "demote", "--yes", "-b", both).exitCode());
            var setup = new SwitchingPrograms.Setup(
                    both, Optional.empty(), false, line -> Run.shell(line, Repository.ROOT));
            try (var programs = new SwitchingPrograms(setup, findings)) {
                kafka.start(east.address(1));
                programs.awaitProgress("the start");
                rehearse(programs, west, both);
                switchOver(programs, kafka, east, west);
                switchOver(programs, kafka, west, east);
                kafka.awaitProgress();
                try (var client = east.client()) {
                    programs.checkSwitches(client, Instant.MIN);
                    var sent = IntStream.range(0, kafka.finish()).boxed().toList();
                    assertEquals(sent, SwitchingPrograms.stored(client, KafkaBehindProxy.TOPIC));
                }
                failOver(programs, east, west);
            }
        }
    }

    private static void switchOver(
            SwitchingPrograms programs, KafkaBehindProxy kafka, ServerProcesses from, ServerProcesses to)
            throws Exception {
        kafka.awaitProgress();
        awaitStandby(to);
        var begun = Instant.now();
        mirror(from, "demote", "--yes");
        kafka.leadNowhere();
        mirror(to, "promote", "--yes");
        kafka.leadTo(to.address(1));
        programs.awaitProgress("the switch");
        System.out.println("the longest waits in the switch: " + programs.longestWaits(begun));
    }

    private static void failOver(SwitchingPrograms programs, ServerProcesses lost, ServerProcesses standby)
            throws InterruptedException {
        awaitStandby(standby);
        lost.run(1).pause();
        mirror(standby, "promote", "--force", "--yes");
        programs.awaitProgress("the failover");
        lost.run(1).resume();
        programs.awaitProgress("the former primary's return");
        try (var client = standby.client()) {
            programs.checkFailover(client, Range.all());
        }
    }

    private void pair(ServerProcesses east, ServerProcesses west) throws InterruptedException {
        west.launch(1);
        east.startAll();
        west.awaitReady(1);
        for (var sites : List.of(List.of(east, west), List.of(west, east))) {
            mirrors.add(Run.weirlog(
                    "mirror",
                    "run",
                    "--from",
                    sites.getFirst().address(1),
                    "-b",
                    sites.getLast().address(1),
                    "--metrics-port",
                    "0"));
        }
        try (var client = east.client()) {
            client.admin().createTopic(NewTopic.named(KafkaBehindProxy.TOPIC).withPartitions(1));
            SwitchingPrograms.createTopics(client);
        }
        mirror(west, "demote", "--yes");
        awaitStandby(west);
    }

    private static void rehearse(SwitchingPrograms programs, ServerProcesses standby, String both) {
        awaitStandby(standby);
        mirror(standby, "promote", "--rehearse", "--yes");
        try (var client =
                WeirlogClient.builder().bootstrap(both).rehearsal(true).build()) {
            client.producer()
                    .send(ProducerRecord.of("java-records", "rehearsed"))
                    .join();
        }
        programs.awaitProgress("the rehearsal's start");
        mirror(standby, "demote", "--yes");
    }

    private static void mirror(ServerProcesses site, String... arguments) {
        var line = new ArrayList<>(List.of("mirror"));
        line.addAll(List.of(arguments));
        line.addAll(List.of("-b", site.address(1)));
        Command.run(line.toArray(String[]::new)).success();
    }

    private static void awaitStandby(ServerProcesses site) {
        await(() -> status(site).output(), () -> status(site).exitCode() == 0);
    }

    private static Command status(ServerProcesses site) {
        return Command.run("mirror", "status", "-b", site.address(1));
    }
}
