package io.weirlog.cli.migrate;

import io.weirlog.client.PartitionRef;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.kafka.migrate.KafkaSource;
import io.weirlog.kafka.migrate.SourceException;
import io.weirlog.kafka.migrate.SourceRange;
import io.weirlog.kafka.migrate.SourceTopic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;

/// Moves topics from Kafka to Weirlog, in as many runs as it takes.
///
/// ```
/// a run          creates topics that are missing, closed to other writers
///                copies what was written since the last one, at the same offsets, and compares it
/// the last one   copies the rest, takes over the offsets of groups, and opens the topics
/// ```
/// All state is kept in Weirlog: the end offsets of the copies, and how far they were compared.
public final class Migration {
    private static final int PARTITIONS_AT_ONCE = 8;

    private final KafkaSource source;
    private final WeirlogClient target;
    private final MigrationOptions options;
    private final ComparedOffsets marks;
    private final Copies copies;

    public Migration(KafkaSource source, WeirlogClient target, MigrationOptions options) {
        this.source = source;
        this.target = target;
        this.options = options;
        this.marks = ComparedOffsets.read(target.groups());
        this.copies = new Copies(target.admin(), marks, options);
    }

    static MigrationFailed stopped() {
        return new MigrationFailed("interrupted: the next run resumes here");
    }

    /// Inspects both clusters, and returns a plan for each topic, sorted by name.
    public List<TopicPlan> plan() {
        return source.topics(options.topics()).stream().map(this::plan).toList();
    }

    private TopicPlan plan(SourceTopic topic) {
        try {
            return new TopicPlan(topic, source.ranges(topic), copies.find(topic));
        } catch (SourceException | WeirlogException e) {
            return new TopicPlan(topic, new TreeMap<>(), new TopicPlan.Copy.Unknown(String.valueOf(e.getMessage())));
        }
    }

    /// The number of offsets that a run is going to report to its listener.
    public long work(List<TopicPlan> plan) {
        return plan.stream()
                .mapToLong(topic -> topic.toCopy() + (options.compares() ? topic.toCompare() : 0))
                .sum();
    }

    /// Predicts the result of the whole migration, including `--finish`. Changes nothing.
    public List<DryRunResult> forecast(List<TopicPlan> plan) {
        var topics = plan.stream().map(TopicMigration::new).toList();
        var ranges = new HashMap<String, SortedMap<Integer, SourceRange>>();
        topics.forEach(topic -> topic.then(() -> {
            ranges.put(topic.plan().name(), topic.plan().ranges());
            copies.validate(topic.plan(), topic::note);
        }));
        var groups = groupMoves(topics, ranges);
        try {
            source.groups().forEach(groups::foresee);
            topics.forEach(topic -> topic.then(() -> requireGroups(topic, groups)));
        } catch (SourceException e) {
            topics.forEach(topic -> topic.note("--finish would fail now: " + e.getMessage()));
        }
        return topics.stream().map(TopicMigration::forecast).toList();
    }

    private GroupMigration groupMoves(
            List<TopicMigration> topics, Map<String, SortedMap<Integer, SourceRange>> ranges) {
        var byName =
                topics.stream().collect(Collectors.toMap(topic -> topic.plan().name(), topic -> topic));
        return new GroupMigration(
                target,
                options,
                ranges,
                (topic, note) -> Objects.requireNonNull(byName.get(topic)).note(note));
    }

    private static void requireGroups(TopicMigration topic, GroupMigration groups) throws MigrationFailed {
        var unfinished = groups.unfinished(topic.plan().name());
        if (unfinished.isPresent()) {
            throw new MigrationFailed("it stays closed: " + unfinished.get());
        }
    }

    /// Moves the topics. One that fails does not affect the others.
    public MigrationResult run(List<TopicPlan> plan, ProgressListener listener) throws InterruptedException {
        var topics = plan.stream().map(TopicMigration::new).toList();
        try (var threads = Executors.newFixedThreadPool(
                PARTITIONS_AT_ONCE, Thread.ofVirtual().factory())) {
            for (var topic : topics) {
                topic.then(() -> {
                    copies.prepare(topic.plan(), topic::note);
                    topic.plan()
                            .ranges()
                            .keySet()
                            .forEach(partition ->
                                    topic.began(threads.submit(() -> move(topic.plan(), partition, listener))));
                });
            }
            for (var topic : topics) {
                topic.await();
            }
        }
        var groups = options.finishes() && !listener.isStopped() ? finish(topics) : List.<MigrationResult.Group>of();
        return new MigrationResult(topics.stream().map(TopicMigration::outcome).toList(), groups);
    }

    private TopicMigration.Moved move(TopicPlan plan, int number, ProgressListener listener)
            throws MigrationFailed, InterruptedException {
        if (listener.isStopped()) {
            throw stopped();
        }
        var partition = new PartitionRef(plan.name(), number);
        var range = Optional.ofNullable(plan.ranges().get(number)).orElseThrow();
        var before = plan.extent(number);
        var after = new PartitionCopy(source, target, plan.topic(), partition, listener).run(range, before);
        var compared = options.compares()
                ? new PartitionCheck(source, target, plan.topic(), partition, marks, listener).run(after)
                : 0;
        var copied = after.end() - Math.max(after.start(), before.end());
        return new TopicMigration.Moved(number, copied, compared, after.end());
    }

    /// Moves the groups, and opens the topics to writers in Weirlog.
    private List<MigrationResult.Group> finish(List<TopicMigration> topics) {
        var whole = new HashMap<String, SortedMap<Integer, SourceRange>>();
        topics.forEach(topic -> topic.then(() -> whole.put(topic.plan().name(), quietRanges(topic))));
        if (whole.isEmpty()) {
            return List.of();
        }
        var groups = groupMoves(topics, whole);
        source.groups().forEach(groups::take);
        topics.forEach(topic -> topic.then(() -> {
            requireGroups(topic, groups);
            copies.open(topic.plan().name());
            topic.opened();
        }));
        groups.mark(topics.stream()
                .map(TopicMigration::outcome)
                .filter(topic -> topic.state() != MigrationResult.State.OPEN)
                .map(MigrationResult.Topic::name)
                .collect(Collectors.toSet()));
        return groups.outcomes();
    }

    /// Returns the final ranges of a topic. The last run must have copied everything.
    private SortedMap<Integer, SourceRange> quietRanges(TopicMigration topic) throws MigrationFailed {
        var ranges = source.ranges(topic.plan().topic());
        for (var now : ranges.entrySet()) {
            var range = now.getValue();
            if (range.stableEnd() < range.end()) {
                throw new MigrationFailed("partition " + now.getKey() + " has an open transaction in Kafka at offset "
                        + range.stableEnd() + ": end it, and run --finish again");
            }
            if (range.end() != topic.end(now.getKey())) {
                throw new MigrationFailed(
                        "it is still being written to in Kafka: stop its producers, and run --finish again");
            }
        }
        return ranges;
    }
}
