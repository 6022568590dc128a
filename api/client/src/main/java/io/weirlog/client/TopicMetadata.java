package io.weirlog.client;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicId;
import io.weirlog.v1.PartitionLeader;
import io.weirlog.v1.TopicLeaders;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A topic's partitions and their leaders. Immutable.
final class TopicMetadata {
    private final String name;
    private final TopicId id;
    private final ByteString idBytes;
    /// The references are cached, so that sending a record allocates none.
    private final List<PartitionRef> refs;
    /// The last known leader of each partition.
    private final Map<Integer, LeaderDescription> leaders;
    /// The partitions that have a leader now.
    private final BitSet led;

    private final Origin origin;

    /// @param site see [SiteFollower#site]
    /// @param formerId the topic's id in the site from which the client came; may be empty
    private record Origin(int site, ByteString formerId) {}

    private TopicMetadata(
            String name,
            TopicId id,
            List<PartitionRef> refs,
            Map<Integer, LeaderDescription> leaders,
            BitSet led,
            Origin origin) {
        this.origin = origin;
        this.name = name;
        this.id = id;
        this.idBytes = ByteString.copyFrom(id.toBytes());
        this.refs = refs;
        this.leaders = Map.copyOf(leaders);
        this.led = led;
    }

    /// @param leaders the leader of each partition that has one
    TopicMetadata(String name, TopicId id, int partitionCount, Map<Integer, LeaderDescription> leaders) {
        this(
                name,
                id,
                IntStream.range(0, partitionCount)
                        .mapToObj(partition -> new PartitionRef(name, partition))
                        .toList(),
                leaders,
                leaders.keySet().stream().collect(BitSet::new, BitSet::set, BitSet::or),
                new Origin(0, ByteString.EMPTY));
    }

    static TopicMetadata of(TopicLeaders topic, int site) {
        var leaders = topic.getPartitionsList().stream()
                .filter(PartitionLeader::hasLeader)
                .collect(Collectors.toMap(
                        PartitionLeader::getPartition, partition -> FromProto.leader(partition.getLeader())));
        return new TopicMetadata(
                        topic.getTopic(), FromProto.topicId(topic.getTopicId()), topic.getPartitionsCount(), leaders)
                .from(new Origin(site, ByteString.EMPTY));
    }

    private TopicMetadata from(Origin other) {
        return new TopicMetadata(name, id, refs, leaders, led, other);
    }

    int site() {
        return origin.site();
    }

    /// Returns whether this topic is the copy of the one that had this id in the client's former site.
    boolean continues(ByteString formerId) {
        return origin.formerId().equals(formerId);
    }

    String name() {
        return name;
    }

    /// Returns the topic id in the form that requests use.
    ByteString idBytes() {
        return idBytes;
    }

    int partitionCount() {
        return refs.size();
    }

    PartitionRef ref(int partition) {
        return refs.get(partition);
    }

    Optional<LeaderDescription> leader(int partition) {
        return Optional.ofNullable(leaders.get(partition));
    }

    /// Returns whether records that may go to any partition can go to this one: it has a leader, or none has.
    boolean isEligible(int partition) {
        return led.get(partition) || led.isEmpty();
    }

    /// Returns whether the leader has changed or the topic was recreated since `known`.
    boolean isLedAnew(int partition, TopicMetadata known) {
        if (!id.equals(known.id)) {
            return true;
        }
        var now = leaders.get(partition);
        var before = known.leaders.get(partition);
        return now != null && before != null && now.epoch().isAfter(before.epoch());
    }

    /// Merges in the leaders of `known` that have a later epoch, because brokers learn of elections at different times.
    TopicMetadata since(TopicMetadata known) {
        if (site() != known.site()) {
            return site() < known.site() ? known : from(new Origin(site(), known.idBytes));
        }
        if (!id.equals(known.id)) {
            return this;
        }
        var merged = this;
        for (var partition = 0; partition < partitionCount(); partition++) {
            var leader = known.leaders.get(partition);
            if (leader != null) {
                merged = merged.withLeader(partition, leader);
            }
        }
        return new TopicMetadata(name, id, refs, merged.leaders, led, known.origin);
    }

    /// Returns a copy with this leader, unless the same or a later epoch is already known.
    TopicMetadata withLeader(int partition, LeaderDescription leader) {
        var known = leaders.get(partition);
        if (known != null && !leader.epoch().isAfter(known.epoch())) {
            return this;
        }
        var changed = new HashMap<>(leaders);
        changed.put(partition, leader);
        var nowLed = (BitSet) led.clone();
        nowLed.set(partition);
        return new TopicMetadata(name, id, refs, changed, nowLed, origin);
    }
}
