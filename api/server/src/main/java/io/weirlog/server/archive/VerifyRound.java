package io.weirlog.server.archive;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.Offset;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.archive.ArchiveCheck;
import io.weirlog.log.archive.ArchiveKey;
import io.weirlog.log.archive.ArchivedObject;
import io.weirlog.log.archive.Loss;
import io.weirlog.log.archive.Manifest;
import io.weirlog.log.archive.ManifestDraft;
import io.weirlog.log.store.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Compares one head with the store, and writes what a repaired head names. It blocks.
///
/// A repair drops an object only for a new one with the same records, or with an operator's consent. So a store that
/// merely hides an object costs an upload at most (A9).
final class VerifyRound {
    /// The latest losses are kept, because the disks are most likely to have their records.
    static final int LOSSES_MAX = 1000;

    /// A longer repair is committed in parts, so that new records are uploaded in between.
    private static final int OBJECTS_MAX = 64;

    /// @param unrepaired the records that the store lacks also with the repaired head
    /// @param givenUp the new gaps of that head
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
                unrepaired.stream().limit(LOSSES_MAX).toList(),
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
                ports.store(), task.head(), false, ports.clock().wallMillis(), replica.origins());
        for (var hole : draft.holes()) {
            if (!isMendable(hole) && draft.postpone(hole)) {
                leave(hole);
            }
        }
        var holes =
                Stream.concat(draft.holes().stream(), draft.unread().stream()).toList();
        if (!holes.stream().allMatch(this::isMendable)) {
            holes.stream().filter(hole -> lacking(hole).isPresent()).forEach(this::leave);
            mendable.forEach(this::leave);
            return Optional.empty();
        }
        // A rebuilt part may have other objects than the comparison saw. The next round checks those.
        var losses = Stream.concat(
                        holes.stream(),
                        mendable.stream()
                                .filter(loss -> draft.rebuilt().stream()
                                        .noneMatch(part -> part.offsets().overlaps(loss.offsets()))))
                .toList();
        boolean changed = !draft.rebuilt().isEmpty();
        for (var loss : losses) {
            try {
                mend(draft, loss);
                changed = true;
            } catch (IOException e) {
                // A damaged local copy concerns only its own object. A hole must not be written as a gap.
                if (e instanceof StoreException || Loss.isCause(e) || !mendable.contains(loss) || isOvertaken()) {
                    throw e;
                }
                unrepaired.add(new Loss(loss.key(), loss.offsets(), loss.problem() + ", and " + e.getMessage()));
            }
        }
        return changed ? Optional.of(draft.write(this::newKey)) : Optional.empty();
    }

    private static boolean isOfRecords(Loss loss) {
        return ArchiveKey.parse(loss.key())
                .filter(name -> name.kind() == ArchiveKey.Kind.RECORDS)
                .isPresent();
    }

    private void leave(Loss loss) {
        unrepaired.add(new Loss(loss.key(), lacking(loss).orElse(loss.offsets()), loss.problem()));
    }

    /// Returns the front of a loss that this replica's log lacks too.
    private Optional<OffsetRange> lacking(Loss loss) {
        var offsets = loss.offsets();
        var localStart = replica.log(ports)
                .map(PartitionLog::logStartOffset)
                .filter(offsets.to()::isAfter)
                .orElse(offsets.to());
        return localStart.isAfter(offsets.from())
                ? Optional.of(new OffsetRange(offsets.from(), localStart))
                : Optional.empty();
    }

    private boolean isMendable(Loss loss) {
        return lacking(loss).map(this::hasConsent).orElse(true);
    }

    private boolean hasConsent(OffsetRange offsets) {
        return task.consent().filter(given -> given.encloses(offsets)).isPresent();
    }

    private void mend(ManifestDraft draft, Loss loss) throws IOException {
        var log = replica.log(ports).orElseThrow(() -> new IOException("the replica's role has changed"));
        var gap = lacking(loss).filter(this::hasConsent);
        var entries = new ArrayList<Manifest.Entry>();
        var epochs = new ArrayList<Manifest.EpochStart>();
        gap.ifPresent(offsets -> entries.add(
                new Manifest.Entry(ArchivedObject.gap(offsets), ports.clock().wallMillis())));
        var end = loss.offsets().to();
        for (var at = gap.map(OffsetRange::to).orElse(loss.offsets().from());
                !at.equals(end);
                at = entries.getLast().object().end()) {
            if (at.isAfter(end) || isOvertaken()) {
                throw new IOException("the log or the head has changed during the repair");
            }
            var upload = new ObjectUpload(log, config);
            entries.add(new Manifest.Entry(
                    upload.put(ports.store(), newKey(ArchiveKey.Kind.RECORDS), at, end),
                    ports.clock().wallMillis()));
            epochs.addAll(upload.epochs());
        }
        draft.replace(entries, epochs);
        gap.ifPresent(givenUp::add);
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
