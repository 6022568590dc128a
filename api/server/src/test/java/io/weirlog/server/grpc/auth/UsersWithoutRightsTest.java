package io.weirlog.server.grpc.auth;

import static io.weirlog.server.fixture.SomeRequests.appendRequest;
import static io.weirlog.server.fixture.SomeRequests.quotaRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.weirlog.server.fixture.HttpCalls;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AlterRulesRequest;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.ListRulesRequest;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.QuotaSubject;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// With `auth.mode=off` a login names the user for quotas, and nothing is refused.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(90)
class UsersWithoutRightsTest {
    private static final Metadata.Key<String> THROTTLE =
            Metadata.Key.of("weirlog-throttle-ms", Metadata.ASCII_STRING_MARSHALLER);

    @TempDir
    private static Path folder;

    @AutoClose
    private Callers node;

    @BeforeAll
    void start() throws Exception {
        node = new Callers(Callers.setup(folder, "off").start());
        AdminServiceGrpc.newBlockingStub(node.channel)
                .createTopic(CreateTopicRequest.newBuilder().setName("orders").build());
    }

    /// Returns the header of a user who may write 100 bytes a second.
    private String limited(String user) {
        node.access()
                .alterQuota(quotaRequest(QuotaSubject.newBuilder().setUser(user), "bytes_written_per_second", 100));
        return "Bearer " + node.token(user);
    }

    /// Appends 100 kB, and returns whether the client has to wait afterwards.
    private static boolean isThrottled(Channel channel) {
        var trailers = new AtomicReference<>(new Metadata());
        var capturing = MetadataUtils.newCaptureMetadataInterceptor(new AtomicReference<>(), trailers);
        ProducerServiceGrpc.newBlockingStub(ClientInterceptors.intercept(channel, capturing))
                .append(appendRequest("orders", 0, TestNode.records("x".repeat(100_000))));
        return trailers.get().containsKey(THROTTLE);
    }

    private int post(String authorization) throws Exception {
        var request = HttpCalls.request(node.node, "/v1/topics/orders/records").header("Authorization", authorization);
        var records = "{\"records\": [{\"value\": \"" + "x".repeat(100_000) + "\"}]}";
        return HttpCalls.send(request, records).statusCode();
    }

    @Test
    void aUsersQuotaHoldsOverGrpc() {
        assertTrue(isThrottled(node.showing(limited("ann"))), "100 kB under a quota of 100 B/s");
        assertFalse(isThrottled(node.channel));
    }

    @Test
    void aUsersQuotaHoldsOverHttp() throws Exception {
        var bob = limited("bob");
        assertEquals(List.of(200, 429), List.of(post(bob), post(bob)));
    }

    @Test
    void wrongCredentialsAreServedAsNone() throws Exception {
        for (var wrong : List.of("Bearer x", "Bearer wls_AAAA", "Bearer a.b.c", "Basic YW5uOng=", "Digest x")) {
            assertFalse(isThrottled(node.showing(wrong)), wrong);
            assertEquals(200, post(wrong), wrong);
        }
    }

    @Test
    void nobodyIsWarnedOfALockout() {
        var rule = Callers.rule(
                "ops", AclOperation.ACL_OPERATION_ALTER, AclResourceType.ACL_RESOURCE_TYPE_CLUSTER, "cluster");
        node.allow(rule);
        var ops = AccessServiceGrpc.newBlockingStub(node.as("ops"));
        ops.alterRules(AlterRulesRequest.newBuilder().addRemove(rule).build());
        assertEquals(0, ops.listRules(ListRulesRequest.getDefaultInstance()).getRulesCount());
    }
}
