package io.weirlog.coordinator.group;

import io.weirlog.coordinator.RequestNumber;
import io.weirlog.coordinator.group.ClassicReply.State;
import io.weirlog.coordinator.group.ClassicRequest.IdSource;
import java.util.Optional;

/// Handles one JoinGroup request of a classic group.
final class ClassicJoin {
    private final ClassicGroup group;
    private final ClassicMembers members;
    private final RequestNumber requestNumber;
    private final ClassicRequest.Join join;
    private final Rules rules;
    private final Changes changes;

    ClassicJoin(
            ClassicGroup group, RequestNumber requestNumber, ClassicRequest.Join join, Rules rules, Changes changes) {
        this.group = group;
        this.members = group.members();
        this.requestNumber = requestNumber;
        this.join = join;
        this.rules = rules;
        this.changes = changes;
    }

    /// Returns the reply, or empty if the request waits for the next generation.
    Optional<GroupReply> answer() {
        var hasId = join.idSource() == IdSource.CLIENT;
        var former =
                hasId ? members.get(join.member()) : join.metadata().instance().flatMap(members::named);
        if (!members.agreeWith(join.metadata(), former)) {
            return Optional.of(ClassicRefusals.noCommonProtocol(group.id()));
        }
        if (hasId) {
            return former.isPresent() ? again(former.get()) : withId();
        }
        return former.isPresent() ? inPlaceOf(former.get()) : withoutId();
    }

    private Optional<GroupReply> withoutId() {
        var id = join.member();
        if (members.get(id).isPresent() || members.expects(id)) {
            return Optional.of(ClassicRefusals.idInUse(id));
        }
        if (members.isFull()) {
            return Optional.of(ClassicRefusals.full(group.id()));
        }
        if (join.idSource() == IdSource.DRAWN_TO_CONFIRM
                && join.metadata().instance().isEmpty()) {
            members.expect(id, join.metadata().sessionMillis(), changes.now());
            return Optional.of(new GroupReply.Classic(new ClassicReply.ConfirmId(id)));
        }
        return enter();
    }

    /// Handles a client that joins with the id that it was just given, or that returns after a coordinator change.
    private Optional<GroupReply> withId() {
        var id = join.member();
        var instance = join.metadata().instance();
        var replaced = group.replaced(id, instance);
        if (replaced.isPresent()) {
            return Optional.of(replaced.get());
        }
        var isAwaited = members.expects(id) || group.isReturning();
        if (!isAwaited || instance.flatMap(members::named).isPresent()) {
            return members.stranger(id, instance).map(refused -> refused);
        }
        if (!members.expects(id)) {
            if (members.isFull()) {
                return Optional.of(ClassicRefusals.full(group.id()));
            }
            group.returned(id, changes.now());
        }
        return enter();
    }

    private Optional<GroupReply> enter() {
        var member = new ClassicMember(
                join.member(), join.metadata(), rules, changes.now().monotonicMillis());
        group.rebalance(because("member %s joins"), changes);
        group.add(member, changes.now());
        member.awaitGeneration(requestNumber, changes);
        return Optional.empty();
    }

    private Optional<GroupReply> again(ClassicMember member) {
        var stranger = members.stranger(member.id(), join.metadata().instance());
        if (stranger.isPresent()) {
            return Optional.of(stranger.get());
        }
        var saysTheSame = member.metadata().protocols().equals(join.metadata().protocols());
        member.says(join.metadata().keeping(member.metadata().instance()));
        group.storeSession(join.metadata(), changes);
        // The leader of a stable group rejoins when topics have changed, which its member metadata do not show.
        var goesOn = saysTheSame
                && switch (group.state()) {
                    case COMPLETING_REBALANCE -> true;
                    case STABLE -> !group.isLeader(member.id());
                    case EMPTY, PREPARING_REBALANCE, DEAD -> false;
                };
        if (goesOn) {
            // The member missed the previous response, so repeat it.
            member.heard(changes.now());
            member.assign(rules.keptAssignment(member.assignment()));
            return Optional.of(group.joined(member, false));
        }
        group.rebalance(because("member %s joins again"), changes);
        member.awaitGeneration(requestNumber, changes);
        return Optional.empty();
    }

    /// Replaces a static member with its new process. A stable group does not rebalance if the subscription and the
    /// chosen protocol stay the same, and each partition has an owner.
    private Optional<GroupReply> inPlaceOf(ClassicMember former) {
        var formerLeader = group.isLeader(former.id());
        var next = former.successor(
                join.member(), join.metadata(), rules, changes.now().monotonicMillis());
        group.replace(former, next, changes);
        group.assignLeftovers(changes);
        // Compare the topics, not the metadata bytes, which may contain the process's generation.
        var wantsTheSame = former.metadata().topics().equals(next.metadata().topics());
        if (group.state() == State.STABLE
                && wantsTheSame
                && members.chooseProtocol().equals(group.protocol())) {
            // If the leader's client cannot skip the assignment, name the old member id as leader so that it does not
            // assign.
            return Optional.of(
                    formerLeader && !join.maySkipAssignment()
                            ? group.joined(next, former.id(), false)
                            : group.joined(next, formerLeader));
        }
        group.rebalance(because("member %s takes the place of a static member"), changes);
        next.awaitGeneration(requestNumber, changes);
        return Optional.empty();
    }

    private String because(String what) {
        return ClassicRefusals.because(what.formatted(join.member()), join.reason());
    }
}
