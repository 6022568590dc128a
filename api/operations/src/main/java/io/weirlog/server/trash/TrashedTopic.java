package io.weirlog.server.trash;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.HeldRange;
import io.weirlog.internal.v1.Holding;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.ReservedTopics;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.metadata.core.SafeDefaults;
import io.weirlog.metadata.core.SwitchOffRules;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.core.TrashRules;
import io.weirlog.metadata.image.DeletedArchive;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.metadata.image.TrashEntry;
import io.weirlog.replication.trash.TrashPolicy;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.v1.TrashKind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A deleted topic, or a live one with its deleted records. It decides the name and the configs of a restore. Pure.
///
/// @param partitions indexed by partition number
/// @param archives earlier images of the topic, whose archived objects supply the records that no broker has
public record TrashedTopic(
        MetadataImage image,
        TopicImage topic,
        Holdings holdings,
        List<TrashedPartition> partitions,
        List<TopicImage> archives) {
    private static final String SUFFIX = ".restored";

    public static TrashedTopic of(MetadataImage image, TopicImage topic, Holdings holdings) {
        var partitions = new ArrayList<>(ownPartitions(image, topic, holdings));
        if (partitions.stream().anyMatch(one -> one.losesFrom(0))) {
            for (var id : image.trash().deletedCopies().getOrDefault(topic.id(), List.of())) {
                var copy = ownPartitions(image, image.trash().deletedTopic(id).orElseThrow(), holdings);
                for (int number = 0; number < Math.min(copy.size(), partitions.size()); number++) {
                    partitions.set(number, partitions.get(number).completedBy(id, copy.get(number)));
                }
            }
        }
        return new TrashedTopic(image, topic, holdings, partitions, List.of());
    }

    public TrashedTopic withPartitions(List<TrashedPartition> changed) {
        return new TrashedTopic(image, topic, holdings, changed, archives);
    }

    /// Adds the archive that a deleted topic has left.
    TrashedTopic withLastArchive() {
        return isDeleted() ? archived().map(this::withArchive).orElseGet(this::withoutArchive) : this;
    }

    /// The archive's table may have dropped the topic. Then any record before a broker's first may be lost.
    private TrashedTopic withoutArchive() {
        return TopicConfigs.effective(topic.configs()).isTiered()
                ? withPartitions(IntStream.range(0, partitions.size())
                        .mapToObj(number -> partitions.get(number).lostFrom(erasedBefore(number)))
                        .toList())
                : this;
    }

    /// Returns the topic with the heads that it has now, or had at its deletion.
    public Optional<TopicImage> archived() {
        if (!TopicConfigs.effective(topic.configs()).isArchived()) {
            return Optional.empty();
        }
        return image.topic(topic.id())
                .or(() -> image.state().archives().deleted().stream()
                        .map(DeletedArchive::topic)
                        .filter(one -> one.id().equals(topic.id()))
                        .findFirst());
    }

    /// Adds the records of an earlier image's heads, unless they are erased or a live topic still has them. The backup
    /// of a compacted topic only fills holes, because it may have older values of keys whose tombstones are gone.
    public TrashedTopic withArchive(TopicImage earlier) {
        boolean isCompacted = TopicConfigs.effective(earlier.configs()).isCompacted();
        var completed = new ArrayList<>(partitions);
        earlier.archive().heads().forEach((number, head) -> {
            var own = partitions.get(number);
            long from = Math.max(head.start().value(), isCompacted ? own.start() : erasedBefore(number));
            long limit = isCompacted ? own.end() : isDeleted() ? Long.MAX_VALUE : archiveStart(topic, number);
            completed.set(
                    number, own.completedBy(head, from, Math.min(head.end().value(), limit)));
        });
        var all = Stream.concat(archives.stream(), Stream.of(earlier)).toList();
        return new TrashedTopic(image, topic, holdings, completed, all);
    }

    /// Whether a checkpoint may name deleted records that the trash lacks, and that nobody has erased.
    public boolean mayHaveEarlierArchives() {
        var tiered =
                archived().filter(one -> TopicConfigs.effective(one.configs()).isTiered());
        return tiered.isPresent()
                && IntStream.range(0, partitions.size())
                        .anyMatch(number -> !partitions
                                .get(number)
                                .lacking(erasedBefore(number), archiveStart(tiered.get(), number))
                                .isEmpty());
    }

    private static long archiveStart(TopicImage archived, int partition) {
        return archived.archiveHead(partition).map(head -> head.start().value()).orElse(0L);
    }

    private long erasedBefore(int partition) {
        return image.trash()
                .erasedBefore(new TopicPartition(topic.id(), partition))
                .value();
    }

    /// Returns the offset before which a deleted topic had lost its records while it existed. Ordinary retention does
    /// not count: each replica applies it at its own time, so one of them often has a few more records.
    public long startAtDeletion(int partition) {
        // The survey may have left out routine deletions.
        boolean hasRoutine = topic.configs().containsKey(TopicConfigs.MIRROR)
                || !TopicConfigs.effective(topic.configs())
                        .text(TopicConfigs.RETENTION_QUEUE)
                        .isEmpty();
        return archived()
                .filter(one -> TopicConfigs.effective(one.configs()).isTiered())
                .flatMap(one -> one.archiveHead(partition))
                .map(head -> head.start().value())
                .orElseGet(() -> holdings.of(new TopicPartition(topic.id(), partition)).values().stream()
                        .filter(one -> hasRoutine || hadLostRecords(one))
                        .mapToLong(one -> one.getLog().getLogStartOffset())
                        .reduce(0, Math::max));
    }

    /// Whether a deleted replica had already given records to the trash.
    private static boolean hadLostRecords(Holding replica) {
        return replica.getEvictedCount() > 0
                || replica.getRangesList().stream()
                        .anyMatch(range ->
                                range.getStartOffset() < replica.getLog().getLogStartOffset());
    }

    /// Returns the log start after the deletion that took the record at `start`, or 0 if it is unknown. No reader can
    /// have skipped from that record to a lower offset.
    ///
    /// Any replica may have been the leader, so each must still know that deletion by itself. The trash does not
    /// see how the start of an archive moves.
    public long firstDeletionEnd(int partition, long start) {
        if (archived().isPresent() || !holdings.absent().isEmpty()) {
            return 0;
        }
        var held = holdings.of(new TopicPartition(topic.id(), partition));
        return Stream.concat(topic.partitions().get(partition).replicas().stream(), held.keySet().stream())
                .mapToLong(broker -> held.getOrDefault(broker, Holding.getDefaultInstance()).getRangesList().stream()
                        .filter(range -> range.getStartOffset() <= start && start < range.getEndOffset())
                        .filter(this::isOneDeletion)
                        .mapToLong(HeldRange::getEndOffset)
                        .findFirst()
                        .orElse(0))
                .min()
                .orElse(0);
    }

    /// A range expires later if it has taken further deletions, or if its broker has restarted and cannot tell.
    private boolean isOneDeletion(HeldRange range) {
        return range.getExpiresMillis() - range.getEnteredMillis()
                == image.trash().keepMillis();
    }

    private static List<TrashedPartition> ownPartitions(MetadataImage image, TopicImage topic, Holdings holdings) {
        boolean isDeleted = image.topic(topic.id()).isEmpty();
        return topic.partitions().stream()
                .map(partition -> {
                    var id = new TopicPartition(topic.id(), partition.partition());
                    long erasedBefore = image.trash().erasedBefore(id).value();
                    return TrashedPartition.of(partition, isDeleted, erasedBefore, holdings.of(id), holdings.absent());
                })
                .toList();
    }

    /// Returns the live and the deleted topics that may have a trash, by name and then newest first. The deleted copy
    /// of an unfinished restore comes last, so that its name still means the whole topic.
    ///
    /// @param selector an id, a name, or empty for all
    public static List<TopicImage> candidates(MetadataImage image, String selector) {
        var deleted = image.trash().deleted().values().stream()
                .flatMap(entry -> entry.deletion().stream())
                .sorted(Comparator.comparingLong(deletion -> -deletion.stamp().index()))
                .map(TrashEntry.Deletion::topic);
        var live = selector.isEmpty() ? image.topics().stream() : image.topic(selector).stream();
        return byId(image, selector)
                .map(Stream::of)
                .orElseGet(() -> Stream.concat(live, deleted)
                        .filter(topic -> selector.isEmpty() || topic.name().equals(selector)))
                .filter(topic -> !ReservedTopics.contains(topic.name()))
                .sorted(Comparator.comparing(TopicImage::name).thenComparing(TrashedTopic::mayBeUnfinishedCopy))
                .toList();
    }

    /// The table forgets a restore when its copy is deleted.
    private static boolean mayBeUnfinishedCopy(TopicImage topic) {
        return RestoredTopics.isFromTrash(topic.id()) && RestoredTopics.isImporting(topic);
    }

    /// Returns the name whose rights a request for this id or name needs.
    public static String nameOf(MetadataImage image, String selector) {
        return byId(image, selector).map(TopicImage::name).orElse(selector);
    }

    private static Optional<TopicImage> byId(MetadataImage image, String text) {
        if (!text.matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}")) {
            return Optional.empty();
        }
        var id = TopicId.parse(text);
        return image.topic(id).or(() -> image.trash().deletedTopic(id));
    }

    /// Returns the entry that a restore takes: one that it has begun, or else the first.
    public static Optional<TrashedTopic> choose(List<TrashedTopic> entries) {
        return entries.stream().min(Comparator.comparing(entry -> entry.target().isEmpty()));
    }

    public boolean isDeleted() {
        return image.topic(topic.id()).isEmpty();
    }

    /// Whether there is anything to list or restore.
    public boolean isEntry() {
        return isDeleted() || target().isPresent() || partitions.stream().anyMatch(one -> one.offsets() > 0);
    }

    /// Returns the topic that an unfinished restore has created.
    public Optional<TopicImage> target() {
        return entry().flatMap(TrashEntry::restore).flatMap(restore -> image.topic(restore.target()));
    }

    /// Returns the source, if this is the deleted copy of an unfinished restore that can still be repeated.
    Optional<TopicId> copyOf() {
        return entry().flatMap(TrashEntry::deletion)
                .flatMap(TrashEntry.Deletion::copyOf)
                .filter(id ->
                        image.topic(id).or(() -> image.trash().deletedTopic(id)).isPresent());
    }

    /// Returns whether an unfinished restore may have given up records.
    public boolean copyLacksRecords() {
        return entry().flatMap(TrashEntry::restore)
                .filter(TrashEntry.Restore::lacksRecords)
                .isPresent();
    }

    private Optional<TrashEntry> entry() {
        return image.trash().entry(topic.id());
    }

    /// Returns the brokers with replicas that did not answer.
    public List<BrokerId> absentReplicas() {
        return topic.partitions().stream()
                .flatMap(partition -> partition.replicas().stream())
                .filter(holdings.absent()::contains)
                .distinct()
                .sorted()
                .toList();
    }

    /// Returns the partitions of a live topic that may have deleted records after all those that are held. Only an
    /// absent broker can have them.
    ///
    /// @param logStarts the log starts of the partitions whose leaders have answered
    public List<Integer> mayHaveLater(Map<Integer, Long> logStarts) {
        return IntStream.range(0, partitions.size())
                .filter(number -> logStarts.getOrDefault(number, Long.MAX_VALUE)
                        > Math.max(erasedBefore(number), partitions.get(number).end()))
                .boxed()
                .toList();
    }

    /// Returns what all brokers hold of the topic.
    public List<Holding> held() {
        return topic.partitions().stream()
                .flatMap(one -> holdings.of(new TopicPartition(topic.id(), one.partition())).values().stream())
                .toList();
    }

    private Stream<HeldRange> ranges() {
        return held().stream().flatMap(holding -> holding.getRangesList().stream());
    }

    /// The active controller stamps a deletion within a second.
    private Optional<Long> deletionMillis() {
        return entry().flatMap(TrashEntry::deletion)
                .map(one -> one.stamp().millis().orElse(holdings.nowMillis()));
    }

    public SortedMap<String, String> formerConfigs() {
        return TrashRules.formerConfigs(image.trash(), topic);
    }

    /// Returns the old name if it is free, and otherwise the first free one of `NAME.restored`, `NAME.restored-2`, ….
    public String freeName() {
        var name = topic.name();
        for (int number = 1; image.topic(name).isPresent(); number++) {
            var suffix = number == 1 ? SUFFIX : SUFFIX + "-" + number;
            int room = MetadataLimits.TOPIC_NAME_CHARS_MAX - suffix.length();
            name = topic.name().substring(0, Math.min(room, topic.name().length())) + suffix;
        }
        return name;
    }

    /// Returns the configs of a restore's topic: the former ones, unless those would delete the records again.
    ///
    /// @param requested replace all others
    public SortedMap<String, String> configs(String name, Map<String, String> requested, Consumer<String> notes) {
        var configs = SafeDefaults.unmarked(SwitchOffRules.cancelled(topic));
        configs.putAll(formerConfigs());
        configs.putAll(requested);
        configs.remove(TopicConfigs.MIRROR);
        var queue = TopicConfigs.effective(configs).text(TopicConfigs.RETENTION_QUEUE);
        boolean losesQueue =
                !name.equals(topic.name()) && !queue.isEmpty() && !requested.containsKey(TopicConfigs.RETENTION_QUEUE);
        if (!name.equals(topic.name())) {
            configs.remove(TopicConfigs.MIGRATION);
        }
        if (losesQueue) {
            configs.put(TopicConfigs.RETENTION_QUEUE, "");
        }
        var effective = TopicConfigs.effective(configs);
        boolean hasLimits = effective.list(TopicConfigs.CLEANUP_POLICY).contains("delete")
                && effective.text(TopicConfigs.RETENTION_QUEUE).isEmpty();
        for (var limit : List.of(TopicConfigs.RETENTION_MS, TopicConfigs.RETENTION_BYTES)) {
            var value = effective.limit(limit);
            if (hasLimits
                    && value.isPresent()
                    && !requested.containsKey(limit)
                    && (losesQueue || exceeds(limit, value.getAsLong()))) {
                configs.put(limit, "-1");
                notes.accept("topic %s gets %s=-1, because %s would delete restored records"
                        .formatted(name, limit, value.getAsLong()));
            }
        }
        if (TopicConfigs.effective(topic.configs()).wasCompacted() && !effective.isCompacted()) {
            configs.put(TopicConfigs.ONCE_COMPACTED, "true");
        }
        if (requested.containsKey(TopicConfigs.COMPRESSION_TYPE)) {
            configs.put(TopicConfigs.LEADERS_COMPRESS, "true");
        }
        configs.put(TopicConfigs.IMPORTING, "true");
        return configs;
    }

    /// Returns the values with which a restore's topic is created, where they differ from its `configs`. It gets
    /// those by a change before its first record. So the trash remembers the values, and keeps what the change
    /// deletes, as it would in the source or after a change by hand.
    public SortedMap<String, String> initialConfigs(String name, Map<String, String> configs) {
        var is = TopicConfigs.effective(configs);
        var unrequested = configs(name, Map.of(), _ -> {});
        var was = TopicConfigs.effective(unrequested);
        var initial = new TreeMap<String, String>();
        for (var limit : List.of(TopicConfigs.RETENTION_MS, TopicConfigs.RETENTION_BYTES)) {
            if (was.limit(limit).orElse(Long.MAX_VALUE) > is.limit(limit).orElse(Long.MAX_VALUE)) {
                initial.put(limit, was.text(limit));
            }
        }
        var replaced = TrashRules.replacedConfigs(image.trash(), topic);
        var queue = TopicConfigs.RETENTION_QUEUE;
        if (!is.text(queue).isEmpty()) {
            initial.put(queue, replaced.getOrDefault(queue, was.text(queue)));
        }
        var policy = TopicConfigs.CLEANUP_POLICY;
        initial.put(policy, is.isCompacted() ? replaced.getOrDefault(policy, was.text(policy)) : was.text(policy));
        // An archived topic can neither begin nor end its compaction.
        if (is.isArchived() && TopicConfigs.effective(initial).isCompacted() != is.isCompacted()) {
            initial.remove(policy);
        }
        initial.entrySet().removeIf(one -> one.getValue().equals(is.text(one.getKey())));
        return initial;
    }

    /// Restored records count as written anew, so only a tiny age limit deletes them before anybody can read them.
    /// A busy topic always has a little more than its size limit, so only the part before its log start counts.
    private boolean exceeds(String limit, long value) {
        if (limit.equals(TopicConfigs.RETENTION_MS)) {
            return value < TrashPolicy.ORDINARY_MILLIS_MIN;
        }
        boolean hadLostRecords = !isDeleted()
                || archives.size() > 1
                || !formerConfigs().isEmpty()
                || held().stream().anyMatch(TrashedTopic::hadLostRecords);
        return hadLostRecords && partitions.stream().anyMatch(one -> one.bytesFrom(0) > value);
    }

    /// The records that an unfinished restore has copied need not be in the trash.
    private boolean isComplete() {
        return IntStream.range(0, partitions.size())
                .noneMatch(number -> partitions
                        .get(number)
                        .losesFrom(holdings.of(new TopicPartition(topic.id(), number)).values().stream()
                                .mapToLong(Holding::getCopiedEndOffset)
                                .reduce(0, Math::max)));
    }

    /// Returns the entry as `ListTrash` shows it.
    public io.weirlog.v1.TrashEntry describe(boolean showsConfigs) {
        var gaps = TopicConfigs.gaps(topic.configs());
        var entry = io.weirlog.v1.TrashEntry.newBuilder()
                .setTopic(topic.name())
                .setId(topic.id().toString())
                .setKind(isDeleted() ? TrashKind.TRASH_KIND_TOPIC : TrashKind.TRASH_KIND_RECORDS)
                .setPartitions(partitions.size())
                .setRecords(IntStream.range(0, partitions.size())
                        .mapToLong(number -> partitions.get(number).offsets(gaps.of(number)))
                        .sum())
                .setSizeBytes(
                        partitions.stream().mapToLong(one -> one.bytesFrom(0)).sum())
                .setDiskBytes(ranges().mapToLong(HeldRange::getSizeBytes).sum())
                .setComplete(isComplete())
                .addAllAbsentBrokers(
                        absentReplicas().stream().map(BrokerId::value).toList())
                .setRestoringAs(target().map(TopicImage::name).orElse(""))
                .putAllFormerConfigs(showsConfigs ? formerConfigs() : Map.of());
        var since = deletionMillis()
                .or(() -> ranges().map(HeldRange::getEnteredMillis).min(Long::compare));
        var until = isDeleted()
                ? since.map(millis -> millis + image.trash().keepMillis())
                : ranges().map(HeldRange::getExpiresMillis).min(Long::compare);
        since.map(ProtoTimes::timestamp).ifPresent(entry::setSince);
        until.map(ProtoTimes::timestamp).ifPresent(entry::setUntil);
        return entry.build();
    }
}
