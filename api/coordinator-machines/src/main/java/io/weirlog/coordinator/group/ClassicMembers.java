package io.weirlog.coordinator.group;

import io.weirlog.common.InvariantViolation;
import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.assignment.MemberId;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The members of a classic group, in the order in which they joined, and their common protocols.
final class ClassicMembers {
    private final GroupId group;
    private final int membersMax;
    private final Map<MemberId, ClassicMember> members = new LinkedHashMap<>();
    /// The pending member ids: those that were issued to clients which have not joined with them yet.
    private final NavigableMap<MemberId, Expected> expected = new TreeMap<>();

    /// @param awaitedUntilMillis the time until which a rebalance waits for the client
    /// @param untilMillis the time at which the id expires
    private record Expected(long awaitedUntilMillis, long untilMillis) {}

    ClassicMembers(GroupId group, int membersMax) {
        this.group = group;
        this.membersMax = membersMax;
    }

    Collection<ClassicMember> all() {
        return Collections.unmodifiableCollection(members.values());
    }

    int size() {
        return members.size();
    }

    boolean isEmpty() {
        return members.isEmpty();
    }

    Optional<ClassicMember> get(MemberId id) {
        return Optional.ofNullable(members.get(id));
    }

    /// Returns a member that must exist.
    ClassicMember existing(MemberId id) {
        return get(id).orElseThrow(() -> new InvariantViolation("member %s is gone".formatted(id)));
    }

    /// Returns the static member with this instance id.
    Optional<ClassicMember> named(InstanceId instance) {
        var name = Optional.of(instance);
        return first(member -> member.metadata().instance().equals(name));
    }

    Optional<ClassicMember> first(Predicate<ClassicMember> which) {
        return members.values().stream().filter(which).findFirst();
    }

    boolean all(Predicate<ClassicMember> what) {
        return members.values().stream().allMatch(what);
    }

    List<ClassicMember> those(Predicate<ClassicMember> which) {
        return members.values().stream().filter(which).toList();
    }

    boolean isFull() {
        return members.size() + expected.size() >= membersMax;
    }

    void expect(MemberId id, int sessionMillis, Moment now) {
        var awaitedMillis = Math.min(sessionMillis, GroupConfig.CONFIRM_MILLIS_MAX);
        expected.put(id, new Expected(now.monotonicMillis() + awaitedMillis, now.monotonicMillis() + sessionMillis));
    }

    boolean expects(MemberId id) {
        return expected.containsKey(id);
    }

    boolean expectsNobody() {
        return expected.isEmpty();
    }

    /// Returns the time until which a rebalance waits for clients that were given an id; empty if there are none.
    OptionalLong awaitedUntilMillis() {
        return expected.values().stream()
                .mapToLong(Expected::awaitedUntilMillis)
                .max();
    }

    /// Forgets a pending member id. Returns whether it was pending.
    boolean expectNoMore(MemberId id) {
        return expected.remove(id) != null;
    }

    void forgetOverdue(Moment now) {
        expected.values().removeIf(one -> one.untilMillis() <= now.monotonicMillis());
    }

    /// Returns a refusal unless the member exists and matches the instance id, if one is given.
    Optional<GroupReply.Refused> stranger(MemberId id, Optional<InstanceId> instance) {
        var member = get(id);
        if (member.isPresent()
                && (instance.isEmpty() || member.get().metadata().instance().equals(instance))) {
            return Optional.empty();
        }
        return Optional.of(
                instance.flatMap(this::named).isPresent()
                        ? ClassicRefusals.fenced(group)
                        : ClassicRefusals.unknownMember(group, id.value()));
    }

    /// Returns the earliest deadline of any member or pending member id.
    long dueAtMillis() {
        var due = expected.values().stream()
                .mapToLong(Expected::untilMillis)
                .min()
                .orElse(Long.MAX_VALUE);
        for (var member : members.values()) {
            due = Math.min(due, member.dueAtMillis().orElse(due));
        }
        return due;
    }

    void add(ClassicMember member) {
        expected.remove(member.id());
        members.put(member.id(), member);
    }

    void remove(ClassicMember member) {
        members.remove(member.id());
    }

    /// Returns the member list for the leader's JoinGroup response.
    List<ClassicReply.JoinedMember> introduced(String protocol) {
        return members.values().stream()
                .map(member -> new ClassicReply.JoinedMember(
                        member.id(), member.metadata().instance(), member.protocolMetadata(protocol)))
                .toList();
    }

    List<ClassicReply.MemberDescription> described(String protocol, Moment now) {
        return members.values().stream()
                .map(member -> new ClassicReply.MemberDescription(
                        member.id(),
                        member.metadata(),
                        member.protocolMetadata(protocol),
                        member.assignment(),
                        member.silentMillis(now)))
                .toList();
    }

    long bytes() {
        return members.values().stream().mapToLong(ClassicMember::bytes).sum()
                + expected.keySet().stream()
                        .mapToLong(Footprints::expectedMember)
                        .sum();
    }

    /// Returns the longest rebalance timeout of the members.
    int rebalanceMillis() {
        return members.values().stream()
                .mapToInt(member -> member.metadata().rebalanceMillis())
                .max()
                .orElse(0);
    }

    /// The longest session timeout; 0 without members.
    int sessionMillisMax() {
        return members.values().stream()
                .mapToInt(member -> member.metadata().sessionMillis())
                .max()
                .orElse(0);
    }

    /// Returns the group's protocol type; an empty string until a member has reported one.
    String protocolType() {
        return first(ClassicMember::isKnown)
                .map(member -> member.metadata().protocolType())
                .orElse("");
    }

    /// Returns whether these metadata share the protocol type and at least one protocol with all other members.
    ///
    /// @param self the sender, if it is already a member
    boolean agreeWith(ClassicMetadata metadata, Optional<ClassicMember> self) {
        var others = those(member -> member.isKnown() && !self.equals(Optional.of(member)));
        return !metadata.protocolType().isEmpty()
                && others.stream()
                        .allMatch(other -> other.metadata().protocolType().equals(metadata.protocolType()))
                && metadata.protocols().stream().anyMatch(protocol -> areKnown(protocol.name(), others));
    }

    private static boolean areKnown(String protocol, Collection<ClassicMember> members) {
        return members.stream().allMatch(member -> knows(member, protocol));
    }

    private static boolean knows(ClassicMember member, String protocol) {
        return member.metadata().protocols().stream().anyMatch(one -> one.name().equals(protocol));
    }

    /// Each member votes for the first protocol on its list that all members support. The first member's preference
    /// breaks ties.
    String chooseProtocol() {
        var known = first(_ -> true).stream()
                .flatMap(member -> member.metadata().protocols().stream())
                .map(ClassicMetadata.Protocol::name)
                .filter(protocol -> areKnown(protocol, members.values()))
                .toList();
        Map<String, Integer> votes = new HashMap<>();
        for (var member : members.values()) {
            member.metadata().protocols().stream()
                    .map(ClassicMetadata.Protocol::name)
                    .filter(known::contains)
                    .findFirst()
                    .ifPresent(protocol -> votes.merge(protocol, 1, Integer::sum));
        }
        return known.stream()
                .reduce((one, other) -> votes.getOrDefault(other, 0) > votes.getOrDefault(one, 0) ? other : one)
                .orElseThrow(() -> new InvariantViolation("members of a group have no protocol in common"));
    }
}
