package io.weirlog.deploy.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.JobResult;
import io.weirlog.client.QueueSettings;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Records;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A queue without settings or a worker, whose jobs pile up during the upgrade. From the raise on it holds them against
/// retention, and keeps its dead letters.
final class WaitingJobs implements Holdover {
    private static final String QUEUE = "waiting";
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /// So many jobs fill more than a segment.
    private static final int STEP_JOBS = 5;

    private final WeirlogClient operator;
    private final List<String> waiting = new ArrayList<>();
    private int put;

    WaitingJobs(FullCluster cluster) {
        operator = cluster.operator();
        cluster.createTopic(QUEUE, 1, Map.of("segment.bytes", "4096"));
        // The release stores this as it stores the plain call: as a queue without a dead topic.
        operator.queues()
                .create(
                        QUEUE,
                        Map.of(QUEUE, 0),
                        QueueSettings.builder().deadTopic("").build());
        use();
        workOff(JobResult.done());
        use();
    }

    @Override
    public void use() {
        try (var producer = operator.producer()) {
            for (int i = 0; i < STEP_JOBS; i++) {
                waiting.add(put++ + " is a job".repeat(100));
                producer.send(QUEUE, waiting.getLast()).join();
            }
        }
    }

    @Override
    public void raised() {
        operator.admin().alterTopic(QUEUE, Map.of("retention.ms", "1"), Set.of());
    }

    @Override
    public void finish() {
        await(() -> "retention deletes finished jobs", TIMEOUT, () -> logStart() > 0);
        var buried = List.copyOf(waiting);
        workOff(JobResult.bury("too late"));
        await(
                "each job has its letter",
                () -> Records.committed(operator, QUEUE + ".dead").size() == buried.size());
        assertEquals(0, operator.queues().describe(QUEUE).figures().gone());
    }

    private long logStart() {
        return operator.admin()
                .listOffsets(QUEUE, StartAt.earliest())
                .getFirst()
                .offset()
                .orElseThrow();
    }

    private void workOff(JobResult result) {
        var taken = new ArrayList<String>();
        await(() -> taken.size() + " of " + waiting.size() + " jobs are handed out", () -> {
            var jobs = operator.queues().take(QUEUE, waiting.size(), Duration.ofSeconds(1));
            jobs.forEach(job -> taken.add(job.text()));
            operator.queues().settle(jobs, result);
            return taken.size() >= waiting.size();
        });
        assertEquals(waiting, taken);
        waiting.clear();
    }
}
