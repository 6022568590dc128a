package io.weirlog.cli.drill;

import io.grpc.Grpc;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import io.weirlog.client.TlsOptions;
import io.weirlog.client.WeirlogClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The administrator's access to a cluster.
///
/// @param folder the folder of `cluster init`
public record AdminLogin(Path folder) {
    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /// Returns the options of a command.
    public List<String> options() {
        return List.of("--connection", folder.resolve("admin.env").toString());
    }

    WeirlogClient.Builder addTo(WeirlogClient.Builder client) {
        return client.tls(TlsOptions.trusting(folder.resolve("ca.crt"))).token(token());
    }

    public ManagedChannelBuilder<?> channel(String address) {
        var headers = new Metadata();
        headers.put(HEADER, "Bearer " + token());
        try {
            var tls = TlsChannelCredentials.newBuilder()
                    .trustManager(folder.resolve("ca.crt").toFile());
            return Grpc.newChannelBuilder(address, tls.build())
                    .intercept(MetadataUtils.newAttachHeadersInterceptor(headers));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String token() {
        try {
            return Files.readString(folder.resolve("admin-token")).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
