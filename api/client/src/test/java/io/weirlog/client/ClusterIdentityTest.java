package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.weirlog.v1.ClusterServiceGrpc;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ClusterIdentityTest {
    private static final Address GIVEN = Address.parse("given:1");
    private static final Address LEARNED = Address.parse("learned:1");

    private final ClusterIdentity identity = new ClusterIdentity(false);

    @Test
    void theBrokersOfARestoredClusterAreUsedOnceAGivenAddressNamesIt() {
        call(GIVEN, "old").halfClose();
        var late = call(LEARNED, "new");
        call(LEARNED, "new").halfClose();
        assertTrue(identity.isForeign(LEARNED));
        call(GIVEN, "new").halfClose();
        late.halfClose();
        assertFalse(identity.isForeign(LEARNED));
    }

    @Test
    void aBrokerThatLearnsTheIdentityLateIsUsedOnceItAgrees() {
        call(GIVEN, "own").halfClose();
        call(LEARNED, "").halfClose();
        assertTrue(identity.isForeign(LEARNED));
        call(LEARNED, "own").halfClose();
        assertFalse(identity.isForeign(LEARNED));
    }

    private ClientCall<?, ?> call(Address address, String answer) {
        var channel = new Channel() {
            @Override
            public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
                return new AnsweredCall<>(answer);
            }

            @Override
            public String authority() {
                return address.toString();
            }
        };
        var call = new ClusterGuard(identity, address, address.equals(GIVEN))
                .interceptCall(ClusterServiceGrpc.getDescribeClusterMethod(), CallOptions.DEFAULT, channel);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        return call;
    }

    /// Answers with an identity when the request ends.
    private static final class AnsweredCall<Q, R> extends ClientCall<Q, R> {
        private final Metadata answer = new Metadata();
        private Listener<R> listener = new Listener<>() {};

        AnsweredCall(String identity) {
            answer.put(Metadata.Key.of("weirlog-cluster-identity", Metadata.ASCII_STRING_MARSHALLER), identity);
        }

        @Override
        public void start(Listener<R> listener, Metadata headers) {
            this.listener = listener;
        }

        @Override
        public void halfClose() {
            listener.onHeaders(answer);
            listener.onClose(Status.OK, new Metadata());
        }

        @Override
        public void request(int messages) {}

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {}

        @Override
        public void sendMessage(Q message) {}
    }
}
