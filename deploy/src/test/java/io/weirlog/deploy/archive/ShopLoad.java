package io.weirlog.deploy.archive;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.client.GroupPosition;
import io.weirlog.client.Job;
import io.weirlog.client.JobResult;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.QueueSettings;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.LoadThreads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;

/// A shop that works until its cluster is killed. Each round puts a job into the queue `mail` and a price into a
/// compacted topic. A transaction then writes the job's invoice and commits the job's offset for a group; another one
/// aborts.
final class ShopLoad implements AutoCloseable {
    static final List<String> TOPICS = List.of("invoices", "prices", "mail");
    static final String GROUP = "billing";
    static final PartitionRef JOBS = new PartitionRef("mail", 0);

    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final LoadThreads threads = new LoadThreads();

    /// The load takes over the client. The first job is done before the rounds begin.
    ShopLoad(WeirlogClient client, int replicas) {
        var tiered = Map.of("remote.storage.enable", "true", "retention.ms", "-1", "local.retention.bytes", "0");
        client.admin().createTopic(new NewTopic("invoices", 2, replicas, tiered));
        client.admin().createTopic(new NewTopic("mail", 1, replicas, tiered));
        client.admin()
                .createTopic(new NewTopic(
                        "prices", 1, replicas, Map.of("remote.storage.enable", "true", "cleanup.policy", "compact")));
        client.queues()
                .create("mail", Map.of("mail", 1), QueueSettings.builder().build());
        client.queues().put(List.of(ProducerRecord.of("mail", "mail 0")));
        client.queues().settle(nextJob(client), JobResult.done());
        threads.start("shop", () -> work(client));
    }

    static Job nextJob(WeirlogClient client) {
        var jobs = new ArrayList<Job>();
        await("a job", () -> jobs.addAll(client.queues().take("mail", 1, Duration.ofSeconds(1))));
        return jobs.getFirst();
    }

    private void work(WeirlogClient client) {
        try (client;
                var producer = client.producer();
                var transactions = client.transactions(GROUP)) {
            for (long next = 1; threads.goesOn(); next++) {
                long round = next;
                for (var topic : List.of("mail", "prices")) {
                    producer.send(ProducerRecord.of(topic, "key " + round, topic + " " + round))
                            .join();
                    acknowledged.add(topic + " " + round);
                }
                transactions.run(transaction -> {
                    transaction.send("invoices", "key " + round, "invoices " + round);
                    transaction.commit(GROUP, Map.of(JOBS, GroupPosition.of(round + 1)));
                });
                acknowledged.add("invoices " + round);
                assertThrows(
                        CancellationException.class,
                        () -> transactions.run(transaction -> {
                            transaction.send("invoices", "key " + round, "aborted");
                            // This round trip gives the record the time to reach the log.
                            var _ = client.groups().committed(GROUP);
                            throw new CancellationException();
                        }));
            }
        }
    }

    void awaitMore(int records) {
        int goal = acknowledged.size() + records;
        threads.await("the load's records", () -> acknowledged.size() >= goal);
    }

    /// Returns the values of the records that are acknowledged by now.
    Set<String> acknowledged() {
        return Set.copyOf(acknowledged);
    }

    /// Does not wait: the last round ends at its timeout, or when the cluster returns.
    @Override
    public void close() {
        threads.close();
    }
}
