package io.weirlog.cli.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.JobResult;
import io.weirlog.fixture.Await;
import io.weirlog.v1.ErrorReason;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class QueueControlCommandsTest extends QueueNode {
    @Test
    void aPausedQueueSettlesJobsAndLeasesNone() throws Exception {
        create("halt", "running", "next");
        var running = take("halt");
        assertEquals("paused queue halt", done("queue pause halt"));
        queues.settle(running, JobResult.done());
        done("queue alter halt --lease 1m");
        assertEquals(List.of(), queues.take("halt", 1, Duration.ofMillis(200)));
        assertContains("halt (paused)", done("queue list"));
        assertContains("\"paused\":true", done("queue list -o json"));
        assertContains("paused: no jobs", done("queue describe halt"));
        done("queue resume halt");
        assertEquals("next", take("halt").text());
        assertFalse(queues.status("halt").paused());
        http(200, "/v1/QueueService/ControlQueue", "{\"queue\": \"halt\", \"pause\": {}}");
        assertTrue(queues.status("halt").paused());
        http(400, "/v1/QueueService/ControlQueue", "{\"queue\": \"halt\"}");
        assertRefused(ErrorReason.ERROR_REASON_UNKNOWN_QUEUE, () -> queues.pause("absent"));
    }

    @Test
    void jobsAreRetriedDroppedAndAccountedFor() {
        create("shop-1", "a", "b", "c", "d");
        for (int i = 0; i < 4; i++) {
            queues.settle(take("shop-1"), JobResult.retry("busy", Duration.ofHours(1)));
        }
        assertEquals("made 1 job ready", done("queue retry shop-1 --job shop-1-0@2"));
        assertEquals("c", done("queue take shop-1"));
        assertContains(
                "does not wait", run("", "queue retry shop-1 --job shop-1-0@2").err());
        assertContains("mail-0@17", run("", "queue drop shop-1 --job 1").err());
        assertEquals(1, run("no\n", "queue drop shop-1 --job shop-1-0@1").code());
        assertEquals("dropped job shop-1-0@1", done("queue drop shop-1 --job shop-1-0@1 --yes"));
        assertContains(
                "no unfinished job",
                run("", "queue drop shop-1 --job shop-1-0@1 --yes").err());
        assertEquals("made 2 jobs ready", done("queue retry shop-1"));

        assertContains(
                "drops up to 2 unfinished jobs",
                run("", "queue seek shop-1 --to 4 --dry-run").err());
        assertEquals(Map.of("operator", 1L), queues.status("shop-1").goneBy());
        done("queue seek shop-1 --to 4 --yes");
        awaitJobs("shop-1", jobs -> jobs.unfinished() == 0);
        var text = done("queue describe shop-1");
        assertContains("1 job done, 0 dead, 3 gone (seek 2, operator 1)", text);
        assertContains("4 jobs put, 0 repeated, 0 kicked; 0 unfinished", text);
        assertContains("\"gone_by\":{\"seek\":2,\"operator\":1},\"put\":4", done("queue describe shop-1 -o json"));
    }

    @Test
    void aRedrivenJobComesFromItsOriginalTopic() {
        create("again", "job");
        done("queue take again --settle bury");
        awaitJobs("again", jobs -> jobs.deadLetters() == 1);
        assertContains("get 1 dead job again", done("queue kick again --redrive --dry-run"));
        assertContains("get again.dead-0@0 again", done("queue kick again --job again.dead-0@0 --dry-run"));
        assertEquals("kicked 1 job", done("queue kick again --redrive"));
        var job = take("again");
        assertEquals(List.of("again", "job"), List.of(job.record().topic(), job.text()));
    }

    @Test
    void describeSaysWhyAJobStaysDying() {
        create("stuck", "no key");
        done("topic alter stuck.dead -c cleanup.policy=compact --yes");
        done("queue take stuck --settle bury");
        Await.await(() -> !queues.status("stuck").obstacles().isEmpty());
        assertContains(
                queues.status("stuck").obstacles().getFirst(),
                run("", "queue describe stuck").err());
    }

    @Test
    void theBrokerChoosesTheDefaultsAndWarnsOfALossyQueue() {
        assertEquals("", run("", "queue create plain").err());
        assertContains("300 attempts or 5 crashes, backoff 1s to 1m", done("queue describe plain"));
        assertContains("\"max_crashes\":2", done("queue alter plain --max-crashes 2 -o json"));
        for (var command : List.of("queue create lossy", "queue alter plain")) {
            var console = run("", command, "--dead-topic", "");
            assertEquals(0, console.code());
            assertContains("weirlog: warning: ", console.err());
        }
    }
}
