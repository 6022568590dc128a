package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.common.TopicId;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.server.InternalTopics;
import io.weirlog.simulation.WatchedLog.Entry;
import io.weirlog.storage.v1.MirrorEntry;
import io.weirlog.storage.v1.MirrorPhase;
import io.weirlog.storage.v1.MirroredTopic;
import io.weirlog.wire.MirrorMark;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/// Judges the topics of both sites by Y1, Y2 and Y5 to Y7, after each event. [MirrorWorkOracle] adds Y3 and Y4.
final class MirrorOracle implements MirrorSite.Listener {
    private static final Set<String> OWN_CONFIGS = Set.of(
            MirrorMark.CONFIG,
            TopicConfigs.IMPORTING,
            TopicConfigs.MIN_INSYNC_REPLICAS,
            TopicConfigs.OFFSET_GAPS,
            TopicConfigs.ONCE_COMPACTED,
            TopicConfigs.REPLICAS_GROW);

    final MirrorWorkOracle work;
    final MirrorTopicOracle topics;
    final MirrorLogins logins;
    final MirrorRoleOracle roles;
    final MirrorTransactionOracle transactions;
    final MirrorForkOracle fork = new MirrorForkOracle();
    /// The topics that a person has asked to delete.
    final Set<TopicId> doomed = new HashSet<>();
    /// Whether a forced promotion has begun, and the former primary is not demoted yet.
    boolean isForced;

    private final MirrorSim sim;
    /// The ends of each topic when a promotion opened it.
    private final Map<TopicId, List<Long>> forks = new HashMap<>();
    /// The source of each topic that is or was a copy.
    private final Map<TopicId, TopicId> sources = new HashMap<>();

    private final Set<TopicId> closed = new HashSet<>();

    MirrorOracle(MirrorSim sim) {
        this.sim = sim;
        this.work = new MirrorWorkOracle(sim);
        this.topics = new MirrorTopicOracle(sim);
        this.logins = new MirrorLogins(sim);
        this.roles = new MirrorRoleOracle(sim);
        this.transactions = new MirrorTransactionOracle(sim);
    }

    @Override
    public void metadataChanged(MirrorSite site) {
        topics.metadataChanged(site);
        logins.metadataChanged(site);
        roles.metadataChanged(site);
        for (var topic : site.living().toList()) {
            topic.sourceId().ifPresent(source -> sources.put(topic.id, source));
            if (!topic.isOpen()) {
                closed.add(topic.id);
                fork.closed(topic);
                continue;
            }
            if (closed.remove(topic.id) && topic.is(MirrorMark.State.PROMOTED)) {
                topic.logs.forEach(log -> log.openedStart = isForced ? log.start : Long.MAX_VALUE);
                forks.put(topic.id, fork.opened(topic));
            }
            check(isForced || !isOpenElsewhere(topic), "Y6: %s is open in both sites", topic.name);
        }
    }

    private boolean isOpenElsewhere(WatchedTopic topic) {
        return sim.other(topic.site)
                .topic(topic.name)
                .filter(WatchedTopic::isOpen)
                .isPresent();
    }

    @Override
    public void deleted(WatchedTopic topic) {
        if (doomed.contains(topic.id)) {
            return;
        }
        check(
                sim.other(topic.site).topics.values().stream()
                        .anyMatch(other -> other.isDeleted
                                && (other.id.equals(sources.get(topic.id)) || topic.id.equals(sources.get(other.id)))),
                "Y7: nobody has asked for the deletion of %s or of its original",
                topic);
        check(topic.configs.containsKey(TopicConfigs.IMPORTING), "Y5: a mirror has deleted the open %s", topic);
    }

    @Override
    public void committed(WatchedLog log, Entry entry) {
        if (InternalTopics.isInternal(log.topic.name)) {
            work.committedInternally(log, entry);
            return;
        }
        var source = sourceOf(log);
        // After a failover, both sites may deliver a delayed job as equal records, each in a transaction of its own.
        var isCopied = source.isPresent()
                && source.get().hasOffered(entry.record())
                && (log.topic.isCopy() || !entry.isTransactional());
        if (log.topic.isCopy()) {
            check(isCopied, "Y1: %s has %s, which its source has not committed", log, entry);
            checkBefore(log, source.orElseThrow(), entry);
            sim.world.count("mirror: record copied");
        } else if (!log.topic.isDeleted) {
            check(!isCopied || !log.topic.isOpen(), "Y5: %s is copied into the promoted %s", entry, log);
            check(
                    isForced || isCopied || log.topic.isFrail() || !isOpenElsewhere(log.topic),
                    "Y6: %s takes %s while the other site is open",
                    log,
                    entry);
            source.filter(_ -> !isCopied && log.topic.isOpen()).ifPresent(former -> fork.written(log, entry, former));
        }
        if (!isCopied && !log.topic.isCopy()) {
            transactions.written(log, entry);
        }
        work.committed(log, entry, isCopied);
    }

    @Override
    public void aborted(WatchedLog log, List<Entry> entries) {
        transactions.aborted(log, sourceOf(log), entries);
        work.aborted(log);
    }

    /// A copy must not continue behind records that its source has given up.
    private static void checkBefore(WatchedLog copy, WatchedLog source, Entry appended) {
        if (source.has(appended)) {
            copy.forkedFrom(source)
                    .ifPresent(forked -> check(false, "Y1: %s has %s behind the forked %s", copy, appended, forked));
        }
    }

    private Optional<WatchedTopic> sourceOf(WatchedTopic topic) {
        return Optional.ofNullable(sources.get(topic.id)).map(sim.other(topic.site).topics::get);
    }

    private Optional<WatchedLog> sourceOf(WatchedLog log) {
        return sourceOf(log.topic).flatMap(source -> source.log(log.partition));
    }

    @Override
    public void startMoved(WatchedLog log, long former) {
        if (!log.topic.isCopy()) {
            return;
        }
        var source = sourceOf(log).orElseThrow();
        check(
                log.start <= Math.max(source.start, log.ownStart),
                "Y7: %s begins at %s, but its source at %s",
                log,
                log.start,
                source.start);
        for (var entry : log.committed.subMap(former, log.start).values()) {
            check(!source.contradicts(entry), "Y7: %s has deleted the only copy of %s", log, entry);
        }
        sim.world.count("mirror: start of a copy moved");
        work.checkPositions(log.topic.site);
    }

    @Override
    public void stored(MirrorSite site, String name, MirrorEntry entry) {
        if (entry.hasCheckpoint()) {
            sim.world.count("mirror: checkpoint");
            logins.checkpointStored(site, entry.getCheckpoint().getRecoveryMillis());
            checkWhole(site, entry.getCheckpoint().getRecoveryMillis());
        }
        if (entry.getRole().getPhase() == MirrorPhase.MIRROR_PHASE_PROMOTING && site.checkpoint.isPresent()) {
            checkGaps(site);
        }
        if (MirrorCommands.advisesDeletion(entry.getTopic())) {
            var reason = entry.getTopic().getReason();
            sim.world.count("mirror: stopped, " + reason.split("[.,:]", 2)[0].replaceAll("\\d+", "N"));
            check(
                    mustStop(site, name) || (reason.contains("no records left to compare") && mayLackProof(site, name)),
                    "%s in %s is stopped without a cause: %s",
                    name,
                    site,
                    entry.getTopic().getReason());
        }
        topics.stored(site, entry);
        work.stored(site, name, entry);
    }

    /// Y2: the standby has each record that was committed before this time.
    private void checkWhole(MirrorSite standby, long millis) {
        var expected = sim.other(standby)
                .living()
                .filter(topic -> !topic.isCopy() && !standby.leavesOut(topic.name))
                .filter(topic -> topic.createdMillis < millis);
        for (var source : expected.toList()) {
            var copy = standby.topic(source.name).filter(own -> source.id.equals(sources.get(own.id)));
            // The standby may lose records of its own after the mirror has seen them acknowledged.
            if (copy.isPresent() && copy.get().hasLostSince(millis)) {
                continue;
            }
            checkCounted(
                    standby,
                    source,
                    log -> missed(log, copy.flatMap(own -> own.log(log.partition)), entry -> entry.millis() < millis));
        }
    }

    /// A forced promotion also opens what was copied after the checkpoint, so the gaps in that must be counted too.
    private void checkGaps(MirrorSite standby) {
        for (var copy : standby.living()
                .filter(topic -> topic.isCopy() && !topic.isFrail())
                .toList()) {
            sourceOf(copy)
                    .ifPresent(source -> checkCounted(
                            standby,
                            source,
                            log -> copy.log(log.partition)
                                    .map(own -> missed(
                                            log,
                                            Optional.of(own),
                                            entry -> entry.offset() < own.end && !own.hasOpen(entry)))
                                    .orElse(0L)));
        }
    }

    private void checkCounted(MirrorSite standby, WatchedTopic source, ToLongFunction<WatchedLog> missing) {
        var missed = source.logs.stream().mapToLong(missing).sum();
        var counted = standby.mirrored
                .getOrDefault(source.name, MirroredTopic.getDefaultInstance())
                .getMissedOffsets();
        check(missed <= counted, "Y2: %s has missed %s records of %s, and counts %s", standby, missed, source, counted);
        if (missed > 0) {
            sim.world.count("mirror: missed records counted");
        }
    }

    /// Returns how many records the source has deleted before they were copied. The start of an empty copy is no gap.
    private long missed(WatchedLog source, Optional<WatchedLog> copy, Predicate<Entry> isDue) {
        var missed = 0L;
        for (var entry : source.committed.values()) {
            if (!isDue.test(entry)
                    || copy.filter(own -> own.has(entry) || entry.offset() < own.copiedFrom)
                            .isPresent()
                    || source.isCompactable(entry)) {
                continue;
            }
            check(
                    entry.offset() < source.start,
                    "Y2: %s has committed %s, which the standby should have by now",
                    source,
                    entry);
            missed += copy.filter(own -> own.committed.lowerKey(entry.offset()) != null)
                            .isPresent()
                    ? 1
                    : 0;
        }
        return missed;
    }

    private boolean mayLackProof(MirrorSite standby, String name) {
        return standby.topic(name)
                .flatMap(copy -> sourceOf(copy).filter(source -> MirrorTopicOracle.mayLackProof(copy, source)))
                .isPresent();
    }

    /// Whether a standby's topic has a real cause to stop.
    boolean mustStop(MirrorSite standby, String name) {
        var own = standby.topic(name);
        var theirs = sim.other(standby).topic(name);
        if (own.isEmpty() || theirs.isEmpty()) {
            return standby.topics.values().stream().anyMatch(topic -> topic.name.equals(name) && topic.isDeleted)
                    || theirs.isEmpty();
        }
        var copy = own.get();
        var source = theirs.get();
        var isRelated = copy.isCopy()
                ? source.id.equals(sources.get(copy.id))
                : copy.id.equals(sources.get(source.id)) && !differsFromFork(copy, source);
        // A former primary may have lost records that the other site had copied.
        var hasLostCopied = copy.id.equals(sources.get(source.id)) && copy.hasLostSince(0);
        return !isRelated || source.hasLostSince(0) || hasLostCopied || hasMissedTombstone(copy, source);
    }

    private boolean differsFromFork(WatchedTopic former, WatchedTopic promoted) {
        var fork = forks.getOrDefault(promoted.id, List.of());
        return work.wasLeftOut(promoted)
                || former.logs.stream()
                        .anyMatch(log -> log.partition >= fork.size()
                                || log.end > fork.get(log.partition)
                                || log.start > promoted.logs.get(log.partition).openedStart);
    }

    private static boolean hasMissedTombstone(WatchedTopic copy, WatchedTopic source) {
        return source.logs.stream()
                .anyMatch(log -> log.committed.values().stream()
                        .filter(Entry::isTombstone)
                        .anyMatch(tombstone -> copy.log(log.partition)
                                .filter(own ->
                                        !own.has(tombstone) && own.table().containsKey(tombstone.key()))
                                .isPresent()));
    }

    /// Returns the topics whose copies have records that the source has lost, but that the last checkpoint includes.
    List<String> unnoticedForks(MirrorSite standby) {
        return standby.living()
                .filter(topic -> topic.isCopy() && !standby.leavesOut(topic.name))
                .filter(topic -> topic.logs.stream().anyMatch(this::isForked))
                .map(topic -> topic.name)
                .toList();
    }

    private boolean isForked(WatchedLog copy) {
        return sourceOf(copy)
                .filter(source -> !source.topic.isDeleted)
                .flatMap(copy::forkedFrom)
                .isPresent();
    }

    /// Checks the new primary after a planned switch, before its clients start.
    ///
    /// @param sinceMillis when the first demotion began
    /// @param isOrderly whether no call of a mirror can have arrived late
    void switched(MirrorSite primary, long sinceMillis, boolean isOrderly) {
        var former = sim.other(primary);
        for (var source : former.living().toList()) {
            if (source.isCopy() || source.createdMillis >= sinceMillis || source.hasLostSince(sinceMillis)) {
                continue;
            }
            var own = primary.topic(source.name).filter(WatchedTopic::isOpen);
            check(own.isPresent(), "a planned switch has not opened %s in %s", source.name, primary);
            if (!own.get().hasLostSince(sinceMillis)) {
                checkEqual(own.get(), source);
            }
            check(
                    !isOrderly || followed(own.get()).equals(followed(source)),
                    "a planned switch leaves %s with the configs %s instead of %s",
                    own.get(),
                    own.get().configs,
                    source.configs);
        }
    }

    private void checkEqual(WatchedTopic own, WatchedTopic source) {
        check(own.logs.size() == source.logs.size(), "%s and %s differ in their partitions", own, source);
        for (var log : source.logs) {
            var copy = own.logs.get(log.partition);
            check(!isForked(copy), "Y1: %s was opened with records that its source has lost", copy);
            check(copy.end >= log.end, "a planned switch ends %s at %s instead of %s", copy, copy.end, log.end);
            var _ = missed(log, Optional.of(copy), _ -> true);
            check(
                    !source.wasCompacted || copy.table().equals(log.table()),
                    "Y1: %s has the keys %s, but its source has %s, or other values",
                    copy,
                    copy.table().keySet(),
                    log.table().keySet());
        }
    }

    private static Map<String, String> followed(WatchedTopic topic) {
        var configs = new TreeMap<String, String>();
        TopicConfigs.keys().forEach((name, key) -> configs.put(name, key.defaultValue()));
        configs.putAll(topic.configs);
        configs.keySet().removeAll(OWN_CONFIGS);
        configs.keySet().removeAll(MirrorTopicOracle.OWN_CONFIGS);
        return configs;
    }
}
