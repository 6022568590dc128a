package io.weirlog.kafka.group;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.primitives.Ints;
import io.weirlog.coordinator.assignment.MemberId;
import io.weirlog.coordinator.group.GroupConfig;
import io.weirlog.coordinator.group.GroupId;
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

    final VisibleMatches visibleMatches = new VisibleMatches();
    private final Cache<Key, ConsumerMember> members;

    private record Key(GroupId group, MemberId member) {}

    /// @param bytesMax the memory for groups. The cache needs its own bound, because entries outlive removed members.
    ///     An evicted member is rebuilt from its group's description
    public ConsumerMembers(long bytesMax) {
        members = CacheBuilder.newBuilder()
                .concurrencyLevel(1)
                .expireAfterWrite(KEPT)
                .maximumWeight(bytesMax)
                .weigher(ConsumerMembers::bytes)
                .build();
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

    /// Returns the heartbeat interval at rest for the safe defaults. It grows with the number of members at this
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
    void joined(GroupId group, MemberId member, ConsumerMember now) {
        members.put(new Key(group, member), now);
    }

    /// Keeps the newest epoch, since answers to repeated requests may arrive in any order.
    void answered(GroupId group, MemberId member, ConsumerMember now) {
        members.asMap().merge(new Key(group, member), now, ConsumerMembers::newer);
    }

    /// The answer to an overtaken heartbeat may have the newest epoch, but it rests on an outdated report.
    private static ConsumerMember newer(ConsumerMember known, ConsumerMember other) {
        return known.epoch() > other.epoch() || known.heardEpoch() > other.heardEpoch() ? known : other;
    }

    void left(GroupId group, MemberId member) {
        members.invalidate(new Key(group, member));
    }
}
