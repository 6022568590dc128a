package io.weirlog.deploy.archive;

import static io.weirlog.deploy.Retries.eventually;
import static io.weirlog.fixture.Await.await;

import io.weirlog.client.WeirlogClient;
import io.weirlog.v1.Backup;
import io.weirlog.v1.BackupServiceGrpc;
import io.weirlog.v1.ListBackupsRequest;
import io.weirlog.v1.PartitionArchiveStatus;
import java.util.HashSet;
import java.util.Optional;

/// The progress of a cluster's archive.
public final class Checkpoints {
    private Checkpoints() {}

    /// Waits until the cluster has claimed its folder, and each broker can use the store.
    public static void awaitStore(WeirlogClient client) {
        await("the store is in use", () -> {
            var status = client.admin().describeArchive(Optional.empty());
            return !status.getFolder().isEmpty()
                    && status.getBrokersList().stream()
                            .allMatch(broker -> broker.getProblem().isEmpty());
        });
    }

    /// Returns the sum of the archive's end offsets.
    public static long archivedRecords(WeirlogClient client, String topic) {
        return client.admin().describeArchive(Optional.of(topic)).getTopicsList().stream()
                .flatMap(status -> status.getPartitionsList().stream())
                .mapToLong(PartitionArchiveStatus::getEndOffset)
                .sum();
    }

    /// Waits until a restore would see only the current state. That takes the checkpoint in flight and two more, if the
    /// interval of uploads is not above that of checkpoints.
    public static void awaitCurrent(WeirlogClient client) {
        var seen = new HashSet<Backup>();
        eventually("three checkpoints", () -> {
            client
                    .calls()
                    .call(BackupServiceGrpc.getListBackupsMethod(), ListBackupsRequest.getDefaultInstance())
                    .getBackupsList()
                    .stream()
                    .filter(Backup::getOwn)
                    .forEach(seen::add);
            return seen.size() > 3;
        });
    }
}
