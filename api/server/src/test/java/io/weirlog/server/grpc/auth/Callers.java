package io.weirlog.server.grpc.auth;

import static io.weirlog.server.fixture.SomeRequests.tokenRequest;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.HttpCalls;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.node.Node;
import io.weirlog.server.security.BrokerAuthenticator;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.AclRule;
import io.weirlog.v1.AlterRulesRequest;
import io.weirlog.v1.CreateRoleRequest;
import io.weirlog.v1.CreateUserRequest;
import io.weirlog.v1.GrantRoleRequest;
import io.weirlog.v1.PasswordMechanism;
import io.weirlog.v1.PasswordVerifier;
import io.weirlog.wire.ScramKeys;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;

/// Calls a node that requires logins, as its super user or as other users. Closing it closes the node.
final class Callers implements AutoCloseable {
    final Node node;
    /// Without a login.
    final Channel channel;

    private final TestNode running;

    /// @param running started from [#setup]
    Callers(TestNode running) {
        this(running, running.channel);
    }

    /// @param channel carries all calls, in place of gRPC
    Callers(TestNode running, Channel channel) {
        this.running = running;
        this.node = running.node;
        this.channel = channel;
    }

    /// A node with that `auth.mode`, which serves records over HTTP too.
    static NodeSetup setup(Path folder, String mode) throws IOException {
        return NodeSetup.secured(folder, mode).with(NodeKeys.HTTP_PORT, "0").with(NodeKeys.HTTP_RECORDS_ENABLE, "true");
    }

    Channel showing(String authorization) {
        var headers = new Metadata();
        headers.put(Credentials.HEADER, authorization);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    Channel admin() {
        return showing("Bearer " + NodeSetup.ADMIN_TOKEN);
    }

    AccessServiceGrpc.AccessServiceBlockingStub access() {
        return AccessServiceGrpc.newBlockingStub(admin());
    }

    /// A token by which somebody is that user for an hour.
    String token(String user) {
        var text = "wlt_" + user + "-0123456789abcdef0123456789abcdef";
        access().createToken(tokenRequest(user, BrokerAuthenticator.hash(text)));
        return text;
    }

    Channel as(String user) {
        return showing("Bearer " + token(user));
    }

    /// Creates a user with that password.
    Channel withPassword(String user, String password) {
        access().createUser(CreateUserRequest.newBuilder()
                .setName(user)
                .addVerifiers(verifier(password))
                .build());
        return showing(basic(user, password));
    }

    static String basic(String user, String password) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
    }

    static PasswordVerifier verifier(String password) {
        var keys = new ScramKeys(ScramMechanism.SCRAM_SHA_256.keyBytes());
        var salt = new byte[16];
        var salted = keys.salted(password.toCharArray(), salt, 4_096);
        return PasswordVerifier.newBuilder()
                .setMechanism(PasswordMechanism.PASSWORD_MECHANISM_SCRAM_SHA_256)
                .setSalt(ByteString.copyFrom(salt))
                .setIterations(4_096)
                .setStoredKey(ByteString.copyFrom(keys.storedKey(salted)))
                .setServerKey(ByteString.copyFrom(keys.serverKey(salted)))
                .build();
    }

    /// Calls the HTTP port: by GET if the body is empty, and else by POST.
    HttpResponse<String> http(String path, String authorization, String body) throws IOException, InterruptedException {
        return HttpCalls.send(HttpCalls.request(node, path).header("Authorization", authorization), body);
    }

    static AclRule rule(String user, AclOperation operation, AclResourceType type, String name) {
        return AclRule.newBuilder()
                .setPrincipal(user)
                .setOperation(operation)
                .setResourceType(type)
                .setResource(name)
                .build();
    }

    void allow(AclRule... rules) {
        access().alterRules(AlterRulesRequest.newBuilder()
                .addAllAdd(Arrays.asList(rules))
                .build());
    }

    /// Creates a role with that rule, and gives it to the user.
    void grant(String role, String user, AclRule rule) {
        access().createRole(CreateRoleRequest.newBuilder().setName(role).build());
        allow(rule.toBuilder().clearPrincipal().setRole(role).build());
        access().grantRole(GrantRoleRequest.newBuilder()
                .setRole(role)
                .setUser(user)
                .build());
    }

    void withdraw(AclRule... rules) {
        access().alterRules(AlterRulesRequest.newBuilder()
                .addAllRemove(Arrays.asList(rules))
                .build());
    }

    @Override
    public void close() {
        running.close();
    }
}
