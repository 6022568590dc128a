package io.weirlog.s3;

import io.weirlog.log.store.StoreException;
import io.weirlog.log.store.StoreLocation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.services.sts.auth.StsAssumeRoleWithWebIdentityCredentialsProvider;
import software.amazon.awssdk.services.sts.model.AssumeRoleWithWebIdentityRequest;

/// Creates the provider for the one configured source of credentials. No message repeats a value that it read.
final class CredentialProviders {
    private static final int FILE_BYTES_MAX = 64 * 1024;
    /// A comment begins with `#` or `;` after a blank, in profiles and in shells, or directly after a closing quote.
    private static final Pattern ASSIGNMENT = Pattern.compile(
            "(?im)^\\h*(?:export\\h+)?(aws_\\w+)\\h*=\\h*([\"']?)(.*?)\\2\\h*(?:(?<=[\\h\"'])[#;].*)?$");

    private CredentialProviders() {}

    static AwsCredentialsProvider of(
            StoreLocation.Credentials credentials, Map<String, String> environment, SdkClients clients)
            throws StoreException {
        var variables = new Variables("the environment", environment);
        return switch (credentials.source()) {
            case ENVIRONMENT -> StaticCredentialsProvider.create(variables.keys());
            case FILE -> file(credentials.file().orElseThrow());
            case WEB_IDENTITY -> webIdentity(variables, clients);
            case CONTAINER ->
                clients.owned(ContainerCredentialsProvider.builder().build());
            case INSTANCE ->
                clients.owned(InstanceProfileCredentialsProvider.builder()
                        .profileFile(SdkClients.NO_PROFILES)
                        .build());
        };
    }

    /// The file is read for each request, so rotated keys apply at once. The SDK's profiles are not used, because they
    /// can run programs and name other sources.
    private static AwsCredentialsProvider file(Path file) throws StoreException {
        var _ = keysIn(file);
        return () -> {
            try {
                return keysIn(file);
            } catch (StoreException e) {
                throw new UncheckedIOException(e);
            }
        };
    }

    private static AwsCredentials keysIn(Path file) throws StoreException {
        var values = new HashMap<String, String>();
        var assignments = ASSIGNMENT.matcher(read(file));
        while (assignments.find()) {
            if (values.put(assignments.group(1).toUpperCase(Locale.ROOT), assignments.group(3)) != null) {
                throw refused(file + " has several sets of credentials: keep only one");
            }
        }
        return new Variables(file.toString(), values).keys();
    }

    private static AwsCredentialsProvider webIdentity(Variables variables, SdkClients clients) throws StoreException {
        var role = variables.required("AWS_ROLE_ARN");
        var tokenFile = Path.of(variables.required("AWS_WEB_IDENTITY_TOKEN_FILE"));
        var session = variables.optional("AWS_ROLE_SESSION_NAME").orElse("weirlog");
        return clients.owned(StsAssumeRoleWithWebIdentityCredentialsProvider.builder()
                .stsClient(
                        clients.sts(variables.optional("AWS_ENDPOINT_URL_STS").map(URI::create)))
                .refreshRequest(() -> assumption(role, session, tokenFile))
                .build());
    }

    private static AssumeRoleWithWebIdentityRequest assumption(String role, String session, Path tokenFile) {
        try {
            return AssumeRoleWithWebIdentityRequest.builder()
                    .roleArn(role)
                    .roleSessionName(session)
                    .webIdentityToken(read(tokenFile).strip())
                    .build();
        } catch (StoreException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String read(Path file) throws StoreException {
        try (var in = Files.newInputStream(file)) {
            return new String(in.readNBytes(FILE_BYTES_MAX), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw refused("cannot read the credentials in " + file + " ("
                    + e.getClass().getSimpleName() + ")");
        }
    }

    private static StoreException refused(String message) {
        return new StoreException(StoreException.Kind.REFUSED, message);
    }

    private record Variables(String origin, Map<String, String> values) {
        AwsCredentials keys() throws StoreException {
            var id = required("AWS_ACCESS_KEY_ID");
            var secret = required("AWS_SECRET_ACCESS_KEY");
            return optional("AWS_SESSION_TOKEN")
                    .<AwsCredentials>map(token -> AwsSessionCredentials.create(id, secret, token))
                    .orElseGet(() -> AwsBasicCredentials.create(id, secret));
        }

        String required(String name) throws StoreException {
            return optional(name)
                    .orElseThrow(() -> refused(origin + " lacks " + name + "; see archive.s3.credentials.source"));
        }

        Optional<String> optional(String name) throws StoreException {
            var value = values.getOrDefault(name, "").strip();
            // The HTTP client would refuse a header with control characters, and quote the secret in its error.
            if (value.chars().anyMatch(Character::isISOControl)) {
                throw refused(name + " in " + origin + " contains a line break or another control character");
            }
            return Optional.of(value).filter(given -> !given.isEmpty());
        }
    }
}
