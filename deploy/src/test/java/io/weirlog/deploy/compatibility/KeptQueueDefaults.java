package io.weirlog.deploy.compatibility;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.JobResult;
import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.ResourceType;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.DescribeTopicRequest;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.QueueSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/// Queues that got the defaults of `compatible`. Each reads the topic of its name, has finished the first job, and has
/// the others waiting. The raise to level 7 gives them holds and dead topics.
final class KeptQueueDefaults {
    /// Has no settings, and so no dead topic.
    private static final String PLAIN = "plain";

    /// Has asked for no dead topic. Version 0.6.0 stored it like a queue that had not chosen.
    private static final String COUNTING = "counting";

    /// Has only a backoff of its own, and so got five attempts.
    private static final String PATIENT = "patient";

    /// Its topic has `retention.queue`.
    private static final String DRAINING = "draining";

    /// Its dead topic has no retention of its own.
    private static final String FORGETFUL = "forgetful";

    private static final List<String> QUEUES = List.of(PLAIN, COUNTING, PATIENT, DRAINING, FORGETFUL);
    private static final List<String> JOBS = List.of("finished", "second", "last");
    private static final Duration BACKOFF = Duration.ofSeconds(7);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /// The jobs do not expire in a test of any date.
    private static final String RETENTION = "36500d";

    private KeptQueueDefaults() {}

    /// Uses the contract, so that no library chooses a dead topic.
    static void write(AdminSession session, int replicas) {
        var client = session.client();
        client.admin().createTopic(new NewTopic(FORGETFUL + ".dead", 1, replicas, Map.of()));
        for (var queue : QUEUES) {
            var configs = queue.equals(DRAINING) ? Map.of("retention.queue", queue) : Map.of("retention.ms", RETENTION);
            KeptData.create(client, queue, 1, replicas, configs);
            var request = CreateQueueRequest.newBuilder().setQueue(queue).setSettings(settings(queue));
            request.addTopicsBuilder().setTopic(queue);
            session.call(channel -> QueueServiceGrpc.newBlockingStub(channel).createQueue(request.build()));
            var queues = client.queues();
            queues.put(JOBS.stream().map(job -> ProducerRecord.of(queue, job)).toList());
            queues.settle(queues.take(queue, 1, TIMEOUT).getFirst(), JobResult.done());
        }
    }

    private static QueueSettings settings(String queue) {
        var settings = QueueSettings.newBuilder();
        switch (queue) {
            case COUNTING -> settings.setDeadTopic("");
            case PATIENT -> settings.getBackoffBuilder().setSeconds(BACKOFF.toSeconds());
            case FORGETFUL -> settings.setDeadTopic(FORGETFUL + ".dead");
            default -> {}
        }
        return settings.build();
    }

    /// Before the raise, each queue is as the release left it. One repeats its choice, as the upgrade guide says.
    static void check(WeirlogClient client) {
        for (var queue : QUEUES) {
            checkSettings(client, queue, queue.equals(FORGETFUL));
        }
        var none = io.weirlog.client.QueueSettings.builder().deadTopic("");
        client.queues().alter(COUNTING, Map.of(), Set.of(), none.build());
    }

    /// The raise changes dead topics with its caller's rights, so the right to alter the cluster is not enough.
    static void checkRightsOfRaise(WeirlogClient admin, List<String> addresses) {
        var access = admin.admin().access();
        var rule = AccessRule.allow("operator", AccessOperation.ALTER, ResourceType.CLUSTER, AccessRule.CLUSTER);
        access.alterRules(List.of(), List.of(rule), false);
        var token = access.createToken("operator", TIMEOUT, "");
        try (var operator =
                WeirlogClient.builder().bootstrap(addresses).token(token.text()).build()) {
            var refusal = assertThrows(
                            WeirlogException.class,
                            () -> operator.admin().upgradeCluster(OptionalInt.empty(), false, Map.of()))
                    .toString();
            assertTrue(refusal.contains("cannot get plain.dead: you may not write that topic"), refusal);
            assertTrue(refusal.contains("forgetful.dead cannot keep its letters"), refusal);
        }
        checkSettings(admin, PLAIN, false);
        access.alterRules(List.of(rule), List.of(), false);
    }

    /// After the raise, each queue hands out its waiting jobs, and keeps the letter of the last one unless it has
    /// chosen not to.
    static void goOn(WeirlogClient client) {
        var queues = client.queues();
        for (var queue : QUEUES) {
            boolean keepsLetters = !queue.equals(COUNTING);
            checkSettings(client, queue, keepsLetters);
            var topic = AdminServiceGrpc.newBlockingStub(client.channel())
                    .describeTopic(
                            DescribeTopicRequest.newBuilder().setName(queue).build());
            assertTrue(topic.getTopic().getMayBeHeld(), queue);
            var worked = new ArrayList<String>();
            await(() -> queue + " hands out more than " + worked, () -> {
                for (var job : queues.take(queue, 1, KeptData.POLL)) {
                    worked.add(job.text());
                    queues.settle(job, job.text().equals("last") ? JobResult.bury("too late") : JobResult.done());
                }
                return worked.contains("last");
            });
            assertEquals(JOBS.subList(1, JOBS.size()), worked);
            if (keepsLetters) {
                var dead = queue + ".dead";
                await(
                        dead + " has its letter",
                        () -> KeptData.committedValues(client, dead).equals(List.of("last")));
                assertEquals("-1", KeptDefaults.config(client, dead, "retention.ms"), dead);
            }
        }
        assertEquals(DRAINING, KeptDefaults.config(client, DRAINING, "retention.queue"));
    }

    private static void checkSettings(WeirlogClient client, String queue, boolean hasDeadTopic) {
        var dead = Optional.of(queue + ".dead").filter(_ -> hasDeadTopic);
        await(
                () -> queue + " has the dead topic " + dead + ": "
                        + client.queues().describe(queue),
                () -> client.queues().describe(queue).settings().deadTopic().equals(dead));
        var settings = client.queues().describe(queue).settings();
        assertEquals(queue.equals(PATIENT) ? 5 : 300, settings.maxAttempts(), queue);
        assertEquals(queue.equals(PATIENT) ? BACKOFF : Duration.ofSeconds(1), settings.backoff(), queue);
    }
}
