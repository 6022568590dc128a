package io.weirlog.cli.canary;

import io.weirlog.cli.canary.Failure.Cause;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Judges one run's records in one partition. It has no clock, thread or I/O.
///
/// A record is *confirmed* once an acknowledgement or a read has given its offset, and must stay there. The reader
/// works in *passes* that begin at the oldest remembered record, so it also finds losses after the first read.
/// A log that has lost its end returns no record that shows the loss, so *end checks* ask the leader.
/// A write with an unknown outcome may appear late or never.
final class PartitionChecker {
    /// Confirmed and unconfirmed records each have this bound, so the failed writes of an outage displace no evidence.
    static final int REMEMBERED_MAX = 1024;

    private enum Write {
        PENDING,
        ACKNOWLEDGED,
        UNKNOWN,
        NOT_APPENDED
    }

    private static final class Entry {
        final long number;
        final long sentNanos;
        final long sentMillis;
        Write write = Write.PENDING;
        OptionalLong offset = OptionalLong.empty();
        /// Records from this number on were sent after this one was confirmed.
        long precedes;

        boolean read;
        boolean overtaken;
        /// Whether the record was confirmed before the latest end check began.
        boolean precedesEndCheck;
        /// Each record counts as at most one anomaly, however many passes meet it.
        boolean reported;

        Entry(long number, long sentNanos, long sentMillis) {
            this.number = number;
            this.sentNanos = sentNanos;
            this.sentMillis = sentMillis;
        }
    }

    private final int partition;
    private final TreeMap<Long, Entry> unconfirmed = new TreeMap<>();
    private final TreeMap<Long, Entry> confirmed = new TreeMap<>();
    private final TreeMap<Long, Entry> byOffset = new TreeMap<>();
    private final List<Failure> anomalies = new ArrayList<>();
    private long nextNumber;
    private long highestRead;
    /// The next offset of the current pass.
    private long position;
    /// One past the last offset that was confirmed when the current pass began.
    private long passEnd;

    PartitionChecker(int partition) {
        this.partition = partition;
    }

    /// Returns false while so many records are unread that further ones could displace them.
    boolean hasRoom() {
        return outstanding() < REMEMBERED_MAX / 2;
    }

    /// Returns the number of a new record.
    long send(long nowNanos, long wallMillis) {
        unconfirmed.put(nextNumber, new Entry(nextNumber, nowNanos, wallMillis));
        if (unconfirmed.size() > REMEMBERED_MAX) {
            unconfirmed.pollFirstEntry();
        }
        return nextNumber++;
    }

    /// @param offset empty if the broker has forgotten it; the record then counts only once it is read
    void acknowledged(long number, OptionalLong offset) {
        find(number).ifPresent(entry -> {
            entry.write = offset.isPresent() ? Write.ACKNOWLEDGED : Write.UNKNOWN;
            offset.ifPresent(at -> confirm(entry, at));
            judge(entry);
        });
    }

    void failed(long number, boolean mayBeAppended) {
        find(number).ifPresent(entry -> {
            entry.write = mayBeAppended ? Write.UNKNOWN : Write.NOT_APPENDED;
            judge(entry);
        });
    }

    /// Forgets the records that were sent before either time, because retention may delete them. The running clock
    /// misses a suspension, and the wall clock can be set back.
    void expire(long runningNanos, long wallMillis) {
        while (!confirmed.isEmpty()) {
            var oldest = confirmed.firstEntry().getValue();
            if (oldest.sentNanos >= runningNanos && oldest.sentMillis >= wallMillis) {
                return;
            }
            forget(oldest);
        }
    }

    /// Returns the offset to read from, or empty while no record is confirmed.
    OptionalLong beginPass() {
        if (byOffset.isEmpty()) {
            return OptionalLong.empty();
        }
        position = byOffset.firstKey();
        passEnd = byOffset.lastKey() + 1;
        return OptionalLong.of(position);
    }

    /// Returns whether the current pass has yet to meet a record that was confirmed before it began.
    boolean isCatchingUp() {
        return position < passEnd;
    }

    /// Returns whether a record was acknowledged at an offset that the pass had left behind. Only a new pass can judge
    /// it.
    boolean hasMissedRecord() {
        return byOffset.headMap(position).values().stream().anyMatch(entry -> !entry.read);
    }

    /// Takes the reader's position, which also advances over offsets without records.
    void readerIsAt(long offset) {
        if (offset > position) {
            lose(byOffset.subMap(position, offset).values(), "the log continues at offset " + offset);
            position = offset;
        }
    }

    /// Takes the next record of the pass. Returns the time of its sending if it is read for the first time.
    ///
    /// @param number empty for a record that is not of this run
    OptionalLong read(long offset, OptionalLong number) {
        readerIsAt(offset);
        var expected = byOffset.get(offset);
        if (expected != null && !number.equals(OptionalLong.of(expected.number))) {
            lose(List.of(expected), "another record has its offset");
        }
        var isBehind = offset < position;
        position = Math.max(position, offset + 1);
        var entry = number.isPresent() ? find(number.getAsLong()).orElse(null) : null;
        if (entry == null) {
            return OptionalLong.empty();
        }
        confirm(entry, offset);
        if (entry.read) {
            if (isBehind) {
                report(entry, Cause.DUPLICATED, "was delivered twice");
            }
            return OptionalLong.empty();
        }
        entry.read = true;
        entry.overtaken = entry.number < highestRead;
        highestRead = Math.max(highestRead, entry.number);
        judge(entry);
        return OptionalLong.of(entry.sentNanos);
    }

    void logStartsAt(long offset) {
        lose(byOffset.headMap(offset).values(), "the log starts at offset " + offset);
    }

    /// Returns the offset that the log must reach, or empty while no record is confirmed.
    OptionalLong beginEndCheck() {
        byOffset.values().forEach(entry -> entry.precedesEndCheck = true);
        return byOffset.isEmpty() ? OptionalLong.empty() : OptionalLong.of(byOffset.lastKey() + 1);
    }

    /// Takes the answer to the latest end check. Records that were confirmed meanwhile may be newer than the answer.
    void logEndsAt(long offset) {
        loseFrom(offset, entry -> entry.precedesEndCheck, "the log ends at offset " + offset);
    }

    /// Takes the news that the reader's records were cut. Unread records may have been written after the cut.
    void truncatedTo(long offset) {
        loseFrom(offset, entry -> entry.read, "the log was truncated to offset " + offset);
    }

    /// Takes the news that the pass has met damage beyond repair. The next pass begins behind its position, because
    /// the damage would otherwise hide all later records.
    void damaged() {
        anomalies.add(new Failure(
                Cause.LOST,
                "partition " + partition + " is damaged at or after offset " + position
                        + ", and no replica has a good copy"));
        List.copyOf(byOffset.headMap(position, true).values()).forEach(this::forget);
    }

    /// Returns whether every write has its answer, and the current pass has met every confirmed record.
    boolean isSettled() {
        return outstanding() == 0 && byOffset.ceilingKey(position) == null;
    }

    /// Returns and clears the anomalies. The caller takes them after each event.
    List<Failure> takeAnomalies() {
        var taken = List.copyOf(anomalies);
        anomalies.clear();
        return taken;
    }

    int remembered() {
        return unconfirmed.size() + byOffset.size();
    }

    private long outstanding() {
        return Stream.concat(unconfirmed.values().stream(), confirmed.values().stream())
                .filter(entry -> entry.write == Write.PENDING || (entry.write == Write.ACKNOWLEDGED && !entry.read))
                .count();
    }

    private Optional<Entry> find(long number) {
        return Optional.ofNullable(confirmed.getOrDefault(number, unconfirmed.get(number)));
    }

    private void confirm(Entry entry, long offset) {
        if (entry.offset.isPresent()) {
            if (entry.offset.getAsLong() != offset) {
                report(entry, Cause.DUPLICATED, "also has offset " + offset);
            }
            return;
        }
        var overwritten = byOffset.tailMap(offset).values().stream()
                .filter(other -> other.precedes <= entry.number || other.offset.orElseThrow() == offset)
                .toList();
        lose(overwritten, "the log went back to offset " + offset);
        entry.offset = OptionalLong.of(offset);
        entry.precedes = nextNumber;
        unconfirmed.remove(entry.number);
        confirmed.put(entry.number, entry);
        byOffset.put(offset, entry);
        if (confirmed.size() > REMEMBERED_MAX) {
            forget(confirmed.firstEntry().getValue());
        }
    }

    /// Compares the read with the write's answer, which arrive in either order.
    private void judge(Entry entry) {
        if (entry.overtaken && entry.write == Write.ACKNOWLEDGED) {
            report(entry, Cause.REORDERED, "follows a record that was sent later");
        } else if (entry.read && entry.write == Write.NOT_APPENDED) {
            report(entry, Cause.PHANTOM, "is in the log, although its write was refused");
        }
    }

    private void loseFrom(long offset, Predicate<Entry> isAffected, String evidence) {
        lose(byOffset.tailMap(offset).values().stream().filter(isAffected).toList(), evidence);
    }

    private void lose(Collection<Entry> entries, String evidence) {
        for (var entry : List.copyOf(entries)) {
            report(entry, Cause.LOST, "is gone: " + evidence);
            forget(entry);
        }
    }

    private void forget(Entry entry) {
        confirmed.remove(entry.number);
        byOffset.remove(entry.offset.orElseThrow());
    }

    private void report(Entry entry, Cause cause, String what) {
        if (!entry.reported) {
            entry.reported = true;
            anomalies.add(new Failure(
                    cause,
                    "the record at offset " + entry.offset.orElseThrow() + " of partition " + partition + " " + what));
        }
    }
}
