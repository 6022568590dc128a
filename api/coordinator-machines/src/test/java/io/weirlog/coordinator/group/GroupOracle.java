package io.weirlog.coordinator.group;

import com.google.errorprone.annotations.FormatMethod;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.MemoryShares;
import io.weirlog.coordinator.assignment.MemberId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/// Knows what is true, from the outside: what members believe to own, what is committed in the log, what was asked for
/// and what was answered. It uses the machine's code for one thing only: to keep the state that committed records make.
final class GroupOracle {
    private final GroupSim sim;
    private final GroupStore committed = new GroupStore(new MemoryShares(() -> Long.MAX_VALUE));
    private final List<SimBatch> log = new ArrayList<>();
    private final Map<Place, Tenure> tenures = new HashMap<>();
    private final Map<Place, List<Version>> versions = new LinkedHashMap<>();
    private final Map<Long, Commit> commits = new HashMap<>();
    /// The highest epoch that each member ever had, as long as its group is there.
    private final Map<MemberKey, Integer> epochs = new HashMap<>();
    private final Set<Long> inLog = new HashSet<>();
    /// By the offsets that they set.
    private final Map<Long, UUID> requests = new HashMap<>();
    /// Requests that have set an offset, as long as their group is there.
    private final Map<GroupId, Set<UUID>> done = new HashMap<>();
    private final Set<GroupId> deleted = new HashSet<>();
    private final Set<SimMember.Life> lives = new LinkedHashSet<>();
    private final Map<MemberId, Long> answeredMillis = new HashMap<>();
    private long offsets;

    /// Something that must not be.
    static final class Violation extends RuntimeException {
        private static final long serialVersionUID = 1;

        Violation(String message) {
            super(message);
        }
    }

    private record Place(GroupId group, TopicPartition partition) {}

    /// An ownership without interruption, as the committed records have it.
    private record Tenure(MemberId member, int joinEpoch, int sinceEpoch) {}

    private record Commit(Place place, Optional<GroupRequest.MemberRef> by) {}

    /// What an offset was from a batch on; empty if there was none.
    private record Version(int fromBatch, Optional<Long> offset) {}

    GroupOracle(GroupSim sim) {
        this.sim = sim;
    }

    static List<Object> key(GroupRecord record) {
        return switch (record) {
            case GroupRecord.GroupChanged(var group, var _) -> List.of("group", group);
            case GroupRecord.GroupRemoved(var group) -> List.of("group", group);
            case GroupRecord.MemberChanged(var group, var member, var _) -> List.of("member", group, member);
            case GroupRecord.MemberRemoved(var group, var member) -> List.of("member", group, member);
            case GroupRecord.TargetChanged(var group, var member, var _) -> List.of("target", group, member);
            case GroupRecord.TargetRemoved(var group, var member) -> List.of("target", group, member);
            case GroupRecord.CurrentChanged(var group, var member, var _) -> List.of("current", group, member);
            case GroupRecord.CurrentRemoved(var group, var member) -> List.of("current", group, member);
            case GroupRecord.ClassicChanged classic -> List.of("classic", classic.group());
            case GroupRecord.ClassicRemoved(var group) -> List.of("classic", group);
            case GroupRecord.ClassicMemberChanged changed -> List.of("classic", changed.group(), changed.member());
            case GroupRecord.ClassicMemberRemoved(var group, var member) -> List.of("classic", group, member);
            case GroupRecord.SilenceChanged(var group, var member, var _) -> List.of("silence", group, member);
            case GroupRecord.SilenceRemoved(var group, var member) -> List.of("silence", group, member);
            case GroupRecord.OffsetCommitted(var group, var partition, var _) -> List.of("offset", group, partition);
            case GroupRecord.OffsetRemoved(var group, var partition) -> List.of("offset", group, partition);
            case GroupRecord.OffsetPending(var group, var producer, var partition, var _) ->
                List.of("pending", group, producer, partition);
            case GroupRecord.PendingRemoved(var group, var producer, var partition) ->
                List.of("pending", group, producer, partition);
            case GroupRecord.OffsetKept(var group, var partition, var _) -> List.of("kept", group, partition);
            case GroupRecord.KeptRemoved(var group, var partition) -> List.of("kept", group, partition);
            case GroupRecord.TransactionEnded(var producer, var _) -> List.of("ended", producer);
            case GroupRecord.EndForgotten(var producer) -> List.of("ended", producer);
        };
    }

    static boolean isTombstone(GroupRecord record) {
        return switch (record) {
            case GroupRecord.GroupRemoved _,
                    GroupRecord.MemberRemoved _,
                    GroupRecord.TargetRemoved _,
                    GroupRecord.CurrentRemoved _,
                    GroupRecord.ClassicRemoved _,
                    GroupRecord.ClassicMemberRemoved _,
                    GroupRecord.SilenceRemoved _,
                    GroupRecord.OffsetRemoved _,
                    GroupRecord.PendingRemoved _,
                    GroupRecord.KeptRemoved _,
                    GroupRecord.EndForgotten _ -> true;
            case GroupRecord.GroupChanged _,
                    GroupRecord.OffsetKept _,
                    GroupRecord.MemberChanged _,
                    GroupRecord.TargetChanged _,
                    GroupRecord.CurrentChanged _,
                    GroupRecord.ClassicChanged _,
                    GroupRecord.ClassicMemberChanged _,
                    GroupRecord.SilenceChanged _,
                    GroupRecord.OffsetCommitted _,
                    GroupRecord.OffsetPending _,
                    GroupRecord.TransactionEnded _ -> false;
        };
    }

    @FormatMethod
    static void require(boolean condition, String message, Object... arguments) {
        if (!condition) {
            throw new Violation(message.formatted(arguments));
        }
    }

    /// This much of some leader's log is committed.
    void committed(List<SimBatch> prefix) {
        for (int i = 0; i < prefix.size(); i++) {
            if (i < log.size()) {
                if (log.get(i) != prefix.get(i)) {
                    throw new IllegalStateException("the simulated log lost what was committed");
                }
                continue;
            }
            log.add(prefix.get(i));
            for (var record : prefix.get(i).records()) {
                check(record);
                sim.mixedOracle().count(record);
                committed.apply(record);
                note(record);
            }
            committed.checkWhole();
            group().classic().ifPresent(_ -> checkStoredMembers(group()));
        }
    }

    /// G5: a stored classic group has no member of an earlier generation, and lacks none while it is stable.
    private static void checkStoredMembers(Group group) {
        var counted = group.meta().generations().keySet();
        var stored = group.classicMembers().keySet();
        require(
                group.classic().orElseThrow().isStable() ? counted.equals(stored) : counted.containsAll(stored),
                "G5: %s are stored in %s",
                stored,
                group.meta());
    }

    /// Notes a reply that has reached its sender.
    void replied(GroupRequest request, GroupReply reply, long sentMillis) {
        if (request.bare() instanceof GroupRequest.Heartbeat heartbeat && reply instanceof GroupReply.Membership) {
            answeredMillis.merge(heartbeat.member(), sentMillis, Math::max);
        } else if (request.bare() instanceof GroupRequest.Classic(ClassicRequest.Heartbeat(var _, var ref))
                && reply instanceof GroupReply.Done) {
            answeredMillis.merge(ref.member(), sentMillis, Math::max);
        }
    }

    /// Returns the time since the member sent the last heartbeat that succeeded, at any coordinator.
    long unansweredMillis(MemberId member) {
        return sim.nowMillis() - answeredMillis.getOrDefault(member, 0L);
    }

    private void check(GroupRecord record) {
        if (record instanceof GroupRecord.OffsetCommitted(var group, var partition, var offset)) {
            var place = new Place(group, partition);
            var commit = Optional.ofNullable(commits.get(offset.nextOffset()))
                    .filter(one -> one.place.equals(place))
                    .orElseThrow(() -> new Violation("G3: nobody asked for " + record));
            if (commit.by.isPresent() && sim.protocol() == GroupSim.Protocol.MIXED) {
                sim.mixedOracle().commits(commit.by.get());
            } else if (commit.by.isPresent()) {
                var by = commit.by.get();
                var tenure = sim.protocol() == GroupSim.Protocol.CLASSIC
                        ? generation(group).map(current -> new Tenure(by.member(), current, current))
                        : Optional.ofNullable(tenures.get(place));
                require(
                        tenure.filter(one -> one.member.equals(by.member()) && by.epoch() >= one.sinceEpoch)
                                .isPresent(),
                        "G3: %s is in the log while the partition is %s",
                        commit,
                        tenure);
            } else {
                require(members(group).isEmpty(), "G3: %s is in the log while there are members", commit);
            }
            inLog.add(offset.nextOffset());
            var isNew = Optional.ofNullable(requests.get(offset.nextOffset()))
                    .map(request ->
                            done.computeIfAbsent(group, _ -> new HashSet<>()).add(request))
                    .orElse(true);
            require(isNew, "a request is done again: %s", record);
        } else if (record instanceof GroupRecord.OffsetRemoved(var group, var partition)) {
            var gone = sim.topic(partition.topicId()).isEmpty();
            var asked = deleted.contains(group);
            // Only where offsets are not kept long, or the clock steps between two coordinators.
            var expired = !hasMembers(group) && sim.plan().mayExpire();
            require(gone || asked || expired, "G3: %s while there are members to read on", record);
            sim.count(gone ? "offsets removed with their topic" : "offsets expired");
        } else if (record instanceof GroupRecord.CurrentChanged(var group, var member, var current)) {
            checkEpoch(new MemberKey(group, member), current.epoch());
        } else if (record instanceof GroupRecord.SilenceChanged(var _, var member, var overdue)) {
            sim.count("silences stored");
            require(
                    overdue.silentMillis() <= unansweredMillis(member),
                    "G4: %s, but its last heartbeat was %s ms ago",
                    record,
                    unansweredMillis(member));
        } else if (record instanceof GroupRecord.GroupRemoved(var group)) {
            epochs.keySet().removeIf(member -> member.group().equals(group));
            sim.classicOracle().removed(group);
            done.remove(group);
        }
    }

    /// G3: a request tells by its epoch which life of the member it comes from.
    private void checkEpoch(MemberKey member, int epoch) {
        var isThere = committed
                .group(member.group())
                .flatMap(group -> group.current(member.member()))
                .isPresent();
        var highest = epochs.getOrDefault(member, -1);
        require(
                epoch > highest || (isThere && epoch == highest),
                "G3: %s has epoch %s, after %s",
                member,
                epoch,
                highest);
        epochs.put(member, epoch);
    }

    private Set<MemberId> members(GroupId group) {
        return committed
                .group(group)
                .<Set<MemberId>>map(one -> one.members().keySet())
                .orElse(Set.of());
    }

    /// The generation of a classic group is in the log at every feature level.
    private Optional<Integer> generation(GroupId group) {
        return committed.group(group).map(one -> one.meta().epoch());
    }

    /// Returns the simulated group as its committed records have it.
    Group group() {
        return committed.group(GroupSim.GROUP).orElseGet(() -> new Group(GroupSim.GROUP));
    }

    boolean hasMembers(GroupId group) {
        return committed
                .group(group)
                .filter(one ->
                        one.meta().epoch() > 0 && one.meta().emptySinceMillis().isEmpty())
                .isPresent();
    }

    private void note(GroupRecord record) {
        if (record instanceof GroupRecord.CurrentChanged(var group, var member, var current)) {
            var has = new TreeSet<>(current.assigned().keySet());
            has.addAll(current.revoking().keySet());
            tenures.entrySet()
                    .removeIf(entry -> entry.getKey().group.equals(group)
                            && entry.getValue().member.equals(member)
                            && (!has.contains(entry.getKey().partition)
                                    || entry.getValue().joinEpoch != current.joinEpoch()));
            for (var partition : has) {
                var tenure = tenures.computeIfAbsent(
                        new Place(group, partition), _ -> new Tenure(member, current.joinEpoch(), current.epoch()));
                require(tenure.member.equals(member), "G1: %s is %s's and %s's", partition, tenure.member, member);
            }
        } else if (record instanceof GroupRecord.CurrentRemoved(var group, var member)) {
            tenures.entrySet()
                    .removeIf(entry -> entry.getKey().group.equals(group)
                            && entry.getValue().member.equals(member));
        } else if (record instanceof GroupRecord.OffsetCommitted(var group, var partition, var offset)) {
            version(new Place(group, partition), Optional.of(offset.nextOffset()));
        } else if (record instanceof GroupRecord.OffsetRemoved(var group, var partition)) {
            version(new Place(group, partition), Optional.empty());
        }
    }

    private void version(Place place, Optional<Long> offset) {
        versions.computeIfAbsent(place, _ -> new ArrayList<>(List.of(new Version(0, Optional.empty()))))
                .add(new Version(log.size(), offset));
    }

    void begins(SimMember.Life life) {
        lives.add(life);
    }

    void ends(SimMember.Life life) {
        lives.remove(life);
    }

    /// G1: the member begins with the partition. Whoever else still believes to own it must be fenced.
    void takes(SimMember.Life taker, TopicPartition partition) {
        sim.count("partitions taken");
        if (isFenced(taker)) {
            return;
        }
        for (var life : lives) {
            if (life != taker && life.owns(partition)) {
                require(
                        isFenced(life),
                        "G1: %s takes %s, which %s in epoch %s owns and is not fenced",
                        taker.member(),
                        partition,
                        life.member(),
                        life.epoch());
                sim.count("partitions taken from fenced members");
            }
        }
    }

    private boolean isFenced(SimMember.Life life) {
        return committed
                .group(GroupSim.GROUP)
                .flatMap(group -> group.current(life.member()))
                .filter(current -> current.joinEpoch() <= life.epoch())
                .isEmpty();
    }

    /// A commit is on its way. Returns its offset, which no other has.
    long committing(GroupId group, TopicPartition partition, Optional<GroupRequest.MemberRef> by) {
        offsets++;
        commits.put(offsets, new Commit(new Place(group, partition), by));
        return offsets;
    }

    /// The offset is to be set by this request, or by an earlier attempt of it.
    void setting(long offset, UUID request) {
        requests.put(offset, request);
    }

    /// G2: what is acknowledged is committed, in the log that all later coordinators read.
    void acknowledged(long offset) {
        sim.count("commits acknowledged");
        require(
                inLog.contains(offset),
                "G2: %s is acknowledged, but not committed",
                String.valueOf(commits.get(offset)));
    }

    void deletes(GroupId group) {
        deleted.add(group);
    }

    /// All partitions that the group has ever committed an offset of.
    List<TopicPartition> partitions(GroupId group) {
        return versions.keySet().stream()
                .filter(place -> place.group.equals(group))
                .map(Place::partition)
                .toList();
    }

    Reading reading(GroupId group, Optional<GroupRequest.MemberRef> by) {
        return new Reading(group, by);
    }

    /// A request for committed offsets under way.
    final class Reading {
        private final GroupId group;
        private final Optional<GroupRequest.MemberRef> by;
        private final int sinceBatch = log.size();

        private Reading(GroupId group, Optional<GroupRequest.MemberRef> by) {
            this.group = group;
            this.by = by;
        }

        /// G2: what is shown is, or was during the request, the committed offset.
        void got(TopicPartition partition, Optional<CommittedOffset> shown) {
            var place = new Place(group, partition);
            var all = versions.getOrDefault(place, List.of(new Version(0, Optional.empty())));
            var from = sinceBatch;
            var offset = shown.map(CommittedOffset::nextOffset);
            for (int i = 0; i < all.size(); i++) {
                var until = i + 1 < all.size() ? all.get(i + 1).fromBatch : Integer.MAX_VALUE;
                if (until > from && all.get(i).offset.equals(offset)) {
                    sim.count("offsets read");
                    return;
                }
            }
            require(
                    false,
                    "G2: %s of %s reads %s from batch %s on, where %s were committed",
                    by,
                    place,
                    offset,
                    from,
                    all);
        }
    }

    /// G4: everyone is where it should be.
    void atRest(List<SimMember> members) {
        var group = committed.group(GroupSim.GROUP);
        var alive = members.stream().flatMap(member -> member.life().stream()).toList();
        var known = members(GroupSim.GROUP);
        var names = new TreeSet<>(alive.stream().map(SimMember.Life::member).toList());
        require(known.equals(names), "G4: the members are %s, but %s are alive", known, names);
        if (alive.isEmpty()) {
            return;
        }
        sim.count("groups at rest with members");
        require(
                group.orElseThrow().isStable(),
                "G4: not stable: %s",
                group.orElseThrow().records());
        var wanted = new TreeSet<TopicPartition>();
        var topics = new SubscribedTopics();
        topics.changed(sim.currentTopics());
        for (var metadata : group.orElseThrow().members().values()) {
            for (var topic : topics.of(metadata)) {
                for (int i = 0; i < sim.topic(topic).orElseThrow().partitions(); i++) {
                    wanted.add(new TopicPartition(topic, i));
                }
            }
        }
        var owned = new TreeSet<TopicPartition>();
        for (var life : alive) {
            var target = group.orElseThrow().target(life.member());
            require(target.equals(life.owned()), "G4: %s owns %s, not %s", life.member(), life.owned(), target);
            owned.addAll(target);
        }
        require(owned.equals(wanted), "G4: members own %s, not %s", owned, wanted);
    }

    /// Notes the offsets of a commit that its reply acknowledges.
    void answered(List<GroupRequest.OffsetCommit> commits, GroupReply reply) {
        if (reply instanceof GroupReply.PartitionResults(var results)) {
            for (int i = 0; i < results.size(); i++) {
                if (results.get(i).isEmpty()) {
                    acknowledged(commits.get(i).nextOffset());
                }
            }
        }
    }
}
