package io.weirlog.cli.mirror;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.Console;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.TokenListing;
import io.weirlog.client.WeirlogClient;
import io.weirlog.mirror.Mirror;
import io.weirlog.mirror.core.MirrorOptions;
import io.weirlog.mirror.rights.Rights;
import io.weirlog.mirror.role.Demotion;
import io.weirlog.mirror.role.MirrorStatus;
import io.weirlog.mirror.role.Promotion;
import io.weirlog.mirror.role.RoleChangeFailed;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ExportAccessRequest;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.SchemaDefinition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;

/// The rights of a mirror's logins, between two clusters that ask who their clients are.
@Tag("slow")
@Timeout(120)
@SuppressWarnings("NullAway.Init") // JUnit starts the clusters.
class MirrorRightsTest {
    private static final String ADMIN_TOKEN = NodeSetup.ADMIN_TOKEN;
    private static final List<String> TOPICS = List.of("orders");

    private final List<WeirlogClient> clients = new ArrayList<>();

    @AutoClose
    private TestNode a;

    @AutoClose
    private TestNode b;

    private Site source;
    private Site target;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        var token = Files.writeString(folder.resolve("admin-token"), ADMIN_TOKEN);
        a = node(folder.resolve("a"), token);
        b = node(folder.resolve("b"), token);
        source = login(a, "reader");
        target = login(b, "writer");
    }

    private static TestNode node(Path data, Path token) throws Exception {
        return NodeSetup.in(data)
                .with(SecurityKeys.AUTH_MODE, "on")
                .with(SecurityKeys.AUTH_ADMIN_TOKEN_FILE, token.toString())
                .withSchemas()
                .start();
    }

    @AfterEach
    void disconnect() {
        clients.forEach(WeirlogClient::close);
    }

    @Test
    void theNamedRightsSufficeAndNarrowerOnesAreRefused() {
        rulesFromKafkaShowNoHashes();
        assertEquals(List.of(), Rights.missing(new Site(admin(a)), new Site(admin(b)), TOPICS));
        run(a, "acl add reader --read orders --operation describe:group:shop");
        var missing = Rights.missing(source, target, TOPICS);
        assertEquals(
                "in the source, the user 'reader' lacks READ on all topics: run weirlog acl add reader --read '*'",
                missing.getFirst());
        for (var sentence : missing) {
            var command = sentence.substring(sentence.indexOf("acl add")).replace("'", "");
            run(sentence.startsWith("in the source") ? a : b, command);
        }
        assertEquals(List.of(), Rights.missing(source, target, TOPICS));
        copyEverything();

        run(a, "acl add other --deny --operation describe:topic:private-*");
        run(a, "acl add reader --deny --read skipped");
        assertEquals(List.of(), Rights.missing(source, target, TOPICS));
        run(a, "acl add * --deny --operation describe:topic:secret-* --operation describe:group:hidden");
        assertEquals(
                List.of("the topic 'secret-'", "the group 'hidden'"),
                Rights.missing(source, target, TOPICS).stream()
                        .map(sentence -> sentence.replaceAll(".* lacks DESCRIBE on (.*): remove the deny rule.*", "$1"))
                        .toList());
    }

    /// Lists leave out what a login may not see, so the commands would report success without the hidden topic.
    @Test
    void aChangeOfRoleNeedsToSeeEverything() throws Exception {
        run(a, "topic create hidden -p 1");
        run(a, "acl add reader --operation all:topic:* --operation all:group:* --operation all:cluster");
        var denial = " reader --deny --operation describe:topic:hidden";
        var timeout = Duration.ofSeconds(20);
        run(a, "acl add" + denial);
        var refusal = assertThrows(RoleChangeFailed.class, () -> new Demotion(source, timeout).run(_ -> {}));
        assertTrue(
                String.valueOf(refusal.getMessage()).contains("lacks DESCRIBE on the topic 'hidden'"),
                refusal::getMessage);
        run(a, "acl remove" + denial);
        run(a, "acl add reader --deny --operation describe:topic:__delayed");
        refusal = assertThrows(RoleChangeFailed.class, () -> new Demotion(source, timeout).run(_ -> {}));
        assertTrue(String.valueOf(refusal.getMessage()).contains("the topic '__delayed'"), refusal::getMessage);
        run(a, "acl remove reader --deny --operation describe:topic:__delayed");
        run(a, "acl add" + denial);
        assertEquals(0, new StateLog(source).read().end());

        run(a, "mirror demote --yes");
        assertThrows(RoleChangeFailed.class, () -> new Promotion(source, true, timeout).run(_ -> {}));
        run(a, "acl remove" + denial);
        new Promotion(source, true, timeout).run(_ -> {});
        run(a, "mirror status");
    }

    /// Kafka's brokers and the login of a migration have such rules, and a migration moves them.
    private void rulesFromKafkaShowNoHashes() {
        var rules = " moved --read * --operation cluster-action:cluster --operation describe:cluster"
                + " --operation describe-configs:cluster";
        run(a, "acl add" + rules);
        AccessServiceGrpc.newBlockingStub(login(a, "moved").services())
                .exportAccess(ExportAccessRequest.getDefaultInstance())
                .forEachRemaining(piece -> assertFalse(piece.getWithLogins()));
        run(a, "acl remove" + rules);
        admin(a).admin().access().deleteUser("moved");
    }

    /// Makes a mirror use each kind of call.
    private void copyEverything() {
        var writer = admin(a);
        run(a, "topic create orders -p 1");
        try (var producer = writer.producer()) {
            List.of("one", "two", "three")
                    .forEach(value ->
                            producer.send(ProducerRecord.of("orders", value)).join());
        }
        run(a, "consume orders --group shop --from earliest -n 2");
        run(a, "queue create jobs");
        writer.queues().put(List.of(ProducerRecord.of("jobs", "later")), Duration.ofHours(1));
        writer.schemas()
                .register(
                        "orders-value",
                        SchemaDefinition.newBuilder().setText("\"int\"").build());
        run(a, "schema level none");
        run(b, "mirror demote --yes");
        try (var mirror = new Mirror(source, target, MirrorOptions.every(Duration.ofMillis(200)), _ -> {})) {
            awaitCheckpoint(mirror);
            var state = new StateLog(target).read();
            assertEquals(Set.of("jobs"), state.all(Kind.QUEUE).keySet());
            assertEquals(1, state.all(Kind.PARCELS).size());
            assertTrue(run(b, "group list").contains("shop"));
            copyLogins(mirror);

            writer.admin().createPartitions("orders", 2);
            writer.admin().alterTopic("orders", Map.of("segment.ms", "7000000"), Set.of());
            writer.admin().deleteRecords(Map.of(new PartitionRef("orders", 0), 1L));
            writer.schemas().delete("orders-value", OptionalInt.empty(), false);
            run(a, "group delete shop --yes");
            awaitCheckpoint(mirror);
            awaitCheckpoint(mirror);
            var standby = admin(b);
            assertEquals(
                    List.of(OptionalLong.of(1), OptionalLong.of(0)),
                    standby.admin().listOffsets("orders", StartAt.earliest()).stream()
                            .map(one -> one.offset())
                            .toList());
            assertEquals(List.of(), standby.schemas().subjects("", false));
            assertEquals("", mirror.progress().problem());
            run(b, "mirror status");
        }
    }

    /// The logins suffice for the records, but not yet for the passwords and tokens.
    private void copyLogins(Mirror mirror) {
        var access = admin(a).admin().access();
        var password = "a password of ann".toCharArray();
        access.createUser("ann", password.clone());
        var token = access.createToken("shop", Duration.ofDays(1), "");
        run(a, "acl add ann --read *");
        awaitProblems(
                "lacks CLUSTER_ACTION on the cluster: run weirlog acl add reader --operation cluster-action:cluster");
        assertEquals(List.of(), admin(b).admin().access().listUsers());

        run(a, "acl add reader --operation cluster-action:cluster");
        run(a, "acl add ann --deny --read orders");
        awaitCheckpoint(mirror);
        assertEquals(
                "shop",
                connect(b, token.text()).admin().access().self().whoAmI().user());
        try (var ann = WeirlogClient.builder()
                .bootstrap(b.clientAddress())
                .login("ann", password)
                .build()) {
            var refusal = assertThrows(
                    ProblemException.class,
                    () -> new Site(ann)
                            .call(
                                    ConsumerServiceGrpc.getFetchMethod(),
                                    fetch("orders"),
                                    response -> response.getPartitionsList().stream()
                                            .map(one -> one.getProblem())));
            assertEquals(ErrorReason.ERROR_REASON_NOT_ALLOWED, refusal.problem().getReason());
        }
        assertEquals(Set.of("shop", "writer"), usersWithTokens(b), "the mirror's own logins stay in their sites");

        run(a, "acl add * --deny --operation delete:topic:orders");
        access.revokeToken(token.listing().id());
        access.createToken("late", Duration.ofDays(1), "");
        awaitCheckpoint(mirror);
        awaitProblems("would also bind the mirror");
        assertEquals(Set.of("writer"), usersWithTokens(b), "only the revocation passes a refused denial");
        run(a, "acl remove * --deny --operation delete:topic:orders");
        run(a, "acl add reader --deny --operation describe:topic:secret");
        awaitProblems("lacks DESCRIBE on the topic 'secret'");
        run(a, "acl remove reader --deny --operation describe:topic:secret");
        awaitProblems();
    }

    private static FetchRequest fetch(String topic) {
        var request = FetchRequest.newBuilder();
        request.addPartitionsBuilder().setTopic(topic);
        return request.build();
    }

    private Set<String> usersWithTokens(TestNode node) {
        return admin(node).admin().access().listTokens().stream()
                .map(TokenListing::user)
                .collect(Collectors.toSet());
    }

    private void awaitProblems(String... texts) {
        Supplier<List<String>> problems =
                () -> MirrorStatus.read(target, Duration.ofMinutes(1)).problems();
        await(() -> problems.get().toString(), () -> {
            var found = problems.get();
            return found.size() == texts.length && Stream.of(texts).allMatch(found.toString()::contains);
        });
    }

    private static void awaitCheckpoint(Mirror mirror) {
        long now = Instant.now().toEpochMilli();
        await(
                () -> mirror.progress() + " " + mirror.refusal().getNow(""),
                () -> mirror.progress().recoveryMillis().orElse(0) > now);
    }

    private Site login(TestNode node, String user) {
        return new Site(connect(
                node,
                admin(node)
                        .admin()
                        .access()
                        .createToken(user, Duration.ofDays(1), "")
                        .text()));
    }

    private WeirlogClient admin(TestNode node) {
        return connect(node, ADMIN_TOKEN);
    }

    private WeirlogClient connect(TestNode node, String token) {
        clients.add(WeirlogClient.builder()
                .bootstrap(node.clientAddress())
                .token(token)
                .build());
        return clients.getLast();
    }

    private static String run(TestNode node, String line) {
        return Console.run((line + " -b " + node.clientAddress() + " --token " + ADMIN_TOKEN).split(" "))
                .succeeded()
                .out();
    }
}
