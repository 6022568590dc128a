package io.weirlog.deploy.chaos;

import io.weirlog.deploy.chaos.judge.Replica;
import io.weirlog.deploy.chaos.load.Loads;
import io.weirlog.deploy.cluster.StoredLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/// Reads the workloads' logs from all disks, because clients see only the leaders' copies.
final class FinalLogs {
    private FinalLogs() {}

    /// Lets followers and moves catch up first. The judge names the replicas that differ even then.
    static List<Replica> read(Stage stage) throws Exception {
        var replicas = new ArrayList<Replica>();
        Patience.await(() -> {
            replicas.clear();
            for (var id : stage.nodes.members()) {
                for (var log : stage.hosts.logs(id)) {
                    var name = log.getFileName().toString();
                    if (name.startsWith("load-") && !Loads.mayExpire(name)) {
                        replicas.add(read(id, log));
                    }
                }
            }
            return Replica.unequal(replicas).isEmpty();
        });
        return replicas;
    }

    private static Replica read(int id, Path directory) throws IOException {
        var name = directory.getFileName().toString();
        var log = new StoredLog(directory);
        var batches = log.batches(StoredLog.Age.OLD);
        batches.putAll(log.batches(StoredLog.Age.ACTIVE));
        var checksum = new CRC32C();
        if (Loads.keepsAllBatches(name)) {
            batches.values().forEach(batch -> checksum.update(batch.bytes().duplicate()));
        }
        return new Replica(name, id, batches.isEmpty() ? -1 : batches.lastKey(), checksum.getValue());
    }
}
