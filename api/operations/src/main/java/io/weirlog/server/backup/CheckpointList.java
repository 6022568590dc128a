package io.weirlog.server.backup;

import io.weirlog.log.store.ObjectStore;
import io.weirlog.server.ProtoTimes;
import io.weirlog.v1.BackupCheckpoint;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Lists the times to which a backup can be restored, oldest first. It blocks, and needs no cluster.
public final class CheckpointList {
    private CheckpointList() {}

    /// @param backup a name or a cluster id; empty if the store has only one backup
    public static List<BackupCheckpoint> of(ObjectStore store, String backup) throws IOException {
        return of(BackupFolder.find(store, backup, Optional.empty()));
    }

    public static List<BackupCheckpoint> of(BackupFolder backup) throws IOException {
        var keys = backup.checkpoints();
        var newest = backup.newest(keys, _ -> {});
        return keys.stream()
                .map(key -> BackupCheckpoint.newBuilder()
                        .setTime(ProtoTimes.timestamp(key.time()))
                        .setReason(newest.flatMap(known -> known.landmark(key)).orElse(""))
                        .build())
                .toList();
    }
}
