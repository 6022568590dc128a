package io.weirlog.coordinator.group;

import io.weirlog.coordinator.CooldownQueue;
import io.weirlog.coordinator.ExpiryPause;
import io.weirlog.coordinator.MemoryBudget;
import io.weirlog.coordinator.MemoryShares;
import io.weirlog.coordinator.RequestNumber;
import io.weirlog.coordinator.SiteView;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.Predicate;

/// The pure state machine for all groups of one partition of `__offsets`. The partition's leader replays the log into a
/// new machine, sends it `Loaded` and the current topics, and then passes it all events. [GroupResult] describes how
/// the caller must handle the output.
///
/// Only records change the persistent state, in the same way in a step as in a replay (G5). Last-contact times and
/// pending requests are kept in memory only, so the next coordinator starts sessions afresh, except those of overdue
/// members ([io.weirlog.coordinator.Silence]). Classic groups run in memory, and [ClassicRecords] stores their state.
///
/// A machine that throws an [io.weirlog.common.InvariantViolation] contradicts itself, and must not be used further.
public final class GroupMachine {
    private final GroupStore store;
    private final GroupMemory memory;
    private final SubscribedTopics topics = new SubscribedTopics();
    private final Rules rules;
    private final RequestChecks checks;
    private final GroupIdChecks ids;
    private final Rebalance rebalance;
    private final HeartbeatTracker heartbeats;
    private final Membership membership;
    private final ClassicGroups classic;
    private final MixedGroups mixed;
    private final TransactionalOffsets transactional;
    private final Offsets offsets;
    private final OffsetDeletions deletions;
    private final OffsetExpiry expiry;
    private final YoungPartitions young;
    private final ForkedOffsets forked;
    private final StandbyGroups standby;
    private final GroupDescriptions descriptions;
    private final CooldownQueue<GroupId> toRegroup = new CooldownQueue<>();
    /// The groups that a change of topics has concerned, until they have had their turn.
    private final NavigableSet<GroupId> unvisited = new TreeSet<>();
    /// The groups that the next change of topics visits in any case, because they could not follow the last one yet.
    private final NavigableSet<GroupId> postponed = new TreeSet<>();

    private boolean loaded;
    private boolean topicsKnown;
    private boolean commitsAreLate;
    private long nowMillis;

    public GroupMachine(GroupConfig config, MemoryBudget budget) {
        this(config, budget, new Rules());
    }

    GroupMachine(GroupConfig config, MemoryBudget budget, Rules rules) {
        var shares = new MemoryShares(budget);
        store = new GroupStore(shares);
        memory = new GroupMemory(config, store, shares, budget);
        this.rules = rules;
        checks = new RequestChecks(config);
        ids = new GroupIdChecks(id -> store.group(id).isPresent());
        rebalance = new Rebalance(topics, toRegroup, rules);
        heartbeats = new HeartbeatTracker(config, store, rebalance, rules);
        classic = new ClassicGroups(config, store, memory, rules);
        var limits = new JoinLimits(config, topics, memory);
        var conversion = new GroupConversion(config, store, memory, topics, classic, heartbeats);
        membership = new Membership(limits, store, heartbeats, rebalance, classic, conversion, rules);
        mixed = new MixedGroups(topics, limits, membership, heartbeats, rebalance, conversion);
        transactional = new TransactionalOffsets(store, topics, memory);
        offsets = new Offsets(memory, store, topics, heartbeats, classic, transactional, rules);
        deletions = new OffsetDeletions(store, topics, classic, offsets, transactional);
        expiry = new OffsetExpiry(config, store, topics, classic, transactional, rules);
        young = new YoungPartitions(topics, classic, memory);
        forked = new ForkedOffsets(topics, heartbeats, classic, young);
        standby = new StandbyGroups(store, heartbeats, classic);
        descriptions = new GroupDescriptions(store, topics, heartbeats, classic, toRegroup);
    }

    /// Continues the pause of this broker's former coordinators of the partition. Call it before the first event.
    public void inherit(ExpiryPause pause) {
        expiry.use(pause);
    }

    /// Applies one record of the log. Replay all records in order before the first event.
    public void replay(GroupRecord record) {
        rules.replay(store, record);
    }

    /// Returns the minimum metadata index that the coordinator needs; empty once it has such metadata. Until then,
    /// older [Topics] are ignored and every request is refused.
    public OptionalLong metadataIndexNeeded() {
        return topicsKnown ? OptionalLong.empty() : OptionalLong.of(store.metadataIndex());
    }

    /// Notes whether replicas hold up the commit of records. The next steps then write none that they can omit.
    public void commitsAreLate(boolean areLate) {
        commitsAreLate = areLate;
    }

    /// Notes the cluster's role, which the next steps obey.
    public void follow(SiteView site) {
        standby.follow(site);
    }

    public GroupResult step(GroupEvent event) {
        var caller = event instanceof GroupEvent.Requested(var _, var _, GroupRequest.From from)
                ? from.caller()
                : Caller.BROKER;
        var changes = new Changes(store, event.now(), caller, topics, commitsAreLate);
        nowMillis = event.now().monotonicMillis();
        switch (event) { // No default: a new event must not compile until it is handled.
            case GroupEvent.Loaded _ -> load(changes);
            case GroupEvent.TopicsChanged(var _, var now) -> topicsChanged(now, changes);
            case GroupEvent.Tick _ -> tick(changes);
            case GroupEvent.Requested(var _, var requestNumber, var request) ->
                answer(requestNumber, request, changes).ifPresent(reply -> changes.answer(requestNumber, reply));
        }
        heartbeats.settle(changes);
        memory.settle(changes);
        return changes.outcome();
    }

    /// Returns whether the request is a small commit whose step will do nothing else. Any other request may compute an
    /// assignment or visit a whole group, and so may a group's first commit after a change of topics.
    public boolean isShort(GroupRequest request) {
        var offsets = request.committedOffsets().filter(all -> all.size() <= GroupConfig.SHORT_COMMIT_OFFSETS_MAX);
        if (offsets.isEmpty()) {
            return false;
        }
        var id = GroupIdChecks.group(request.bare()).orElseThrow();
        long chars = 0;
        for (var offset : offsets.get()) {
            chars += id.value().length() + offset.note().length();
        }
        long producers = store.group(id).map(group -> group.pending().size()).orElse(0);
        return chars <= GroupConfig.SHORT_COMMIT_CHARS_MAX
                && producers * offsets.get().size() <= GroupConfig.SHORT_COMMIT_LOOKUPS_MAX
                && !young.isUnchecked(id)
                && !forked.isUnchecked(id);
    }

    /// When a [GroupEvent.Tick] is due, by the monotonic clock; empty before the machine answers requests.
    public OptionalLong nextTickMillis() {
        if (!isReady()) {
            return OptionalLong.empty();
        }
        var next = expiry.nextMillis(nowMillis);
        next = Math.min(next, heartbeats.nextMillis().orElse(next));
        next = Math.min(next, classic.nextMillis().orElse(next));
        return OptionalLong.of(Math.min(next, toRegroup.nextMillis().orElse(next)));
    }

    /// Returns the minimal records that rebuild the state. Equal states give equal records (G5).
    public List<GroupRecord> records() {
        return store.records();
    }

    private void load(Changes changes) {
        store.checkWhole();
        loaded = true;
        expiry.begin(changes.now());
        if (isReady()) {
            beginWatch(changes);
            regroup(_ -> true, changes);
        }
    }

    private void topicsChanged(Topics now, Changes changes) {
        if (!rules.mayBelieve(
                now, Math.max(store.metadataIndex(), topics.topics().metadataIndex()))) {
            return;
        }
        var change = topics.changed(now);
        var wasReady = isReady();
        topicsKnown = true;
        if (isReady() && !wasReady) {
            beginWatch(changes);
        }
        regroup(group -> !wasReady || change.concerns(group) || classic.isConcerned(group.id(), change), changes);
    }

    private void beginWatch(Changes changes) {
        heartbeats.begin(changes);
        classic.begin(changes);
        memory.begin(changes);
    }

    private void tick(Changes changes) {
        if (isReady()) {
            heartbeats.tick(changes);
            classic.tick(changes);
            expiry.tick(changes);
            regroupSome(changes);
        }
    }

    private boolean isReady() {
        return loaded && topicsKnown;
    }

    private void regroup(Predicate<Group> isConcerned, Changes changes) {
        if (isReady()) {
            expiry.forgetGone(changes);
            unvisited.addAll(postponed);
            postponed.clear();
            unvisited.removeIf(id -> store.group(id).isEmpty());
            for (var group : store.groups().values()) {
                if (!group.pending().isEmpty()) {
                    // Its transaction may commit offsets that are older than a growth of their topic.
                    postponed.add(group.id());
                }
                if (!group.pending().isEmpty() || isConcerned.test(group)) {
                    unvisited.add(group.id());
                }
            }
            young.topicsChanged(unvisited);
            forked.topicsChanged(unvisited, store);
            unvisited.forEach(group -> toRegroup.add(group, nowMillis));
            regroupSome(changes);
        }
    }

    private void regroupSome(Changes changes) {
        while (!changes.isLarge()) {
            var next = toRegroup.poll(nowMillis);
            if (next.isEmpty()) {
                break;
            }
            unvisited.remove(next.get());
            store.group(next.get()).ifPresent(group -> {
                expiry.forgetVanished(group, changes);
                followTopics(group, changes);
                rebalance.regroup(group, changes);
                classic.followMetadata(group.id(), changes);
                changes.endPart();
            });
        }
    }

    private void followTopics(Group group, Changes changes) {
        // Found first, because a fork removes the members with their subscriptions.
        var found = young.check(group);
        forked.follow(
                group,
                changes,
                () -> found.ifPresent(first -> {
                    if (young.start(group, first, changes).isEmpty()) {
                        young.renew(group, changes);
                    } else {
                        postponed.add(group.id());
                    }
                }));
    }

    private GroupReply fetch(GroupRequest.FetchOffsets fetch, Changes changes) {
        var unstored = store.group(fetch.group())
                .map(group -> young.startFor(fetch, group, changes))
                .orElse(Map.of());
        return offsets.fetch(fetch, unstored, changes.caller());
    }

    private Optional<GroupReply> answer(RequestNumber requestNumber, GroupRequest request, Changes changes) {
        if (!isReady()) {
            return Optional.of(RequestChecks.refused(
                    GroupError.COORDINATOR_LOADING, "the group's coordinator is still loading its state: try again"));
        }
        var problem = ids.problem(request, changes.caller()).or(() -> checks.problem(request, changes.caller()));
        if (problem.isPresent()) {
            return Optional.of(problem.get());
        }
        // A group may still wait for its turn after a change of topics.
        GroupIdChecks.group(request).flatMap(store::group).ifPresent(group -> followTopics(group, changes));
        return standby.before(request, changes).or(() -> {
            var reply = dispatch(requestNumber, request, changes);
            standby.after(request, changes);
            return reply;
        });
    }

    private Optional<GroupReply> dispatch(RequestNumber requestNumber, GroupRequest request, Changes changes) {
        return switch (request) { // No default: a new request must not compile until it is handled.
            case GroupRequest.From(var _, var inner) -> answer(requestNumber, inner, changes);
            case GroupRequest.Heartbeat heartbeat -> membership.heartbeat(requestNumber, heartbeat, changes);
            case GroupRequest.Join join -> Optional.of(membership.join(join, changes));
            case GroupRequest.Leave(var group, var member, var epoch) ->
                Optional.of(membership.leave(group, member, epoch, changes));
            case GroupRequest.RemoveInstance(var group, var instance) ->
                Optional.of(membership.removeInstance(group, instance, changes));
            case GroupRequest.Disconnected closed -> Optional.of(membership.disconnected(closed, changes.now()));
            case GroupRequest.CommitOffsets commit -> Optional.of(offsets.commit(commit, changes));
            case GroupRequest.FetchOffsets fetch -> Optional.of(fetch(fetch, changes));
            case GroupRequest.EndTransaction end ->
                Optional.of(transactional.end(end, group -> expiry.forgetVanished(group, changes), changes));
            case GroupRequest.Classic(var classicRequest) -> answer(requestNumber, classicRequest, changes);
            case GroupRequest.DescribeGroup(var group) -> Optional.of(descriptions.describe(group, changes.now()));
            case GroupRequest.ListGroups(var after, var countMax, var onlyTransactional) ->
                Optional.of(descriptions.list(after, countMax, onlyTransactional));
            case GroupRequest.DeleteGroup delete -> Optional.of(deletions.deleteGroup(delete, changes));
            case GroupRequest.DeleteOffsets delete -> Optional.of(deletions.delete(delete, changes));
            case GroupRequest.SetOffsets set -> Optional.of(offsets.set(set, changes));
        };
    }

    private Optional<GroupReply> answer(RequestNumber requestNumber, ClassicRequest request, Changes changes) {
        var assigning =
                store.group(request.group()).filter(group -> !group.members().isEmpty());
        if (assigning.isPresent()) {
            return Optional.of(answerMixed(assigning.get(), request, changes));
        }
        return switch (request) {
            case ClassicRequest.Join join -> classic.join(requestNumber, join, changes);
            case ClassicRequest.Sync sync -> classic.sync(requestNumber, sync, changes);
            case ClassicRequest.Heartbeat heartbeat -> Optional.of(classic.heartbeat(heartbeat, changes));
            case ClassicRequest.Leave leave -> Optional.of(membership.leave(leave, changes));
            case ClassicRequest.Commit commit -> Optional.of(offsets.commit(commit, changes));
        };
    }

    /// Answers a request of the classic protocol to a group whose coordinator assigns.
    private GroupReply answerMixed(Group group, ClassicRequest request, Changes changes) {
        return switch (request) {
            case ClassicRequest.Join join -> mixed.join(group, join, changes);
            case ClassicRequest.Sync sync -> mixed.sync(group, sync, changes);
            case ClassicRequest.Heartbeat heartbeat -> mixed.heartbeat(group, heartbeat.member(), changes);
            case ClassicRequest.Leave leave -> membership.leave(leave, changes);
            case ClassicRequest.Commit commit when commit.by().isEmpty() -> offsets.commit(commit, changes);
            case ClassicRequest.Commit(var id, var by, var committed, var transaction) -> {
                var ref = by.orElseThrow();
                var refused = mixed.stranger(group, ref.member(), ref.instance());
                var member = Optional.of(new GroupRequest.MemberRef(ref.member(), ref.generation()));
                yield refused.isPresent()
                        ? refused.get()
                        : offsets.commit(
                                new GroupRequest.CommitOffsets(id, member, committed, Optional.empty(), transaction),
                                changes);
            }
        };
    }
}
