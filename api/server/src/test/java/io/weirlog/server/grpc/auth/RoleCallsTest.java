package io.weirlog.server.grpc.auth;

import static io.weirlog.server.fixture.Refusals.refusal;
import static io.weirlog.v1.AclOperation.ACL_OPERATION_ALTER;
import static io.weirlog.v1.AclOperation.ACL_OPERATION_READ;
import static io.weirlog.v1.AclOperation.ACL_OPERATION_WRITE;
import static io.weirlog.v1.AclResourceType.ACL_RESOURCE_TYPE_CLUSTER;
import static io.weirlog.v1.AclResourceType.ACL_RESOURCE_TYPE_TOPIC;
import static io.weirlog.v1.ErrorReason.ERROR_REASON_INVALID_RULE;
import static io.weirlog.v1.ErrorReason.ERROR_REASON_NOT_ALLOWED;
import static io.weirlog.v1.ErrorReason.ERROR_REASON_WOULD_LOCK_OUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AclRule;
import io.weirlog.v1.AlterRulesRequest;
import io.weirlog.v1.DeleteRoleRequest;
import io.weirlog.v1.DeleteUserRequest;
import io.weirlog.v1.GrantRoleRequest;
import io.weirlog.v1.InitProducerRequest;
import io.weirlog.v1.ListRoleGrantsRequest;
import io.weirlog.v1.ListRolesRequest;
import io.weirlog.v1.ListRulesRequest;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.RevokeRoleRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class RoleCallsTest {
    @TempDir
    private static Path folder;

    @AutoClose
    private Callers node;

    @BeforeAll
    void start() throws Exception {
        node = new Callers(Callers.setup(folder, "on").start());
    }

    @Test
    void aChangeThatLocksItsAuthorOutNeedsForce() {
        var alter = Callers.rule("", ACL_OPERATION_ALTER, ACL_RESOURCE_TYPE_CLUSTER, "cluster");
        node.grant("operators", "ann", alter);
        node.grant("barred", "bob", alter.toBuilder().setDeny(true).build());
        var ann = AccessServiceGrpc.newBlockingStub(node.as("ann"));
        var revocation = RevokeRoleRequest.newBuilder().setRole("operators").setUser("ann");
        for (var change : List.<Executable>of(
                () -> ann.revokeRole(revocation.build()),
                () -> ann.deleteUser(
                        DeleteUserRequest.newBuilder().setName("ann").build()),
                () -> ann.deleteRole(
                        DeleteRoleRequest.newBuilder().setName("operators").build()),
                () -> ann.grantRole(GrantRoleRequest.newBuilder()
                        .setRole("barred")
                        .setUser("ann")
                        .build()),
                () -> ann.alterRules(AlterRulesRequest.newBuilder()
                        .addRemove(alter.toBuilder().setRole("operators"))
                        .build()))) {
            assertEquals(ERROR_REASON_WOULD_LOCK_OUT, refusal(change));
        }
        ann.deleteRole(DeleteRoleRequest.newBuilder().setName("barred").build());
        ann.revokeRole(revocation.setForce(true).build());
        assertEquals(ERROR_REASON_NOT_ALLOWED, refusal(() -> ann.listRoles(ListRolesRequest.getDefaultInstance())));
    }

    /// A released client drops the field `role` of a rule that it has listed.
    @Test
    void anOlderClientCannotTurnARolesRuleIntoAUsers() {
        node.grant("shop", "eve", Callers.rule("", ACL_OPERATION_WRITE, ACL_RESOURCE_TYPE_TOPIC, "orders"));
        var listed = node.access()
                .listRules(ListRulesRequest.newBuilder().setRole("shop").build())
                .getRules(0);
        assertEquals(
                ERROR_REASON_INVALID_RULE,
                refusal(() -> node.allow(listed.toBuilder().clearRole().build())));
        assertEquals(
                ERROR_REASON_INVALID_RULE,
                refusal(() -> node.withdraw(listed.toBuilder().clearRole().build())));
        assertEquals(
                ERROR_REASON_INVALID_RULE,
                refusal(() -> node.allow(listed.toBuilder().setPrincipal("eve").build())));
    }

    @Test
    void aRoleCountsWhereSomeTopicIsEnough() {
        node.grant("writers", "tom", Callers.rule("", ACL_OPERATION_WRITE, ACL_RESOURCE_TYPE_TOPIC, "orders"));
        var request = InitProducerRequest.getDefaultInstance();
        ProducerServiceGrpc.newBlockingStub(node.as("tom")).initProducer(request);
        var namesake = ProducerServiceGrpc.newBlockingStub(node.as("writers"));
        assertEquals(ERROR_REASON_NOT_ALLOWED, refusal(() -> namesake.initProducer(request)));
    }

    @Test
    void grantsAndRulesComeInPages() throws Exception {
        var read = Callers.rule("", ACL_OPERATION_READ, ACL_RESOURCE_TYPE_TOPIC, "orders");
        node.grant("a", "paged", read);
        node.grant("b", "paged", read);
        node.allow(read.toBuilder().setPrincipal("z").build());
        var request = ListRoleGrantsRequest.newBuilder().setUser("paged").setPageSize(1);
        var first = node.access().listRoleGrants(request.build());
        var second = node.access()
                .listRoleGrants(request.setPageToken(first.getNextPageToken()).build());
        assertEquals(
                List.of("a", "b", ""),
                List.of(first.getGrants(0).getRole(), second.getGrants(0).getRole(), second.getNextPageToken()));

        var rules = new ArrayList<AclRule>();
        var page = ListRulesRequest.newBuilder().setPageSize(1);
        do {
            var answer = node.access().listRules(page.build());
            rules.addAll(answer.getRulesList());
            page.setPageToken(answer.getNextPageToken());
        } while (!page.getPageToken().isEmpty());
        assertEquals(
                node.access().listRules(ListRulesRequest.getDefaultInstance()).getRulesList(), rules);
        var overHttp = node.http("/v1/AccessService/ListRoles", "Bearer " + NodeSetup.ADMIN_TOKEN, "{}");
        assertTrue(overHttp.body().contains("{\"name\":\"a\",\"user_count\":1,\"rule_count\":1}"), overHttp::body);
    }
}
