package io.weirlog.cli.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weirlog.cli.CommandProcess;
import io.weirlog.cli.Console;
import io.weirlog.client.Finding;
import io.weirlog.client.JobResult;
import io.weirlog.client.ProducerRecord;
import io.weirlog.fixture.Await;
import io.weirlog.fixture.FreePorts;
import io.weirlog.fixture.LossyProxy;
import io.weirlog.v1.ErrorReason;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class QueueCommandsTest extends QueueNode {
    @Test
    void exitCodesSettleJobsAndDeadOnesCanBeKicked() {
        assertEquals(
                "created queue codes for topic codes; dead jobs go to codes.dead",
                done("queue create codes --max-attempts 2 --backoff 0s"));
        assertEquals(
                List.of("put 3 jobs into codes"),
                run("a:0\nb:65\nc:3\n", "queue put codes --key-separator :").lines());
        var printed = done(
                "queue work codes -n 4",
                "--",
                "sh",
                "-c",
                "echo $WEIRLOG_JOB_KEY$WEIRLOG_JOB_ATTEMPT; echo oops >&2; exit $(cat)");
        assertEquals(List.of("a1", "b1", "c1", "c2"), printed.lines().sorted().toList());
        awaitJobs("codes", jobs -> jobs.done() == 1 && jobs.deadLetters() == 2);
        var letters = done("consume codes.dead --print headers --max-records 2");
        assertContains("exit code 65: oops", letters);
        assertContains("exit code 3: oops", letters);
        assertContains("has 2 dead jobs", done("explain queue codes"));
        assertEquals("kicked 1 job", done("queue kick codes -n 1"));
        assertEquals("65", done("queue take codes"));
        assertEquals("kicked 1 job", done("queue kick codes"));
    }

    @Test
    void aMissingProgramCostsNoAttempt() {
        create("typo", "job");
        var worked = run("", "queue work typo", "--", "no-such-program");
        assertEquals(1, worked.code());
        assertContains("no-such-program", worked.err());
        assertEquals(1, take("typo").attempt());
    }

    @Test
    void aCommandThatHangsWithoutReadingIsKilled() {
        create("hangs", "x".repeat(500_000));
        var worked = run("", "queue work hangs -n 1 --job-timeout 200ms", "--", "sleep", "600");
        assertContains("killed after 200ms", worked.err());
        assertEquals(2, take("hangs").attempt());
        assertEquals(
                0,
                ProcessHandle.current()
                        .children()
                        .filter(child -> child.info().commandLine().orElse("").endsWith("sleep 600"))
                        .count());
    }

    @Test
    void jobsAndArgumentsStayText() {
        create("text");
        done("queue put text", "@pom.xml", "$(exit 1)\n'");
        assertEquals(
                "@pom.xml @pom.xml\n$(exit 1)\n' @pom.xml",
                done("queue work text -n 2", "--", "sh", "-c", "cat; echo \" $0\"", "@pom.xml"));
        assertEquals("", done("queue work text --idle-timeout 100ms", "--", "cat"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 16})
    void aWorkerWithoutPatienceEndsOnlyAtAnEmptyQueue(int concurrency) {
        var queue = "impatient" + concurrency;
        var jobs = "abcdefghij";
        create(queue, jobs.split(""));
        var printed = done("queue work " + queue + " --idle-timeout 0s -j " + concurrency, "--", "cat");
        assertEquals(jobs.length(), printed.length());
        assertTrue(concurrency > 1 || printed.equals(jobs), printed);
        assertEquals(jobs.length(), queues.describe(queue).figures().done());
    }

    @Test
    void aSlowBrokerIsNoEmptyQueue() throws Exception {
        create("distant", "a", "b");
        var front = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
        var broker = new InetSocketAddress(InetAddress.getLoopbackAddress(), node.clientPort());
        try (var proxy = new LossyProxy(front, broker)) {
            proxy.delay(Duration.ofMillis(100));
            var line = "queue work distant --idle-timeout 50ms --bootstrap-only -b 127.0.0.1:" + front.getPort();
            var worked = Console.run((line + " -- cat").split(" ")).succeeded();
            assertEquals("ab", worked.out());
        }
    }

    @Test
    void anIdleWorkerFailsIfAPausedQueueHasReadyJobs() {
        create("withheld", "held", "paused");
        take("withheld");
        queues.pause("withheld");
        var worked = run("", "queue work withheld --idle-timeout 0s", "--", "cat");
        assertEquals(1, worked.code(), worked::toString);
        assertContains("has 1 ready job, but is paused", worked.err());

        create("late");
        queues.pause("late");
        assertEquals("", done("queue work late --idle-timeout 0s", "--", "cat"));
        done("queue put late", "job");
        assertEquals(
                1, run("", "queue work late --idle-timeout 0s", "--", "cat").code());
    }

    @Test
    void aTopicWithUnfinishedJobsIsRemovedOnlyWithConsent() {
        create("main");
        create("side", "job");
        done("queue alter main --topic side");
        var refused = run("", "queue alter main --remove-topic side");
        assertEquals(1, refused.code(), refused::toString);
        assertContains("drops the unfinished jobs of topic side", refused.err());
        assertEquals("job", take("main").text());
        done("queue alter main --remove-topic side --yes");
    }

    @Test
    void aWorkerSaysThatItLacksMemory(@TempDir Path folder) throws Exception {
        done("topic create heavy -c max.message.bytes=8000000");
        create("heavy");
        for (var i = 0; i < 8; i++) {
            put("heavy", "x".repeat(7_000_000));
        }
        var line = "queue work heavy -j 8 --idle-timeout 1s -b " + node.clientAddress() + " -- sleep 4";
        var worked = CommandProcess.run(folder, Map.of("JAVA_TOOL_OPTIONS", "-Xmx48m"), line.split(" "));
        assertEquals(1, worked.code(), worked.err());
        assertContains("weirlog: out of memory: allow more", worked.err());
    }

    /// Runs a shell line, in which `"$@"` is a worker that runs the script for one job.
    private String workFrom(String line, String queue, String options, String script) throws Exception {
        var command = new ArrayList<>(List.of("sh", "-euc", line, "sh"));
        command.addAll(CommandProcess.java());
        command.addAll(List.of(("queue work " + queue + " " + options + " -b " + node.clientAddress()).split(" ")));
        command.addAll(List.of("--", "sh", "-c", script));
        var builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().keySet().removeIf(name -> name.startsWith("LC_") || name.startsWith("LANG"));
        var process = builder.start();
        try {
            return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        } finally {
            process.destroyForcibly();
        }
    }

    @ParameterizedTest
    @CsvSource({"all, LC_ALL=C LANGUAGE=de, C de", "lang, LANG=POSIX, unset unset", "none, TZ=UTC, C.UTF-8"})
    void jobsGetTheCallersLocale(String queue, String variables, String expected) throws Exception {
        assumeTrue(Files.isDirectory(Path.of("/usr/lib/locale/C.utf8")), "needs the locale C.UTF-8");
        create(queue, "job");
        var launcher = "export " + variables + "; . ../../.mvn/jvm-options.sh; weirlog_jvm_options queue; exec \"$@\"";
        var script = "echo ${LC_ALL-unset} ${LANGUAGE-unset}; env | grep ^_WEIRLOG; true";
        assertEquals(expected, workFrom(launcher, queue, "-n 1", script));
    }

    @Test
    void aCommandGetsTheTraceOfItsJobAndNoOther() throws Exception {
        var parent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
        create("traced");
        queues.put(List.of(
                traced("traceparent", "older", "traceparent", parent, "tracestate", "shop=1"),
                traced(),
                traced("traceparent", parent),
                traced("traceparent", parent, "tracestate", "shop=\0"),
                traced("traceparent", parent, "tracestate", "shop=\u00ff"),
                traced("traceparent", parent, "tracestate", "x".repeat(200_000)),
                traced("traceparent", parent + "\0", "tracestate", "shop=1"),
                traced("tracestate", "shop=1").withHeader("traceparent", null)));
        var worker = "export TRACEPARENT=own TRACESTATE=own; exec \"$@\"";
        var alone = parent + " unset";
        assertEquals(
                List.of(parent + " shop=1", "unset unset", alone, alone, alone, alone, "unset unset", "unset unset"),
                workFrom(worker, "traced", "-n 8", "echo ${TRACEPARENT-unset} ${TRACESTATE-unset}")
                        .lines()
                        .toList());
    }

    /// @param headers keys and values in turn
    private static ProducerRecord traced(String... headers) {
        var job = ProducerRecord.of("traced", "job").toPartition(0);
        for (int i = 0; i < headers.length; i += 2) {
            job = job.withHeader(headers[i], headers[i + 1].getBytes(StandardCharsets.ISO_8859_1));
        }
        return job;
    }

    /// The job leaves an orphan, and waits until that has left the table of processes.
    @Test
    void asTheFirstProcessOfAContainerAWorkerReapsOrphans() throws Exception {
        var alone = "unshare -Urpf --kill-child --mount-proc";
        assumeTrue(new ProcessBuilder("sh", "-c", alone + " true").start().waitFor() == 0, "needs namespaces");
        create("orphans", "job");
        var script = "pid=$(sleep 0.1 >/dev/null & echo $!); while [ -e /proc/$pid ]; do sleep 0.1; done; echo gone";
        assertEquals("gone", workFrom("exec " + alone + " \"$@\"", "orphans", "-n 1 --job-timeout 10s", script));
    }

    @Test
    void aRefusedJobIsNamedWithTheLastStoredOne() {
        done("topic create picky -c max.message.bytes=1000");
        create("picky");
        var refused = run("a\nb\n" + "x".repeat(5_000) + "\nd\n", "queue put picky");
        assertEquals(1, refused.code());
        assertContains("3 jobs; line 3 failed; the last stored line is 4", refused.err());
        var delayed = run("a\n" + "x".repeat(5_000) + "\n", "queue put picky --delay 366d");
        assertContains("0 jobs; lines 1-2 failed", delayed.err());
    }

    @Test
    void queuesAreAlteredMovedAndDeleted() {
        create("admin", "low");
        done("topic create urgent");
        done("queue alter admin --topic urgent=5 --lease 1m --order-by-key");
        assertContains("lease 1m, 2 attempts", done("queue describe admin"));
        assertContains("\"order_by_key\":true", done("queue describe admin -o json"));
        assertContains("\"order_by_key\":false", done("queue alter admin --no-order-by-key -o json"));
        assertContains("admin,urgent=5", done("queue list"));
        assertContains(
                "--topic must name", run("", "queue put admin --topic other x").err());
        assertEquals("low", done("queue take admin --settle release"));
        assertEquals("low", done("queue take admin"));
        assertEquals(1, run("no\n", "queue seek admin --to earliest").code());
        assertEquals(1, run("", "queue take admin --timeout 100ms").code());
        done("queue seek admin --to earliest --yes");
        assertEquals("low", done("queue take admin"));
        done("queue delete admin --yes");
        assertRefused(
                ErrorReason.ERROR_REASON_UNKNOWN_QUEUE,
                () -> client.admin().explain().queue("admin"));
    }

    @Test
    void delayedJobsComeWhenTheyAreDue() {
        create("later");
        done("queue put later --delay 1h late");
        var due = Instant.now().plusSeconds(1).truncatedTo(ChronoUnit.MILLIS);
        done("queue put later --at " + due + " soon");
        assertEquals("soon", take("later").text());
        assertFalse(Instant.now().isBefore(due));
        awaitJobs("later", jobs -> jobs.delayed().orElse(0) == 1);
        assertContains("365", run("", "queue put later --delay 366d never").err());
    }

    @Test
    void aRefusedQueueLeavesNoTopics() {
        done("topic create read");
        done("group seek taken --topic read --to earliest --yes");
        var before = done("topic list")
                .lines()
                .filter(line -> !line.startsWith("__"))
                .count();
        assertRefused(ErrorReason.ERROR_REASON_INVALID_QUEUE, () -> queues.create("taken"));
        assertContains("lease", run("", "queue create endless --lease 13h").err());
        assertContains("absent", run("", "queue create orphan --topic absent").err());
        assertEquals(
                before,
                done("topic list")
                        .lines()
                        .filter(line -> !line.startsWith("__"))
                        .count());
    }

    @Test
    void lossesAreExplainedAndMeasured() throws Exception {
        create("lossy", "a", "b", "c");
        awaitJobs("lossy", jobs -> jobs.ready() == 3);
        assertContains("has 3 ready jobs and no worker", done("explain queue lossy"));
        queues.settle(take("lossy"), JobResult.retry("busy", Duration.ofHours(1)));
        assertContains("QUEUE_RETRYING", http(200, "/v1/explain/queue/lossy", ""));
        Await.await(() -> http(200, "/metrics", "").contains("queue=\"lossy\",state=\"waiting\"} 1.0"));
        assertContains("queue=\"lossy\",state=\"ready\"} 2.0", http(200, "/metrics", ""));
        done("topic delete lossy");
        awaitJobs("lossy", jobs -> jobs.gone() == 3);
        assertEquals(List.of("QUEUE_TOPIC_MISSING", "QUEUE_JOBS_GONE"), findings("lossy"));
        done("topic create lossy");
        put("lossy", "new");
        assertEquals("new", take("lossy").text());
        queues.delete("lossy");
        Await.await(() -> !http(200, "/metrics", "").contains("queue=\"lossy\""));
    }

    @Test
    void aHotKeyIsExplained() {
        done("queue create hot --order-by-key --max-open-jobs 3");
        queues.put(Collections.nCopies(
                9, ProducerRecord.of("hot", "key", "job").at(Instant.now().minusSeconds(600))));
        assertEquals(1, queues.take("hot", 9, WAIT).size());
        assertEquals(List.of("QUEUE_KEY_BLOCKED", "QUEUE_BEHIND"), findings("hot"));
        done("queue alter hot --max-open-jobs 1");
        assertEquals("QUEUE_FULL", findings("hot").getFirst());
    }

    private List<String> findings(String queue) {
        return client.admin().explain().queue(queue).findings().stream()
                .map(Finding::kind)
                .toList();
    }
}
