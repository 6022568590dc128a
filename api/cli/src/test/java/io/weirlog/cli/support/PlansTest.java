package io.weirlog.cli.support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.netty.NettyServerBuilder;
import io.weirlog.client.WeirlogClient;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.DeleteTopicResponse;
import io.weirlog.v1.DescribeClusterResponse;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class PlansTest {
    @Test
    void aBrokerWithoutPlansGetsThePlainCallOnlyAfterConsent() throws Exception {
        var method = AdminServiceGrpc.getDeleteTopicMethod();
        var received = new CopyOnWriteArrayList<DeleteTopicRequest>();
        var broker = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new ServiceBuilder(ClusterServiceGrpc.getServiceDescriptor())
                        .unary(
                                ClusterServiceGrpc.getDescribeClusterMethod(),
                                _ -> DescribeClusterResponse.getDefaultInstance())
                        .build())
                .addService(new ServiceBuilder(AdminServiceGrpc.getServiceDescriptor())
                        .unary(method, request -> {
                            received.add(request);
                            return DeleteTopicResponse.getDefaultInstance();
                        })
                        .build())
                .build()
                .start();
        try (var client = WeirlogClient.connect("127.0.0.1:" + broker.getPort())) {
            var unseen = OutputStream.nullOutputStream();
            var plans = new Plans(client.calls(), Streams.of(InputStream.nullInputStream(), unseen, unseen, false));
            var request = DeleteTopicRequest.newBuilder().setName("orders").build();

            assertThrows(
                    CommandFailed.class,
                    () -> plans.carryOut(method, request, new Confirmation(), "Delete?", "deleted"));
            assertEquals(List.of(), received);

            var done = plans.carryOut(
                    method, request, plan -> assertTrue(Plans.text(plan).contains("too old")));
            assertTrue(done.response().isPresent());
            assertEquals(List.of(request), received);
        } finally {
            broker.shutdownNow();
        }
    }
}
