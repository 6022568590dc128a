package io.weirlog.metadata.controller;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.IsrChange;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.PartitionImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The active controller's decisions about replicas on disks that hang or are slow, and on a demoted broker.
///
/// A replica is *outpaced* by an in-sync replica whose broker is in service and was just heard from, and whose disk
/// is several times faster. Where all disks are slow alike, no replica is outpaced and nothing moves.
///
/// | its disk           | an outpaced replica                   | condition                                |
/// |--------------------|---------------------------------------|------------------------------------------|
/// | late               | leaves the in-sync set, if it leads   |                                          |
/// | late               | leaves the in-sync set, if it follows | `min.insync.replicas` others are in sync |
/// | late or recovering | is barred from joining                | the same                                 |
///
/// A disk that is late all the time still stores records, so a replica that the minimum needs is never barred.
///
/// [LateLinks] demotes at most one broker, which is slow or at one end of a broken link.
///
/// | without the demoted replica        | consequence                                                               |
/// |------------------------------------|---------------------------------------------------------------------------|
/// | `min.insync.replicas` are in sync  | it leaves the in-sync set, and is barred from joining                     |
/// | fewer are in sync                  | it stays. Another in-sync replica that it can call leads, if there is one |
///
/// A replica that drains or has a late disk is about to leave, so it does not replace the demoted one.
///
/// A slow replica leaves the in-sync set by the same command as a failed one, which every version applies alike. It
/// must also be barred from joining: a hung replica of an idle partition has every record, so its leader would add it
/// again at once. Safety depends on neither, because the metadata machine checks each change.
public final class LateReplicas {
    /// The factor by which another replica's disk must be faster to outpace a replica.
    private static final int FASTER = 4;

    /// The least and the longest time between two reviews of a demoted broker's partitions, which visit all partitions.
    private static final long REVIEW_MILLIS_MIN = 100;

    private static final long REVIEW_MILLIS_MAX = 500;

    private final long freshMillis;
    private final LateLinks links;
    private final Map<BrokerId, Report> reports = new TreeMap<>();
    private final Set<BrokerId> proposing = new HashSet<>();

    private Optional<Review> review = Optional.empty();
    private OptionalLong judgedMillis = OptionalLong.empty();
    private boolean relieving;

    /// @param spare the partitions that meet `min.insync.replicas` without the demoted broker
    private record Review(Demotion demotion, long atMillis, long metadataIndex, Set<TopicPartition> spare) {}

    private record Report(
            BrokerEpoch epoch, long atMillis, Map<TopicPartition, DiskDelay> disks, Set<TopicPartition> barred) {
        long delayMillis(TopicPartition id) {
            var disk = disks.get(id);
            return disk == null ? 0 : disk.delayMillis();
        }

        boolean meetsDeadlines(TopicPartition id) {
            var disk = disks.get(id);
            return disk == null || disk.state() == DiskDelay.State.SLOW;
        }
    }

    /// @param sessionMillis `broker.session.timeout.ms`
    public LateReplicas(long sessionMillis) {
        this.freshMillis = sessionMillis / 2;
        this.links = new LateLinks(sessionMillis);
    }

    /// Processes a broker's heartbeat. Returns the changes to propose in its name, at most those of one command; no
    /// more are returned until [#proposalEnded].
    public List<IsrChange> heard(
            MetadataImage image, long nowMillis, BrokerId broker, BrokerEpoch epoch, List<DiskDelay> disks) {
        if (!isRegistered(image, broker, epoch)) {
            return List.of();
        }
        var report = new Report(epoch, nowMillis, new HashMap<>(), new TreeSet<>());
        reports.put(broker, report);
        var changes = new ArrayList<IsrChange>();
        for (var disk : disks) {
            for (var id : disk.partitions()) {
                report.disks().put(id, disk);
                var partition = image.partition(id).orElse(null);
                if (disk.state() == DiskDelay.State.SLOW
                        || partition == null
                        || !isOutpaced(image, nowMillis, id, partition, disk)) {
                    continue;
                }
                boolean isSpare = meetsMinimum(image, id, partition, inSyncBeside(partition, broker));
                if (isSpare) {
                    report.barred().add(id);
                }
                boolean late = disk.state() == DiskDelay.State.LATE;
                boolean leads = partition.leader().equals(Optional.of(broker));
                if (late && partition.inSyncReplicas().contains(broker) && (leads || isSpare)) {
                    // Handle leaders first, because a slow leader delays all writers.
                    changes.add(leads ? 0 : changes.size(), leave(image, id, partition, broker));
                }
            }
        }
        return changes.isEmpty() || !proposing.add(broker)
                ? List.of()
                : List.copyOf(changes.subList(0, Math.min(changes.size(), MetadataLimits.ISR_CHANGES_PER_COMMAND_MAX)));
    }

    /// Records that the proposal for this broker has succeeded or failed.
    public void proposalEnded(BrokerId broker) {
        proposing.remove(broker);
    }

    /// Processes the part of a heartbeat that is about links. The next [#tick] acts on it.
    ///
    /// @param isController whether the broker's node is the active controller
    public void heardLinks(
            MetadataImage image,
            long nowMillis,
            BrokerId broker,
            BrokerEpoch epoch,
            boolean isController,
            LinkReport report) {
        if (isRegistered(image, broker, epoch) && links.heard(image, nowMillis, broker, epoch, isController, report)) {
            // The answer to this heartbeat replaces the former controller's bars, so it must have them all.
            links.demotion().ifPresent(inherited -> review(image, nowMillis, inherited));
        }
    }

    /// Judges the links. Returns the changes to propose, and no more until [#reliefEnded]. All brokers must know
    /// [#barred] before these changes apply.
    public Optional<Relief> tick(MetadataImage image, long nowMillis) {
        if (judgedMillis.isPresent() && nowMillis - judgedMillis.getAsLong() < REVIEW_MILLIS_MIN) {
            return Optional.empty();
        }
        judgedMillis = OptionalLong.of(nowMillis);
        links.judge(image, nowMillis);
        review = review.filter(last -> links.demotion().equals(Optional.of(last.demotion())));
        boolean isCurrent = review.filter(last ->
                        last.metadataIndex() == image.index() && nowMillis - last.atMillis() < REVIEW_MILLIS_MAX)
                .isPresent();
        var relief = links.demotion()
                .filter(_ -> !isCurrent)
                .map(demotion -> review(image, nowMillis, demotion))
                .filter(found -> !relieving && found.size() > 0)
                .filter(found ->
                        links.isAlive(image, nowMillis, found.demotion().broker()));
        relieving |= relief.isPresent();
        return relief;
    }

    /// Records that all commands of a [Relief] have succeeded or failed.
    public void reliefEnded() {
        relieving = false;
        // The next review is due at once, because a relief has only as many changes as fit into a command.
        review = review.map(last -> new Review(last.demotion(), last.atMillis(), 0, last.spare()));
    }

    private Relief review(MetadataImage image, long nowMillis, Demotion demotion) {
        var spare = new TreeSet<TopicPartition>();
        var relief =
                new Relief(demotion, new ArrayList<>(), new FullLeaders.Handover(new TreeMap<>(), new HashMap<>()));
        for (var topic : image.topics()) {
            for (var partition : topic.partitions()) {
                if (!partition.replicas().contains(demotion.broker())) {
                    continue;
                }
                var id = new TopicPartition(topic.id(), partition.partition());
                if (meetsMinimum(image, id, partition, substitutes(image, id, partition, demotion.broker()))) {
                    spare.add(id);
                }
                if (partition.leader().isPresent() && !partition.review().isPending()) {
                    relieve(image, nowMillis, id, partition, relief);
                }
            }
        }
        review = Optional.of(new Review(demotion, nowMillis, image.index(), spare));
        return relief;
    }

    private void relieve(
            MetadataImage image, long nowMillis, TopicPartition id, PartitionImage partition, Relief relief) {
        var demoted = relief.demotion().broker();
        // A broker that may be dead must not be left to meet the minimum.
        var others = substitutes(image, id, partition, demoted).stream()
                .filter(other -> recentReport(image, nowMillis, other, true).isPresent())
                .toList();
        if (meetsMinimum(image, id, partition, others)) {
            if (partition.inSyncReplicas().contains(demoted)
                    && relief.leaving().size() < MetadataLimits.ISR_CHANGES_PER_COMMAND_MAX) {
                relief.leaving().add(leave(image, id, partition, demoted));
            }
        } else if (!mayLead(image, id, partition.leader().orElseThrow())
                && relief.handover().successors().size() < MetadataLimits.ELECTIONS_PER_COMMAND_MAX) {
            others.stream()
                    .filter(other -> isTrusted(image, nowMillis, other, id) && !links.isSuspect(demoted, other))
                    .findFirst()
                    .ifPresent(successor -> {
                        relief.handover().successors().put(id, successor);
                        relief.handover().partitionEpochs().put(id, partition.partitionEpoch());
                    });
        }
    }

    /// Returns the in-sync replicas that can replace the demoted one. Those that are about to leave count only if the
    /// demoted one has a broken link to a replica that stays, because it could not replace them then.
    private List<BrokerId> substitutes(
            MetadataImage image, TopicPartition id, PartitionImage partition, BrokerId demoted) {
        var others = inSyncBeside(partition, demoted);
        var staying = others.stream()
                .filter(other ->
                        image.broker(other).filter(BrokerImage::draining).isEmpty())
                .filter(other -> Stream.ofNullable(reports.get(other)).allMatch(report -> report.meetsDeadlines(id)))
                .toList();
        return staying.size() < others.size()
                        && staying.stream()
                                .noneMatch(other -> links.isSuspect(demoted, other) || links.isSuspect(other, demoted))
                ? staying
                : others;
    }

    public Optional<Demotion> demotion() {
        return links.demotion();
    }

    /// Whether a demotion lets this replica lead. It does not if it is the demoted one, or if the partition needs the
    /// demoted replica, which cannot call it.
    private boolean mayLead(MetadataImage image, TopicPartition id, BrokerId replica) {
        var demoted = links.demotion().map(Demotion::broker).orElse(null);
        if (demoted == null) {
            return true;
        }
        return !replica.equals(demoted)
                && (!links.isUnreachable(replica)
                        || image.partition(id)
                                .filter(partition -> partition.replicas().contains(demoted))
                                .filter(partition ->
                                        !meetsMinimum(image, id, partition, substitutes(image, id, partition, demoted)))
                                .isEmpty());
    }

    /// Whether the partition's preferred replica may lead, as above.
    public boolean mayPreferredLead(MetadataImage image, TopicPartition id) {
        return image.partition(id).stream()
                .allMatch(partition -> mayLead(image, id, partition.replicas().getFirst()));
    }

    /// The replicas that leaders should not take into in-sync sets now, by broker.
    public Map<BrokerId, Set<TopicPartition>> barred(long nowMillis) {
        var barred = new TreeMap<BrokerId, Set<TopicPartition>>();
        reports.forEach((broker, report) -> {
            if (!report.barred().isEmpty() && nowMillis - report.atMillis() < 2 * freshMillis) {
                barred.put(broker, Collections.unmodifiableSet(report.barred()));
            }
        });
        review.filter(last -> !last.spare().isEmpty())
                .ifPresent(last -> barred.merge(
                        last.demotion().broker(), Collections.unmodifiableSet(last.spare()), LateReplicas::union));
        return barred;
    }

    private static Set<TopicPartition> union(Set<TopicPartition> one, Set<TopicPartition> other) {
        var both = new TreeSet<>(one);
        both.addAll(other);
        return both;
    }

    /// Discards all reports when this node ceases to be the active controller.
    public void deactivate() {
        reports.clear();
        proposing.clear();
        links.deactivate();
        review = Optional.empty();
        relieving = false;
    }

    private static boolean isRegistered(MetadataImage image, BrokerId id, BrokerEpoch epoch) {
        return image.broker(id).filter(broker -> broker.epoch().equals(epoch)).isPresent();
    }

    /// Whether another in-sync replica has a much faster disk. Its report must be recent, because a dead broker reports
    /// no delay either. A draining broker does not outpace a recovering disk, because it needs a successor.
    private boolean isOutpaced(
            MetadataImage image, long nowMillis, TopicPartition id, PartitionImage partition, DiskDelay disk) {
        boolean late = disk.state() == DiskDelay.State.LATE;
        return partition.inSyncReplicas().stream()
                .flatMap(other -> recentReport(image, nowMillis, other, late).stream())
                .anyMatch(report -> report.delayMillis(id) < disk.delayMillis() / FASTER);
    }

    /// Whether the replica's broker serves and was just heard from, it may lead, and its disk meets the deadlines.
    boolean isTrusted(MetadataImage image, long nowMillis, BrokerId broker, TopicPartition id) {
        return recentReport(image, nowMillis, broker, false)
                .filter(report -> report.meetsDeadlines(id) && mayLead(image, id, broker))
                .isPresent();
    }

    private Optional<Report> recentReport(MetadataImage image, long nowMillis, BrokerId id, boolean mayDrain) {
        return Optional.ofNullable(reports.get(id))
                .filter(report -> nowMillis - report.atMillis() < freshMillis)
                .filter(report -> image.broker(id)
                        .filter(broker -> !broker.fenced() && (mayDrain || !broker.draining()))
                        .filter(broker -> broker.epoch().equals(report.epoch()))
                        .isPresent());
    }

    private static boolean meetsMinimum(
            MetadataImage image, TopicPartition id, PartitionImage partition, List<BrokerId> inSync) {
        return inSync.size() >= image.minInSync(image.topic(id.topicId()).orElseThrow(), partition);
    }

    private static List<BrokerId> inSyncBeside(PartitionImage partition, BrokerId broker) {
        return partition.inSyncReplicas().stream()
                .filter(other -> !other.equals(broker))
                .toList();
    }

    private static IsrChange leave(MetadataImage image, TopicPartition id, PartitionImage partition, BrokerId broker) {
        var others = inSyncBeside(partition, broker).stream()
                .flatMap(other -> image.broker(other).stream())
                .map(other -> new IsrChange.Member(other.id(), other.epoch()))
                .toList();
        return new IsrChange(id, partition.leaderEpoch(), partition.partitionEpoch(), others);
    }
}
