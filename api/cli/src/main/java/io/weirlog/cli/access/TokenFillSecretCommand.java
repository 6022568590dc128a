package io.weirlog.cli.access;

import io.weirlog.cli.support.BaseCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.KubernetesApi;
import io.weirlog.cli.support.KubernetesOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// The chart's job runs this command, because the image has no `kubectl`.
@Command(
        name = "fill-secret",
        description = {
            "Put a random token into a Kubernetes secret that has none.",
            "The Helm chart runs this command in a pod to create the metrics token. The command needs the"
                    + " Kubernetes rights to get and patch the secret."
        })
final class TokenFillSecretCommand extends BaseCommand {
    private static final int TOKEN_BYTES = 32;
    private static final int ATTEMPTS_MAX = 5;
    private static final SecureRandom RANDOM = new SecureRandom();

    @Parameters(
            index = "0",
            paramLabel = "SECRET",
            description = "An existing secret. The command stores the token" + " under the secret's key 'token'.")
    private String name = "";

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "NAMESPACE",
            description = "The secret's namespace. If you give further namespaces, the secret with the same name in"
                    + " each of them gets the same token.")
    private List<String> namespaces = List.of();

    @Mixin
    private final KubernetesOptions kubernetes = new KubernetesOptions();

    @Override
    public Integer call() throws CommandFailed, IOException, InterruptedException {
        try (var secrets = kubernetes.connect(
                Stream.concat(Stream.of(name), namespaces.stream()).toList())) {
            var token = update(secrets, namespaces.getFirst(), stored -> stored.isEmpty() ? randomToken() : stored);
            for (var namespace : namespaces.subList(1, namespaces.size())) {
                update(secrets, namespace, _ -> token);
            }
        }
        return ExitCode.OK;
    }

    /// Returns the token that the secret holds afterwards. Two jobs at once agree, because only one write succeeds.
    private String update(KubernetesApi secrets, String namespace, UnaryOperator<String> wanted)
            throws CommandFailed, InterruptedException {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            var secret = secrets.read(namespace, name);
            var token = wanted.apply(secret.token());
            boolean kept = token.equals(secret.token());
            if (kept || secrets.replaceToken(secret, token)) {
                streams().out().println((kept ? "kept" : "stored") + " the token of " + namespace + "/" + name);
                return token;
            }
        }
        throw new CommandFailed("another program keeps changing the secret " + namespace + "/" + name);
    }

    private static String randomToken() {
        var bytes = new byte[TOKEN_BYTES];
        RANDOM.nextBytes(bytes);
        return Base64.getEncoder()
                .encodeToString(HexFormat.of().formatHex(bytes).getBytes(StandardCharsets.US_ASCII));
    }
}
