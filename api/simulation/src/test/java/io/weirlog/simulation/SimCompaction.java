package io.weirlog.simulation;

import io.weirlog.log.PartitionLog;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.simulation.LogContent.Entry;
import java.util.ArrayList;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Compacts the main topic. [SimProducers] gives its records keys, and makes some of them tombstones.
record SimCompaction(ClusterSim cluster) implements Activity {
    @Override
    public void configure(Map<String, String> configs) {
        configs.put(TopicConfigs.CLEANUP_POLICY, "compact");
        configs.put(TopicConfigs.MIN_CLEANABLE_DIRTY_RATIO, "0.1");
        configs.put(TopicConfigs.DELETE_RETENTION_MS, "300");
    }

    @Override
    public void check() {
        for (var replica : SimReplica.ofMainTopic(cluster)) {
            if (!cluster.isLeftWithoutReplicas(replica.id())) {
                checkKeys(
                        new ReplicaOracle.Copy(replica.node().life().orElseThrow(), replica.id()),
                        replica.log().orElseThrow(),
                        cluster.oracle.truth(replica.id()),
                        entry -> !entry.isMarker() && !cluster.transactions.isAborted(entry.value()));
            }
        }
    }

    /// C1, C3: the latest record of each key is there, and what a tombstone deleted does not come back.
    ///
    /// An unclean election gives that up for the keys that nobody writes afterwards, because a replica may have
    /// compacted their records in favour of lost ones. It may also lose the outcome of a transaction.
    ///
    /// @param counts whether a record replaces others of its key
    private void checkKeys(ReplicaOracle.Copy copy, PartitionLog log, PartitionTruth truth, Predicate<Entry> counts) {
        var expected = new TreeMap<Integer, Entry>();
        var start = log.logStartOffset().value();
        for (var offset = (int) start; offset < truth.committed.size(); offset++) {
            var entry = truth.committed.get(offset);
            var isKnown = offset >= truth.takenOverEnd;
            if (counts.test(entry)) {
                expected.compute(entry.key(), (_, _) -> isKnown ? entry : null);
            }
        }
        if (truth.hadUncleanElection()) {
            truth.committed.stream()
                    .filter(entry ->
                            cluster.transactions.transactionOf(entry.value()).isPresent())
                    .forEach(entry -> expected.remove(entry.key()));
        }
        var found = new TreeMap<Integer, Entry>();
        var kept = new ArrayList<Long>();
        ReplicaOracle.forEach(copy, log, start, truth.committed.size(), (offset, entry) -> {
            kept.add(offset);
            if (counts.test(entry)) {
                found.put(entry.key(), entry);
            }
        });
        if (kept.size() < truth.committed.size() - start) {
            cluster.world.tookEffect(Workload.COMPACTION);
        }
        expected.forEach((key, latest) -> {
            var has = found.get(key);
            ClusterOracle.check(
                    latest.equals(has) || (has == null && latest.deletes()),
                    "C1: the latest of key %s on %s is %s instead of %s",
                    key,
                    copy,
                    String.valueOf(has),
                    latest);
        });
    }
}
