package io.weirlog.cli.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.weirlog.client.Finding;
import io.weirlog.client.JobResult;
import io.weirlog.client.ProducerRecord;
import io.weirlog.testing.Await;
import io.weirlog.v1.ErrorReason;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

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
