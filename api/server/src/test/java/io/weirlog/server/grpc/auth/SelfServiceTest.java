package io.weirlog.server.grpc.auth;

import static io.weirlog.server.fixture.Refusals.refusal;
import static io.weirlog.v1.AclOperation.ACL_OPERATION_DESCRIBE;
import static io.weirlog.v1.AclOperation.ACL_OPERATION_READ;
import static io.weirlog.v1.AclResourceType.ACL_RESOURCE_TYPE_CLUSTER;
import static io.weirlog.v1.AclResourceType.ACL_RESOURCE_TYPE_TOPIC;
import static io.weirlog.v1.ErrorReason.ERROR_REASON_INVALID_CREDENTIALS;
import static io.weirlog.v1.ErrorReason.ERROR_REASON_INVALID_REQUEST;
import static io.weirlog.v1.ErrorReason.ERROR_REASON_LOGIN_EXPIRED;
import static io.weirlog.v1.ErrorReason.ERROR_REASON_LOGIN_REFUSED;
import static io.weirlog.v1.ErrorReason.ERROR_REASON_NOT_ALLOWED;
import static io.weirlog.v1.ErrorReason.ERROR_REASON_UNKNOWN_TOKEN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.server.fixture.SigningKey;
import io.weirlog.server.security.BrokerAuthenticator;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AllowedOperations;
import io.weirlog.v1.ChangeOwnPasswordRequest;
import io.weirlog.v1.CreateOwnTokenRequest;
import io.weirlog.v1.ListOwnTokensRequest;
import io.weirlog.v1.LoginRequest;
import io.weirlog.v1.RevokeOwnTokenRequest;
import io.weirlog.v1.TokenSummary;
import io.weirlog.v1.WhoAmIRequest;
import io.weirlog.wire.Problems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Users without any rule manage their own credentials.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class SelfServiceTest {
    private static final String ISSUER = "https://issuer.example.org";
    private static final SigningKey KEY = SigningKey.named("first");

    @TempDir
    private static Path folder;

    @AutoClose
    private Callers node;

    @BeforeAll
    void start() throws Exception {
        var keys = Files.writeString(folder.resolve("keys.json"), KEY.published());
        node = new Callers(Callers.setup(folder, "on")
                .withVariable("WEIRLOG_AUTH_OIDC_ISSUER", ISSUER)
                .withVariable("WEIRLOG_AUTH_OIDC_AUDIENCE", "weirlog")
                .withVariable("WEIRLOG_AUTH_OIDC_KEYS", keys.toString())
                .start());
    }

    private static AccessServiceGrpc.AccessServiceBlockingStub access(Channel channel) {
        return AccessServiceGrpc.newBlockingStub(channel);
    }

    private String userOf(String authorization) {
        return access(node.showing(authorization))
                .whoAmI(WhoAmIRequest.getDefaultInstance())
                .getUser();
    }

    private static CreateOwnTokenRequest token(String text, Duration lifetime) {
        var request = CreateOwnTokenRequest.newBuilder().setSha256(ByteString.copyFrom(BrokerAuthenticator.hash(text)));
        request.getLifetimeBuilder().setSeconds(lifetime.toSeconds()).setNanos(lifetime.toNanosPart());
        return request.build();
    }

    private static ChangeOwnPasswordRequest password(String text) {
        return ChangeOwnPasswordRequest.newBuilder()
                .addVerifiers(Callers.verifier(text))
                .build();
    }

    private static RevokeOwnTokenRequest revocation(String text) {
        return RevokeOwnTokenRequest.newBuilder()
                .setId(AccessToken.idOf(BrokerAuthenticator.hash(text)))
                .build();
    }

    @Test
    void aUserLearnsItsOwnRights() {
        node.allow(Callers.rule("asker", ACL_OPERATION_READ, ACL_RESOURCE_TYPE_TOPIC, "orders"));
        var request = WhoAmIRequest.newBuilder();
        request.addResourcesBuilder().setType(ACL_RESOURCE_TYPE_TOPIC).setName("orders");
        request.addResourcesBuilder().setType(ACL_RESOURCE_TYPE_TOPIC).setName("salaries");
        request.addResourcesBuilder().setType(ACL_RESOURCE_TYPE_TOPIC);
        request.addResourcesBuilder().setType(ACL_RESOURCE_TYPE_CLUSTER);
        var asker = access(node.as("asker"));
        var reading = List.of(ACL_OPERATION_READ, ACL_OPERATION_DESCRIBE);
        assertEquals(
                List.of(reading, List.of(), reading, List.of()),
                asker.whoAmI(request.build()).getAllowedList().stream()
                        .map(AllowedOperations::getOperationsList)
                        .toList());
        assertTrue(node.access()
                .whoAmI(request.build())
                .getAllowed(3)
                .getOperationsList()
                .containsAll(reading));
        assertTrue(asker.whoAmI(request.build()).getAllowed(2).getSomeHidden());
        assertFalse(node.access().whoAmI(request.build()).getAllowed(2).getSomeHidden());

        var tooMany = WhoAmIRequest.newBuilder().addAllResources(Collections.nCopies(1_001, request.getResources(0)));
        request.addResourcesBuilder().setName("without a type");
        for (var invalid : List.of(tooMany, request)) {
            assertEquals(ERROR_REASON_INVALID_REQUEST, refusal(() -> asker.whoAmI(invalid.build())));
        }
    }

    @Test
    void aNewPasswordEndsTheOldOneAndItsTokens() throws Exception {
        access(node.withPassword("ann", "old")).createOwnToken(token("of-ann", Duration.ofDays(1)));
        assertEquals("ann", userOf("Bearer of-ann"));
        var changed = node.http(
                "/v1/AccessService/ChangeOwnPassword",
                Callers.basic("ann", "old"),
                JsonFormat.printer().print(password("new")));
        assertEquals(200, changed.statusCode(), changed::body);
        assertEquals("ann", userOf(Callers.basic("ann", "new")));
        assertEquals(ERROR_REASON_LOGIN_REFUSED, refusal(() -> userOf(Callers.basic("ann", "old"))));
        assertEquals(ERROR_REASON_LOGIN_REFUSED, refusal(() -> userOf("Bearer of-ann")));
    }

    @Test
    void aTokenCreatesNoCredentialButCanRevokeItself() {
        access(node.withPassword("bob", "secret")).createOwnToken(token("of-bob", Duration.ofHours(1)));
        var byToken = access(node.showing("Bearer of-bob"));
        assertEquals(
                ERROR_REASON_NOT_ALLOWED, refusal(() -> byToken.createOwnToken(token("more", Duration.ofDays(9)))));
        assertEquals(ERROR_REASON_NOT_ALLOWED, refusal(() -> byToken.changeOwnPassword(password("stolen"))));
        var foreign = node.token("other");
        assertEquals(ERROR_REASON_UNKNOWN_TOKEN, refusal(() -> byToken.revokeOwnToken(revocation(foreign))));
        var listed = byToken.listOwnTokens(ListOwnTokensRequest.getDefaultInstance());
        assertEquals(
                List.of("bob"),
                listed.getTokensList().stream().map(TokenSummary::getUser).toList());
        byToken.revokeOwnToken(revocation("of-bob"));
        assertEquals(ERROR_REASON_LOGIN_REFUSED, refusal(() -> userOf("Bearer of-bob")));
    }

    private AccessServiceGrpc.AccessServiceBlockingStub byProvider(String user, String... groups) {
        return access(node.showing("Bearer "
                + KEY.sign(ISSUER, Instant.now().plusSeconds(600), claims -> {
                    claims.setSubject(user);
                    claims.setClaim("groups", List.of(groups));
                })));
    }

    @Test
    void aProvidersUserCreatesNothingAndTakesOverNobody() {
        access(node.withPassword("kim", "secret")).createOwnToken(token("of-kim", Duration.ofHours(1)));
        for (var name : List.of("kim", "stranger")) {
            var external = byProvider(name);
            assertEquals(ERROR_REASON_NOT_ALLOWED, refusal(() -> external.changeOwnPassword(password("mine"))));
            assertEquals(
                    ERROR_REASON_NOT_ALLOWED,
                    refusal(() -> external.createOwnToken(token("mine", Duration.ofMinutes(1)))));
        }
        assertEquals(ERROR_REASON_NOT_ALLOWED, refusal(() -> byProvider("kim").revokeOwnToken(revocation("of-kim"))));
        assertEquals("kim", userOf("Bearer of-kim"));
        byProvider("stranger").revokeOwnToken(revocation(node.token("stranger")));
    }

    @Test
    void aSessionThatNoLongerProvesThePasswordMustLogInAgain() throws Exception {
        node.withPassword("old", "pencil");
        var request = LoginRequest.newBuilder().setProvesPassword(false);
        var session = "Bearer " + BalancedLoginTest.logIn(node.channel, "old", request);
        assertEquals("old", userOf(session));
        assertEquals(
                ERROR_REASON_LOGIN_EXPIRED,
                refusal(() -> access(node.showing(session)).changeOwnPassword(password("new"))));
    }

    @Test
    void whoAmIShowsGrantedRolesAndClaimedOnesThatExist() {
        var rule = Callers.rule("", ACL_OPERATION_READ, ACL_RESOURCE_TYPE_TOPIC, "orders");
        node.grant("granted", "lea", rule);
        node.grant("claimed", "other", rule);
        var identity = byProvider("lea", "unknown", "claimed").whoAmI(WhoAmIRequest.getDefaultInstance());
        assertEquals(List.of("claimed", "granted"), identity.getRolesList());
    }

    @Test
    void tokensAreBoundedAndExpiredOnesMakeRoom() {
        var eve = access(node.withPassword("eve", "secret"));
        assertEquals(
                ERROR_REASON_INVALID_CREDENTIALS,
                refusal(() -> eve.createOwnToken(token("long", Duration.ofDays(367)))));
        eve.createOwnToken(token("expired", Duration.ofNanos(1)));
        for (int i = 0; i < MetadataLimits.OWN_TOKENS_PER_USER_MAX; i++) {
            eve.createOwnToken(token("of-eve-" + i, Duration.ofDays(1)));
        }
        assertEquals(
                ERROR_REASON_INVALID_REQUEST, refusal(() -> eve.createOwnToken(token("more", Duration.ofDays(1)))));
    }

    @Test
    void invalidRequestsStayOutOfTheMetadataLog() {
        var max = access(node.withPassword("max", "secret"));
        var token = token("large", Duration.ofDays(1)).toBuilder()
                .setDescription("x".repeat(100_000))
                .build();
        var password = ChangeOwnPasswordRequest.newBuilder()
                .addVerifiers(Callers.verifier("new").toBuilder().setSalt(ByteString.copyFrom(new byte[100_000])))
                .build();
        int rounds = 10;
        long before = max.whoAmI(WhoAmIRequest.getDefaultInstance()).getMetadataIndex();
        for (int i = 0; i < rounds; i++) {
            assertEquals(ERROR_REASON_INVALID_CREDENTIALS, refusal(() -> max.createOwnToken(token)));
            assertEquals(ERROR_REASON_INVALID_CREDENTIALS, refusal(() -> max.changeOwnPassword(password)));
        }
        // The node may add an entry of its own meanwhile.
        long entries = max.whoAmI(WhoAmIRequest.getDefaultInstance()).getMetadataIndex() - before;
        assertTrue(entries < rounds, entries + " new entries");
    }

    @Test
    void revocationsWithoutEffectStayOutOfTheMetadataLog() {
        var ida = byProvider("ida");
        var foreign = revocation(node.token("neighbour"));
        var own = revocation(node.token("ida")).toBuilder()
                .setRequestId(ByteString.copyFromUtf8("0123456789abcdef"))
                .build();
        var first = ida.revokeOwnToken(own);
        int rounds = 10;
        for (int i = 0; i < rounds; i++) {
            assertEquals(ERROR_REASON_UNKNOWN_TOKEN, refusal(() -> ida.revokeOwnToken(foreign)));
            assertEquals(first, ida.revokeOwnToken(own), "a retry gets the first answer");
        }
        long entries = ida.whoAmI(WhoAmIRequest.getDefaultInstance()).getMetadataIndex() - first.getMetadataIndex();
        assertTrue(entries < rounds, entries + " new entries");
    }

    @Test
    void eachUserAndCallHasARate() {
        var busy = access(node.withPassword("busy", "secret"));
        var refused = assertThrows(StatusRuntimeException.class, () -> {
            for (int i = 0; i < 300; i++) {
                busy.createOwnToken(token("of-busy-" + i, Duration.ofNanos(1)));
            }
        });
        var problem = Problems.fromThrowable(refused);
        assertTrue(problem.getMessage().contains("one a second"), problem::toString);
        busy.changeOwnPassword(password("new"));
        access(node.withPassword("calm", "secret")).createOwnToken(token("of-calm", Duration.ofDays(1)));
    }
}
