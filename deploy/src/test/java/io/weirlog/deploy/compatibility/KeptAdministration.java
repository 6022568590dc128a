package io.weirlog.deploy.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.CapacityKey;
import io.weirlog.client.CapacityQuota;
import io.weirlog.client.CapacitySubject;
import io.weirlog.client.ResourceType;
import io.weirlog.client.RoleListing;
import io.weirlog.client.SettingsDescription;
import io.weirlog.client.WeirlogClient;
import io.weirlog.common.BrokerId;
import io.weirlog.deploy.Released;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Roles, a capacity quota and run-time settings, with some that were changed or removed.
final class KeptAdministration {
    private static final String ROLE = "clerks";
    private static final String USER = "cat";
    private static final String PASSWORD = "cat's only password";
    private static final List<AccessRule> RULES =
            List.of(AccessRule.allowRole(ROLE, AccessOperation.READ, ResourceType.TOPIC, "pack*"));
    private static final CapacitySubject LIMITED = new CapacitySubject.Topics("ord");
    private static final BrokerId FIRST = new BrokerId(1);
    private static final String KEY = "scrub.interval";

    /// The data and backups have these keys, which no longer have an effect.
    private static final Set<String> RETIRED = Set.of("cluster.defaults", "schemas.compatibility.strict");

    private KeptAdministration() {}

    private static Map<CapacityKey, Long> limits(Released release) {
        var limits = new EnumMap<>(Map.of(CapacityKey.PARTITIONS, 50L, CapacityKey.STORED_BYTES, 1L << 30));
        if (release.isAtLeast(Released.V0_5_0)) {
            limits.put(CapacityKey.SCHEMA_BYTES, 4L << 20);
        }
        return limits;
    }

    /// Returns the settings of the whole cluster that a restore brings back too.
    private static Map<String, String> settings(Released release) {
        var settings = new HashMap<>(Map.of(KEY, "2h"));
        if (release.isAtLeast(Released.V0_5_0)) {
            settings.putAll(KeptTrash.SETTINGS);
        }
        if (release.isAtLeast(Released.V0_6_0)) {
            settings.putAll(KeptDefaults.STORED_DEFAULT);
        }
        return settings;
    }

    /// The cordon keeps new replicas off the first broker, so all topics must exist.
    static void write(WeirlogClient client) {
        var access = client.admin().access();
        access.createUser(USER, PASSWORD.toCharArray());
        var roles = access.roles();
        for (var role : List.of(ROLE, "former")) {
            roles.create(role);
            roles.grant(role, USER, false);
        }
        roles.delete("former", true);
        roles.grant(ROLE, "shop", false);
        roles.revoke(ROLE, "shop", false);
        access.alterRules(List.of(), RULES, false);
        access.alterCapacityQuota(LIMITED, limits(Released.LATEST), Set.of(), Optional.empty());
        client.settings().set(Map.of(KEY, "2h", "balance.disk.percent", "70"));
        client.settings().unset(List.of("balance.disk.percent"));
        client.settings().ofNode(FIRST).set(Map.of(KEY, "3h"));
        client.disks().cordon(FIRST);
    }

    /// Checks everything, and lifts the cordon.
    static void goOn(WeirlogClient client, String address, Released release) {
        var settings = settings(release);
        if (release.isAtLeast(Released.V0_5_0)) {
            settings.putAll(KeptDefaults.NAME);
        }
        checkClusterWide(client, address, release, settings);
        assertEquals(
                "3h",
                client.settings()
                        .ofNode(FIRST)
                        .describe()
                        .setting(KEY)
                        .flatMap(SettingsDescription.Setting::value)
                        .orElseThrow()
                        .text());
        assertEquals(Set.of(FIRST), client.disks().cordonedBrokers());
        client.disks().uncordon(FIRST);
    }

    /// Checks a new cluster after a restore.
    static void checkRestored(WeirlogClient client, String address, Released release) {
        checkClusterWide(client, address, release, settings(release));
    }

    private static void checkClusterWide(
            WeirlogClient client, String address, Released release, Map<String, String> settings) {
        var access = client.admin().access();
        assertEquals(List.of(new RoleListing(ROLE, 1, 1)), access.roles().list());
        assertEquals(RULES, access.listRoleRules(ROLE));
        assertEquals(List.of("packed"), KeptAccess.topics(KeptAccess.at(address).login(USER, PASSWORD.toCharArray())));
        assertEquals(
                Map.of(LIMITED, limits(release)),
                access.listCapacityQuotas().stream()
                        .collect(Collectors.toMap(CapacityQuota::subject, CapacityQuota::limits)));
        assertEquals(
                settings,
                client.settings().describe().stored().stream()
                        .filter(stored -> stored.node().isEmpty() && !RETIRED.contains(stored.key()))
                        .collect(Collectors.toMap(stored -> stored.key(), stored -> stored.value())));
    }
}
