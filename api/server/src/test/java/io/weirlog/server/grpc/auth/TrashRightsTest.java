package io.weirlog.server.grpc.auth;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.server.fixture.LogLines;
import io.weirlog.server.fixture.Refusals;
import io.weirlog.server.fixture.TestPlan;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.AclRule;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.EmptyTrashRequest;
import io.weirlog.v1.ListTrashRequest;
import io.weirlog.v1.RestoreState;
import io.weirlog.v1.RestoreTrashRequest;
import io.weirlog.v1.TrashEntry;
import io.weirlog.v1.TrashServiceGrpc;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(120)
class TrashRightsTest {
    @Test
    void aUserReachesOnlyTheEntriesOfItsTopics(@TempDir Path folder) throws Exception {
        try (var node = new Callers(Callers.setup(folder, "on").start())) {
            var admin = AdminServiceGrpc.newBlockingStub(node.admin());
            node.allow(rule(AclOperation.ACL_OPERATION_READ, "mine"), rule(AclOperation.ACL_OPERATION_DELETE, "mine"));
            for (var name : List.of("mine", "other")) {
                admin.createTopic(CreateTopicRequest.newBuilder().setName(name).build());
                admin.deleteTopic(DeleteTopicRequest.newBuilder().setName(name).build());
            }
            var all = TrashServiceGrpc.newBlockingStub(node.admin());
            var ann = TrashServiceGrpc.newBlockingStub(node.as("ann"));
            var otherId = entries(all).getLast().getId();

            assertEquals(List.of("mine"), names(entries(ann)));
            assertDenied(() -> restore(ann, otherId, "copy"));
            assertDenied(() -> ann.emptyTrash(
                    EmptyTrashRequest.newBuilder().setTopic(otherId).build()));
            assertDenied(() -> restore(ann, "mine", "copy"));
            var plan = EmptyTrashRequest.newBuilder().setAll(true).setValidateOnly(true);
            assertEquals(List.of("mine"), names(ann.emptyTrash(plan.build()).getEntriesList()));

            node.allow(rule(AclOperation.ACL_OPERATION_CREATE, "copy"));
            assertDenied(() -> restore(ann, "mine", ""));
            try (var trail = LogLines.trail()) {
                assertEquals(RestoreState.RESTORE_STATE_FAILED, restore(all, otherId, "no name"));
                await(() -> trail.containing("no name").stream()
                        .anyMatch(line -> line.contains("\"outcome\":\"UNKNOWN\"")));
            }
            assertEquals(RestoreState.RESTORE_STATE_RESTORED, restore(ann, "mine", "copy"));
            ann.emptyTrash(plan.setValidateOnly(false).build());
            assertEquals(List.of("other"), names(entries(all)));

            var page = node.http("/v1/TrashService/ListTrash", "Bearer " + node.token("nobody"), "{}");
            assertEquals(200, page.statusCode(), page::body);
            assertTrue(page.body().contains("86400s") && !page.body().contains("other"), page::body);
        }
    }

    @Test
    void aPlanHasTheRightsAndTheAuditEntryOfItsCall(@TempDir Path folder) throws Exception {
        try (var node = new Callers(Callers.setup(folder, "on").start());
                var trail = LogLines.trail()) {
            TestPlan.of(node.admin(), CreateTopicRequest.newBuilder().setName("mine"))
                    .confirm();
            TestPlan.of(node.admin(), CreateTopicRequest.newBuilder().setName("other"))
                    .confirm();
            new TestQueue(node.admin(), "mine").create(TestQueue.settings());
            var ann = node.as("ann");
            var deletion = DeleteTopicRequest.newBuilder().setName("mine");
            var ofAdmin = TestPlan.of(node.admin(), deletion).says("queue mine");
            assertDenied(() -> TestPlan.of(ann, deletion));
            assertDenied(() -> new TestPlan(ann, ofAdmin.plan()).confirm());

            node.allow(rule(AclOperation.ACL_OPERATION_DELETE, "mine"));
            TestPlan.of(node.admin(), DeleteTopicRequest.newBuilder().setName("other"))
                    .confirm();
            TestPlan.of(ann, EmptyTrashRequest.newBuilder().setAll(true)).says("nothing that you may erase");
            var plan = TestPlan.of(ann, deletion).says("No group or queue is known", "may not see are left out");
            plan.confirm();
            Refusals.awaitAvailable(
                    "the audit entry",
                    () -> trail.containing("AdminService.DeleteTopic").size() >= 2);
            trail.onlyWithAll("AdminService.DeleteTopic", "ann", "mine");
        }
    }

    private static AclRule rule(AclOperation operation, String topic) {
        return Callers.rule("ann", operation, AclResourceType.ACL_RESOURCE_TYPE_TOPIC, topic);
    }

    private static List<TrashEntry> entries(TrashServiceGrpc.TrashServiceBlockingStub trash) {
        return trash.listTrash(ListTrashRequest.getDefaultInstance()).getEntriesList();
    }

    private static List<String> names(List<TrashEntry> entries) {
        return entries.stream().map(TrashEntry::getTopic).toList();
    }

    private static RestoreState restore(TrashServiceGrpc.TrashServiceBlockingStub trash, String topic, String newName) {
        var states = new ArrayList<RestoreState>();
        trash.restoreTrash(RestoreTrashRequest.newBuilder()
                        .setTopic(topic)
                        .setNewName(newName)
                        .build())
                .forEachRemaining(response -> states.add(response.getTopic().getState()));
        return states.getLast();
    }

    private static void assertDenied(Runnable call) {
        assertEquals(
                Status.Code.PERMISSION_DENIED,
                assertThrows(StatusRuntimeException.class, call::run)
                        .getStatus()
                        .getCode());
    }
}
