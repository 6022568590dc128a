package io.weirlog.server;

import static io.weirlog.server.fixture.Refusals.problemOf;
import static io.weirlog.server.fixture.SomeRequests.quotaRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.AclRule;
import io.weirlog.v1.AlterRulesRequest;
import io.weirlog.v1.CreateTokenRequest;
import io.weirlog.v1.CreateUserRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ExplainAccessRequest;
import io.weirlog.v1.ListQuotasRequest;
import io.weirlog.v1.ListRulesRequest;
import io.weirlog.v1.ListUsersRequest;
import io.weirlog.v1.PasswordMechanism;
import io.weirlog.v1.PasswordVerifier;
import io.weirlog.v1.QuotaSubject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// What the commands of `weirlog` do not reach: pages, repeated requests, and nonsense.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(60)
class AccessServiceTest {
    @TempDir
    private static Path folder;

    @AutoClose
    private TestNode node;

    @BeforeAll
    void start() throws Exception {
        node = TestNode.start(folder);
    }

    private AccessServiceGrpc.AccessServiceBlockingStub access() {
        return AccessServiceGrpc.newBlockingStub(node.channel).withDeadlineAfter(30, TimeUnit.SECONDS);
    }

    private static AclRule rule(String principal, String topic) {
        return AclRule.newBuilder()
                .setPrincipal(principal)
                .setResourceType(AclResourceType.ACL_RESOURCE_TYPE_TOPIC)
                .setResource(topic)
                .setOperation(AclOperation.ACL_OPERATION_READ)
                .build();
    }

    private static PasswordVerifier verifier(int iterations) {
        return PasswordVerifier.newBuilder()
                .setMechanism(PasswordMechanism.PASSWORD_MECHANISM_SCRAM_SHA_256)
                .setSalt(ByteString.copyFrom(new byte[16]))
                .setIterations(iterations)
                .setStoredKey(ByteString.copyFrom(new byte[32]))
                .setServerKey(ByteString.copyFrom(new byte[32]))
                .build();
    }

    private static void refused(ErrorReason reason, Executable call) {
        var problem = problemOf(call);
        assertEquals(reason, problem.getReason(), problem::getMessage);
    }

    @Test
    void aRetryOfAChangeIsAnsweredAndNotDoneAgain() {
        var request = CreateUserRequest.newBuilder()
                .setName("retried")
                .addVerifiers(verifier(4_096))
                .setRequestId(ByteString.copyFrom(new byte[16]))
                .build();
        assertEquals(access().createUser(request), access().createUser(request));
        refused(
                ErrorReason.ERROR_REASON_USER_EXISTS,
                () -> access().createUser(request.toBuilder().clearRequestId().build()));
        var token = CreateTokenRequest.newBuilder()
                .setUser("ci")
                .setSha256(ByteString.copyFrom(new byte[32]))
                .setLifetime(Duration.newBuilder().setSeconds(60))
                .setRequestId(ByteString.copyFrom(new byte[15]).concat(ByteString.copyFromUtf8("t")))
                .build();
        assertEquals(access().createToken(token), access().createToken(token), "with the first one's expiry");
    }

    @Test
    void listsComeInPages() {
        var names = IntStream.range(100, 125).mapToObj(i -> "t" + i).toList();
        access().alterRules(AlterRulesRequest.newBuilder()
                .addAllAdd(names.stream().map(name -> rule("pages", name)).toList())
                .build());
        var seen = new ArrayList<String>();
        var request = ListRulesRequest.newBuilder().setPrincipal("pages").setPageSize(10);
        do {
            var page = access().listRules(request.build());
            assertTrue(page.getRulesCount() <= 10);
            page.getRulesList().forEach(rule -> seen.add(rule.getResource()));
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());
        assertEquals(names, seen);
        for (var user : List.of("a", "b", "c")) {
            access().alterQuota(quotaRequest(QuotaSubject.newBuilder().setUser(user), "requests_per_second", 1));
        }
        var first = access().listQuotas(
                        ListQuotasRequest.newBuilder().setPageSize(2).build());
        assertEquals(2, first.getQuotasCount());
        var last = access().listQuotas(ListQuotasRequest.newBuilder()
                .setPageSize(2)
                .setPageToken(first.getNextPageToken())
                .build());
        assertEquals("c", last.getQuotas(0).getSubject().getUser());
        assertEquals("", last.getNextPageToken());
    }

    @Test
    void nonsenseIsRefusedByName() {
        refused(
                ErrorReason.ERROR_REASON_INVALID_CREDENTIALS,
                () -> access().createUser(
                                CreateUserRequest.newBuilder().setName("x").build()));
        refused(
                ErrorReason.ERROR_REASON_INVALID_CREDENTIALS,
                () -> access().createUser(CreateUserRequest.newBuilder()
                        .setName("x")
                        .addVerifiers(verifier(1))
                        .build()));
        refused(
                ErrorReason.ERROR_REASON_INVALID_CREDENTIALS,
                () -> access().createToken(CreateTokenRequest.newBuilder()
                        .setUser("x")
                        .setSha256(ByteString.copyFrom(new byte[32]))
                        .build()));
        var rules = List.of(
                AclRule.getDefaultInstance(),
                rule("x", "orders*"),
                rule("x", "orders").toBuilder().setHost("localhost").build(),
                rule("", "orders"));
        for (var rule : rules) {
            refused(
                    ErrorReason.ERROR_REASON_INVALID_RULE,
                    () -> access().alterRules(
                                    AlterRulesRequest.newBuilder().addAdd(rule).build()));
        }
        refused(
                ErrorReason.ERROR_REASON_INVALID_RULE,
                () -> access().explainAccess(ExplainAccessRequest.getDefaultInstance()));
        refused(
                ErrorReason.ERROR_REASON_INVALID_QUOTA,
                () -> access().alterQuota(quotaRequest(QuotaSubject.newBuilder().setUser("x"), "beers", 1)));
        refused(
                ErrorReason.ERROR_REASON_INVALID_REQUEST,
                () -> access().listRules(
                                ListRulesRequest.newBuilder().setPageToken("?").build()));
        refused(
                ErrorReason.ERROR_REASON_INVALID_REQUEST,
                () -> access().listUsers(
                                ListUsersRequest.newBuilder().setPageSize(-1).build()));
        assertFalse(access().listUsers(ListUsersRequest.getDefaultInstance()).getUsersList().stream()
                .anyMatch(user -> user.getName().equals("x")));
    }
}
