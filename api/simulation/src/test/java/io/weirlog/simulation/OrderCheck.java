package io.weirlog.simulation;

import io.weirlog.simulation.LogContent.Entry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.LongFunction;

/// P1: a log holds each record of a producer once, and in the order of creation, which is that of the values.
///
/// There is one exception. A fenced instance of a transactional producer shares its producer id with the
/// instance that took over. It can append to its aborted transaction until the marker reaches the partition,
/// and the next transaction waits for that marker. So its records may precede some that were created earlier.
final class OrderCheck {
    private OrderCheck() {}

    /// The transaction that a record belongs to.
    record Transaction(int producerEpoch, boolean isAborted) {}

    /// @param transactionOfValue empty for a record outside transactions
    static void check(
            List<Entry> log, Map<Long, Long> producerOfValue, LongFunction<Optional<Transaction>> transactionOfValue) {
        var valuesOfProducer = new HashMap<Long, TreeSet<Long>>();
        for (var entry : log) {
            var value = entry.value();
            var producer = producerOfValue.get(value);
            if (producer == null) {
                continue;
            }
            var values = valuesOfProducer.computeIfAbsent(producer, _ -> new TreeSet<>());
            ClusterOracle.check(values.add(value), "P1: %s is there twice", value);
            for (var younger : values.tailSet(value, false)) {
                ClusterOracle.check(
                        isFenced(transactionOfValue.apply(younger), transactionOfValue.apply(value)),
                        "P1: %s comes after %s",
                        value,
                        younger);
            }
        }
    }

    /// An instance never returns to an older epoch: a younger record in one comes from another instance.
    private static boolean isFenced(Optional<Transaction> ofYounger, Optional<Transaction> ofOlder) {
        return ofYounger.isPresent()
                && ofOlder.isPresent()
                && ofYounger.get().isAborted()
                && ofYounger.get().producerEpoch() < ofOlder.get().producerEpoch();
    }
}
