package io.weirlog.deploy.kafka;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiPredicate;

/// Counts what `Transfers` or `GrpcTransfers` has written: number N of the inputs lay in partition N mod P, and
/// has its result in partition N / P mod P. There each has to be once, and after those that lay before it in
/// its input's partition.
final class Effects {
    /// What follows from one fault may be a million others.
    private static final int ANOMALIES_MAX = 100;

    private final int inputPartitions;
    /// Whether a partition of the output is the right one for a number.
    private final BiPredicate<Integer, Long> belongs;

    private final BitSet seen = new BitSet();
    /// By partition of the output, and of the input.
    private final long[][] last;

    private final List<String> anomalies = new ArrayList<>();

    Effects(int partitions) {
        this(partitions, partitions, (partition, number) -> number / partitions % partitions == partition);
    }

    private Effects(int partitions, int inputPartitions, BiPredicate<Integer, Long> belongs) {
        this.inputPartitions = inputPartitions;
        this.belongs = belongs;
        this.last = new long[partitions][inputPartitions];
        Arrays.stream(last).forEach(row -> Arrays.fill(row, -1));
    }

    /// For a program that chooses the partitions itself.
    static Effects inAnyPartition(int partitions, int inputPartitions) {
        return new Effects(partitions, inputPartitions, (_, _) -> true);
    }

    void add(int partition, long offset, long number) {
        var place = partition + "@" + offset + ": ";
        var of = (int) (number % inputPartitions);
        if (!belongs.test(partition, number)) {
            note(place + number + " belongs elsewhere");
        } else if (seen.get(Math.toIntExact(number))) {
            note(place + number + " is there again");
        } else if (number < last[partition][of]) {
            note(place + number + " comes after " + last[partition][of]);
        }
        last[partition][of] = Math.max(last[partition][of], number);
        seen.set(Math.toIntExact(number));
    }

    private void note(String anomaly) {
        if (anomalies.size() < ANOMALIES_MAX) {
            anomalies.add(anomaly);
        }
    }

    /// All numbers below this one are there.
    long complete() {
        return seen.nextClearBit(0);
    }

    long distinct() {
        return seen.cardinality();
    }

    @Override
    public String toString() {
        return seen.cardinality() + " (all below " + complete()
                + "; the last by partition of the output, then of the input: " + Arrays.deepToString(last) + ")";
    }

    /// @param inputs how many numbers there were
    List<String> anomalies(long inputs) {
        var found = new ArrayList<>(anomalies);
        if (complete() < inputs) {
            found.add(complete() + " is missing, " + (inputs - seen.cardinality()) + " are in all");
        }
        if (seen.length() > inputs) {
            found.add(seen.length() - 1 + " was never written");
        }
        return found;
    }
}
