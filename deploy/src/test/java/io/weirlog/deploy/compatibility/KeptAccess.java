package io.weirlog.deploy.compatibility;

import static io.weirlog.client.AccessOperation.ALL;
import static io.weirlog.client.AccessOperation.READ;
import static io.weirlog.client.AccessOperation.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.client.AccessRule;
import io.weirlog.client.Quota;
import io.weirlog.client.QuotaKey;
import io.weirlog.client.QuotaSubject;
import io.weirlog.client.QuotaSubject.Part;
import io.weirlog.client.ResourceType;
import io.weirlog.client.TopicListing;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.deploy.Released;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.AlterRulesRequest;
import io.weirlog.v1.ErrorReason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Collectors;

/// Users, tokens, rules and quotas, with some that were changed or removed.
final class KeptAccess {
    /// Has the text of the valid token and that of the revoked one, a line each. The cluster stores only their hashes.
    private static final String TOKENS = "tokens.txt";

    /// The longest there is.
    private static final Duration TOKEN_LIFETIME = Duration.ofDays(3_660);

    private static final String PASSWORD = "ann's second password";
    private static final String FORMER_PASSWORD = "ann's first password";

    private static final List<AccessRule> RULES = List.of(
            AccessRule.allow("ann", READ, ResourceType.TOPIC, "*"),
            AccessRule.allow("ann", ALL, ResourceType.TOPIC, "l*").denied(),
            AccessRule.allow("ann", READ, ResourceType.GROUP, "readers"),
            AccessRule.allow("shop", WRITE, ResourceType.TOPIC, "orders").from("127.0.0.0/8"),
            AccessRule.allow("shop", WRITE, ResourceType.TOPIC, "packed").from("10.0.0.0/8"),
            AccessRule.allow("shop", WRITE, ResourceType.TRANSACTIONAL_ID, "shop-*"));

    /// Feature level 5 stores these: a rule for a subject whose name no topic can have, and one that no request needs.
    private static final List<AccessRule> LENIENT_RULES = List.of(
            AccessRule.allow("dan", READ, ResourceType.TOPIC, "common/money.proto"),
            AccessRule.allow("dan", WRITE, ResourceType.GROUP, "readers"));

    private static final Set<Quota> QUOTAS = Set.of(
            new Quota(
                    new QuotaSubject(Optional.of(Part.named("ann")), Optional.empty()),
                    Map.of(QuotaKey.BYTES_READ_PER_SECOND, 5e6, QuotaKey.PARTITIONS_CREATED_PER_MINUTE, 100.0)),
            new Quota(
                    new QuotaSubject(Optional.of(Part.named("shop")), Optional.of(Part.named("loader"))),
                    Map.of(QuotaKey.BYTES_WRITTEN_PER_SECOND, 1e6)),
            new Quota(
                    new QuotaSubject(Optional.empty(), Optional.of(Part.DEFAULT)),
                    Map.of(QuotaKey.REQUESTS_PER_SECOND, 100_000.0)));

    private KeptAccess() {}

    /// @param folder gets the tokens
    static void write(AdminSession session, Path folder) throws IOException {
        var access = session.client().admin().access();
        access.createUser("ann", FORMER_PASSWORD.toCharArray());
        access.changePassword("ann", PASSWORD.toCharArray());
        access.createUser("bob", PASSWORD.toCharArray());
        access.deleteUser("bob");
        var valid = access.createToken("shop", TOKEN_LIFETIME, "for the shop");
        var revoked = access.createToken("shop", TOKEN_LIFETIME, "was lost");
        access.revokeToken(revoked.listing().id());
        Files.write(folder.resolve(TOKENS), List.of(valid.text(), revoked.text()));
        var withdrawn = List.of(AccessRule.allow("shop", READ, ResourceType.TOPIC, "*"));
        access.alterRules(List.of(), withdrawn, false);
        access.alterRules(withdrawn, RULES, false);
        access.alterRules(List.of(), LENIENT_RULES.subList(0, 1), false);
        var lenient = AlterRulesRequest.newBuilder().setLenient(true);
        lenient.addAddBuilder()
                .setPrincipal("dan")
                .setHost("*")
                .setOperation(AclOperation.ACL_OPERATION_WRITE)
                .setResourceType(AclResourceType.ACL_RESOURCE_TYPE_GROUP)
                .setResource("readers");
        session.call(channel -> AccessServiceGrpc.newBlockingStub(channel).alterRules(lenient.build()));
        QUOTAS.forEach(quota -> access.alterQuota(quota.subject(), quota.limits(), Set.of()));
        access.setRequestPercentage(
                new QuotaSubject(Optional.of(Part.named("ann")), Optional.empty()), OptionalDouble.of(150));
    }

    /// A line for each user and token.
    static List<String> read(WeirlogClient client) {
        var access = client.admin().access();
        var lines = new ArrayList<String>();
        access.listUsers().forEach(user -> lines.add("user " + user.name() + ": " + user.mechanisms()));
        for (var token : access.listTokens()) {
            lines.add("token %s of %s until %s: %s"
                    .formatted(token.id(), token.user(), token.expiresAt(), token.description()));
        }
        return lines;
    }

    /// Returns a line for the time of each password, and for each quota `request_percentage`.
    static List<String> readDetails(WeirlogClient client) {
        var access = client.admin().access();
        var lines = new ArrayList<String>();
        for (var password : access.listPasswords()) {
            lines.add("%s of %s was set at %s"
                    .formatted(
                            password.mechanism(),
                            password.user(),
                            password.setAt().orElseThrow()));
        }
        access.listRequestPercentages().values().forEach(percent -> lines.add("request percentage " + percent));
        return lines;
    }

    /// Checks the rules and the quotas, that passwords and tokens prove who they did, and that the rules decide.
    static void goOn(WeirlogClient admin, String address, Path folder, Released release) throws IOException {
        var rules = new HashSet<>(RULES);
        if (release.isAtLeast(Released.V0_5_0)) {
            rules.addAll(LENIENT_RULES);
        }
        assertEquals(
                rules,
                admin.admin().access().listRules(Optional.empty()).stream()
                        .filter(rule -> rule.role().isEmpty())
                        .collect(Collectors.toSet()));
        assertEquals(QUOTAS, Set.copyOf(admin.admin().access().listQuotas()));
        var tokens = Files.readAllLines(folder.resolve(TOKENS));
        assertEquals(List.of("orders"), topics(at(address).token(tokens.get(0))));
        assertEquals(
                topics(at(address).token(AdminSession.TOKEN)).stream()
                        .filter(name -> !name.startsWith("l"))
                        .toList(),
                topics(at(address).login("ann", PASSWORD.toCharArray())));
        for (var refused : List.of(
                at(address).token(tokens.get(1)),
                at(address).login("ann", FORMER_PASSWORD.toCharArray()),
                at(address).login("bob", PASSWORD.toCharArray()))) {
            var refusal = assertThrows(WeirlogException.class, () -> topics(refused));
            assertEquals(ErrorReason.ERROR_REASON_LOGIN_REFUSED, refusal.reason(), refusal::toString);
        }
    }

    static WeirlogClient.Builder at(String address) {
        return WeirlogClient.builder().bootstrap(address);
    }

    /// Those that the rules let this client see.
    static List<String> topics(WeirlogClient.Builder builder) {
        try (var client = builder.build()) {
            return client.admin().listTopics().stream()
                    .map(TopicListing::name)
                    .filter(name -> !name.startsWith("__"))
                    .sorted()
                    .toList();
        }
    }
}
