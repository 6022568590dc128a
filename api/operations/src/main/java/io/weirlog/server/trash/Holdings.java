package io.weirlog.server.trash;

import com.google.common.collect.Maps;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.Holding;
import io.weirlog.internal.v1.ListHoldingsResponse;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.server.Uuids;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The brokers' answers about their trash.
///
/// @param absent the registered brokers that did not answer, or that have an offline data directory
/// @param erased the brokers that have carried out all erasures
/// @param rooms the room of each broker that answered
/// @param nowMillis the time of the question
public record Holdings(
        Map<TopicPartition, Map<BrokerId, Holding>> byPartition,
        Set<BrokerId> absent,
        Set<BrokerId> erased,
        Map<BrokerId, Room> rooms,
        long nowMillis) {
    /// The bytes that a copy can take without an eviction.
    ///
    /// @param spareDisk the disk for a copy whose holding names none
    public record Room(Map<Integer, Long> bytesByDisk, int spareDisk) {
        long bytesOn(int disk) {
            return bytesByDisk.getOrDefault(disk, 0L);
        }
    }

    public static Holdings of(MetadataImage image, Map<BrokerId, ListHoldingsResponse> answers, long nowMillis) {
        var byPartition = new HashMap<TopicPartition, Map<BrokerId, Holding>>();
        var absent = new TreeSet<>(image.brokers().stream().map(BrokerImage::id).toList());
        var erased = new TreeSet<BrokerId>();
        answers.forEach((broker, answer) -> {
            for (var holding : answer.getHoldingsList()) {
                Uuids.partition(holding.getTopicId(), holding.getPartition())
                        .ifPresent(id -> byPartition
                                .computeIfAbsent(id, _ -> new TreeMap<>())
                                .put(broker, holding));
            }
            if (!answer.getPartial()) {
                absent.remove(broker);
                if (!answer.getErasurePending()) {
                    erased.add(broker);
                }
            }
        });
        var rooms = new TreeMap<BrokerId, Room>();
        answers.forEach(
                (broker, answer) -> rooms.put(broker, new Room(answer.getRoomBytesMap(), answer.getSpareDisk())));
        return new Holdings(byPartition, absent, erased, rooms, nowMillis);
    }

    /// Leaves out the finished jobs. A mistake stays, because its leader does not report it as routine.
    public Holdings withoutRoutine() {
        var rest = new HashMap<TopicPartition, Map<BrokerId, Holding>>();
        byPartition.forEach(
                (id, held) -> rest.put(id, new TreeMap<>(Maps.transformValues(held, Holdings::withoutRoutine))));
        return new Holdings(rest, absent, erased, rooms, nowMillis);
    }

    private static Holding withoutRoutine(Holding holding) {
        var ranges = holding.getRangesList().stream()
                .filter(range -> !range.getRoutine())
                .toList();
        var evicted = holding.getEvictedList().stream()
                .filter(range -> !range.getRoutine())
                .toList();
        return holding.toBuilder()
                .clearRanges()
                .addAllRanges(ranges)
                .clearEvicted()
                .addAllEvicted(evicted)
                .build();
    }

    public Map<BrokerId, Holding> of(TopicPartition partition) {
        return byPartition.getOrDefault(partition, Map.of());
    }
}
