package io.weirlog.coordinator.group;

import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.Silence;
import io.weirlog.coordinator.Timetable;
import io.weirlog.coordinator.assignment.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;

/// Tracks the sessions of members, answers their heartbeats, and holds the heartbeats that wait for a change.
final class HeartbeatTracker {
    private final GroupConfig config;
    private final GroupStore store;
    private final Rebalance rebalance;
    private final Rules rules;
    private final Sessions sessions;
    /// The overdue members that were heard in this step.
    private final List<MemberKey> returned = new ArrayList<>();

    HeartbeatTracker(GroupConfig config, GroupStore store, Rebalance rebalance, Rules rules) {
        this.config = config;
        this.store = store;
        this.rebalance = rebalance;
        this.rules = rules;
        sessions = new Sessions(rules.silenceLimits());
    }

    OptionalLong nextMillis() {
        return sessions.nextMillis();
    }

    /// Starts all sessions when a new coordinator becomes ready, because it could not accept heartbeats earlier.
    void begin(Changes changes) {
        var now = changes.now().monotonicMillis();
        store.groups()
                .values()
                .forEach(group -> group.members().forEach((member, metadata) -> {
                    var key = new MemberKey(group.id(), member);
                    var session = sessions.getOrBegin(key, now);
                    session.revoking(group.assignment(member), now);
                    Optional.ofNullable(group.silences().get(member))
                            .ifPresent(overdue -> session.resume(overdue, metadata));
                    sessions.schedule(key, metadata);
                }));
    }

    /// Renews the member's session and returns its current assignment.
    GroupReply.Membership heard(MemberKey key, Moment now) {
        var silence = session(key, now).silence();
        if (silence.isOverdue()) {
            returned.add(key);
        }
        silence.heard(now.monotonicMillis());
        schedule(key);
        return state(key, now);
    }

    /// As [#heard], for a heartbeat.
    GroupReply.Membership beat(MemberKey key, Moment now) {
        var metadata = store.existing(key.group()).metadata(key.member());
        int announcedMillis = metadata.isClassic() ? 0 : config.heartbeatMillis(metadata);
        session(key, now).silence().beat(now.monotonicMillis(), announcedMillis);
        return heard(key, now);
    }

    /// See [GroupRequest.Disconnected].
    void disconnected(MemberKey key, OptionalInt heartbeatMillis, Moment now) {
        store.group(key.group())
                .flatMap(group -> group.member(key.member()))
                .filter(metadata -> metadata.instance().isEmpty())
                .ifPresent(metadata -> {
                    session(key, now)
                            .silence()
                            .disconnected(heartbeatMillis, metadata.sessionMillis(), now.monotonicMillis());
                    schedule(key);
                });
    }

    /// Returns the session of a member that must exist.
    Session session(MemberKey key, Moment now) {
        return sessions.getOrBegin(key, now.monotonicMillis());
    }

    /// Returns the newest epoch that the member has shown this coordinator to know.
    OptionalInt knownEpoch(MemberKey key) {
        return sessions.get(key).map(Session::knownEpoch).orElse(OptionalInt.empty());
    }

    long silentMillis(MemberKey key, Moment now) {
        return sessions.getOrBegin(key, now.monotonicMillis()).silentMillis(now.monotonicMillis());
    }

    /// Returns the age of the member's pending revocation, if it has one.
    OptionalLong heldMillis(MemberKey key, Moment now) {
        var session = sessions.getOrBegin(key, now.monotonicMillis());
        session.revoking(store.existing(key.group()).assignment(key.member()), now.monotonicMillis());
        return session.revokingMillis(now.monotonicMillis());
    }

    /// Returns the time left for the member to acknowledge its pending revocation, if it has one.
    OptionalLong revokeMillis(MemberKey key, Moment now) {
        var held = heldMillis(key, now);
        var max = store.existing(key.group()).metadata(key.member()).rebalanceMillis();
        return held.isPresent() ? OptionalLong.of(Math.max(0, max - held.getAsLong())) : OptionalLong.empty();
    }

    void letWait(MemberKey key, Session.Waiter waiter) {
        sessions.get(key).ifPresent(session -> session.waits(waiter));
        schedule(key);
    }

    void answerWaiter(MemberKey key, Changes changes) {
        sessions.get(key)
                .ifPresent(session -> session.waiter().ifPresent(waiter -> {
                    session.waitsNoMore();
                    var ref = new GroupRequest.MemberRef(key.member(), waiter.knownEpoch());
                    changes.answer(
                            waiter.requestNumber(),
                            usurped(key.group(), key.member(), waiter.instance())
                                    .or(() -> stranger(key.group(), ref))
                                    .<GroupReply>map(refused -> refused)
                                    .orElseGet(() -> state(key, changes.now())));
                }));
    }

    /// Returns a refusal if another process holds the instance id. Check this first: a client that gets
    /// `UNKNOWN_MEMBER` rejoins, and the two processes would fence each other forever.
    Optional<GroupReply.Refused> usurped(GroupId id, MemberId member, Optional<InstanceId> instance) {
        return instance.flatMap(name -> store.group(id).flatMap(group -> group.memberOf(name)))
                .filter(other -> !other.equals(member))
                .map(_ -> RequestChecks.refused(
                        GroupError.FENCED_MEMBER,
                        "another process has joined group '%s' under the same instance id: stop this one"
                                .formatted(id)));
    }

    /// Returns a refusal unless the member exists and the epoch belongs to its current incarnation.
    Optional<GroupReply.Refused> stranger(GroupId id, GroupRequest.MemberRef ref) {
        var current = store.group(id).flatMap(group -> group.current(ref.member()));
        if (current.isEmpty()) {
            return Optional.of(RequestChecks.refused(
                    GroupError.UNKNOWN_MEMBER,
                    "group '%s' has no member '%s': it left or was fenced; join again".formatted(id, ref.member())));
        }
        if (!current.get().isOfThisLife(ref.epoch())) {
            return Optional.of(RequestChecks.refused(
                    GroupError.STALE_MEMBER_EPOCH,
                    "member '%s' of group '%s' is in epoch %d, not %d: give up its partitions and join again"
                            .formatted(ref.member(), id, current.get().epoch(), ref.epoch())));
        }
        return Optional.empty();
    }

    /// Fences members that exceeded their session or rebalance timeout, stores the silences of overdue ones, and
    /// answers heartbeats that have waited long enough.
    void tick(Changes changes) {
        var now = changes.now().monotonicMillis();
        NavigableMap<GroupId, List<MemberId>> gone = new TreeMap<>();
        for (var key : sessions.due(now)) {
            var group = store.existing(key.group());
            var session = sessions.getOrBegin(key, now);
            if (isToBeFenced(group.metadata(key.member()), session, now)) {
                gone.computeIfAbsent(key.group(), _ -> new ArrayList<>()).add(key.member());
            } else {
                if (session.waiter()
                        .filter(waiter -> waiter.untilMillis() <= now)
                        .isPresent()) {
                    answerWaiter(key, changes);
                }
                storeSilence(key, group.metadata(key.member()), changes);
                schedule(key);
            }
        }
        for (var group : gone.entrySet()) {
            if (changes.isLarge()) {
                break; // The remaining members stay due for the next tick.
            }
            fence(group.getKey(), group.getValue(), changes);
        }
    }

    private void storeSilence(MemberKey key, MemberMetadata metadata, Changes changes) {
        session(key, changes.now())
                .silence()
                .step(metadata.sessionMillis(), changes.now().monotonicMillis())
                .filter(_ -> changes.storesSilences())
                .ifPresent(overdue -> {
                    changes.put(new GroupRecord.SilenceChanged(key.group(), key.member(), overdue));
                    changes.endPart();
                });
    }

    void fence(GroupId id, List<MemberId> members, Changes changes) {
        var epoch = 0;
        for (var member : members) {
            epoch = Math.max(epoch, store.existing(id).assignment(member).epoch());
            remove(id, member, changes);
        }
        rebalance.membersChanged(store.existing(id), epoch, changes);
        changes.endPart();
    }

    private boolean isToBeFenced(MemberMetadata metadata, Session session, long now) {
        if (!rules.mayFence(session, metadata, now)) {
            return false;
        }
        var revoking = session.revokingMillis(now);
        return rules.isSilentTooLong(session.silentMillis(now), session.timeoutMillis(metadata))
                || (revoking.isPresent() && rules.isRevokingTooLong(revoking.getAsLong(), metadata));
    }

    static void remove(GroupId id, MemberId member, Changes changes) {
        changes.endSilence(id, member);
        changes.put(new GroupRecord.MemberRemoved(id, member));
        changes.put(new GroupRecord.TargetRemoved(id, member));
        changes.put(new GroupRecord.CurrentRemoved(id, member));
    }

    /// Updates the sessions of the members that this step changed, and answers their waiting heartbeats if needed.
    void settle(Changes changes) {
        var now = changes.now().monotonicMillis();
        returned.forEach(key -> changes.endSilence(key.group(), key.member()));
        returned.clear();
        for (var key : changes.touched()) {
            var current = store.group(key.group()).flatMap(group -> group.current(key.member()));
            if (current.isEmpty()) {
                answerWaiter(key, changes);
                sessions.end(key);
                continue;
            }
            var session = sessions.getOrBegin(key, now);
            session.revoking(current.get(), now);
            if (session.waiter()
                    .filter(waiter -> waiter.knownEpoch() != current.get().epoch())
                    .isPresent()) {
                answerWaiter(key, changes);
            }
            schedule(key);
        }
    }

    private GroupReply.Membership state(MemberKey key, Moment now) {
        var group = store.existing(key.group());
        var current = group.assignment(key.member());
        return new GroupReply.Membership(
                key.member(),
                current.epoch(),
                current.assigned().navigableKeySet(),
                current.revoking().navigableKeySet(),
                revokeMillis(key, now),
                config.heartbeatMillis(group.metadata(key.member())),
                movingHeartbeatMillis(group, key, now));
    }

    private OptionalInt movingHeartbeatMillis(Group group, MemberKey key, Moment now) {
        var isMoving = !group.isSettled(key.member()) || rebalance.isPending(group);
        var moving = session(key, now).movingMillis(isMoving, now.monotonicMillis());
        return moving.isPresent()
                ? OptionalInt.of(
                        GroupConfig.movingHeartbeatMillis(group.members().size(), moving.getAsLong()))
                : OptionalInt.empty();
    }

    private void schedule(MemberKey key) {
        store.group(key.group())
                .flatMap(group -> group.member(key.member()))
                .ifPresent(metadata -> sessions.schedule(key, metadata));
    }

    /// Holds the members' sessions and their deadlines.
    private static final class Sessions {
        private final NavigableMap<MemberKey, Session> sessions = new TreeMap<>();
        private final Timetable<MemberKey> deadlines = new Timetable<>();
        private final Silence.Limits limits;

        Sessions(Silence.Limits limits) {
            this.limits = limits;
        }

        Optional<Session> get(MemberKey member) {
            return Optional.ofNullable(sessions.get(member));
        }

        Session getOrBegin(MemberKey member, long nowMillis) {
            return sessions.computeIfAbsent(member, _ -> new Session(limits, nowMillis));
        }

        void end(MemberKey member) {
            sessions.remove(member);
            deadlines.remove(member);
        }

        /// Updates the member's deadline. Call it after every change to the session.
        void schedule(MemberKey member, MemberMetadata metadata) {
            get(member).ifPresent(session -> deadlines.set(member, session.dueAtMillis(metadata)));
        }

        OptionalLong nextMillis() {
            return deadlines.nextMillis();
        }

        /// Returns the members that are due, earliest deadline first.
        List<MemberKey> due(long nowMillis) {
            return deadlines.due(nowMillis);
        }
    }
}
