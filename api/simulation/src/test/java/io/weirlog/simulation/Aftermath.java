package io.weirlog.simulation;

import io.weirlog.common.Durability;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.v1.RestoreRequest;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/// The remains of a [SimDisaster], from which a [Sequel] starts its clusters.
///
/// @param millis the time of the disaster
record Aftermath(ClusterSim first, long millis, SimSite.Copy lost, SimStore store, Random random) {
    /// No checkpoint expires within a run.
    static final long KEEP_ALL_MILLIS = 3_600_000;

    /// With this local retention the disks keep all records.
    static final String LIKE_RETENTION = "-2";

    SimSite newCluster(String name, long keepMillis) {
        return newCluster(name, 1 + random.nextInt(2), keepMillis);
    }

    SimSite newCluster(String name, int brokers, long keepMillis) {
        var site = site(name, brokers, keepMillis);
        site.startEmpty();
        return site;
    }

    SimSite startCopy(String name, SimSite.Copy copy) {
        var site = site(name, copy.nodes().size(), ArchivePlan.KEEP_MILLIS);
        site.startFrom(copy);
        return site;
    }

    private SimSite site(String name, int brokers, long keepMillis) {
        return new SimSite(new ClusterSim(
                name + "/", first.world, first.plan.later(brokers, keepMillis), first.switches, Optional.of(store)));
    }

    /// Restores the lost cluster, reads its main topic, and appends to it.
    OwedTopic restoreInto(SimSite site) {
        return restoreInto(site, request());
    }

    OwedTopic restoreInto(SimSite site, RestoreRequest.Builder request) {
        var topic = new BackupOperator(site).restore(request);
        if (request.getBackup().equals(lost.backup())) {
            first.schemas.ifPresent(schemas -> schemas.checkRestored(site, topic, millis));
        }
        topic.checkServed(site);
        topic.write(site);
        return topic;
    }

    /// Returns a request for the lost cluster, with configs under which no record may get lost or expire.
    RestoreRequest.Builder request() {
        return RestoreRequest.newBuilder()
                .setBackup(lost.backup())
                .putConfigs(TopicConfigs.RETENTION_MS, "-1")
                .putConfigs(TopicConfigs.RETENTION_BYTES, "-1")
                .putConfigs(TopicConfigs.DELETE_RETENTION_MS, Long.toString(KEEP_ALL_MILLIS))
                .putConfigs(TopicConfigs.LOCAL_RETENTION_MS, LIKE_RETENTION)
                .putConfigs(
                        TopicConfigs.LOCAL_RETENTION_BYTES,
                        List.of(LIKE_RETENTION, "0", "1000").get(random.nextInt(3)))
                .putConfigs(TopicConfigs.MIN_INSYNC_REPLICAS, "1")
                .putConfigs(TopicConfigs.UNCLEAN_LEADER_ELECTION_ENABLE, "false")
                .putConfigs(TopicConfigs.DURABILITY, Durability.FSYNC.configValue());
    }

    /// Lets all running clusters write checkpoints and sweep a few times.
    void awaitSweeps() {
        first.runFor(2_000_000 + random.nextInt(1_000_000));
    }
}
