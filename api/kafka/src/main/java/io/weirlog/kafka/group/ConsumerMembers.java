package io.weirlog.kafka.group;

import static java.util.Objects.requireNonNull;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.RemovalNotification;
import com.google.common.primitives.Ints;
import io.weirlog.coordinator.assignment.MemberId;
import io.weirlog.coordinator.group.GroupConfig;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.Holder;
import io.weirlog.memory.Ledger;
import java.time.Duration;
import java.util.Optional;

/// The members of KIP-848 consumer groups that send their heartbeats to this broker. Thread-safe.
public final class ConsumerMembers {
    /// How long an entry is cached after its last update. The coordinator removes a silent member before that.
    private static final Duration KEPT = Duration.ofMillis(2L * GroupConfig.SESSION_MILLIS_DEFAULT);

    private static final long BRISK_MILLIS_MIN = 1_000;
    private static final long BRISK_MILLIS_PER_MEMBER = 4;

    private static final long ENTRY_BYTES = 1_000;
    private static final long PARTITION_BYTES = 64;

    final VisibleMatches visibleMatches;
    private final Cache<Key, ConsumerMember> members;

    private final Ledger heap;

    private record Key(GroupId group, MemberId member) {}

    /// @param bytesMax the memory for groups. The cache needs its own bound, because entries outlive removed members.
    ///     An evicted member is rebuilt from its group's description
    /// @param account is charged as for the groups themselves. The cache does not give way, because each heartbeat
    ///     would then describe its whole group
    public ConsumerMembers(long bytesMax, HeapAccount account) {
        heap = account.heap();
        visibleMatches = new VisibleMatches(account);
        members = CacheBuilder.newBuilder()
                .concurrencyLevel(1)
                .expireAfterWrite(KEPT)
                .maximumWeight(bytesMax)
                .weigher(ConsumerMembers::bytes)
                .removalListener(this::removed)
                .build();
        // An idle cache drops its expired entries only when it is asked to. The registration ends with the node.
        var _ = account.whenFull(Holder.GROUPS, _ -> members.cleanUp());
    }

    private void removed(RemovalNotification<Key, ConsumerMember> entry) {
        heap.release(Holder.GROUPS, bytes(requireNonNull(entry.getKey()), requireNonNull(entry.getValue())));
    }

    private void put(Key key, ConsumerMember member) {
        heap.charge(Holder.GROUPS, bytes(key, member));
        members.put(key, member);
    }

    private static int bytes(Key key, ConsumerMember member) {
        var metadata = member.metadata();
        int chars = key.group().value().length()
                + metadata.rack().length()
                + metadata.instance().map(id -> id.value().length()).orElse(0);
        return Ints.saturatedCast(ENTRY_BYTES
                + chars
                + metadata.subscription().heapBytes()
                + PARTITION_BYTES * member.held().size());
    }

    /// Returns the heartbeat interval at rest. It grows with the number of members at this
    /// broker, so that their heartbeats keep a fixed rate until they reach the usual interval.
    long briskHeartbeatMillis() {
        return Math.max(BRISK_MILLIS_MIN, members.size() * BRISK_MILLIS_PER_MEMBER);
    }

    Optional<ConsumerMember> find(GroupId group, MemberId member) {
        return Optional.ofNullable(members.getIfPresent(new Key(group, member)));
    }

    /// Returns the cached member, unless the entry may be stale after a coordinator change: the request has a later
    /// epoch, or the negative epoch of a leave.
    Optional<ConsumerMember> findIn(int epoch, GroupId group, MemberId member) {
        return find(group, member).filter(known -> epoch >= 0 && known.epoch() >= epoch);
    }

    /// Replaces the entry of an earlier incarnation of the member: its epochs may have been higher, if the group was
    /// deleted meanwhile.
    synchronized void joined(GroupId group, MemberId member, ConsumerMember now) {
        put(new Key(group, member), now);
    }

    /// Keeps the newest epoch, since answers to repeated requests may arrive in any order.
    synchronized void answered(GroupId group, MemberId member, ConsumerMember now) {
        put(
                new Key(group, member),
                find(group, member).map(known -> newer(known, now)).orElse(now));
    }

    /// The answer to an overtaken heartbeat may have the newest epoch, but it rests on an outdated report.
    private static ConsumerMember newer(ConsumerMember known, ConsumerMember other) {
        return known.epoch() > other.epoch() || known.heardEpoch() > other.heardEpoch() ? known : other;
    }

    synchronized void left(GroupId group, MemberId member) {
        members.invalidate(new Key(group, member));
    }
}
