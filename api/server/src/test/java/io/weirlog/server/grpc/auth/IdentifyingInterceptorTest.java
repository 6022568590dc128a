package io.weirlog.server.grpc.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.weirlog.metadata.access.AccessEvent;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.metadata.access.UserCredentials;
import io.weirlog.server.SomeBrokers;
import io.weirlog.server.config.AuthMode;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.security.BrokerAuthenticator;
import io.weirlog.server.security.ScramClient;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.ListTopicsRequest;
import io.weirlog.v1.ListTopicsResponse;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class IdentifyingInterceptorTest {
    private AccessImage users = AccessImage.EMPTY;
    private int slowChecks;

    private final IdentifyingInterceptor interceptor = new IdentifyingInterceptor(
            new BrokerAuthenticator(
                    SomeBrokers.auth(AuthMode.OFF, List.of()), () -> users, Clock.systemUTC(), Optional.empty()),
            check -> {
                slowChecks++;
                check.run();
            });

    private static final class LocalCall extends ServerCall<ListTopicsRequest, ListTopicsResponse> {
        @Override
        public Attributes getAttributes() {
            return Attributes.newBuilder()
                    .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, new InetSocketAddress(InetAddress.getLoopbackAddress(), 1))
                    .build();
        }

        @Override
        public MethodDescriptor<ListTopicsRequest, ListTopicsResponse> getMethodDescriptor() {
            return AdminServiceGrpc.getListTopicsMethod();
        }

        @Override
        public void close(Status status, Metadata trailers) {
            throw new AssertionError("the call was refused: " + status);
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(ListTopicsResponse message) {}

        @Override
        public boolean isCancelled() {
            return false;
        }
    }

    private void setPassword(String user, String password) throws Exception {
        var mechanism = ScramMechanism.SCRAM_SHA_256;
        users = users.evolve(new AccessEvent.UserChanged(
                new UserCredentials(user, Map.of(mechanism, ScramClient.credential(mechanism, password)))));
    }

    /// Returns the user of a call with this `USER:PASSWORD`.
    private String userOf(String pair) {
        var call = new LocalCall();
        var headers = new Metadata();
        headers.put(
                Credentials.HEADER,
                "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8)));
        var origin = RequestOrigin.of(call.getAttributes(), headers);
        Context.current().withValue(RequestOrigin.KEY, origin).run(() -> {
            var _ = interceptor.interceptCall(call, headers, (_, _) -> new ServerCall.Listener<>() {});
        });
        return origin.client().principalName();
    }

    /// Version 0.2.0 served these calls without any check.
    @Test
    void aPasswordIsHashedOnceWhetherItIsRightOrWrong() throws Exception {
        setPassword("ann", "pencil");
        for (int i = 0; i < 3; i++) {
            assertEquals(ClientIdentity.ANONYMOUS, userOf("gateway:pencil"));
            assertEquals(ClientIdentity.ANONYMOUS, userOf("ann:ink"));
            assertEquals("ann", userOf("ann:pencil"));
        }
        assertEquals(2, slowChecks);

        setPassword("ann", "ink");
        assertEquals("ann", userOf("ann:ink"));
    }
}
