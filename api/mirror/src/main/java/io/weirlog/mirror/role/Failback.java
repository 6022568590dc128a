package io.weirlog.mirror.role;

import static io.weirlog.server.explain.text.FindingTexts.count;
import static io.weirlog.server.explain.text.FindingTexts.names;

import io.weirlog.metadata.core.Feature;
import io.weirlog.mirror.readers.TakenJobs;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.server.InternalTopics;
import io.weirlog.storage.v1.MirrorHandover;
import io.weirlog.storage.v1.MirrorPhase;
import io.weirlog.wire.MirrorMark;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The steps of `weirlog mirror failback`, which makes a former primary fit to be the standby. Its methods block, and
/// may be repeated after a kill. Not thread-safe.
///
/// ```
/// demote ──► save the tails ──► hand over the delayed jobs ──► cut the tails, or delete their topics
/// ```
///
/// Nothing leaves this cluster before the primary has it (Y9). The primary's state names the topics that are not done
/// yet, and the mirror leaves those alone.
public final class Failback {

    private final Site site;
    private final Site primarySite;
    private final Duration timeout;
    private final Demotion demotion;

    /// @param obstacle why the topic must be copied again
    private record Work(Tail tail, String savedName, Optional<String> obstacle) {
        String name() {
            return tail.own().name();
        }

        boolean changesTopic() {
            return obstacle.isPresent() || !tail.keptEnds().equals(tail.extent().ends());
        }

        /// A topic without a successor needs a place for its delayed jobs too.
        boolean savesTail() {
            return !tail.ranges().isEmpty() || tail.successor().isEmpty();
        }
    }

    /// @param timeout the limit of each wait
    /// @param stoppedBrokers as for a [Demotion]
    public Failback(Site site, Site primary, Duration timeout, Set<Integer> stoppedBrokers) {
        this.site = site;
        this.primarySite = primary;
        this.timeout = timeout;
        this.demotion = new Demotion(site, timeout, stoppedBrokers);
    }

    /// Changes nothing.
    ///
    /// @return sentences that say what [#run] would do; empty if nothing is left to do
    /// @throws RoleChangeFailed if the failback is refused
    public List<String> plan() throws RoleChangeFailed {
        var former = new RoleChange(site, timeout, _ -> {});
        var primary = new RoleChange(primarySite, timeout, _ -> {});
        former.step(() -> requirePair(former, primary));
        var plan = new ArrayList<>(demotion.plan());
        boolean isDemoting = !plan.isEmpty();
        for (var work : survey(
                former,
                primary,
                topic -> topic.isMarked(MirrorMark.State.DEMOTED) || (isDemoting && Demotion.needsClosing(topic)))) {
            work.tail()
                    .ranges()
                    .forEach(range -> plan.add("Moves %s of topic '%s' to topic '%s' of the primary."
                            .formatted(range, work.name(), work.savedName())));
            work.obstacle()
                    .ifPresent(why -> plan.add("Deletes topic '%s' here, because %s.".formatted(work.name(), why)));
            if (work.changesTopic()
                    && work.obstacle().isEmpty()
                    && work.tail().ranges().isEmpty()) {
                plan.add("Cuts topic '" + work.name() + "' back to the primary's offsets.");
            }
        }
        if (plan.stream().anyMatch(sentence -> sentence.startsWith("Moves "))) {
            plan.add("Deletes a topic here if its archive has such offsets, so that the mirror copies it again.");
        }
        former.step(() -> {
            if (hasJobs(former, primary)) {
                plan.add("Puts the delayed jobs that only this cluster has into the primary.");
            } else if (!pending(primary.log.state()).isEmpty()) {
                plan.add("An unfinished failback goes on.");
            }
        });
        return plan;
    }

    /// @param notes gets a sentence for each wait, and for all that is saved or deleted
    public void run(Consumer<String> notes) throws RoleChangeFailed {
        var former = new RoleChange(site, timeout, notes);
        var primary = new RoleChange(primarySite, timeout, notes);
        former.step(() -> requirePair(former, primary));
        demotion.run(notes);
        primary.createState();
        var all = survey(former, primary, topic -> topic.isMarked(MirrorMark.State.DEMOTED));
        var changed = all.stream().filter(Work::changesTopic).toList();
        var savedNames = changed.stream().collect(Collectors.toMap(Work::name, Work::savedName));
        update(
                primary,
                changed.stream().map(Work::name).toList(),
                (name, entry) -> entry.setDone(false)
                        .setSavedName(savedNames.get(name))
                        .setDemotion(former.role().getDemotion()));
        for (var work : changed.stream().filter(Work::savesTail).toList()) {
            primary.step(() ->
                    new TailCopy(former.site, primary.site, primary.log.state(), work.tail(), work.savedName()).run());
            work.tail()
                    .ranges()
                    .forEach(range -> notes.accept(
                            "saved %s of topic '%s' in topic '%s'".formatted(range, work.name(), work.savedName())));
        }
        former.step(() -> {
            if (hasJobs(former, primary)) {
                handOverJobs(former, primary, all);
            }
        });
        var pending = pending(primary.log.state());
        for (var work : all) {
            if (pending.contains(work.name())) {
                new TailCut(former, work.tail()).run(work.obstacle());
            }
        }
        update(primary, pending, (_, entry) -> entry.setDone(true));
    }

    /// With the wrong cluster as the primary, all topics would count as tails.
    private static void requirePair(RoleChange former, RoleChange primary) throws RoleChangeFailed {
        var ours = former.cluster();
        var theirs = primary.cluster();
        if (!Feature.FAILOVER_GAPS.isIn(Math.min(ours.getFeatureLevel(), theirs.getFeatureLevel()))) {
            throw refused("it needs feature level " + Feature.FAILOVER_GAPS.since()
                    + " in both clusters: upgrade all nodes, and then run `weirlog cluster upgrade`");
        }
        var role = former.log.read().role();
        var primaryRole = primary.log.read().role();
        if (!primaryRole.getSourceIdentity().equals(ours.getClusterIdentity())
                && !role.getSourceIdentity().equals(theirs.getClusterIdentity())) {
            throw refused("neither cluster has been the other's standby. Check --from-env and --connection");
        }
        if (primaryRole.getPhase() != MirrorPhase.MIRROR_PHASE_UNSPECIFIED) {
            throw refused(
                    "the cluster of --from is no primary, or its promotion is unfinished: run `weirlog mirror status` there");
        }
        if (role.getPhase() == MirrorPhase.MIRROR_PHASE_UNSPECIFIED
                && ours.getSite().getTerm() > theirs.getSite().getTerm()) {
            throw refused("this cluster has taken over from the cluster of --from. Exchange the two");
        }
        former.requireRights();
        primary.requireRights();
    }

    private static RoleChangeFailed refused(String why) {
        return new RoleChangeFailed("the failback has changed nothing, because " + why);
    }

    private static List<Work> survey(RoleChange former, RoleChange primary, Predicate<TopicView> selected)
            throws RoleChangeFailed {
        var found = new ArrayList<Work>();
        former.require(() -> {
            var state = former.log.read();
            var primaryState = primary.log.read();
            // A topic that the primary's mirror has skipped stays this site's own.
            var own = former.catalog.topics().values().stream()
                    .filter(selected)
                    .filter(topic -> primaryState
                            .get(Kind.SKIPPED, topic.name())
                            .filter(one -> one.getSourceTopicId().equals(topic.id()))
                            .isEmpty())
                    .toList();
            var originals = primary.catalog.topics();
            var namesakes = own.stream()
                    .flatMap(topic -> Stream.ofNullable(originals.get(topic.name())))
                    .toList();
            var ours = former.catalog.extents(own);
            var theirs = primary.catalog.extents(namesakes);
            var silent = Stream.concat(
                            own.stream().map(TopicView::name).filter(name -> !ours.containsKey(name)),
                            namesakes.stream().map(TopicView::name).filter(name -> !theirs.containsKey(name)))
                    .toList();
            if (!silent.isEmpty()) {
                return Optional.of("the leaders of " + names(silent) + " in both clusters");
            }
            found.clear();
            long term = primary.cluster().getSite().getTerm();
            for (var topic : own) {
                var tail = Tail.of(
                        topic,
                        Objects.requireNonNull(ours.get(topic.name())),
                        state,
                        Optional.ofNullable(originals.get(topic.name())),
                        primaryState);
                var savedName = primaryState
                        .get(Kind.HANDOVER, topic.name())
                        .filter(begun ->
                                !begun.getDone() && !begun.getSavedName().isEmpty())
                        .filter(begun -> begun.getDemotion().equals(state.role().getDemotion()))
                        .map(MirrorHandover::getSavedName)
                        .orElseGet(() -> tail.savedName(term, originals.keySet()));
                found.add(new Work(tail, savedName, tail.obstacle(Optional.ofNullable(theirs.get(topic.name())))));
            }
            return Optional.empty();
        });
        return found;
    }

    private static List<String> pending(MirrorState primary) {
        return primary.stream(Kind.HANDOVER)
                .filter(one -> !one.getValue().getDone())
                .map(Map.Entry::getKey)
                .toList();
    }

    private static MirrorHandover.Builder handover(RoleChange primary, String topic) {
        return primary.log.state().get(Kind.HANDOVER, topic).orElse(MirrorHandover.getDefaultInstance()).toBuilder();
    }

    private static void update(
            RoleChange primary,
            List<String> topics,
            BiFunction<String, MirrorHandover.Builder, MirrorHandover.Builder> how)
            throws RoleChangeFailed {
        primary.step(() -> {
            primary.log.read();
            var changes = new Changes();
            topics.forEach(name -> changes.put(
                    Kind.HANDOVER,
                    name,
                    how.apply(name, handover(primary, name)).build()));
            primary.log.write(changes);
        });
    }

    private static boolean hasJobs(RoleChange former, RoleChange primary) {
        return (TakenJobs.areKnown(primary.log.state()) || isCalledOff(former, primary))
                && former.site
                                .cluster(former.site.newestIndex(), InternalTopics.DELAYED)
                                .getTopicsCount()
                        > 0;
    }

    /// Returns whether the last failover was this cluster's, while the primary has gone on.
    private static boolean isCalledOff(RoleChange former, RoleChange primary) {
        var own = former.log.state();
        return TakenJobs.areKnown(own) && own.role().getTerm() > primary.role().getTerm();
    }

    /// It includes the topics that the mirror has made copies by itself, because they have no tail.
    private void handOverJobs(RoleChange former, RoleChange primary, List<Work> all) {
        var recipients = new TreeMap<String, TakenJobs.Recipient>();
        former.catalog.topics().values().stream()
                .filter(topic -> topic.isClosed() && topic.isMarked(MirrorMark.State.COPY))
                .forEach(topic -> recipients.put(topic.name(), new TakenJobs.Recipient(topic, topic.name())));
        all.forEach(work -> recipients.put(
                work.name(),
                new TakenJobs.Recipient(
                        work.tail().own(), work.tail().successor().isPresent() ? work.name() : work.savedName())));
        primary.log.read();
        boolean isCalledOff = isCalledOff(former, primary);
        TakenJobs.handOver(
                        former.site,
                        primary.site,
                        primary.log,
                        isCalledOff ? List.of(former.log, primary.log) : List.of(primary.log),
                        primary.catalog.topics().values(),
                        recipients,
                        timeout)
                .forEach((topic, jobs) ->
                        former.notes.accept("put " + count(jobs, "delayed job") + " into topic '" + topic + "'"));
        var changes = new Changes();
        var pending = Set.copyOf(pending(primary.log.state()));
        recipients.forEach((name, recipient) -> changes.put(
                Kind.HANDOVER,
                name,
                handover(primary, name)
                        .setDone(!pending.contains(name))
                        .setNextGeneration(recipient.own().generation() + 1)
                        .build()));
        // A failover that was called off still counts as such when the command is repeated, which then needs the ids.
        primary.log.write(isCalledOff ? changes : changes.removeAll(Kind.TAKEN, primary.log.state()));
    }
}
