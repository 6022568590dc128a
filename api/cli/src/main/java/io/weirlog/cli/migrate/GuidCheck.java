package io.weirlog.cli.migrate;

import io.weirlog.client.PartitionRef;
import io.weirlog.client.WeirlogClient;
import io.weirlog.mirror.copy.RemotePartition;
import io.weirlog.record.Record;
import io.weirlog.v1.SchemaVersion;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// Looks for copied records that name their schema by a GUID that Weirlog's registry lacks. A GUID follows from a
/// schema's content, and each kind of registry computes it in its own way.
///
/// The check has marks of its own, so it also covers records that were copied without it or without a comparison.
/// A mark never passes such a record, so each later run finds it again. Thread-safe.
final class GuidCheck {
    private static final String GROUP = MigratedOffsets.groupFor("weirlog-guids");
    private static final Set<String> HEADERS = Set.of("__key_schema_id", "__value_schema_id");
    private static final int GUID_END = 1 + 2 * Long.BYTES;
    private static final long NOTE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final WeirlogClient target;
    private final Set<String> known;
    private final ComparedOffsets marks;

    /// Must follow the move of the schemas.
    GuidCheck(WeirlogClient target) {
        this.target = target;
        this.known = SchemaCopies.list(target.schemas()).values().stream()
                .map(SchemaVersion::getGuid)
                .collect(Collectors.toUnmodifiableSet());
        this.marks = ComparedOffsets.read(target.groups(), GROUP);
    }

    /// @param extent the copy's offset range
    void run(PartitionRef partition, String originalId, TopicPlan.Extent extent, ProgressListener listener)
            throws MigrationFailed {
        long from = Math.max(extent.start(), marks.isOfAnother(partition, originalId) ? 0 : marks.of(partition));
        if (from >= extent.end()) {
            return;
        }
        try (var records = RemotePartition.records(target, partition, from, extent.end())) {
            long notedNanos = System.nanoTime();
            for (var next = records.next(); next.isPresent(); next = records.next()) {
                var lacking = lackingGuid(next.get());
                boolean isStopped = listener.isStopped();
                if (lacking.isPresent() || isStopped || System.nanoTime() - notedNanos > NOTE_NANOS) {
                    marks.compared(partition, next.get().offset(), originalId);
                    notedNanos = System.nanoTime();
                }
                if (lacking.isPresent()) {
                    throw new MigrationFailed("the record at offset "
                            + next.get().offset() + " of " + partition
                            + " names its schema by the GUID " + lacking.get() + ", which Weirlog's registry lacks:"
                            + " its readers need the old registry. To open the topic anyway, run --finish without"
                            + " --from-registry");
                }
                if (isStopped) {
                    throw Migration.stopped();
                }
            }
        }
        marks.compared(partition, extent.end(), originalId);
    }

    private Optional<String> lackingGuid(Record record) {
        for (var header : record.headers()) {
            var value = header.value();
            if (HEADERS.contains(header.key()) && value != null && value.length >= GUID_END && value[0] == 1) {
                var bits = ByteBuffer.wrap(value).position(1);
                var guid = new UUID(bits.getLong(), bits.getLong()).toString();
                if (!known.contains(guid)) {
                    return Optional.of(guid);
                }
            }
        }
        return Optional.empty();
    }
}
