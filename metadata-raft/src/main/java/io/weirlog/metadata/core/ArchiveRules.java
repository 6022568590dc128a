package io.weirlog.metadata.core;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Printable;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.access.ReservedTopics;
import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.image.TopicImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Decides the changes of the archive's metadata. A head moves only for the current leader epoch and version, so the
/// store needs no conditional writes.
final class ArchiveRules {
    private static final Pattern PREFIX = Pattern.compile("(?!\\.+$)[A-Za-z0-9_=~.-]{1,255}");

    private ArchiveRules() {}

    static Decision alter(MetadataState state, ArchiveRequest request) {
        return switch (request) {
            case ArchiveRequest.Claim(var prefix) -> claim(state, prefix);
            case ArchiveRequest.Adopt(var prefix) -> adopt(state, prefix);
            case ArchiveRequest.Move(var from, var to) ->
                PREFIX.matcher(to).matches() ? move(state, from, to) : illegalPrefix(to);
            case ArchiveRequest.TakeHeads(var changes) -> takeHeads(state, changes);
            case ArchiveRequest.Commit(var changes) ->
                Batch.decide(state, changes, "heads", MetadataLimits.HEADS_PER_COMMAND_MAX, ArchiveRules::commit);
            case ArchiveRequest.AdvanceStart advance -> advanceStart(state, advance);
            case ArchiveRequest.RestoreTopic restore -> RestoreRules.restore(state, restore);
            case ArchiveRequest.RecordRestore record -> RestoreRules.record(state, record);
            case ArchiveRequest.UndeleteTopic undelete -> RestoreRules.undelete(state, undelete);
            case ArchiveRequest.Forget(var upTo) -> done(state, new MetadataEvent.ArchivesForgotten(upTo));
        };
    }

    private static Decision claim(MetadataState state, String prefix) {
        if (!PREFIX.matcher(prefix).matches()) {
            return illegalPrefix(prefix);
        }
        return state.archives().prefix().isPresent()
                ? done(state)
                : done(state, new MetadataEvent.ArchivePrefixesChanged(prefix, List.of()));
    }

    private static Decision adopt(MetadataState state, String prefix) {
        var archives = state.archives();
        if (!PREFIX.matcher(prefix).matches()) {
            return illegalPrefix(prefix);
        }
        if (archives.prefix().isEmpty() || archives.prefix().get().equals(prefix)) {
            return invalid("only a cluster with an archive of its own can adopt that of another cluster");
        }
        if (archives.adopted().contains(prefix)) {
            return done(state);
        }
        if (archives.adopted().size() >= MetadataLimits.ADOPTED_PREFIXES_MAX) {
            return invalid("a cluster can adopt at most " + MetadataLimits.ADOPTED_PREFIXES_MAX + " archives");
        }
        var adopted =
                Stream.concat(archives.adopted().stream(), Stream.of(prefix)).toList();
        return done(
                state,
                new MetadataEvent.ArchivePrefixesChanged(archives.prefix().get(), adopted));
    }

    /// Switches the archive's folder. Adopted folders are dropped, because the other history still reads them.
    private static Decision move(MetadataState state, String from, String to) {
        var archives = state.archives();
        if (!archives.prefix().equals(Optional.of(from))
                || archives.sweptPrefixes().contains(to)) {
            return invalid("the cluster's folder has changed meanwhile, or the new one is in use");
        }
        var events = new ArrayList<MetadataEvent>(List.of(new MetadataEvent.ArchivePrefixesChanged(to, List.of())));
        var recovery = state.history().recovery();
        if (recovery.pausesWrites()) {
            events.add(new MetadataEvent.HistoryChanged(state.history().with(recovery.withHeadsTaken())));
        }
        return HistoryRules.done(state, events);
    }

    /// Adopts another history's archive heads. Each partition gets a new leader epoch, in which the leader aligns
    /// its log with the head (A5). The open recovery preserves the records that the leader discards (M6).
    private static Decision takeHeads(MetadataState state, List<ArchiveRequest.HeadChange> changes) {
        if (!state.history().recovery().pausesWrites() || changes.size() > MetadataLimits.HEADS_PER_COMMAND_MAX) {
            return invalid("only a recovery that pauses writes can take the heads of another history, and at most "
                    + MetadataLimits.HEADS_PER_COMMAND_MAX + " at a time");
        }
        var events = new ArrayList<MetadataEvent>();
        var seen = new HashSet<TopicPartition>();
        for (var change : changes) {
            var id = change.partition();
            var topic = state.topics()
                    .byId(id.topicId())
                    .filter(found -> configs(found).isTiered());
            var partition = topic.flatMap(found -> found.partition(id.partition()));
            if (partition.isEmpty()
                    || !seen.add(id)
                    || !replaces(change, topic.orElseThrow().archiveHead(id.partition()))) {
                return invalid("a partition's archive has changed meanwhile: repeat the command");
            }
            // Keep the current start offset: records may have been deleted meanwhile, without a new head version.
            var head = topic.orElseThrow()
                    .archiveHead(id.partition())
                    .filter(own -> own.contents().isPresent())
                    .map(own -> change.head().from(own.start()))
                    .orElse(change.head());
            events.add(new MetadataEvent.ArchiveHeadChanged(id, head.withVersion(state.index())));
            events.add(
                    new ReviewChange(state, topic.orElseThrow(), partition.get()).renewedAfter(change.leaderEpoch()));
        }
        return HistoryRules.done(state, events);
    }

    private static boolean replaces(ArchiveRequest.HeadChange change, Optional<ArchiveHead> current) {
        var head = change.head();
        return change.leaderEpoch().value() < RestoreRules.FIRST_EPOCH_MAX
                && isCurrentVersion(current, head)
                && current.filter(own -> own.end().isAfter(head.end())).isEmpty();
    }

    private static Decision commit(MetadataState state, ArchiveRequest.HeadChange change) {
        var id = change.partition();
        var topic =
                state.topics().byId(id.topicId()).filter(found -> configs(found).isArchived());
        if (topic.isEmpty() || !isCurrentEpoch(topic.get(), id.partition(), change.leaderEpoch())) {
            return stale();
        }
        var current = topic.get().archiveHead(id.partition());
        if (!isCurrentVersion(current, change.head())) {
            return stale();
        }
        var head = change.head().withVersion(state.index());
        if (current.isPresent() && configs(topic.get()).isTiered()) {
            if (head.end().isBefore(current.get().end())
                    || (head.contents().isPresent()
                            && !head.end().isAfter(current.get().start()))) {
                return invalid("the end of an archive cannot go back");
            }
            // Keep the current start offset, because records may have been deleted during the upload.
            head = head.from(current.get().start());
        }
        return done(state, new MetadataEvent.ArchiveHeadChanged(id, head));
    }

    private static boolean isCurrentEpoch(TopicImage topic, int partition, LeaderEpoch epoch) {
        return topic.partition(partition)
                .filter(found -> found.leaderEpoch().equals(epoch))
                .isPresent();
    }

    private static boolean isCurrentVersion(Optional<ArchiveHead> current, ArchiveHead next) {
        return current.map(ArchiveHead::version).orElse(ArchiveHead.NO_VERSION) == next.version();
    }

    /// Keeps the head's version while archived records remain. Otherwise frequent deletions would fail every upload.
    private static Decision advanceStart(MetadataState state, ArchiveRequest.AdvanceStart request) {
        var id = request.partition();
        var topic =
                state.topics().byId(id.topicId()).filter(found -> configs(found).isTiered());
        if (topic.isEmpty() || !isCurrentEpoch(topic.get(), id.partition(), request.leaderEpoch())) {
            return stale();
        }
        var start = request.start();
        var current = topic.get().archiveHead(id.partition());
        if (current.isPresent() && !start.isAfter(current.get().start())) {
            return done(state);
        }
        var lastEpoch = current.filter(head -> head.end().equals(start))
                .flatMap(ArchiveHead::lastEpoch)
                .or(request::epochBefore);
        var next = current.filter(head -> start.isBefore(head.end()))
                .map(head -> head.from(start))
                .orElseGet(() -> ArchiveHead.emptyAt(start, lastEpoch, state.index()));
        return done(state, new MetadataEvent.ArchiveHeadChanged(id, next));
    }

    /// Validates a change of a topic's configs. `before` is empty for a new topic.
    static void checkConfigs(
            MetadataState state,
            String topic,
            Map<String, String> before,
            Map<String, String> after,
            CommandProblems problems) {
        if (!state.has(Feature.ARCHIVE) || !problems.isEmpty()) {
            return;
        }
        var was = TopicConfigs.effective(before);
        var is = TopicConfigs.effective(after);
        if (is.isArchived() && state.archives().prefix().isEmpty()) {
            problems.addPassing(
                    RejectReason.INVALID_CONFIG,
                    "%s: the cluster has no archive; set archive.url on its brokers, and check that they reach it",
                    TopicConfigs.REMOTE_STORAGE_ENABLE);
        }
        var internal = state.has(Feature.SCHEMAS) ? ReservedTopics.ALL : ReservedTopics.AT_EVERY_LEVEL;
        if (is.isArchived() && internal.contains(topic)) {
            problems.add(
                    RejectReason.INVALID_CONFIG,
                    "%s: an internal topic cannot be archived",
                    TopicConfigs.REMOTE_STORAGE_ENABLE);
        }
        if (was.isArchived()
                && !was.isSwitchingOff()
                && !is.isArchived()
                && !is.booleanValue(TopicConfigs.REMOTE_LOG_DELETE_ON_DISABLE)) {
            problems.add(
                    RejectReason.INVALID_CONFIG,
                    "%s: switching it off deletes the topic's archived records; confirm that with %s=true",
                    TopicConfigs.REMOTE_STORAGE_ENABLE,
                    TopicConfigs.REMOTE_LOG_DELETE_ON_DISABLE);
        }
        if (was.isArchived() && is.isArchived() && was.isCompacted() != is.isCompacted()) {
            problems.add(
                    RejectReason.INVALID_CONFIG,
                    "%s: compact cannot be added or removed while %s=true",
                    TopicConfigs.CLEANUP_POLICY,
                    TopicConfigs.REMOTE_STORAGE_ENABLE);
        }
        if (is.isArchived() && Boolean.parseBoolean(after.get(LenientConfigs.COPY_DISABLE))) {
            problems.add(RejectReason.INVALID_CONFIG, "%s: uploads cannot be paused", LenientConfigs.COPY_DISABLE);
        }
        if (is.isTiered()) {
            checkLocalLimit(is, TopicConfigs.LOCAL_RETENTION_MS, TopicConfigs.RETENTION_MS, problems);
            checkLocalLimit(is, TopicConfigs.LOCAL_RETENTION_BYTES, TopicConfigs.RETENTION_BYTES, problems);
        }
    }

    private static void checkLocalLimit(
            EffectiveConfigs configs, String local, String total, CommandProblems problems) {
        if (configs.keepsMore(local, total)) {
            problems.add(
                    RejectReason.INVALID_CONFIG,
                    "%s: %s keeps more than %s=%s",
                    local,
                    configs.text(local),
                    total,
                    configs.text(total));
        }
    }

    private static EffectiveConfigs configs(TopicImage topic) {
        return TopicConfigs.effective(topic.configs());
    }

    static Decision done(MetadataState state, MetadataEvent... events) {
        return new Decision(List.of(events), new MetadataReply.Done(state.index()));
    }

    private static Decision stale() {
        return Decision.reject(RejectReason.STALE_ARCHIVE_HEAD, "the partition's leader or archive has changed");
    }

    private static Decision illegalPrefix(String prefix) {
        return invalid("\"" + Printable.text(prefix) + "\" is not the name of a cluster's folder");
    }

    static Decision invalid(String message) {
        return Decision.reject(RejectReason.INVALID_ARCHIVE, message);
    }
}
