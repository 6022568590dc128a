package io.weirlog.server.backup;

import io.grpc.Channel;
import io.weirlog.memory.WorkMemory;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RestoreStep;
import io.weirlog.server.Uuids;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// The [ServiceCalls] of a broker, which also reach the store and the metadata. They give up after a minute.
public final class ClusterCalls extends ServiceCalls {
    public static final long ATTEMPT_SECONDS = 30;

    private final MetadataClient metadata;
    private final WorkMemory work;

    public ClusterCalls(BackupContext context, BooleanSupplier cancelled) {
        this(context.services(), context.metadata(), context.work(), cancelled);
    }

    public ClusterCalls(Channel services, MetadataClient metadata, WorkMemory work, BooleanSupplier cancelled) {
        super(services, Duration.ofSeconds(ATTEMPT_SECONDS), Duration.ofMinutes(1), cancelled);
        this.work = work;
        this.metadata = metadata;
    }

    public static MetadataCommand recording(RestoreStep step, Optional<AccessRequest> change) {
        return new MetadataCommand.AlterArchive(Uuids.newRequestId(), new ArchiveRequest.RecordRestore(step, change));
    }

    public WorkMemory work() {
        return work;
    }

    public void propose(MetadataCommand command) {
        requireAccepted(retry(() -> metadata.propose(command).join()));
    }

    public static void requireAccepted(MetadataReply reply) {
        if (reply instanceof MetadataReply.Rejected rejected) {
            throw RestoreProblems.refused(rejected.message());
        }
    }
}
