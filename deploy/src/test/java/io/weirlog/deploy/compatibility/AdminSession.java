package io.weirlog.deploy.compatibility;

import static io.weirlog.fixture.Await.await;

import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Command;
import io.weirlog.metadata.image.FeatureRange;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/// The super user's connections to a cluster: the Java client, and a channel for calls that this client does not offer.
final class AdminSession implements AutoCloseable {
    /// For `auth.admin.token.file`. Nodes without `auth.mode` ignore it.
    static final String TOKEN = "the-token-of-the-kept-clusters-admin";

    private final String address;
    private final WeirlogClient client;
    private final ManagedChannel channel;

    AdminSession(List<String> addresses) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + TOKEN);
        address = addresses.getFirst();
        client = WeirlogClient.builder().bootstrap(addresses).token(TOKEN).build();
        channel = Grpc.newChannelBuilder(address, InsecureChannelCredentials.create())
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
    }

    WeirlogClient client() {
        return client;
    }

    /// Runs a command, which must succeed, and returns its output.
    List<String> command(String line) {
        return Command.run((line + " -b " + address + " --token " + TOKEN).split(" "))
                .success();
    }

    void raiseLevel() {
        command("cluster upgrade --yes");
        await(
                "the level is raised",
                () -> client.admin().describeCluster().featureLevel() == FeatureRange.SUPPORTED.max());
    }

    /// Repeats a call while a leader or a coordinator is not ready. The call must have the same effect each time.
    <T> T call(Function<Channel, T> call) {
        var answer = new AtomicReference<T>();
        await("the call is answered", () -> {
            try {
                answer.set(call.apply(channel));
                return true;
            } catch (StatusRuntimeException e) {
                if (e.getStatus().getCode() != Status.Code.UNAVAILABLE) {
                    throw e;
                }
                return false;
            }
        });
        return Objects.requireNonNull(answer.get());
    }

    @Override
    public void close() {
        channel.shutdownNow();
        client.close();
    }
}
