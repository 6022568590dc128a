package io.weirlog.metadata.image;

import io.weirlog.common.BrokerId;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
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

    public static List<BrokerId> those(Collection<BrokerId> brokers, Predicate<BrokerId> condition) {
        return brokers.stream().filter(condition).toList();
    }

    static List<BrokerId> sorted(List<BrokerId> list) {
        return list.isEmpty() ? List.of() : list.stream().distinct().sorted().toList();
    }

    static boolean distinct(List<BrokerId> brokers) {
        return brokers.size() <= 1 || new HashSet<>(brokers).size() == brokers.size();
    }
}
