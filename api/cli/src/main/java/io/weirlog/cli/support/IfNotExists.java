package io.weirlog.cli.support;

import io.weirlog.client.WeirlogException;
import io.weirlog.v1.ErrorReason;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/// The option `--if-not-exists`, which makes a creation repeatable.
public final class IfNotExists {
    @Option(
            names = "--if-not-exists",
            description =
                    "Succeed if the topic or queue exists already. Its settings are neither compared nor" + " changed.")
    private boolean given;

    /// Returns the result of `creation`, or empty if it failed with `exists` and the option was given.
    public <T> Optional<T> create(ErrorReason exists, Supplier<T> creation) {
        try {
            return Optional.of(creation.get());
        } catch (WeirlogException refused) {
            if (given && refused.reason() == exists) {
                return Optional.empty();
            }
            throw refused;
        }
    }
}
