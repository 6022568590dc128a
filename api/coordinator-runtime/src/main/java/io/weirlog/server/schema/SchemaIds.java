package io.weirlog.server.schema;

import io.weirlog.coordinator.schemas.IdBlock;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.core.IdRules;
import io.weirlog.server.Uuids;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Reserves blocks of ids in the metadata, which outlive the log of `__schemas` (S5). Thread-safe.
public final class SchemaIds {
    private final Supplier<MetadataImage> image;
    private final InstantSource clock;
    private final MetadataClient metadata;
    private final Optional<SchemaArchiver.Folder> folder;
    private volatile boolean hasSkipped;

    /// The ids from `first` to before `end`.
    record Block(long first, long end) {}

    /// @param folder absent without an archive
    public SchemaIds(
            Supplier<MetadataImage> image,
            MetadataClient metadata,
            Optional<SchemaArchiver.Folder> folder,
            InstantSource clock) {
        this.clock = clock;
        this.image = image;
        this.metadata = metadata;
        this.folder = folder;
    }

    /// Completes empty if the caller must try again.
    CompletableFuture<Optional<Block>> reserve(long from) {
        var now = image.get();
        // Only the archive can show that all nodes were put back from older copies. So a broker waits for its first
        // look at the folder, and skips the ids of the other history that it finds there.
        var own = folder.filter(_ -> now.archivePrefix().isPresent());
        if (own.filter(some -> some.isUnchecked().getAsBoolean()).isPresent()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        boolean skips =
                !hasSkipped && own.filter(some -> some.isTaken().getAsBoolean()).isPresent();
        long next = now.state().nextSchemaId();
        long free = Math.max(from, next);
        long base = skips ? IdRules.schemaIdAfter(free, clock.millis()) : free;
        long leap = IdRules.schemaLeap(now.state());
        // An import of one of the highest ids leaves no room for a leap behind it.
        long first = base + leap < IdRules.SCHEMA_IDS_END ? base + leap : Math.max(base, next + leap);
        var block = new Block(first, Math.min(first + IdBlock.IDS, IdRules.SCHEMA_IDS_END));
        return metadata.propose(new MetadataCommand.ReserveSchemaIds(Uuids.newRequestId(), first, block.end()))
                .handle((reply, _) -> {
                    boolean isDone = reply instanceof MetadataReply.Done;
                    if (isDone && skips) {
                        hasSkipped = true;
                    }
                    return Optional.of(block).filter(_ -> isDone);
                });
    }
}
