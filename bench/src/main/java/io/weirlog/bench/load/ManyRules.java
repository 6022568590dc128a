package io.weirlog.bench.load;

import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.ResourceType;
import io.weirlog.client.WeirlogClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The access rules of a cluster with many teams: 100 literal and prefix rules for each of 99 users and the wildcard
/// user.
final class ManyRules {
    static final String USER = "user-1";
    static final String PASSWORD = "only for a benchmark";

    private static final int COUNT = 10_000;
    private static final int OF_EACH = 100;
    private static final int IN_A_REQUEST = 1_000;
    private static final String ADMIN_TOKEN = "0123456789abcdef0123456789abcdef";

    private ManyRules() {}

    /// @param mode `auth.mode`
    static Map<String, String> settings(Path folder, String mode) throws IOException {
        var token = Files.writeString(folder.resolve("admin-token"), ADMIN_TOKEN);
        return Map.of("auth.mode", mode, "auth.admin.token.file", token.toString());
    }

    /// Creates the user and the rules, some of which allow access to the benchmark's topics.
    static void load(String address) {
        try (var admin =
                WeirlogClient.builder().bootstrap(address).token(ADMIN_TOKEN).build()) {
            var access = admin.admin().access();
            access.createUser(USER, PASSWORD.toCharArray());
            var rules = rules();
            for (int from = 0; from < rules.size(); from += IN_A_REQUEST) {
                access.alterRules(List.of(), rules.subList(from, Math.min(from + IN_A_REQUEST, rules.size())), true);
            }
        }
    }

    private static List<AccessRule> rules() {
        var rules = new ArrayList<AccessRule>();
        rules.add(AccessRule.allow(USER, AccessOperation.CREATE, ResourceType.CLUSTER, AccessRule.CLUSTER));
        for (var operation : List.of(AccessOperation.READ, AccessOperation.WRITE, AccessOperation.DELETE)) {
            rules.add(AccessRule.allow(USER, operation, ResourceType.TOPIC, "rights-*"));
        }
        for (int i = 0; rules.size() < COUNT; i++) {
            var user = i / OF_EACH;
            var name = "team-" + user + "-" + i + (i % 2 == 0 ? "" : "-*");
            var operation = i % 4 < 2 ? AccessOperation.READ : AccessOperation.WRITE;
            rules.add(
                    AccessRule.allow(user == 0 ? AccessRule.ANY : "user-" + user, operation, ResourceType.TOPIC, name));
        }
        return rules;
    }
}
