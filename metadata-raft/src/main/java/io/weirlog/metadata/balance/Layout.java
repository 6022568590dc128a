package io.weirlog.metadata.balance;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.access.ReservedTopics;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The placement that the planner works on, with the rules that no move may break. Brokers are indexes into
/// [ClusterLoad#brokers].
final class Layout {
    /// The fixed cost of a move, because even moving an empty replica interrupts its clients for a moment.
    private static final int MOVE_COST_BYTES = 64 * 1024;

    final Node[] nodes;
    final List<Placed> partitions = new ArrayList<>();

    static final class Node {
        final ClusterLoad.Broker broker;
        /// The number of the broker's rack. A broker without a rack counts as a rack of its own.
        final int rack;
        /// The largest replica that fits on one of the broker's disks, because a replica cannot span disks.
        final long replicaBytesMax;

        boolean open;
        /// The space left for new replicas. Departing replicas do not add to it, so moves fit in any order.
        long roomBytes;
        /// How many more replicas the broker can take. Departing replicas do not add to it either.
        long slots;

        long sizeBytes;
        int replicas;

        Node(ClusterLoad.Broker broker, int rack, int diskPercent) {
            var rooms = broker.disks().stream()
                    .filter(Survey.Disk::isOpen)
                    .mapToLong(disk -> disk.roomBytes(diskPercent))
                    .summaryStatistics();
            this.broker = broker;
            this.rack = rack;
            this.open = broker.role() == ClusterLoad.Role.OPEN;
            this.roomBytes = rooms.getSum();
            this.slots = broker.slots();
            this.replicaBytesMax = rooms.getMax();
        }
    }

    /// A partition's placement. Moving it as a leveler item moves its leadership.
    static final class Placed extends Leveler.Item {
        final ClusterLoad.Partition partition;
        final int[] original;
        final int[] brokers;
        final List<Replica> replicas;
        /// The index of the preferred leader in `brokers`.
        int leader;

        Placed(ClusterLoad.Partition partition, int[] original) {
            super(new double[] {1, (double) partition.sentBytesPerSecond()});
            this.partition = partition;
            this.original = original;
            this.brokers = original.clone();
            this.replicas = new ArrayList<>(original.length);
        }

        @Override
        boolean mayGo(int broker) {
            return indexOf(brokers, broker) >= 0 && partition.movable();
        }

        @Override
        double cost(int broker) {
            return 1;
        }

        /// Prefers a partition that the plan already changes, because changing its leader then adds no move.
        @Override
        boolean prefers(int broker) {
            return leader != 0 || !Arrays.equals(brokers, original);
        }

        @Override
        void go(int broker) {
            leader = indexOf(brokers, broker);
        }
    }

    final class Replica extends Leveler.Item {
        final Placed placed;
        final long sizeBytes;
        private final int[] brokers;
        private final int slot;
        private final boolean movable;
        /// The topic's replica count on each broker; empty if the topic is too small to crowd a broker.
        private final int[] ofTopic;

        Replica(Placed placed, int slot, int[] ofTopic) {
            super(new double[] {
                (double) placed.partition.sizeBytes(),
                1,
                (double) placed.partition.traffic().written()
            });
            this.placed = placed;
            this.sizeBytes = placed.partition.sizeBytes();
            this.brokers = placed.brokers;
            this.slot = slot;
            this.movable = placed.partition.movable();
            this.ofTopic = ofTopic;
            count(1);
        }

        int broker() {
            return brokers[slot];
        }

        @Override
        boolean mayGo(int broker) {
            return movable && isVacant(broker) && inRackOf(broker) <= inRackOf(broker()) && fits(broker);
        }

        boolean isVacant(int broker) {
            return nodes[broker].open && indexOf(brokers, broker) < 0;
        }

        boolean fits(int broker) {
            return hasSlot(broker)
                    && (sizeBytes <= Math.min(nodes[broker].roomBytes, nodes[broker].replicaBytesMax)
                            || !isCopy(broker));
        }

        boolean hasSlot(int broker) {
            return nodes[broker].slots > 0 || !isCopy(broker) || ReservedTopics.contains(placed.partition.topic());
        }

        /// Counts the partition's other replicas in the broker's rack.
        int inRackOf(int broker) {
            int count = 0;
            for (int i = 0; i < brokers.length; i++) {
                count += i != slot && nodes[brokers[i]].rack == nodes[broker].rack ? 1 : 0;
            }
            return count;
        }

        /// A replica's size counts only if the move adds a copy. Redirecting a planned copy transfers no more data.
        @Override
        double cost(int broker) {
            return isCopy(broker) && !isCopy(broker()) ? (double) (sizeBytes + MOVE_COST_BYTES) : MOVE_COST_BYTES / 2.0;
        }

        @Override
        boolean prefers(int broker) {
            return ofTopic.length == 0 || ofTopic[broker()] > ofTopic[broker] + 1;
        }

        @Override
        void go(int broker) {
            count(-1);
            brokers[slot] = broker;
            count(1);
        }

        private boolean isCopy(int broker) {
            return indexOf(placed.original, broker) < 0;
        }

        private void count(int sign) {
            var node = nodes[broker()];
            node.replicas += sign;
            node.sizeBytes += sign * sizeBytes;
            node.slots -= isCopy(broker()) ? sign : 0;
            node.roomBytes -= isCopy(broker()) ? sign * sizeBytes : 0;
            if (ofTopic.length > 0) {
                ofTopic[broker()] += sign;
            }
        }
    }

    Layout(ClusterLoad load) {
        var racks = new HashMap<String, Integer>();
        var indexes = new HashMap<BrokerId, Integer>();
        nodes = new Node[load.brokers().size()];
        for (var broker : load.brokers()) {
            int index = indexes.size();
            int rack = broker.rack()
                    .map(name -> racks.computeIfAbsent(name, _ -> index))
                    .orElse(index);
            nodes[index] = new Node(broker, rack, load.diskPercent());
            indexes.put(broker.id(), index);
        }
        var sizes = new HashMap<String, Integer>();
        load.partitions()
                .forEach(partition ->
                        sizes.merge(partition.topic(), partition.replicas().size(), Integer::sum));
        var topics = new HashMap<String, int[]>();
        for (var partition : load.partitions()) {
            var ofTopic = topics.computeIfAbsent(
                    partition.topic(),
                    topic -> new int[sizes.getOrDefault(topic, 0) > nodes.length ? nodes.length : 0]);
            var brokers = new int[partition.replicas().size()];
            Arrays.setAll(
                    brokers,
                    slot -> Objects.requireNonNull(
                            indexes.get(partition.replicas().get(slot))));
            var placed = new Placed(partition, brokers);
            for (int slot = 0; slot < brokers.length; slot++) {
                placed.replicas.add(new Replica(placed, slot, ofTopic));
            }
            partitions.add(placed);
        }
    }

    Stream<Replica> replicas() {
        return partitions.stream().flatMap(placed -> placed.replicas.stream());
    }

    List<Integer> openBrokers() {
        return IntStream.range(0, nodes.length)
                .filter(broker -> nodes[broker].open)
                .boxed()
                .toList();
    }

    boolean hasGainedRack(Placed placed) {
        return racks(placed.brokers) > racks(placed.original);
    }

    private int racks(int[] brokers) {
        int count = 0;
        for (int i = 0; i < brokers.length; i++) {
            int first = 0;
            while (nodes[brokers[first]].rack != nodes[brokers[i]].rack) {
                first++;
            }
            count += first == i ? 1 : 0;
        }
        return count;
    }

    /// Returns the partition's brokers, the preferred leader first.
    List<BrokerId> target(Placed placed) {
        var target = new ArrayList<BrokerId>(placed.brokers.length);
        for (int broker : placed.brokers) {
            target.add(nodes[broker].broker.id());
        }
        Collections.swap(target, 0, placed.leader);
        return target;
    }

    private static int indexOf(int[] brokers, int broker) {
        for (int i = 0; i < brokers.length; i++) {
            if (brokers[i] == broker) {
                return i;
            }
        }
        return -1;
    }
}
