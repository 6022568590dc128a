package io.weirlog.server.status;

import io.weirlog.internal.v1.SetupReport;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.config.ListenerConfig;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.config.Role;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.config.SharedSettings;
import io.weirlog.server.config.TlsMode;
import io.weirlog.server.security.SecretFiles;
import io.weirlog.server.security.TokenFiles;
import io.weirlog.server.tls.NodeTls;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Describes a node's setup for the health check: its shared settings, its exposed secrets, its ending
/// certificates and tokens, and its ports for clients.
///
/// @param schemas the advertised address of the schema registry, if the node has one
public record SetupReporter(
        LiveConfig live,
        NodeTls tls,
        TokenFiles tokens,
        Optional<Endpoint> schemas,
        Supplier<List<AccessToken>> dueTokens) {
    public static final int TOKENS_MAX = 20;

    /// Blocks while it reads the permissions of files.
    public SetupReport report() {
        var config = live.current();
        var report = SetupReport.newBuilder()
                .putAllSharedSettings(SharedSettings.of(config))
                .addAllDueCertificates(tls.dueCertificates())
                .addAllReadableSecrets(SecretFiles.readableByAll(config).keySet());
        if (!config.is(Role.BROKER)) {
            return report.build();
        }
        dueTokens.get().stream().limit(TOKENS_MAX).forEach(token -> report.addDueTokenIds(token.id()));
        // The paths of these files may differ between nodes, but not their contents.
        report.putSharedSettings(SecurityKeys.AUTH_ADMIN_TOKEN_FILE.name(), adminToken());
        if (tls.mode() != TlsMode.OFF) {
            report.putSharedSettings(SecurityKeys.TLS_CA.name(), authorities());
        }
        for (var listener : ListenerConfig.of(config)) {
            report.addListenersBuilder()
                    .setName(listener.endpoint())
                    .setTls(listener.tlsMode() == TlsMode.ON)
                    .setOwnTls(listener.ownTls().isPresent());
        }
        schemas.ifPresent(address -> report.addListenersBuilder()
                .setName(ListenerNames.SCHEMAS)
                .setAddress(address.toString())
                .setTls(tls.mode() == TlsMode.ON));
        return report.build();
    }

    private String adminToken() {
        return tokens.admin()
                .map(hash ->
                        SharedSettings.hash(HexFormat.of().formatHex(hash.get().toByteArray())))
                .orElse(SharedSettings.UNSET);
    }

    private String authorities() {
        return SharedSettings.hash(tls.authorities().stream()
                .map(one -> HexFormat.of().formatHex(one.getPublicKey().getEncoded()))
                .distinct()
                .sorted()
                .collect(Collectors.joining(",")));
    }
}
