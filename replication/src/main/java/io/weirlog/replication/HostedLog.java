package io.weirlog.replication;

import io.weirlog.common.Offset;
import io.weirlog.log.CleanableLog;
import io.weirlog.log.OwnerBusyException;
import io.weirlog.log.PartitionLog;
import io.weirlog.replication.partition.PartitionHost;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.replication.partition.ShardBinding;
import io.weirlog.replication.trash.Trash;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/// The cleaner's access to a partition's log. The cleaner runs on its own thread, and passes only the steps that change
/// the log to the owner.
final class HostedLog implements CleanableLog {
    private final PartitionHost host;
    private final ShardBinding shard;
    private final PartitionLog log;
    private final Trash trash;

    HostedLog(PartitionHost host, PartitionLog log, Trash trash) {
        this.host = host;
        this.shard = host.shard();
        this.trash = trash;
        this.log = log;
    }

    @Override
    public String name() {
        return host.name();
    }

    @Override
    public PartitionLog log() {
        return log;
    }

    /// Records below the high watermark are never truncated, on a leader or a follower.
    @Override
    public Optional<Offset> cleanPointMax() {
        if (trash.policy().defersCompaction(host.assignment().id().topicId())) {
            return Optional.empty();
        }
        return switch (host.view()) {
            case PartitionView.Leading leading -> Optional.of(leading.highWatermark());
            case PartitionView.Following following -> Optional.of(following.highWatermark());
            case PartitionView.Failed _ when host.diskFailures().mayFreeRoom(log) -> Optional.of(host.highWatermark());
            case PartitionView.Opening _, PartitionView.Failed _, PartitionView.Closed _ -> Optional.empty();
        };
    }

    @Override
    public void run(Step step) throws IOException, InterruptedException {
        var done = new CompletableFuture<@Nullable Void>();
        try {
            shard.executeFor(host, () -> runByOwner(step, done));
        } catch (RejectedExecutionException e) {
            throw new IOException("the owner of " + name() + " is closing", e);
        }
        try {
            shard.current().await(done);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof OwnerBusyException busy) {
                throw busy;
            }
            throw new IOException("the owner of " + name() + " could not do a step of its compaction", e.getCause());
        }
    }

    @Override
    public Offset copiedEnd() {
        return host.maintenance().copiedEnd().orElse(log.logEndOffset());
    }

    private void runByOwner(Step step, CompletableFuture<@Nullable Void> done) {
        try {
            host.maintenance().run(step);
            done.complete(null);
        } catch (IOException e) {
            done.completeExceptionally(e);
        } catch (RuntimeException | InternalError e) {
            done.completeExceptionally(e);
            throw e;
        }
    }
}
