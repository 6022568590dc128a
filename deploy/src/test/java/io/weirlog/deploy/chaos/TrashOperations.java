package io.weirlog.deploy.chaos;

import static io.weirlog.deploy.chaos.Patience.ensure;
import static io.weirlog.deploy.chaos.Patience.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.DeletionOutcome;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.TrashRestore;
import io.weirlog.client.WeirlogClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.LongStream;

/// Gives a mistaken command, and undoes it from the trash without `accept_loss`.
///
/// Each record must then be in the topic or in a copy. A fault can split them in any way: a new leader may not know of
/// a deletion, and a restore leaves its entry while a broker is away.
final class TrashOperations {
    private static final int RECORDS = 40;
    private static final Duration RESTORE_TIMEOUT = Duration.ofSeconds(45);
    private static final Duration POLL = Duration.ofSeconds(10);

    private enum Mistake {
        DELETED_TOPIC,
        DELETED_RECORDS,
        LOWERED_RETENTION
    }

    private final Stage stage;
    private final WeirlogClient operator;
    private final Episode episode;
    private final Mistake mistake;
    private final OwnTopic topic;
    private final long deletedEnd;

    TrashOperations(Stage stage, Episode episode, SplittableRandom random) {
        this.stage = stage;
        this.operator = stage.operator();
        this.episode = episode;
        this.mistake = Mistake.values()[random.nextInt(Mistake.values().length)];
        this.topic = new OwnTopic(stage, "mistaken-" + random.nextInt(1_000_000));
        this.deletedEnd = 1L + random.nextInt(RECORDS);
    }

    void makeAndUndoMistake() throws Exception {
        episode.name(topic.name + " (" + mistake + ")");
        topic.create(Map.of("min.insync.replicas", "2"));
        topic.write(LongStream.range(0, RECORDS)
                .mapToObj(offset -> ProducerRecord.of(topic.name, value(offset)))
                .toList());
        makeMistake();
        until("all records are back", this::undo);
        var names = new TreeSet<String>();
        ensure("the topics are listed", () -> names.addAll(topics()));
        for (var name : names) {
            new OwnTopic(stage, name).delete();
        }
    }

    private String value(long offset) {
        return topic.name + "." + offset;
    }

    private void makeMistake() throws Exception {
        var admin = operator.admin();
        switch (mistake) {
            case DELETED_TOPIC -> topic.delete();
            case DELETED_RECORDS ->
                ensure("the records are deleted", () -> {
                    var outcomes = admin.deleteRecords(Map.of(topic.partition, deletedEnd));
                    if (outcomes.get(topic.partition) instanceof DeletionOutcome.Refused(var why)) {
                        throw why;
                    }
                });
            case LOWERED_RETENTION -> {
                ensure(
                        "the retention is lowered",
                        () -> admin.alterTopic(topic.name, Map.of("retention.ms", "30"), Set.of()));
                until("records have expired", () -> topic.offsetOf(StartAt.earliest()) > 0);
            }
        }
    }

    /// Returns true if nothing is left to restore. It looks first, because an attempt that failed may have succeeded.
    private boolean undo() throws IOException {
        var missing = new TreeSet<>(LongStream.range(0, RECORDS).boxed().toList());
        var isUnfinished = operator.trash().list(topic.name).getEntriesList().stream()
                .anyMatch(entry -> !entry.getRestoringAs().isEmpty());
        if (!isUnfinished) {
            for (var name : topics()) {
                compare(name, missing);
            }
            if (missing.isEmpty()) {
                return true;
            }
        }
        // A deletion that a fault has delayed could strike a topic with the old name.
        var restore = mistake == Mistake.DELETED_TOPIC
                ? TrashRestore.of(topic.name).as(topic.name + ".back")
                : TrashRestore.of(topic.name);
        var report = operator.trash().restore(restore, RESTORE_TIMEOUT, _ -> {});
        throw new IOException("the offsets %s were missing before a restore with the notes %s and the problems %s"
                .formatted(missing, report.notes(), report.problems()));
    }

    /// Returns the names of the topic and of its copies.
    private List<String> topics() {
        return operator.admin().listTopics().stream()
                .map(one -> one.name())
                .filter(name -> name.equals(topic.name) || name.startsWith(topic.name + "."))
                .toList();
    }

    /// Reads a topic, and removes the offsets of its records from `missing`.
    private void compare(String name, Set<Long> missing) throws IOException {
        // Retention runs once a minute, so a copy with the mistaken config would still have its records.
        assertTrue(
                name.equals(topic.name)
                        || operator.admin().describeTopic(name).configs().stream()
                                .noneMatch(config -> config.key().equals("retention.ms")
                                        && config.value().equals("30")),
                name + " has the mistaken retention");
        var read = new OwnTopic(stage, name);
        long next = read.offsetOf(StartAt.earliest());
        long end = read.offsetOf(StartAt.latest());
        assertTrue(end <= RECORDS, name + " ends at " + end);
        var options = ConsumerOptions.builder().partition(name, 0, StartAt.offset(next));
        try (var consumer = operator.consumer(options.build())) {
            while (next < end) {
                var records = consumer.poll(POLL);
                if (records.isEmpty()) {
                    throw new IOException(name + " does not serve offset " + next);
                }
                for (var record : records) {
                    assertEquals(value(record.offset()), record.valueText().orElse(""), "a record of " + name);
                    missing.remove(record.offset());
                    next = record.offset() + 1;
                }
            }
        }
    }
}
