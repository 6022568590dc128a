package io.weirlog.deploy.kafka;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/// Gives tests that ask for [KafkaNodes] the same ones. The first that runs starts them; they end with the run.
final class SharedNodes implements ParameterResolver {
    /// A test that kills a node takes this `@ResourceLock` alone. All others take it for reading.
    static final String LOCK = "the shared nodes";

    private record Started(Path folder, KafkaNodes nodes) implements AutoCloseable {
        static Started now() {
            try {
                var folder = Files.createTempDirectory(Files.createDirectories(Path.of("target")), "kafka");
                return new Started(folder, KafkaNodes.start(folder));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
        }

        @Override
        public void close() throws IOException {
            nodes.close();
            MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == KafkaNodes.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        var store = context.getRoot().getStore(Namespace.create(SharedNodes.class));
        return store.computeIfAbsent(Started.class, _ -> Started.now(), Started.class)
                .nodes();
    }
}
