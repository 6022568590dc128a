package io.weirlog.metadata.core;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.access.ReservedTopics;
import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.command.TopicRef;
import io.weirlog.metadata.command.TrashRequest;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.Savepoint;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.metadata.image.SiteImage.Role;
import io.weirlog.metadata.image.TopicImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Cuts one topic back, or the whole cluster at the end of a rehearsal (ADR 180).
///
/// | Step | Effect |
/// |---|---|
/// | STANDBY becomes REHEARSING | Each partition begins a leader epoch, in which no replica removes a record. |
/// | `Save` | Each topic, also an internal one, gets a [Savepoint]. Only now do brokers serve the rehearsal. |
/// | REHEARSING becomes STANDBY | Each topic returns to its savepoint, and the younger topics are deleted. |
/// | REHEARSING becomes DEMOTED | Only the configs return. A recovery must have followed the savepoint. |
final class CutRules {
    private CutRules() {}

    static Decision cut(MetadataState state, HistoryRequest.Cut cut) {
        var topic = state.topics().byName(cut.topic()).orElse(null);
        if (topic == null) {
            return TopicRules.notFound(new TopicRef.ByName(cut.topic()));
        }
        return TopicRules.mirrorMismatch(topic, Optional.of(cut.ifMirror()))
                .or(() -> refusalOfCut(state, topic, cut.ends()))
                .orElseGet(() -> done(state, cuts(state, topic, cut.ends(), List.of())));
    }

    private static Optional<Decision> refusalOfCut(MetadataState state, TopicImage topic, List<Long> ends) {
        var configs = TopicConfigs.effective(topic.configs());
        if (!configs.booleanValue(TopicConfigs.IMPORTING) || TopicConfigs.isImporting(topic.configs())) {
            return Optional.of(Decision.reject(
                    RejectReason.MIRROR_MISMATCH,
                    "no mirror has closed topic '" + topic.name() + "', so it is not cut"));
        }
        if (!fits(topic, ends)) {
            return Optional.of(Decision.reject(
                    RejectReason.INVALID_PARTITIONS,
                    "a cut of topic '%s' needs an offset of 0 or more for each of its %s partitions"
                            .formatted(topic.name(), topic.partitions().size())));
        }
        if (state.history().recovery().open()) {
            return Optional.of(HistoryRules.invalid("nothing is cut until the cluster's recovery has ended"));
        }
        boolean isArchived = topic.archive().heads().entrySet().stream()
                .anyMatch(head -> head.getValue().end().value() > ends.get(head.getKey()));
        if (isArchived || configs.wasCompacted()) {
            var cause = isArchived
                    ? "its archive has some of those records"
                    : "compaction may have removed earlier records in favour of those";
            return Optional.of(Decision.reject(
                    RejectReason.WOULD_LOSE_RECORDS,
                    "the last records of topic '" + topic.name() + "' cannot be cut: " + cause));
        }
        return Optional.empty();
    }

    /// @param ends indexed by partition number
    /// @param keptEpochs likewise, or empty if only the offsets count
    private static List<MetadataEvent> cuts(
            MetadataState state, TopicImage topic, List<Long> ends, List<LeaderEpoch> keptEpochs) {
        return topic.partitions().stream()
                .<MetadataEvent>map(one -> new ReviewChange(state, topic, one)
                        .cut(
                                ends.get(one.partition()),
                                keptEpochs.isEmpty() ? Optional.empty() : Optional.of(keptEpochs.get(one.partition()))))
                .toList();
    }

    private static boolean fits(TopicImage topic, List<Long> ends) {
        return ends.size() == topic.partitions().size() && Collections.min(ends) >= 0;
    }

    /// Decides a change of the role from or to REHEARSING.
    static Decision rehearse(MetadataState state, SiteImage next) {
        var now = state.site();
        boolean abandons = next.role() == Role.DEMOTED && predatesRecovery(state);
        if (!(abandons || Set.of(Role.STANDBY, Role.REHEARSING).equals(EnumSet.of(now.role(), next.role())))
                || next.term() != now.term()) {
            return Decision.reject(
                    RejectReason.MIRROR_MISMATCH,
                    "only a standby begins a rehearsal, and its end leaves a standby of the same term");
        }
        if (state.history().recovery().open()) {
            return HistoryRules.invalid("no rehearsal begins or ends until the cluster's recovery has ended");
        }
        var events = new ArrayList<MetadataEvent>();
        if (next.role() == Role.REHEARSING) {
            for (var topic : state.topics().byNames()) {
                topic.partitions().forEach(one -> events.add(new ReviewChange(state, topic, one).renewed()));
            }
        } else if (abandons) {
            for (var topic : state.topics().byNames()) {
                Savepoint.of(topic)
                        .ifPresent(saved -> events.addAll(ConfigRules.altered(state, topic, saved.configs())
                                .events()));
            }
        } else if (isSaved(state)) {
            state.topics().byNames().forEach(topic -> events.addAll(rollBack(state, topic)));
        }
        events.add(new MetadataEvent.SiteChanged(next.next()));
        return done(state, events);
    }

    /// A younger internal topic is emptied, because its coordinators do not expect it to vanish.
    private static List<MetadataEvent> rollBack(MetadataState state, TopicImage topic) {
        if (!Savepoint.covers(topic) && !ReservedTopics.contains(topic.name())) {
            return List.of(new MetadataEvent.TopicDeleted(topic.id(), topic.name()));
        }
        var saved = Savepoint.of(topic)
                .orElseGet(() -> new Savepoint(
                        0, Collections.nCopies(topic.partitions().size(), 0L), List.of(), topic.configs()));
        var events = new ArrayList<>(
                ConfigRules.altered(state, topic, saved.configs()).events());
        var after = state.evolve(events);
        events.addAll(cuts(after, after.topics().existing(topic.id()), saved.ends(), saved.epochs()));
        return events;
    }

    private static boolean isSaved(MetadataState state) {
        return state.topics().byNames().stream().anyMatch(Savepoint::covers);
    }

    /// The logs may then be those of a later time, in which the rehearsal had ended.
    private static boolean predatesRecovery(MetadataState state) {
        return state.topics().byNames().stream()
                .flatMap(topic -> Savepoint.of(topic).stream())
                .anyMatch(saved -> saved.skipped() != state.history().skipped());
    }

    static Decision save(MetadataState state, HistoryRequest.Save save) {
        if (state.site().role() != Role.REHEARSING || state.site().version() != save.siteVersion()) {
            return Decision.reject(RejectReason.MIRROR_MISMATCH, "the rehearsal has ended meanwhile");
        }
        if (predatesRecovery(state)) {
            return HistoryRules.invalid("the rehearsal began before the cluster's recovery, so it cannot go on");
        }
        if (isSaved(state)) {
            return done(state, List.of());
        }
        var events = new ArrayList<MetadataEvent>();
        for (var topic : state.topics().byNames()) {
            var ends = save.ends().getOrDefault(topic.id(), List.of());
            if (!fits(topic, ends)) {
                return Decision.reject(
                        RejectReason.INVALID_PARTITIONS,
                        "the savepoint lacks the end of a partition of topic '" + topic.name() + "'");
            }
            var epochs =
                    topic.partitions().stream().map(PartitionImage::leaderEpoch).toList();
            events.add(new MetadataEvent.TopicConfigsChanged(
                    topic.id(),
                    topic.name(),
                    new Savepoint(state.history().skipped(), ends, epochs, topic.configs()).stored()));
        }
        return done(state, events);
    }

    /// Refuses a command during a rehearsal if the rehearsal's end could not take it back.
    static Optional<MetadataReply.Rejected> refusal(MetadataState state, MetadataCommand command, Decision decision) {
        if (state.site().role() != Role.REHEARSING) {
            return Optional.empty();
        }
        boolean isLasting = (command instanceof MetadataCommand.AlterArchive(var _, var request)
                        && !(request instanceof ArchiveRequest.Claim || request instanceof ArchiveRequest.Forget))
                || command instanceof MetadataCommand.AlterTrash(var _, TrashRequest.BeginRestore _)
                || command instanceof MetadataCommand.AlterHistory(var _, HistoryRequest.Cut _)
                || (!(command instanceof MetadataCommand.AlterHistory)
                        && decision.events().stream().anyMatch(event -> isLasting(state, event)));
        return isLasting
                ? Optional.of(new MetadataReply.Rejected(
                        RejectReason.WOULD_LOSE_RECORDS,
                        "a rehearsal cannot delete, grow, restore or archive the standby's topics, because its end"
                                + " could not take that back: end it with weirlog mirror demote"))
                : Optional.empty();
    }

    private static boolean isLasting(MetadataState state, MetadataEvent event) {
        if (event instanceof MetadataEvent.TopicConfigsChanged(var id, var _, var configs)) {
            var is = TopicConfigs.effective(configs);
            return saved(state, id)
                    .map(topic -> TopicConfigs.effective(topic.configs()))
                    .filter(was -> was.isArchived() != is.isArchived() || was.isSwitchingOff() != is.isSwitchingOff())
                    .isPresent();
        }
        return (event instanceof MetadataEvent.TopicDeleted deleted
                        && saved(state, deleted.id()).isPresent())
                || (event instanceof MetadataEvent.PartitionsCreated grown
                        && saved(state, grown.topicId()).isPresent());
    }

    private static Optional<TopicImage> saved(MetadataState state, TopicId id) {
        return state.topics().byId(id).filter(Savepoint::covers);
    }

    private static Decision done(MetadataState state, List<MetadataEvent> events) {
        return HistoryRules.done(state, HistoryRules.withForkNotice(state, events));
    }
}
