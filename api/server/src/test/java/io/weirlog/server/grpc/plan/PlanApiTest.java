package io.weirlog.server.grpc.plan;

import static io.weirlog.server.fixture.Refusals.problemOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.fixture.TestPlan;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AlterSiteRequest;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.Plan;
import io.weirlog.v1.PlanTerms;
import io.weirlog.v1.SiteRole;
import io.weirlog.wire.Changes;
import io.weirlog.wire.Problems;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What holds for the plans of all calls.
@Timeout(60)
class PlanApiTest {
    @Test
    void aStandbyRefusesThePlanAndTheConfirmationOfNewWork(@TempDir Path folder) throws Exception {
        try (var node = TestNode.start(folder)) {
            var request = CreateQueueRequest.newBuilder().setQueue("jobs");
            var plan = TestPlan.of(node.channel, request);
            var cluster = node.cluster().describeCluster(DescribeClusterRequest.getDefaultInstance());
            var site = cluster.getSite().toBuilder()
                    .setRole(SiteRole.SITE_ROLE_STANDBY)
                    .setPair(cluster.getClusterIdentity());
            var _ = node.cluster()
                    .alterSite(AlterSiteRequest.newBuilder().setSite(site).build());

            var refusal = problemOf(plan::confirm);
            assertEquals("true", refusal.getMetadataOrThrow(Problems.NOT_PRIMARY_KEY));
            assertEquals(refusal, problemOf(() -> TestPlan.of(node.channel, request)));
        }
    }

    @Test
    void aLargePlanSaysWhatItLeavesOutAndStillRestsOnIt() {
        var plan = large("row", "part");
        assertEquals(1_000, plan.getParts(0).getRowsCount());
        assertEquals(2, plan.getParts(0).getOmittedRows());
        assertEquals(4_000, plan.getParts(1).getText().length());
        assertEquals(
                "The plan is cut: it has 102 more parts.",
                plan.getPartsList().getLast().getText());

        assertEquals(plan.getTerms().getFacts(), large("row", "part").getTerms().getFacts());
        for (var other : List.of(large("other", "part"), large("row", "other"))) {
            assertEquals(plan.getPartsList(), other.getPartsList());
            assertNotEquals(plan.getTerms().getFacts(), other.getTerms().getFacts());
        }
    }

    @SuppressWarnings("NullAway") // The planner does not reach the broker.
    private static Plan large(String lastRow, String lastPart) {
        var planner = new Planner<>(AdminServiceGrpc.getDeleteTopicMethod(), (_, plan) -> {
            var rows = new ArrayList<>(Collections.nCopies(1_001, List.of("row")));
            rows.add(List.of(lastRow));
            plan.table("Table", List.of("Column"), rows);
            Collections.nCopies(300, "x".repeat(5_000)).forEach(plan::say);
            plan.say(lastPart);
        });
        var terms = PlanTerms.newBuilder().setChange(Changes.of(DeleteTopicRequest.getDefaultInstance()));
        var draft = new Draft<>(planner, terms.build(), null);
        draft.describe();
        return draft.plan();
    }
}
