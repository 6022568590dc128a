package io.weirlog.server.config;

import io.weirlog.log.store.ObjectKeys;
import io.weirlog.log.store.StoreLocation.Checksum;
import io.weirlog.log.store.StoreLocation.CredentialSource;
import java.net.URI;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// The types of the values that locate an object store.
final class ArchiveTypes {
    private static final Pattern BUCKET = Pattern.compile("s3://([a-z0-9][a-z0-9._-]{1,61}[a-z0-9])(?:/(.*))?");
    private static final Pattern SCHEME = Pattern.compile("[A-Za-z][A-Za-z0-9+]+:.*");

    /// @param folder a path if there is no bucket; otherwise it is empty or ends with a slash
    record Url(Optional<String> bucket, String folder) {}

    private ArchiveTypes() {}

    static ConfigType<Url> url() {
        return new ConfigType<>("the path of a directory, or s3://BUCKET[/FOLDER]", text -> {
            var parts = BUCKET.matcher(text);
            if (!parts.matches()) {
                require(!text.isEmpty() && !SCHEME.matcher(text).matches());
                return new Url(Optional.empty(), Path.of(text).toString());
            }
            var path = Optional.ofNullable(parts.group(2)).orElse("");
            var folder = path.isEmpty() || path.endsWith("/") ? path : path + "/";
            require(ObjectKeys.isValidFolder(folder));
            return new Url(Optional.of(parts.group(1)), folder);
        });
    }

    static ConfigType<URI> endpoint() {
        return new ConfigType<>("an http or https URL without a user or query", text -> {
            var uri = URI.create(text);
            require(text.matches("https?://[^@?#]+") && uri.getHost() != null && uri.getPort() <= 65_535);
            return uri;
        });
    }

    static ConfigType<String> region() {
        return matching("the name of a region, such as eu-west-1", "[A-Za-z0-9][A-Za-z0-9-]{0,62}");
    }

    static ConfigType<Checksum> checksum() {
        return new ConfigType<>("md5, crc32c or sha256", text -> Checksum.valueOf(text.toUpperCase(Locale.ROOT)));
    }

    static ConfigType<String> encryption() {
        return matching("AES256, aws:kms or aws:kms:dsse", "AES256|aws:kms|aws:kms:dsse");
    }

    static ConfigType<String> kmsKey() {
        return matching("the id, alias or ARN of a key", "[!-~]{1,2048}");
    }

    /// Each object store has its own storage class names, so only Amazon's two offline classes are refused.
    static ConfigType<String> storageClass() {
        return matching(
                "a class that can be read directly, such as STANDARD_IA",
                "(?i)(?!(GLACIER|DEEP_ARCHIVE)$)[A-Z0-9_-]{1,64}");
    }

    static ConfigType<URI> proxy() {
        return new ConfigType<>("a proxy without a login, as http://HOST:PORT", text -> {
            var uri = endpoint().parser().parse(text);
            require(text.matches("http://[^/]+/?") && uri.getPort() > 0);
            return uri;
        });
    }

    private static ConfigType<String> matching(String range, String pattern) {
        return new ConfigType<>(range, text -> {
            require(text.matches(pattern));
            return text;
        });
    }

    static ConfigType<CredentialSource> credentialSource() {
        return new ConfigType<>("environment, file, web-identity, container or instance", text -> {
            require(text.matches("[a-z-]+"));
            return CredentialSource.valueOf(text.toUpperCase(Locale.ROOT).replace('-', '_'));
        });
    }

    private static void require(boolean wellFormed) {
        if (!wellFormed) {
            throw new IllegalArgumentException("malformed");
        }
    }
}
