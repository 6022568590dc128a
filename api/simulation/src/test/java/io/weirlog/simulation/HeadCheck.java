package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.archive.ArchivedObject;
import io.weirlog.log.archive.Manifest;
import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.simulation.LogContent.Entry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Validates a head at its commit, with everything that it names in the store (A1, A3).
record HeadCheck(ClusterSim cluster, SimStore store, TopicPartition id, ArchiveTruth truth, ArchiveHead head) {
    /// The size of a batch with one record of the largest size.
    private static final int RECORD_BYTES_MAX = 135;

    /// Only the main topic has a [PartitionTruth].
    private boolean isOfMainTopic() {
        return id.topicId().equals(ClusterSim.TOPIC);
    }

    private boolean isBackup() {
        return isOfMainTopic() && cluster.plan.compacted();
    }

    /// Validates the head, and makes it the truth.
    void accept(ArchivePlan plan) {
        checkFence();
        var stored = StoredHead.read(store.ever, head);
        if (head.manifestKey().isPresent()) {
            store.needed
                    .vouchedFor(stored.keys())
                    .forEach(key -> check(store.holds(key), "A3, A4: a head names %s, which is not stored", key));
        }
        // The workers of a restored queue judge its records, and so does the ledger of a mistake.
        if (!SimQueues.owns(id) && !MistakeScene.owns(cluster, id)) {
            checkRecords(plan, stored);
        }
        truth.head = Optional.of(head);
        truth.objects = stored.objects();
        truth.keys = stored.keys();
    }

    private void checkRecords(ArchivePlan plan, StoredHead stored) {
        var objects = stored.objects();
        if (head.manifestKey().isPresent()) {
            readObjects(stored.manifest(), objects);
        }
        if (isBackup()) {
            checkKeys();
        } else {
            check(
                    head.start().value() >= truth.start() && head.end().value() >= truth.end(),
                    "A1: %s follows %s",
                    head,
                    truth.head);
            checkStart(plan, objects);
        }
    }

    /// Promotions rely on the fence by epoch, and sweeps on that by version. A breach rarely does visible harm.
    private void checkFence() {
        var metadata = cluster.metadata;
        if (isOfMainTopic()
                && metadata.commandOf(metadata.length() - 1)
                        instanceof MetadataCommand.AlterArchive(var _, ArchiveRequest.Commit(var changes))) {
            var epoch = cluster.latestPartition(id).leaderEpoch();
            long version = truth.head.map(ArchiveHead::version).orElse(ArchiveHead.NO_VERSION);
            check(
                    changes.stream()
                            .anyMatch(change -> change.partition().equals(id)
                                    && change.leaderEpoch().equals(epoch)
                                    && change.head().version() == version),
                    "A1: in epoch %s, version %s is replaced by %s",
                    epoch,
                    version,
                    changes);
        }
    }

    private void readObjects(Manifest manifest, List<ArchivedObject> objects) {
        if (isBackup() && !truth.objects.isEmpty() && !truth.objects.contains(objects.getFirst())) {
            cluster.world.count("archive: backup uploaded anew");
            truth.records.clear();
        }
        for (var object : objects) {
            if (!truth.objects.contains(object)) {
                read(object);
            }
        }
        var start = head.start().value();
        var end = head.end().value();
        check(
                !objects.getFirst().start().isAfter(head.start())
                        && objects.getLast().end().equals(head.end())
                        && (isBackup() || truth.records.subMap(start, end).size() == end - start),
                "A1: %s has a gap: %s",
                head,
                objects);
        truth.records
                .subMap(Math.clamp(truth.lostStart, start, end), end)
                .forEach((offset, entry) -> check(
                        manifest.epochAt(new Offset(offset)).equals(Optional.of(new LeaderEpoch(entry.epoch()))),
                        "A1: %s at %s contradicts the epochs %s",
                        entry,
                        offset,
                        manifest.epochs()));
    }

    private void read(ArchivedObject object) {
        cluster.world.tookEffect(Workload.ARCHIVE);
        StoredHead.forEachBatch(
                store.ever,
                object,
                (batch, isAborted) -> LogContent.visit(
                        batch,
                        Math.max(head.start().value(), object.start().value()),
                        Long.MAX_VALUE,
                        (offset, entry) -> {
                            var former = truth.records.put(offset, entry);
                            check(
                                    former == null || former.equals(entry),
                                    "A1: %s replaces the archived record at %s",
                                    entry,
                                    offset);

                            if (isOfMainTopic() && !cluster.oracle.truth(id).isForked()) {
                                checkDecided(offset, entry, isAborted);
                            }
                        }));
    }

    private void checkDecided(long offset, Entry entry, boolean isListedAsAborted) {
        var committed = cluster.oracle.truth(id).committed;
        check(
                offset < committed.size() && committed.get((int) offset).agreesWith(entry),
                "A1: %s is archived at %s, and is not committed",
                entry,
                offset);
        if (!entry.isMarker() && !cluster.oracle.isForgetful(id)) {
            var transactions = cluster.transactions;
            check(
                    isListedAsAborted ? transactions.isAborted(entry.value()) : transactions.isVisible(entry.value()),
                    "A1: %s at %s is archived as %s: %s",
                    entry,
                    offset,
                    isListedAsAborted ? "aborted" : "committed",
                    transactions.describe(entry.value()));
        }
    }

    /// The start moves only on request or by retention.
    private void checkStart(ArchivePlan plan, List<ArchivedObject> kept) {
        var start = head.start().value();
        if (start <= truth.start()) {
            return;
        }
        if (start <= truth.releasedEnd) {
            cluster.world.count(
                    start > truth.end() ? "archive: deletion beyond its end" : "archive: deletion within it");
            return;
        }
        cluster.world.count("archive: objects expired");
        var keptBytesMax = kept.stream().mapToLong(ArchivedObject::sizeBytes).sum()
                + (truth.writtenEnd - head.end().value()) * RECORD_BYTES_MAX;
        var latestMillis = truth.records.subMap(truth.start(), start).values().stream()
                .mapToLong(Entry::value)
                .max()
                .orElse(0);
        check(
                keptBytesMax >= plan.retentionBytes().orElse(Integer.MAX_VALUE)
                        || cluster.world.nowMillis() - latestMillis
                                > plan.retentionMillis().orElse(Integer.MAX_VALUE),
                "lost: the archive of %s gives up the records from %s to %s",
                id,
                truth.start(),
                start);
    }

    /// A restore of a backup gives each key the value that it had at the backup's end.
    private void checkKeys() {
        if (cluster.oracle.truth(id).hadUncleanElection()) {
            return; // The leader itself may lack keys: see SimCompaction.
        }
        var end = head.end().value();
        var expected = values(cluster.oracle.truth(id).committed.stream().limit(end));
        var restored = values(truth.records.subMap(head.start().value(), end).values().stream());
        check(expected.equals(restored), "C1: the backup up to %s restores %s instead of %s", end, restored, expected);
    }

    private Map<Integer, Long> values(Stream<Entry> entries) {
        var values = new TreeMap<Integer, Long>();
        entries.filter(entry -> !entry.isMarker() && !cluster.transactions.isAborted(entry.value()))
                .forEach(entry -> {
                    if (entry.deletes()) {
                        values.remove(entry.key());
                    } else {
                        values.put(entry.key(), entry.value());
                    }
                });
        return values;
    }
}
