package io.weirlog.coordinator.queue;

import io.weirlog.common.InvariantViolation;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.queue.message.Demand;
import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.coordinator.queue.message.Start;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A partition with jobs, and its leader's answers to demands.
final class SimPartition {
    static final int RECORD_BYTES = 100;

    final String topic;
    final TopicPartition id;
    private final List<Entry> log = new ArrayList<>();
    private final List<Entry> truncated = new ArrayList<>();
    private final List<Runnable> watchers = new ArrayList<>();
    private int logStart;
    private int epoch;

    enum Kind {
        COMMITTED,
        UNDECIDED,
        ABORTED,
        MARKER
    }

    /// One record. An offset that is written again after a truncation has another entry.
    static final class Entry {
        final int offset;
        final int epoch;
        final int batch;
        final long key;
        Kind kind;
        boolean compacted;

        Entry(int offset, int epoch, int batch, long key, Kind kind) {
            this.offset = offset;
            this.epoch = epoch;
            this.batch = batch;
            this.key = key;
            this.kind = kind;
        }

        boolean isJob(boolean committedOnly) {
            return committedOnly ? kind == Kind.COMMITTED : kind != Kind.MARKER;
        }

        @Override
        public String toString() {
            return "offset " + offset + " of epoch " + epoch;
        }
    }

    SimPartition(String topic, TopicPartition id) {
        this.topic = topic;
        this.id = id;
    }

    int end() {
        return log.size();
    }

    int logStart() {
        return logStart;
    }

    int epoch() {
        return epoch;
    }

    List<Entry> entries() {
        return log.subList(logStart, end());
    }

    /// The record that was ever written at an offset in an epoch.
    Optional<Entry> written(long offset, LeaderEpoch in) {
        if (offset < end() && log.get((int) offset).epoch == in.value()) {
            return Optional.of(log.get((int) offset));
        }
        return truncated.stream()
                .filter(entry -> entry.offset == offset && entry.epoch == in.value())
                .findFirst();
    }

    boolean has(Entry entry) {
        return !entry.compacted && entry.offset >= logStart && entry.offset < end() && log.get(entry.offset) == entry;
    }

    /// Runs once, at the next change.
    void watch(Runnable watcher) {
        watchers.add(watcher);
    }

    private void wake() {
        var woken = List.copyOf(watchers);
        watchers.clear();
        woken.forEach(Runnable::run);
    }

    void append(Kind kind, long... keys) {
        int batch = end();
        for (long key : keys) {
            log.add(new Entry(end(), epoch, batch, key, kind));
        }
        wake();
    }

    void endTransaction(Kind outcome) {
        log.stream().filter(entry -> entry.kind == Kind.UNDECIDED).forEach(entry -> entry.kind = outcome);
        append(Kind.MARKER, 0);
    }

    void deleteBefore(int offset) {
        logStart = offset;
        wake();
    }

    /// Elects a leader whose log agrees up to `sharedEnd`.
    ///
    /// @param own records of the last shared epoch that only the new leader has
    void elect(int sharedEnd, int own) {
        var lost = log.subList(sharedEnd, end());
        truncated.addAll(lost);
        lost.clear();
        int last = log.isEmpty() ? 0 : log.getLast().epoch;
        if (truncated.stream().noneMatch(entry -> entry.epoch == last)) {
            for (int i = 0; i < own; i++) {
                log.add(new Entry(end(), last, sharedEnd, 0, Kind.COMMITTED));
            }
        }
        epoch++;
        wake();
    }

    /// The timestamp of a record is its offset.
    Offer answer(Demand demand, int recordsMax) {
        int asked = switch (demand.from()) {
            case Start.Earliest _ -> logStart;
            case Start.Latest _ -> end();
            case Start.At(var offset) -> (int) offset.value();
            case Start.Time(var millis) -> (int) Math.min(millis, end());
            case Start.Ago _ -> throw new InvariantViolation("a demand has a relative start");
        };
        int epochEnd = end();
        while (demand.epoch().isPresent()
                && epochEnd > 0
                && log.get(epochEnd - 1).epoch > demand.epoch().get().value()) {
            epochEnd--;
        }
        if (asked > epochEnd
                || (demand.epoch().isPresent() && !epochBefore(epochEnd).equals(demand.epoch()))) {
            return new Offer.Truncated(new Offset(epochEnd), epochBefore(epochEnd));
        }
        int from = Math.max(asked, logStart);
        int next = from;
        long compacted = 0;
        var runs = new ArrayList<Offer.Run>();
        while (next < end()
                && next - from < recordsMax
                && !(demand.committedOnly() && log.get(next).kind == Kind.UNDECIDED)) {
            var first = log.get(next);
            var keys = new ArrayList<Long>();
            for (int at = next;
                    at < end()
                            && log.get(at).batch == first.batch
                            && !log.get(at).compacted
                            && first.isJob(demand.committedOnly());
                    at++) {
                keys.add(log.get(at).key);
            }
            if (!keys.isEmpty()) {
                boolean joins = demand.joinsKeys() && keys.stream().distinct().count() == 1;
                runs.add(new Offer.Run(
                        new Offset(next),
                        keys.size(),
                        keys.size() * RECORD_BYTES,
                        new LeaderEpoch(first.epoch),
                        next,
                        demand.keys() ? keys.subList(0, joins ? 1 : keys.size()) : List.of(),
                        compacted));
                compacted = 0;
            } else if (first.compacted) {
                compacted++;
            }
            next += Math.max(1, keys.size());
        }
        return new Offer.Records(
                new Offset(logStart),
                new Offset(from),
                runs,
                new Offset(next),
                epochBefore(next),
                new Offset(end()),
                compacted);
    }

    /// Whether a leader holds this answer back until its log changes.
    static boolean waits(Demand demand, Offer offer) {
        return demand.waits()
                && offer instanceof Offer.Records records
                && demand.from().equals(new Start.At(records.next()));
    }

    private Optional<LeaderEpoch> epochBefore(int offset) {
        return offset == 0 ? Optional.empty() : Optional.of(new LeaderEpoch(log.get(offset - 1).epoch));
    }
}
