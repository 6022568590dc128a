package io.weirlog.server.grpc.auth;

import static io.weirlog.v1.AclOperation.ACL_OPERATION_ALL;
import static io.weirlog.v1.AclOperation.ACL_OPERATION_CLUSTER_ACTION;
import static io.weirlog.v1.AclOperation.ACL_OPERATION_DESCRIBE_CONFIGS;
import static io.weirlog.v1.AclOperation.ACL_OPERATION_READ;
import static io.weirlog.v1.AclResourceType.ACL_RESOURCE_TYPE_CLUSTER;
import static io.weirlog.v1.AclResourceType.ACL_RESOURCE_TYPE_TOPIC;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.StatusRuntimeException;
import io.weirlog.server.fixture.NodeCalls;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclRule;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.CutRecordsRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.ReportSiteRequest;
import io.weirlog.v1.SiteState;
import io.weirlog.wire.MirrorMark;
import io.weirlog.wire.Problems;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A standby's state has the delayed jobs of all topics, so a rule for `*` alone does not reach it.
class MirrorStateRightsTest {
    @Test
    void onlyTheLoginsOfAMirrorReachItsState(@TempDir Path folder) throws Exception {
        try (var node = new Callers(Callers.setup(folder, "on").start())) {
            node.allow(
                    topic("program", ACL_OPERATION_ALL, "*"),
                    topic("analyst", ACL_OPERATION_ALL, "*"),
                    configs("analyst"),
                    denied("analyst", "salaries"),
                    topic("source", ACL_OPERATION_READ, "*"),
                    topic("source", ACL_OPERATION_READ, "__delayed"),
                    denied("source", "skipped"),
                    topic("target", ACL_OPERATION_ALL, "*"),
                    configs("target"));

            assertEquals(List.of(false, false, false), readsWritesAndCuts(node, "analyst"));
            assertEquals(List.of(false, false, false), readsWritesAndCuts(node, "program"));
            assertEquals(List.of(true, false, false), readsWritesAndCuts(node, "source"));
            assertEquals(List.of(true, true, true), readsWritesAndCuts(node, "target"));
        }
    }

    @Test
    void aLoginThatOnlyReadsCannotCloseTheCluster(@TempDir Path folder) throws Exception {
        try (var node = new Callers(Callers.setup(folder, "on").start())) {
            node.allow(
                    topic("reader", ACL_OPERATION_READ, "*"),
                    topic("reader", ACL_OPERATION_READ, "__delayed"),
                    configs("reader"),
                    Callers.rule("source", ACL_OPERATION_CLUSTER_ACTION, ACL_RESOURCE_TYPE_CLUSTER, "cluster"));

            assertEquals(List.of(false, true), List.of(reports(node, "reader"), reports(node, "source")));
        }
    }

    private static boolean reports(Callers node, String user) {
        var report = ReportSiteRequest.newBuilder()
                .setSite(SiteState.newBuilder().setPair("0123456789abcdef").setTerm(1));
        return isAllowed(() -> ClusterServiceGrpc.newBlockingStub(node.as(user)).reportSite(report.build()));
    }

    private static List<Boolean> readsWritesAndCuts(Callers node, String user) {
        var channel = node.as(user);
        var fetch = SomeRequests.fetchOf(MirrorMark.STATE_TOPIC, 0, 0);
        var append = SomeRequests.appendRequest(MirrorMark.STATE_TOPIC, 0, NodeCalls.records("x"));
        var cut = CutRecordsRequest.newBuilder().setTopic("orders").addEndOffsets(0);
        return List.of(
                isAllowed(() -> ConsumerServiceGrpc.newBlockingStub(channel).fetch(fetch.build())),
                isAllowed(() -> ProducerServiceGrpc.newBlockingStub(channel).append(append)),
                isAllowed(() -> AdminServiceGrpc.newBlockingStub(channel).cutRecords(cut.build())));
    }

    private static boolean isAllowed(Supplier<?> call) {
        try {
            var _ = call.get();
            return true;
        } catch (StatusRuntimeException e) {
            return Problems.fromThrowable(e).getReason() != ErrorReason.ERROR_REASON_NOT_ALLOWED;
        }
    }

    private static AclRule topic(String user, AclOperation operation, String name) {
        return Callers.rule(user, operation, ACL_RESOURCE_TYPE_TOPIC, name);
    }

    private static AclRule denied(String user, String name) {
        return topic(user, ACL_OPERATION_ALL, name).toBuilder().setDeny(true).build();
    }

    private static AclRule configs(String user) {
        return Callers.rule(user, ACL_OPERATION_DESCRIBE_CONFIGS, ACL_RESOURCE_TYPE_CLUSTER, "cluster");
    }
}
