package io.weirlog.replication;

import io.weirlog.common.TopicPartition;
import io.weirlog.replication.directory.StorageFailures;
import io.weirlog.replication.execution.Execution;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;

/// The threads that load old records for followers. Each data directory has its own, so a slow disk delays neither
/// live records nor elections. The streams bound the queues: each asks for only a few loads at a time.
final class BacklogThreads {
    /// A disk may serve requests in order, so a sync waits for every load that has begun.
    private static final int THREADS_PER_DIRECTORY = 1;

    private final HostedPartitions hosted;
    private final Execution.Pool withoutLog;
    private final Map<Path, Execution.Pool> pools = new LinkedHashMap<>();

    /// @param withoutLog serves partitions whose log is gone, and which therefore read nothing
    BacklogThreads(
            HostedPartitions hosted, ReplicaManagerConfig config, Execution execution, Execution.Pool withoutLog) {
        this.hosted = hosted;
        this.withoutLog = withoutLog;
        for (var folder : config.dataDirectories()) {
            pools.put(folder.path(), execution.pool(Execution.Job.STREAM, THREADS_PER_DIRECTORY));
        }
    }

    Executor of(TopicPartition id) {
        return hosted.soundLog(id)
                .map(log -> pools.get(StorageFailures.folderOf(log.directory())))
                .orElse(withoutLog);
    }

    void shutdown() {
        pools.values().forEach(Execution.Pool::shutdown);
    }
}
