package io.weirlog.metadata.ratis;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.core.Applied;
import io.weirlog.metadata.core.MetadataState;
import java.util.concurrent.CompletableFuture;

/// Listens for nothing but the member's becoming active, and its removal.
final class QuietListener implements NodeListener {
    final CompletableFuture<Boolean> active = new CompletableFuture<>();
    final CompletableFuture<Boolean> removed = new CompletableFuture<>();

    @Override
    public boolean isApart(BrokerId voter) {
        return false;
    }

    @Override
    public long reportedCommitEnd() {
        return 0;
    }

    @Override
    public void storageReady() {}

    @Override
    public void restored(MetadataState state) {}

    @Override
    public void applied(Applied applied) {}

    @Override
    public void roleChanged(QuorumRole role) {
        if (role instanceof QuorumRole.Active) {
            active.complete(true);
        }
    }

    @Override
    public void removed(boolean forGood) {
        removed.complete(forGood);
    }

    @Override
    public void failed(Throwable cause) {
        active.completeExceptionally(cause);
    }
}
