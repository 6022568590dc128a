package io.weirlog.metadata.image;

import io.weirlog.common.BrokerId;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Set operations on the short, immutable lists of brokers in the metadata.
public final class BrokerLists {
    private BrokerLists() {}

    public static List<BrokerId> plus(List<BrokerId> list, BrokerId broker) {
        return union(list, List.of(broker));
    }

    public static List<BrokerId> union(List<BrokerId> first, List<BrokerId> second) {
        return Stream.concat(first.stream(), second.stream()).distinct().toList();
    }

    public static List<BrokerId> minus(List<BrokerId> list, BrokerId broker) {
        return those(list, other -> !other.equals(broker));
    }

    /// The loss of a zone calls this method and the two below for every partition, so they use no streams.
    public static List<BrokerId> those(Collection<BrokerId> brokers, Predicate<BrokerId> condition) {
        var kept = new BrokerId[brokers.size()];
        int count = 0;
        for (var broker : brokers) {
            if (condition.test(broker)) {
                kept[count++] = broker;
            }
        }
        return count == brokers.size() ? List.copyOf(brokers) : List.of(Arrays.copyOf(kept, count));
    }

    public static Optional<BrokerId> first(List<BrokerId> brokers, Predicate<BrokerId> condition) {
        for (var broker : brokers) {
            if (condition.test(broker)) {
                return Optional.of(broker);
            }
        }
        return Optional.empty();
    }

    static boolean distinct(List<BrokerId> brokers) {
        for (int i = 1; i < brokers.size(); i++) {
            if (brokers.indexOf(brokers.get(i)) != i) {
                return false;
            }
        }
        return true;
    }

    static List<BrokerId> sorted(List<BrokerId> list) {
        return list.isEmpty() ? List.of() : list.stream().distinct().sorted().toList();
    }
}
