package io.weirlog.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.FeatureLevel;
import io.weirlog.client.FeatureUpgrade;
import io.weirlog.client.NodeDescription;
import io.weirlog.client.UpgradeCheck;
import io.weirlog.common.BrokerId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class UpgradePlanTest {
    private static final List<FeatureLevel> NEWER =
            List.of(new FeatureLevel(2, List.of("Topics sing.", "Brokers dance.")));

    private static NodeDescription node(int id, boolean broker, boolean controller, String version, int levelMax) {
        return new NodeDescription(
                new BrokerId(id),
                broker,
                controller,
                Optional.of(version).filter(text -> !text.isEmpty()),
                1,
                levelMax);
    }

    private static String plan(int level, NodeDescription... nodes) {
        return new UpgradePlan(
                        new UpgradeCheck(new FeatureUpgrade(1, level), NEWER, List.of(), List.of()), List.of(nodes))
                .text()
                .replace(System.lineSeparator(), "\n");
    }

    @Test
    void namesWhatIsNewAndWhoHoldsItUp() {
        assertEquals(
                """
                NODE   ROLES                VERSION   FEATURE LEVELS
                   1   broker, controller     0.2.0   1 to 2
                   2   broker, controller     0.1.0   1
                   3   broker                     -   1
                   4   controller             0.1.0   1

                Feature level 2 changes:
                - Topics sing.
                - Brokers dance.
                This cannot be undone: versions that do not support level 2 can no longer join.
                Node 2 blocks the upgrade: upgrade it first. If it is permanently gone: weirlog controller remove 2, weirlog broker unregister 2
                Node 3 blocks the upgrade: upgrade it first. If it is permanently gone: weirlog broker unregister 3
                Node 4 blocks the upgrade: upgrade it first. If it is permanently gone: weirlog controller remove 4

                """,
                plan(
                        1,
                        node(1, true, true, "0.2.0", 2),
                        node(2, true, true, "0.1.0", 1),
                        node(3, true, false, "", 1),
                        node(4, false, true, "0.1.0", 1)));
    }

    @Test
    void namesNobodyWhereAllAreReady() {
        assertEquals("""
                NODE   ROLES                VERSION   FEATURE LEVELS
                   1   broker, controller     0.2.0   1 to 2

                Feature level 2 changes:
                - Topics sing.
                - Brokers dance.
                This cannot be undone: versions that do not support level 2 can no longer join.

                """, plan(2, node(1, true, true, "0.2.0", 2)));
    }

    @Test
    void saysNothingWhereNoNodeKnowsANewerLevel() {
        assertEquals("", plan(1, node(1, true, true, "0.1.0", 1)));
    }
}
