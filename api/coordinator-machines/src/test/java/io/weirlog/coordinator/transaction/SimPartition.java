package io.weirlog.coordinator.transaction;

import io.weirlog.common.TopicPartition;
import io.weirlog.record.TransactionMarker.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// One partition of a simulated cluster: what its log has, and who may write to it, by the rules of
/// `MarkerResult`.
final class SimPartition {
    final TopicPartition id;
    private final Map<Long, Writer> writers = new HashMap<>();
    private final List<Entry> entries = new ArrayList<>();

    /// What a partition knows of a producer id.
    private static final class Writer {
        private short epoch;
        private int lastMarker;
        private final List<Entry> open = new ArrayList<>();
    }

    /// A batch, and what became of its transaction.
    static final class Entry {
        final SimAttempt attempt;
        Optional<Outcome> outcome = Optional.empty();

        Entry(SimAttempt attempt) {
            this.attempt = attempt;
        }
    }

    /// Asks the coordinator, and hears the number of the open transaction, or nothing.
    @FunctionalInterface
    interface Gate {
        void ask(Consumer<Optional<Integer>> answer);
    }

    SimPartition(TopicPartition id) {
        this.id = id;
    }

    List<Entry> entries() {
        return entries;
    }

    /// @param done told whether the batch is in the log
    void append(Producer producer, SimAttempt attempt, Gate gate, Consumer<Boolean> done) {
        var writer = writers.computeIfAbsent(producer.id(), _ -> new Writer());
        if (producer.epoch() < writer.epoch) {
            done.accept(false);
        } else if (producer.epoch() == writer.epoch && !writer.open.isEmpty()) {
            put(writer, attempt);
            done.accept(true);
        } else {
            gate.ask(number -> done.accept(number.isPresent() && begin(writer, producer, attempt, number.get())));
        }
    }

    /// The transaction may have ended between the answer and now.
    private boolean begin(Writer writer, Producer producer, SimAttempt attempt, int number) {
        if (producer.epoch() < writer.epoch || number <= writer.lastMarker) {
            return false;
        }
        if (producer.epoch() > writer.epoch && !writer.open.isEmpty()) {
            throw new SimViolation("P5: " + id + " is in two transactions of " + producer);
        }
        writer.epoch = producer.epoch();
        put(writer, attempt);
        return true;
    }

    private void put(Writer writer, SimAttempt attempt) {
        var entry = new Entry(attempt);
        writer.open.add(entry);
        entries.add(entry);
    }

    void mark(EndedTransaction end) {
        var writer = writers.computeIfAbsent(end.producer().id(), _ -> new Writer());
        if (end.number() <= writer.lastMarker || end.markerEpoch() < writer.epoch) {
            return;
        }
        writer.lastMarker = end.number();
        writer.epoch = end.markerEpoch();
        for (var entry : writer.open) {
            entry.outcome = Optional.of(end.outcome());
        }
        writer.open.clear();
    }
}
