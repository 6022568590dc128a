package io.weirlog.metadata.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.metadata.image.FeatureRange;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class FeatureTest {
    /// A node of that release would claim the level without having the feature.
    @Test
    void aReleasedLevelGainsNoFeature() {
        assertEquals(List.of(), featuresOf(1));
        assertEquals(
                List.of(
                        Feature.SYNCED_REPLICAS_SURVIVE_CRASHES,
                        Feature.BROKERS_ARE_FENCED_TOGETHER,
                        Feature.BOOT_IDS,
                        Feature.REQUESTS_ARE_TOLD_APART,
                        Feature.MISSING_BROKERS_MAY_COME,
                        Feature.ELECTIONS_NAME_CANDIDATES,
                        Feature.NAMES_DIFFER_BY_A_DOT,
                        Feature.TRANSACTIONS,
                        Feature.ACCESS),
                featuresOf(2));
        assertEquals(
                List.of(
                        Feature.TRANSACTIONAL_ID_DELETION,
                        Feature.REQUEST_IDS_PER_USER,
                        Feature.CAPACITY_QUOTAS,
                        Feature.ROLES,
                        Feature.SELF_SERVICE,
                        Feature.NEGATIVE_OFFSETS,
                        Feature.LENIENT_CONFIGS,
                        Feature.LARGE_BATCHES,
                        Feature.DIRECTORY_GENERATIONS,
                        Feature.JOURNAL,
                        Feature.LATE_REGISTRATIONS_ARE_REFUSED,
                        Feature.UNCLEAN_ELECTIONS_ARE_RECORDED,
                        Feature.DRAINS_ARE_CANCELLED_IN_THE_LOG,
                        Feature.SETTINGS,
                        Feature.CORDONS,
                        Feature.REBALANCING,
                        Feature.QUEUES,
                        Feature.ARCHIVE,
                        Feature.DELETED_TOPICS_ARE_REMEMBERED),
                featuresOf(3));
        assertEquals(
                List.of(
                        Feature.REPLICA_DIRECTORIES,
                        Feature.RECORDED_RESTORES,
                        Feature.ARCHIVE_OWNERS,
                        Feature.DEFERRED_SWITCH_OFF,
                        Feature.MOVES_NAME_PARTITION_EPOCHS,
                        Feature.HISTORY,
                        Feature.QUEUE_CONTROLS,
                        Feature.REPLICAS_ON_ABSENT_BROKERS,
                        Feature.MIGRATION_PROOFS,
                        Feature.KAFKA_GROUPS,
                        Feature.REQUEST_PERCENTAGE,
                        Feature.LEADERS_COMPRESS,
                        Feature.PASSWORD_DETAILS,
                        Feature.RECOVERY_POINTS,
                        Feature.ARCHIVE_GAPS,
                        Feature.ELECTIONS_COMPARE_LOGS,
                        Feature.SCHEMAS,
                        Feature.COMMITS_LOCATE_EPOCHS),
                featuresOf(4));
        assertEquals(
                List.of(
                        Feature.LENIENT_RULES,
                        Feature.ASSIGNOR_ABSTENTIONS,
                        Feature.STORED_MEMBERS,
                        Feature.VISIBLE_MATCHES,
                        Feature.LATE_ACKNOWLEDGEMENTS,
                        Feature.DELAYS_IN_BACKUPS,
                        Feature.PLAIN_FILE_NAMES,
                        Feature.SAFE_DEFAULTS,
                        Feature.TRASH,
                        Feature.FURTHER_SETTINGS,
                        Feature.FULL_LEADERS_HAND_OVER,
                        Feature.LINKS_ARE_JUDGED,
                        Feature.WORKERS_RESUME,
                        Feature.DELETED_LETTERS,
                        Feature.EXPLAINED_CUTS,
                        Feature.UNIQUE_EPOCHS,
                        Feature.COPIES_ARE_ELECTED,
                        Feature.SUBJECT_RIGHTS,
                        Feature.SCHEMA_QUOTAS,
                        Feature.SCHEMA_METADATA,
                        Feature.SCHEMAS_AS_WRITTEN),
                featuresOf(5));
    }

    @Test
    void theHighestLevelHasEveryFeature() {
        for (var feature : Feature.values()) {
            assertTrue(feature.isIn(FeatureRange.SUPPORTED.max()), feature::name);
        }
    }

    @Test
    void aLevelWithoutFeaturesSaysSo() {
        assertEquals(List.of("Nothing that users notice."), Feature.changesOf(FeatureRange.SUPPORTED.max() + 1));
        assertEquals(featuresOf(2).size(), Feature.changesOf(2).size());
    }

    private static List<Feature> featuresOf(int level) {
        return Arrays.stream(Feature.values())
                .filter(feature -> feature.since() == level)
                .toList();
    }
}
