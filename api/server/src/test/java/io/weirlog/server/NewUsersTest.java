package io.weirlog.server;

import static io.weirlog.server.fixture.SomeRequests.tokenRequest;

import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.ListTopicsRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Each broker decides by its own copy of the metadata, and a controller that follows learns of a commit later.
@Timeout(120)
@Tag("slow")
class NewUsersTest {
    private static final int USERS = 10;

    @Test
    void allBrokersKnowATokenOnceItIsCreated(@TempDir Path folder) throws Exception {
        try (var cluster = new TestCluster(folder, 3, 3)
                .with(2, SecurityKeys.AUTH_MODE, "on")
                .with(3, SecurityKeys.AUTH_MODE, "on")) {
            cluster.start(1, 2, 3);
            for (int user = 0; user < USERS; user++) {
                var token = createToken(cluster.node(1), "user-" + user);
                logIn(cluster.node(2 + user % 2), token);
            }
            // A broker that is away fails no change.
            cluster.stop(3);
            logIn(cluster.node(2), createToken(cluster.node(1), "late"));
        }
    }

    private static String createToken(TestNode node, String user) throws Exception {
        var token = "wlt_" + user;
        var hash = MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8));
        var _ = AccessServiceGrpc.newBlockingStub(node.channel).createToken(tokenRequest(user, hash));
        return token;
    }

    /// Throws if the token is refused.
    private static void logIn(TestNode node, String token) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        var _ = AdminServiceGrpc.newBlockingStub(node.channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .listTopics(ListTopicsRequest.getDefaultInstance());
    }
}
