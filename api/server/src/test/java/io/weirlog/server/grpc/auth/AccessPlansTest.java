package io.weirlog.server.grpc.auth;

import static io.weirlog.v1.AclOperation.ACL_OPERATION_ALTER;
import static io.weirlog.v1.AclOperation.ACL_OPERATION_READ;
import static io.weirlog.v1.AclResourceType.ACL_RESOURCE_TYPE_CLUSTER;
import static io.weirlog.v1.AclResourceType.ACL_RESOURCE_TYPE_TOPIC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.weirlog.server.fixture.Refusals;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.fixture.TestPlan;
import io.weirlog.server.security.BrokerAuthenticator;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.AclRule;
import io.weirlog.v1.AlterCapacityQuotaRequest;
import io.weirlog.v1.AlterQuotaRequest;
import io.weirlog.v1.AlterRulesRequest;
import io.weirlog.v1.AlterUserRequest;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.ChangeOwnPasswordRequest;
import io.weirlog.v1.CreateOwnTokenRequest;
import io.weirlog.v1.CreateRoleRequest;
import io.weirlog.v1.CreateTokenRequest;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.CreateUserRequest;
import io.weirlog.v1.DeleteRoleRequest;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.DeleteUserRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.GrantRoleRequest;
import io.weirlog.v1.RevokeOwnTokenRequest;
import io.weirlog.v1.RevokeRoleRequest;
import io.weirlog.v1.RevokeTokenRequest;
import io.weirlog.v1.WhoAmIRequest;
import io.weirlog.wire.Changes;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// The plans of users, tokens, roles, rules and quotas, while the cluster changes before their confirmation.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(60)
class AccessPlansTest {
    @AutoClose
    private Callers node;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        node = new Callers(Callers.setup(folder, "on").start());
    }

    private TestPlan plan(Message.Builder request) {
        return TestPlan.of(node.admin(), request);
    }

    /// Asserts that the terms lack the request's secret, and adds it as a client does.
    private static TestPlan withSecret(TestPlan plan, Message.Builder request) {
        var secret = request.getDescriptorForType().getFields().stream()
                .filter(field -> List.of("verifiers", "sha256").contains(field.getName()))
                .findFirst()
                .orElseThrow();
        var pinned = Changes.request(plan.plan().getTerms().getChange()).orElseThrow();
        assertFalse(pinned.getAllFields().containsKey(secret));
        var whole = plan.plan().toBuilder();
        whole.getTermsBuilder()
                .setChange(Changes.of(pinned.toBuilder()
                        .setField(secret, request.getField(secret))
                        .build()));
        return new TestPlan(plan.channel(), whole.build());
    }

    private static void refused(String words, Executable call) {
        var message =
                String.valueOf(assertThrows(StatusRuntimeException.class, call).getMessage());
        assertTrue(message.contains(words), message);
    }

    private static AclRule reading(String user, String topic) {
        return Callers.rule(user, ACL_OPERATION_READ, ACL_RESOURCE_TYPE_TOPIC, topic);
    }

    private static AclRule ofRole(String role, String topic) {
        return reading("", topic).toBuilder().setRole(role).build();
    }

    private static CreateUserRequest.Builder user(String name) {
        return CreateUserRequest.newBuilder().setName(name).addVerifiers(Callers.verifier("secret"));
    }

    private static CreateTokenRequest.Builder token(String user, String text) {
        var request = CreateTokenRequest.newBuilder()
                .setUser(user)
                .setSha256(ByteString.copyFrom(BrokerAuthenticator.hash(text)));
        request.getLifetimeBuilder().setSeconds(7_200);
        return request;
    }

    private static CreateOwnTokenRequest.Builder ownToken(String text) {
        var any = token("", text);
        return CreateOwnTokenRequest.newBuilder()
                .setSha256(any.getSha256())
                .setLifetime(any.getLifetime())
                .setDescription(text);
    }

    private static String create(Channel user, CreateOwnTokenRequest.Builder token) {
        return AccessServiceGrpc.newBlockingStub(user)
                .createOwnToken(token.build())
                .getToken()
                .getId();
    }

    private String whoIs(String authorization) {
        return AccessServiceGrpc.newBlockingStub(node.showing(authorization))
                .whoAmI(WhoAmIRequest.getDefaultInstance())
                .getUser();
    }

    @Test
    void aNameThatCannotWorkIsRefused() {
        for (var name : List.of("team:eve", "ANONYMOUS", "admin", " eve")) {
            var words = name.equals("team:eve") ? "colon" : name.equals(" eve") ? "space" : name;
            refused(words, () -> node.access().createUser(user(name).build()));
            refused(words, () -> plan(user(name)));
        }
        for (var name : List.of("ANONYMOUS", "admin")) {
            refused(name, () -> node.token(name));
        }
        assertEquals("system:eve", whoIs("Bearer " + node.token("system:eve")));
    }

    @Test
    void aPlanRefusesWhatItsCallWould() {
        node.withPassword("known", "secret");
        refused("already", () -> plan(user("known")));
        refused(
                "no role",
                () -> plan(GrantRoleRequest.newBuilder().setRole("unknown").setUser("known")));
        refused("no role", () -> plan(AlterRulesRequest.newBuilder().addAdd(ofRole("unknown", "orders"))));
        var lasting = token("known", "lasting");
        lasting.getLifetimeBuilder().setSeconds(400_000_000);
        refused("at most 10 years", () -> plan(lasting));
        refused("no right", () -> TestPlan.of(node.as("stranger"), user("friend")));
    }

    @Test
    void aNewLoginGetsOnlyTheRightsThatWereShown() {
        var user = user("ann");
        var token = token("ann", "wlt_ann-0123456789abcdef0123456789abcdef");
        var ofUser = withSecret(plan(user).says("Roles of ann: none"), user);
        var ofToken = withSecret(plan(token).says("acts as ann for 2h"), token);
        node.allow(reading("ann", "salaries"));
        ofUser = ofUser.stale().says("ann may READ topic salaries");
        ofToken = ofToken.stale().says("ann may READ topic salaries");
        refused("UNAUTHENTICATED", () -> whoIs(Callers.basic("ann", "secret")));
        withSecret(ofUser, user).confirm();
        withSecret(ofToken, token).confirm();
        assertEquals("ann", whoIs(Callers.basic("ann", "secret")));
        assertEquals("ann", whoIs("Bearer wlt_ann-0123456789abcdef0123456789abcdef"));
    }

    @Test
    void aNewPasswordOrADeletionEndsOnlyTheTokensThatWereShown() {
        var bob = node.withPassword("bob", "secret");
        var own = ChangeOwnPasswordRequest.newBuilder().addVerifiers(Callers.verifier("second"));
        var reset = AlterUserRequest.newBuilder().setName("bob").addVerifiers(Callers.verifier("third"));
        var ofBob = withSecret(TestPlan.of(bob, own), own);
        var ofAdmin = withSecret(plan(reset), reset);
        var deletion = plan(DeleteUserRequest.newBuilder().setName("bob"));
        assertFalse(deletion.text().contains("your own"));
        create(bob, ownToken("the packing service"));
        deletion.stale().says("the packing service");
        ofAdmin.stale().says("the packing service");
        withSecret(ofBob.stale().says("the packing service"), own).confirm();
        assertEquals("bob", whoIs(Callers.basic("bob", "second")));
        ofAdmin.confirm();
        assertEquals("bob", whoIs(Callers.basic("bob", "third")));
        deletion.confirm();
        refused("UNAUTHENTICATED", () -> whoIs(Callers.basic("bob", "third")));
    }

    @Test
    void aTokenThatIsGoneIsNotRevokedAndAnEndedLoginCreatesNone() {
        var cat = node.withPassword("cat", "secret");
        var id = create(cat, ownToken("cat's first"));
        var own =
                TestPlan.of(cat, RevokeOwnTokenRequest.newBuilder().setId(id)).says("your own account", "cat's first");
        var foreign = plan(RevokeTokenRequest.newBuilder().setId(id)).says("log in as cat");
        var again = plan(RevokeTokenRequest.newBuilder().setId(id));
        foreign.confirm();
        refused("no token", own::confirm);
        refused("no token", again::confirm);

        var token = ownToken("cat's second");
        var creation = withSecret(TestPlan.of(cat, token), token);
        node.access().deleteUser(DeleteUserRequest.newBuilder().setName("cat").build());
        refused("UNAUTHENTICATED", creation::confirm);
    }

    @Test
    void anExpiredTokenMakesRoomInThePlanToo() {
        var dan = node.withPassword("dan", "secret");
        var brief = ownToken("dan's brief one");
        brief.getLifetimeBuilder().setSeconds(0).setNanos(1);
        create(dan, brief);
        for (int i = 1; i < 20; i++) {
            create(dan, ownToken("dan's " + i));
        }
        var last = ownToken("dan's last");
        withSecret(TestPlan.of(dan, last).says("expired token is removed"), last)
                .confirm();
        refused("at most 20 tokens", () -> TestPlan.of(dan, ownToken("one too many")));
    }

    @Test
    void usersLearnThatTheyDeleteTheirOwnAccount() {
        node.allow(Callers.rule("eve", ACL_OPERATION_ALTER, ACL_RESOURCE_TYPE_CLUSTER, "cluster"));
        var eve = node.withPassword("eve", "secret");
        var deletion = TestPlan.of(eve, DeleteUserRequest.newBuilder().setName("eve"));
        assertEquals(
                "User eve is deleted.",
                deletion.says("eve is your own account").confirm().getReport());

        node.grant("root", "fay", Callers.rule("", ACL_OPERATION_ALTER, ACL_RESOURCE_TYPE_CLUSTER, "cluster"));
        var fay = node.as("fay");
        var lockout = RevokeRoleRequest.newBuilder().setRole("root").setUser("fay");
        refused("`force`", () -> TestPlan.of(fay, lockout));
        TestPlan.of(fay, lockout.setForce(true)).says("You lose the right");
    }

    @Test
    void aRoleChangesOnlyAsItWasShown() {
        var creation = plan(CreateRoleRequest.newBuilder().setName("shop"));
        node.grant("shop", "gus", ofRole("shop", "orders"));
        refused("already", creation::confirm);

        var grant = plan(GrantRoleRequest.newBuilder().setRole("shop").setUser("hal"));
        var revocation = plan(RevokeRoleRequest.newBuilder().setRole("shop").setUser("gus"));
        var deletion = plan(DeleteRoleRequest.newBuilder().setName("shop")).says("1 rule and 1 grant");
        var addition = plan(AlterRulesRequest.newBuilder().addAdd(ofRole("shop", "prices")))
                .says("granted to 1 user");
        var removal = plan(AlterRulesRequest.newBuilder().addRemove(ofRole("shop", "orders")));
        node.allow(ofRole("shop", "salaries"));
        grant.stale().says("role shop may READ topic salaries").confirm();
        assertEquals(
                "1 rule is added.",
                addition.stale().says("granted to 2 users").confirm().getReport());
        revocation.stale().says("has 3 rules").confirm();
        node.withdraw(ofRole("shop", "orders"));
        assertFalse(removal.stale().says("no such rule").plan().hasTerms());
        deletion.stale().says("2 rules and 1 grant", "hal").confirm();
        refused("no role", () -> plan(DeleteRoleRequest.newBuilder().setName("shop")));
    }

    @Test
    void theWriteQuotaCountsAPlannedRecordOnceAndHoldsBackNoOtherChange() {
        plan(CreateTopicRequest.newBuilder().setName("notes")).confirm();
        node.allow(Callers.rule(
                "wanda", AclOperation.ACL_OPERATION_ALL, AclResourceType.ACL_RESOURCE_TYPE_TOPIC, "notes"));
        var wanda = node.as("wanda");
        var quota = AlterQuotaRequest.newBuilder().putSetLimits("bytes_written_per_second", 100);
        quota.getSubjectBuilder().setUser("wanda");
        plan(quota).confirm();
        var append = AppendRequest.newBuilder().setTopic("notes").setRecords(TestNode.records("x".repeat(50_000)));

        Refusals.awaitAvailable(
                "the leader", () -> TestPlan.of(wanda, append).plan().hasTerms());
        var written = TestPlan.of(wanda, append);
        assertEquals("Written to partition 0, offset 0.", written.confirm().getReport());
        assertEquals(ErrorReason.ERROR_REASON_QUOTA_EXCEEDED, Refusals.refusal(written::confirm));
        TestPlan.of(wanda, DeleteTopicRequest.newBuilder().setName("notes"))
                .says("deletes 1 record")
                .confirm();
    }

    @Test
    void aQuotaReplacesOnlyTheLimitThatWasShown() {
        var rate = AlterQuotaRequest.newBuilder().putSetLimits("bytes_read_per_second", 1 << 20);
        rate.getSubjectBuilder().setUser("ida");
        var ofRate = plan(rate).says("bytes_read_per_second | none | 1MiB");
        node.access()
                .alterQuota(rate.putSetLimits("bytes_read_per_second", 2 << 20).build());
        ofRate.stale().says("2MiB | 1MiB").confirm();

        var capacity = AlterCapacityQuotaRequest.newBuilder().putSetLimits("connections", 10);
        capacity.getSubjectBuilder().setUser("ida");
        var ofCapacity = plan(capacity).says("connections | none | 10");
        node.access()
                .alterCapacityQuota(capacity.putSetLimits("connections", 20).build());
        ofCapacity.stale().says("20 | 10").confirm();
        assertFalse(plan(capacity.putSetLimits("connections", 10)).plan().hasTerms());
    }
}
