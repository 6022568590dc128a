package io.weirlog.server.archive;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.Offset;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.archive.ArchiveCheck;
import io.weirlog.log.archive.ArchiveKey;
import io.weirlog.log.archive.ArchivedObject;
import io.weirlog.log.archive.Loss;
import io.weirlog.log.archive.Manifest;
import io.weirlog.log.archive.ManifestDraft;
import io.weirlog.log.store.StoreException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Compares one head with the store, and writes the objects for a repaired head. It blocks.
///
/// A repair drops an object only for a new one with the same records, or with an operator's consent. So a store that
/// merely hides an object costs an upload at most (A9).
final class VerifyRound {
    /// The latest losses are kept, because the disks are most likely to have their records.
    static final int LOSSES_MAX = 1000;

    /// A longer repair is committed in parts, so that new records are uploaded in between.
    private static final int OBJECTS_MAX = 64;

    /// @param unrepaired the records that are still missing after the repair
    /// @param givenUp the new gaps of the repaired head
    record Result(
            List<Loss> found,
            List<Loss> unrepaired,
            long givenUpRecords,
            Optional<ArchiveHead> repaired,
            List<OffsetRange> givenUp) {}

    private final UploadConfig config;
    private final ArchiveUploader.Ports ports;
    private final ArchivedReplica replica;
    private final VerifyMachine.Task task;
    private final NavigableMap<Offset, Loss> found = new TreeMap<>();
    private final List<Loss> unrepaired = new ArrayList<>();
    private final List<OffsetRange> givenUp = new ArrayList<>();
    private long givenUpRecords;

    VerifyRound(UploadConfig config, ArchiveUploader.Ports ports, ArchivedReplica replica, VerifyMachine.Task task) {
        this.config = config;
        this.ports = ports;
        this.replica = replica;
        this.task = task;
    }

    Result run() throws IOException {
        compare();
        var repaired = Optional.<ArchiveHead>empty();
        if (task.repairs()
                && !found.isEmpty()
                && !replica.compacted()
                && replica.log(ports).isPresent()) {
            repaired = repair();
        } else {
            unrepaired.addAll(found.values());
        }
        return new Result(
                List.copyOf(found.values()),
                unrepaired.stream()
                        .sorted(Comparator.comparing(loss -> loss.offsets().from()))
                        .limit(LOSSES_MAX)
                        .toList(),
                givenUpRecords,
                repaired,
                givenUp);
    }

    private void compare() throws IOException {
        var listener = new ArchiveCheck.Listener() {
            @Override
            public void lost(Loss loss) {
                add(loss);
            }

            @Override
            public void gap(OffsetRange offsets) {
                givenUpRecords += offsets.to().value() - offsets.from().value();
            }
        };
        new ArchiveCheck(ports.store(), ArchiveCheck.Depth.LISTING, listener).run(task.head());
        var unexplained = task.suspects().stream()
                .map(OffsetRange::at)
                .filter(suspect ->
                        found.values().stream().noneMatch(loss -> loss.offsets().overlaps(suspect)))
                .toList();
        new ArchiveCheck(ports.store(), ArchiveCheck.Depth.CONTENT, this::add).run(task.head(), unexplained);
    }

    private void add(Loss loss) {
        found.put(loss.offsets().from(), loss);
        if (found.size() > LOSSES_MAX) {
            found.pollFirstEntry();
        }
    }

    private Optional<ArchiveHead> repair() throws IOException {
        var objects = found.values().stream().filter(VerifyRound::isOfRecords).toList();
        var mendable =
                objects.stream().filter(this::isMendable).limit(OBJECTS_MAX).toList();
        objects.stream().filter(loss -> !mendable.contains(loss)).forEach(this::leave);
        if (mendable.isEmpty() && objects.size() == found.size()) {
            return Optional.empty();
        }
        var draft = ManifestDraft.open(
                ports.store(), task.head(), false, ports.clock().wallMillis(), replica.provenance(ports));
        postponeLastingHoles(draft);
        if (task.isolates() || holesOf(draft).stream().allMatch(this::isMendable)) {
            draft.distrustRebuilt();
            postponeLastingHoles(draft);
        }
        var holes = holesOf(draft);
        var lasting = holes.stream().filter(hole -> !isMendable(hole)).toList();
        if (!lasting.isEmpty() && !task.isolates()) {
            holes.stream().filter(hole -> !lacking(hole).isEmpty()).forEach(this::leave);
            mendable.forEach(this::leave);
            return Optional.empty();
        }
        // Skip losses in rebuilt parts of the manifest, which may list other objects now. The next round checks them.
        var losses = Stream.concat(
                        holes.stream().filter(hole -> !lasting.contains(hole)),
                        mendable.stream()
                                .filter(loss -> draft.rebuilt().stream()
                                        .noneMatch(part -> part.offsets().overlaps(loss.offsets()))))
                .toList();
        boolean changed = mendAll(draft, losses, mendable) || !draft.rebuilt().isEmpty();
        for (var hole : lasting) {
            draft.isolate(hole);
            leave(hole);
        }
        return changed ? Optional.of(draft.write(this::newKey)) : Optional.empty();
    }

    private void postponeLastingHoles(ManifestDraft draft) throws IOException {
        for (var hole : holesOf(draft)) {
            if (!isMendable(hole) && (!task.isolates() || draft.isIsolated(hole)) && draft.postpone(hole)) {
                leave(hole);
            }
        }
    }

    private static List<Loss> holesOf(ManifestDraft draft) {
        return Stream.concat(draft.holes().stream(), draft.unread().stream()).toList();
    }

    /// Returns whether any loss was repaired.
    ///
    /// @param listed the losses whose objects can stay in the manifest
    private boolean mendAll(ManifestDraft draft, List<Loss> losses, List<Loss> listed) throws IOException {
        boolean changed = false;
        for (var loss : losses) {
            try {
                mend(draft, loss);
                changed = true;
            } catch (IOException e) {
                // A damaged local copy fails only its own object, unless the manifest would be left with a gap.
                if (e instanceof StoreException || Loss.isCause(e) || !listed.contains(loss) || isOvertaken()) {
                    throw e;
                }
                unrepaired.add(new Loss(loss.key(), loss.offsets(), loss.problem() + ", and " + e.getMessage()));
            }
        }
        return changed;
    }

    private static boolean isOfRecords(Loss loss) {
        return ArchiveKey.parse(loss.key())
                .filter(name -> name.kind() == ArchiveKey.Kind.RECORDS)
                .isPresent();
    }

    private void leave(Loss loss) {
        var offsets = lacking(loss).stream().reduce(OffsetRange::span).orElse(loss.offsets());
        unrepaired.add(new Loss(loss.key(), offsets, loss.problem()));
    }

    /// Returns the parts of a loss that this replica's log has deleted or has found damaged, ascending.
    private List<OffsetRange> lacking(Loss loss) {
        var log = replica.log(ports);
        long from = loss.offsets().from().value();
        long to = loss.offsets().to().value();
        long localStart =
                Math.clamp(log.map(open -> open.logStartOffset().value()).orElse(to), from, to);
        var parts = new ArrayList<OffsetRange>();
        if (localStart > from) {
            parts.add(OffsetRange.of(from, localStart));
        }
        for (var mark : log.map(open -> open.repair().damaged()).orElse(List.of())) {
            long start = Math.max(localStart, mark.from().value());
            long end = Math.min(to, mark.to().value());
            if (start < end) {
                parts.add(OffsetRange.of(start, end));
            }
        }
        return parts;
    }

    private boolean isMendable(Loss loss) {
        return lacking(loss).stream().allMatch(this::hasConsent);
    }

    private boolean hasConsent(OffsetRange offsets) {
        return task.consent().filter(given -> given.encloses(offsets)).isPresent();
    }

    private void mend(ManifestDraft draft, Loss loss) throws IOException {
        var log = replica.log(ports).orElseThrow(() -> new IOException("the replica's role has changed"));
        var gaps = lacking(loss).stream().filter(this::hasConsent).toList();
        var entries = new ArrayList<Manifest.Entry>();
        var epochs = new ArrayList<Manifest.EpochStart>();
        var ahead = new ArrayDeque<>(gaps);
        var end = loss.offsets().to();
        for (var at = loss.offsets().from();
                !at.equals(end);
                at = entries.getLast().object().end()) {
            var limit = ahead.isEmpty() ? end : ahead.getFirst().from();
            if (at.isAfter(limit) || isOvertaken()) {
                throw new IOException("the log or the head has changed during the repair");
            }
            var upload = new ObjectUpload(log, config);
            var object = at.equals(limit)
                    ? ArchivedObject.gap(ahead.removeFirst())
                    : upload.put(ports.store(), newKey(ArchiveKey.Kind.RECORDS), at, limit);
            entries.add(new Manifest.Entry(object, ports.clock().wallMillis()));
            epochs.addAll(upload.epochs());
        }
        draft.replace(entries, epochs);
        givenUp.addAll(gaps);
    }

    /// Whether another head has been committed since the round began.
    boolean isOvertaken() {
        return ports.image()
                .get()
                .archiveHead(replica.id())
                .filter(now -> now.version() == task.head().version())
                .isEmpty();
    }

    private String newKey(ArchiveKey.Kind kind) {
        return new ArchiveKey(task.head().version(), ports.random().nextLong(), kind).in(replica.folder());
    }
}
