package io.weirlog.server.schema;

import io.weirlog.coordinator.KeyedRecord;
import io.weirlog.coordinator.schemas.SchemaMachine;
import io.weirlog.coordinator.schemas.SchemaMerge;
import io.weirlog.coordinator.schemas.SchemaRecord;
import io.weirlog.internal.v1.RestoreSchemasResponse;
import io.weirlog.internal.v1.SchemaEntries;
import io.weirlog.internal.v1.SchemaMergeCall;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.server.request.ProblemException;
import io.weirlog.storage.v1.SchemaEntryRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// The coordinator's side of the archive: it hands its records to the [SchemaArchiver], and takes a backup's.
final class SchemaTransfers {
    /// More changes between two uploads are dropped, and the next upload has the whole registry.
    private static final int UNSAVED_BYTES_MAX = 4 << 20;

    private static final int ENTRY_BYTES = 128;
    private static final int NAMED_MAX = 5;

    private final SchemaMachine machine;
    private final List<SchemaEntryRecord> unsaved = new ArrayList<>();
    private long unsavedBytes;

    /// Whether `unsaved` has all changes since the last [#take].
    private boolean isComplete;

    SchemaTransfers(SchemaMachine machine) {
        this.machine = machine;
    }

    void written(KeyedRecord record) {
        if (isComplete) {
            unsaved.add(SchemaRecordCodec.entry(record));
            unsavedBytes += ENTRY_BYTES + unsaved.getLast().getSerializedSize();
            if (unsavedBytes > UNSAVED_BYTES_MAX) {
                isComplete = false;
                unsaved.clear();
            }
        }
    }

    SchemaEntries.Builder take(boolean all) {
        boolean isWhole = all || !isComplete;
        var entries = SchemaEntries.newBuilder()
                .setWhole(isWhole)
                .addAllEntries(isWhole ? SchemaRecordCodec.entries(machine) : unsaved);
        unsaved.clear();
        unsavedBytes = 0;
        isComplete = true;
        return entries;
    }

    private static SchemaRecord decode(SchemaEntryRecord entry) {
        try {
            return SchemaRecordCodec.decode(entry);
        } catch (MalformedRecordException e) {
            throw ProblemException.invalid(String.valueOf(e.getMessage()));
        }
    }

    /// @param parts receives the records that the machine has applied
    RestoreSchemasResponse merge(SchemaMergeCall call, Consumer<List<SchemaRecord>> parts) {
        var request = call.getRequest();
        var copy = new SchemaMachine(Long.MAX_VALUE);
        call.getEntriesList().forEach(entry -> copy.replay(decode(entry)));
        var plan = machine.merge(
                copy,
                new SchemaMerge.Options(
                        request.getRevive(),
                        request.getAllSettings(),
                        request.getOnlyNewIds(),
                        request.getNextIdMin()));
        if (!request.getValidateOnly()) {
            if (plan.conflicts().size() + plan.displaced().size() > request.getConflictsMax()) {
                throw ProblemException.invalid("the schema registry has changed since the plan: repeat the command");
            }
            plan.parts().forEach(part -> part.forEach(machine::replay));
            plan.parts().forEach(parts);
        }
        return RestoreSchemasResponse.newBuilder()
                .setChanges(!plan.parts().isEmpty())
                .setSchemas(plan.schemas())
                .setSettings(plan.settings())
                .addAllConflicts(plan.conflicts().stream().limit(NAMED_MAX).toList())
                .setConflictCount(plan.conflicts().size())
                .addAllDisplacedSubjects(
                        plan.displaced().stream().limit(NAMED_MAX).toList())
                .setDisplacedCount(plan.displaced().size())
                .setNextId(plan.nextId())
                .build();
    }
}
