package io.weirlog.deploy.chaos;

import static io.weirlog.deploy.chaos.Patience.ensure;
import static io.weirlog.deploy.chaos.Patience.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.Admin;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.Producer;
import io.weirlog.client.ProducerOptions;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.BrokerId;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.ErrorReason;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;

/// A topic with one partition, which a single fault or operation uses. Its calls are repeated through outages.
final class OwnTopic {
    /// A call that takes longer may have lost an answer, and with it a warning.
    private static final Duration FIRST_ATTEMPT = Duration.ofSeconds(2);

    final String name;
    final PartitionRef partition;

    private final Stage stage;
    private final Admin admin;

    OwnTopic(Stage stage, String name) {
        this.stage = stage;
        this.admin = stage.operator().admin();
        this.name = name;
        this.partition = new PartitionRef(name, 0);
    }

    /// Retention is off, so that a clock step excuses no loss. So is the archive, which could hide one, unless the
    /// configs ask for it.
    void create(Map<String, String> configs) throws Exception {
        var wanted = new NewTopic(name, 1, Stage.CONTROLLERS, configs)
                .withConfig("retention.ms", "-1")
                .withConfig("remote.storage.enable", configs.getOrDefault("remote.storage.enable", "false"));
        ensure("the topic exists", () -> admin.createTopic(wanted), ErrorReason.ERROR_REASON_TOPIC_EXISTS);
    }

    int awaitLeader() throws Exception {
        var leader = new int[1];
        until("the topic has a leader", () -> {
            var found = admin.describeTopic(name).partitions().getFirst().leader();
            found.ifPresent(one -> leader[0] = one.broker().value());
            return found.isPresent();
        });
        return leader[0];
    }

    void write(List<ProducerRecord> records) throws Exception {
        var patient = ProducerOptions.builder().maxBlock(Patience.MAX).deliveryTimeout(Patience.MAX);
        try (var producer = stage.patientOperator().producer(patient.build())) {
            for (var record : records) {
                writeOnce(producer, record);
            }
        }
    }

    /// Repeats a write only if it was refused, as by a leader whose clock is behind.
    private static void writeOnce(Producer producer, ProducerRecord record) throws Exception {
        until("the record is written", () -> {
            try {
                producer.send(record).join();
                return true;
            } catch (CompletionException e) {
                if (e.getCause() instanceof WeirlogException cause
                        && cause.outcome().equals(Optional.of(AppendOutcome.APPEND_OUTCOME_NOT_APPENDED))) {
                    throw e;
                }
                throw new IllegalStateException("a write has an unknown outcome: " + e.getCause(), e);
            }
        });
    }

    /// Leaves the topic with one replica, on this node.
    void moveTo(int id) throws Exception {
        var target = List.of(new BrokerId(id));
        until("the topic is only on node " + id, () -> {
            if (admin.describeTopic(name).partitions().getFirst().replicas().equals(target)) {
                return true;
            }
            var refusal = stage.operator()
                    .reassignments()
                    .start(Map.of(partition, target))
                    .get(partition);
            if (refusal != null) {
                throw refusal;
            }
            return false;
        });
    }

    long offsetOf(StartAt position) {
        return admin.listOffsets(List.of(partition), position)
                .getFirst()
                .offset()
                .orElseThrow();
    }

    /// Fails as soon as a leader names another start or end.
    void assertHolds(long records, String when) throws Exception {
        ensure("the topic has a leader " + when, () -> {
            assertEquals(0, offsetOf(StartAt.earliest()), "the first offset " + when);
            assertEquals(records, offsetOf(StartAt.latest()), "the end offset " + when);
        });
    }

    /// The disks keep everything by default, so the topic must lose nothing.
    void switchArchiveOff() throws Exception {
        long records = awaitEnd();
        var off = Map.of("remote.storage.enable", "false", "remote.log.delete.on.disable", "true");
        ensure("the archive is switched off", () -> admin.alterTopic(name, off, Set.of()));
        until(
                "the archive has ended",
                () -> admin.describeArchive(Optional.empty()).getTopicsList().stream()
                        .noneMatch(topic -> topic.getTopic().equals(name)));
        assertHolds(records, "after the archive was switched off");
    }

    private long awaitEnd() throws Exception {
        var end = new long[1];
        ensure("the topic has a leader", () -> end[0] = offsetOf(StartAt.latest()));
        return end[0];
    }

    /// Returns true if the deletion has certainly given no warning that the archive lacks records.
    boolean delete() throws Exception {
        var unwarned = new AtomicBoolean();
        ensure(
                "the topic is deleted",
                () -> {
                    long startNanos = System.nanoTime();
                    var warning = admin.deleteTopicWithWarning(name);
                    unwarned.set(warning.isEmpty() && System.nanoTime() - startNanos < FIRST_ATTEMPT.toNanos());
                },
                ErrorReason.ERROR_REASON_UNKNOWN_TOPIC);
        return unwarned.get();
    }
}
