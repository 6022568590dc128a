package io.weirlog.simulation;

import io.weirlog.metadata.core.TopicConfigs;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;

/// The queue of a run. Its topic follows the run's other ingredients: it is compacted, archived, grown or cut like the
/// main topic.
///
/// @param keys the number of keys that most jobs share
/// @param retains whether the topic has `retention.queue`
/// @param holds whether the queue holds its topic from the start
/// @param expires whether the topic's retention is so short that only the queue's hold keeps its jobs
/// @param deletes whether the operator deletes records of the topic
/// @param waitsLong whether some retries wait until the operator ends their wait
record QueuePlan(
        boolean ordered,
        int keys,
        int openMax,
        boolean compacted,
        boolean archived,
        boolean retains,
        boolean holds,
        boolean expires,
        boolean deletes,
        boolean waitsLong,
        Repetition repetition) {

    /// The way in which the operator lets jobs run again. A run has one, so that each repetition has a known cause.
    enum Repetition {
        KICK,
        REDRIVE,
        SEEK
    }

    static QueuePlan of(SimPlan plan, Random random) {
        var archived = isArchived(plan);
        // The operator would have to repeat the deletions of a lost history.
        var mayDelete = !(archived && plan.rollsBack());
        var retains = mayDelete && random.nextInt(plan.compacted() ? 2 : 4) == 0;
        var seeks = random.nextInt(5) == 0;
        var deletes = mayDelete && plan.has(Operation.RECORD_DELETIONS);
        var holds = !plan.has(Operation.RISING_LEVEL) && random.nextInt(plan.compacted() ? 2 : 8) > 0;
        var expires = holds && mayDelete && !retains && !plan.compacted() && random.nextInt(4) > 0;
        // Only the whole topic tells the oracle how often a job was appended again.
        var redrives = !retains && !expires && !deletes && !plan.compacted() && random.nextBoolean();
        var forLetters = redrives ? Repetition.REDRIVE : Repetition.KICK;
        return new QueuePlan(
                random.nextBoolean(),
                random.nextBoolean() ? 1 : 4,
                random.nextInt(4) == 0 ? 4 : 1_000,
                plan.compacted(),
                archived,
                retains,
                holds,
                expires,
                deletes,
                random.nextInt(3) == 0,
                seeks ? Repetition.SEEK : forLetters);
    }

    static boolean isArchived(SimPlan plan) {
        return plan.has(Workload.ARCHIVE) && plan.has(Operation.CLUSTER_RESTORE);
    }

    boolean compactsUnfinished() {
        return compacted && !retains && !holds;
    }

    Map<String, String> outcomeConfigs() {
        var configs = new HashMap<String, String>();
        configs.put(TopicConfigs.CLEANUP_POLICY, "delete");
        configs.put(TopicConfigs.RETENTION_MS, "-1");
        configs.put(TopicConfigs.REMOTE_STORAGE_ENABLE, Boolean.toString(archived));
        return configs;
    }

    Map<String, String> jobConfigs() {
        var configs = outcomeConfigs();
        // A full index closes a segment after a few puts.
        configs.put(TopicConfigs.SEGMENT_INDEX_BYTES, "64");
        configs.put(TopicConfigs.INDEX_INTERVAL_BYTES, "100");
        if (compacted) {
            configs.put(TopicConfigs.CLEANUP_POLICY, "compact");
            configs.put(TopicConfigs.MIN_CLEANABLE_DIRTY_RATIO, "0.1");
        }
        if (holds) {
            // A broker's metadata can lag for longer than this retention, or than the first segment lasts.
            configs.put(TopicConfigs.RETENTION_HOLDS, "true");
        }
        if (expires) {
            configs.put(TopicConfigs.RETENTION_MS, "1");
        }
        if (retains) {
            configs.put(TopicConfigs.RETENTION_QUEUE, SimQueues.NAME);
        }
        return configs;
    }
}
