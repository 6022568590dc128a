package io.weirlog.cli.migrate;

import io.weirlog.client.PartitionRef;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.kafka.migrate.KafkaSource;
import io.weirlog.kafka.migrate.SourceException;
import io.weirlog.kafka.migrate.SourceGroup;
import io.weirlog.kafka.migrate.SourceRange;
import io.weirlog.kafka.migrate.SourceTopic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Moves topics from Kafka to Weirlog, in as many runs as it takes.
///
/// ```
/// a run          creates topics that are missing, closed to other writers
///                copies what was written since the last one, at the same offsets, and compares it
/// the last one   copies the rest, takes over the offsets of groups, and opens the topics
/// a later one    reports records that Kafka has received since, and moves groups that were missed
/// ```
/// All state is kept in Weirlog: the end offsets of the copies, how far they were compared, and each topic's [Proof].
public final class Migration {
    private static final int PARTITIONS_AT_ONCE = 8;

    private final KafkaSource source;
    private final WeirlogClient target;
    private final MigrationOptions options;
    private final ComparedOffsets marks;
    private final Copies copies;
    private Function<String, Optional<String>> obstacles = _ -> Optional.empty();
    private Optional<GuidCheck> guids = Optional.empty();

    public Migration(KafkaSource source, WeirlogClient target, MigrationOptions options) {
        this.source = source;
        this.target = target;
        this.options = options;
        this.marks = ComparedOffsets.read(target.groups());
        this.copies = new Copies(target.admin(), marks, options);
    }

    /// Keeps each topic closed for whose name the function returns a reason.
    void keepClosed(Function<String, Optional<String>> reasons) {
        obstacles = reasons;
    }

    /// Fails each topic with a record that needs a GUID of the source's registry.
    void checkGuids() {
        guids = Optional.of(new GuidCheck(target));
    }

    static MigrationFailed stopped() {
        return new MigrationFailed("interrupted: the next run resumes here");
    }

    /// Inspects both clusters, and returns a plan for each topic, sorted by name.
    public List<TopicPlan> plan() {
        var plans = new TreeMap<String, TopicPlan>();
        source.topics(options.topics()).forEach(topic -> plans.put(topic.name(), plan(topic)));
        for (var name : source.hiddenTopics(options.topics().and(topic -> !plans.containsKey(topic)))) {
            var unknown = new TopicPlan.Copy.Unknown(
                    "Kafka hides it from this user: grant READ and DESCRIBE_CONFIGS, or exclude it with --topic");
            plans.put(
                    name,
                    new TopicPlan(
                            new SourceTopic(name, "", 0, Map.of(), Map.of(), List.of(), Map.of()),
                            new TreeMap<>(),
                            unknown));
        }
        return List.copyOf(plans.values());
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
        new DiskForecast(source, target, copies, options)
                .check(topics.stream().filter(TopicMigration::goesOn).toList());
        var moved = inspectMoved(topics);
        var groups = groupMoves(topics, ranges);
        for (var group : groups(topics)) {
            groups.foresee(group);
            moved.forEach(topic -> topic.foresee(group));
        }
        topics.forEach(topic -> topic.then(() -> requireReady(topic, groups)));
        return topics.stream().map(TopicMigration::forecast).toList();
    }

    private List<MovedTopic> inspectMoved(List<TopicMigration> topics) {
        var moved = new ArrayList<MovedTopic>();
        topics.stream()
                .filter(TopicMigration::wasMoved)
                .forEach(topic -> topic.attempt(() -> {
                    var copy = target.admin().describeTopic(topic.plan().name());
                    if (copies.isOfAnother(topic.plan().topic(), copy)) {
                        throw new MigrationFailed(
                                "it was deleted and recreated in Kafka after the move: look for a forgotten"
                                        + " producer, or exclude it with --topic");
                    }
                    var one = new MovedTopic(source, target, options, topic, copy);
                    one.inspect(marks);
                    moved.add(one);
                }));
        return moved;
    }

    /// Returns Kafka's groups. A group that cannot be seen may read any topic, so it fails them all.
    private List<SourceGroup> groups(List<TopicMigration> all) {
        var topics =
                all.stream().filter(topic -> topic.goesOn() || topic.wasMoved()).toList();
        if (topics.isEmpty()) {
            return List.of();
        }
        try {
            var listing = source.groups();
            var hidden = listing.hidden().stream()
                    .filter(options.skippedGroups().negate())
                    .toList();
            if (listing.complete() && hidden.isEmpty()) {
                return listing.groups();
            }
            var right = "DESCRIBE on "
                    + (listing.complete()
                            ? "group " + hidden.getFirst()
                                    + (hidden.size() > 1 ? " and " + (hidden.size() - 1) + " more" : "")
                            : "the cluster");
            if (!options.skipsHiddenGroups()) {
                throw new MigrationFailed("its readers are unknown, because this user lacks " + right
                        + " in Kafka: grant it, or leave hidden groups behind with --skip-hidden-groups");
            }
            topics.forEach(topic -> topic.note("groups that are hidden without " + right + " are left behind"));
            return listing.groups();
        } catch (SourceException | MigrationFailed e) {
            topics.forEach(topic -> topic.failed(e));
            return List.of();
        }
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

    private void requireReady(TopicMigration topic, GroupMigration groups) throws MigrationFailed {
        var name = topic.plan().name();
        var unfinished = groups.unfinished(name).or(() -> obstacles.apply(name));
        if (unfinished.isPresent()) {
            throw new MigrationFailed("it stays closed: " + unfinished.get());
        }
    }

    /// Moves the topics. One that fails does not affect the others.
    public MigrationResult run(List<TopicPlan> plan, ProgressListener listener) throws InterruptedException {
        var topics = new ArrayList<>(plan.stream().map(TopicMigration::new).toList());
        List<MovedTopic> moved;
        var backlog = UploadBacklog.of(target.admin());
        try (var threads = Executors.newFixedThreadPool(
                PARTITIONS_AT_ONCE, Thread.ofVirtual().factory())) {
            for (var topic : topics) {
                topic.then(() -> {
                    copies.prepare(topic.plan(), topic::note);
                    topic.plan()
                            .ranges()
                            .keySet()
                            .forEach(partition -> topic.began(
                                    threads.submit(() -> move(topic.plan(), partition, listener, backlog))));
                });
            }
            for (var topic : topics) {
                topic.await();
                if (options.compares()) {
                    topic.then(() -> copies.proved(topic.plan().topic(), topic.ends(), topic::note));
                }
            }
            moved = inspectMoved(topics);
            if (options.finishes()) {
                for (var topic : moved) {
                    topic.checkEnds(threads, listener);
                }
            }
        }
        var groups =
                options.finishes() && !listener.isStopped() ? finish(topics, moved) : List.<MigrationResult.Group>of();
        if (options.finishes() && listener.isStopped()) {
            topics.stream().filter(TopicMigration::goesOn).forEach(topic -> topic.failed(stopped()));
        }
        return new MigrationResult(
                topics.stream()
                        .map(TopicMigration::outcome)
                        .sorted(Comparator.comparing(MigrationResult.Topic::name))
                        .toList(),
                groups);
    }

    private TopicMigration.Moved move(TopicPlan plan, int number, ProgressListener listener, UploadBacklog backlog)
            throws MigrationFailed, InterruptedException {
        if (listener.isStopped()) {
            throw stopped();
        }
        var partition = new PartitionRef(plan.name(), number);
        var range = Optional.ofNullable(plan.ranges().get(number)).orElseThrow();
        var before = plan.extent(number);
        var after = new PartitionCopy(source, target, plan.topic(), partition, listener, backlog).run(range, before);
        var compared = options.compares()
                ? new PartitionCheck(source, target, plan.topic(), partition, marks, listener).run(after)
                : 0;
        if (options.compares() && plan.wasCompacted()) {
            new MigratedKeys(source, plan.topic(), partition)
                    .check(target, Math.min(before.proved(), before.end()), after, listener);
        }
        if (guids.isPresent()) {
            guids.get().run(partition, plan.topic().id(), after, listener);
        }
        var copied = after.end() - Math.max(after.start(), before.end());
        return new TopicMigration.Moved(copied, compared, after.end());
    }

    /// Moves the groups, and opens the topics to writers in Weirlog. Adds those to `topics` that are newer than the
    /// plan.
    private List<MigrationResult.Group> finish(List<TopicMigration> topics, List<MovedTopic> moved) {
        var whole = new HashMap<String, SortedMap<Integer, SourceRange>>();
        topics.forEach(topic -> topic.then(() -> {
            var ranges = quietRanges(topic);
            // Another run may have opened the topic, whose groups must not be set back.
            var _ = copies.closedCopy(topic.plan().topic());
            whole.put(topic.plan().name(), ranges);
        }));
        var groups = groupMoves(topics, whole);
        var outcomes = new TreeMap<String, MigrationResult.Group>();
        for (var group : groups(topics)) {
            groups.take(group);
            int late = moved.stream().mapToInt(topic -> topic.take(group)).sum();
            if (late > 0) {
                outcomes.put(group.name(), new MigrationResult.Group(group.name(), late, Optional.empty()));
            }
        }
        topics.forEach(topic -> topic.then(() -> requireReady(topic, groups)));
        try {
            // A run may take hours, so the plan's configs and partitions can be outdated.
            var current = source.topics(options.topics()).stream()
                    .collect(Collectors.toMap(SourceTopic::name, topic -> topic));
            topics.forEach(topic ->
                    topic.then(() -> open(topic, current.get(topic.plan().name()), groups)));
            var planned = topics.stream().map(topic -> topic.plan().name()).collect(Collectors.toSet());
            var unknown = new TopicPlan.Copy.Unknown("it was created in Kafka during this run: run --finish again");
            current.values().stream()
                    .filter(topic -> !planned.contains(topic.name()))
                    .forEach(topic -> topics.add(new TopicMigration(new TopicPlan(topic, new TreeMap<>(), unknown))));
        } catch (SourceException e) {
            topics.stream().filter(TopicMigration::goesOn).forEach(topic -> topic.failed(e));
        }
        groups.mark(topics.stream()
                .map(TopicMigration::outcome)
                .filter(topic -> topic.state() != MigrationResult.State.OPEN)
                .map(MigrationResult.Topic::name)
                .collect(Collectors.toSet()));
        for (var outcome : groups.outcomes()) {
            outcomes.merge(
                    outcome.name(),
                    outcome,
                    (late, now) ->
                            new MigrationResult.Group(now.name(), late.partitions() + now.partitions(), now.problem()));
        }
        return List.copyOf(outcomes.values());
    }

    private void open(TopicMigration topic, @Nullable SourceTopic current, GroupMigration groups)
            throws MigrationFailed {
        var planned = topic.plan().topic();
        if (current == null
                || !current.id().equals(planned.id())
                || current.partitions() != planned.partitions()
                || current.isCompacted() != planned.isCompacted()) {
            throw new MigrationFailed("it has changed in Kafka during this run: run --finish again");
        }
        quietRanges(topic).forEach((partition, range) -> {
            long start = topic.plan().extent(partition).start();
            if (start > range.start()) {
                // Kafka's replicas expire records independently, so a new leader may begin earlier.
                topic.note("partition " + partition + " begins at " + range.start() + " in Kafka, but at " + start
                        + " in the copy");
            }
        });
        copies.open(current, topic.ends(), groups.readers(current.name()), topic::note);
        topic.opened();
    }

    /// Returns the final ranges of a topic. The last run must have copied everything.
    private SortedMap<Integer, SourceRange> quietRanges(TopicMigration topic) throws MigrationFailed {
        var ranges = source.ranges(topic.plan().topic());
        var ends = topic.ends();
        for (var now : ranges.entrySet()) {
            var range = now.getValue();
            if (range.stableEnd() < range.end()) {
                throw new MigrationFailed("partition " + now.getKey() + " has an open transaction in Kafka at offset "
                        + range.stableEnd() + ": end it, and run --finish again");
            }
            if (range.end() != ends.get(now.getKey())) {
                throw new MigrationFailed(
                        "it is still being written to in Kafka: stop its producers, and run --finish again");
            }
        }
        return ranges;
    }
}
