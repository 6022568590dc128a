package io.weirlog.server.schema;

import static io.weirlog.server.SomeBrokers.relayTo;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.metadata.LocalFeed;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.coordinator.CoordinatorCalls;
import io.weirlog.server.coordinator.LoneBroker;
import io.weirlog.server.coordinator.TopicCreation;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.relay.RelayedRpc;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SchemaArchiverTest {

    /// Checkpoints and uploads of records without schemas go on after an IOException, and after no other.
    @Test
    void aSaveWithoutControllersFailsLikeAnyOther(@TempDir Path folder) throws Exception {
        var away = new IOException("no quorum");
        MetadataClient metadata = _ -> CompletableFuture.failedFuture(away);
        try (var broker = new LoneBroker(folder);
                var feed = new LocalFeed();
                var relay = relayTo(Optional.empty(), 1)) {
            var executor = broker.executor();
            var topics = new TopicLookup(feed, LoneBroker.SELF, () -> CompletableFuture.failedFuture(away), executor);
            var kind = new SchemaKind(
                    1 << 20,
                    new SchemaIds(topics::image, metadata, Optional.empty(), InstantSource.system()),
                    topics::image);
            var creation = new TopicCreation(SchemaKind.TOPIC, topics, metadata, _ -> {}, executor);
            var routes = new CoordinatorCalls<>(
                    topics, broker.coordinate(kind), creation, relay, RelayedRpc.SCHEMAS, executor);
            var archiver = new SchemaArchiver(
                    new SchemaArchiver.Ports(topics, new SchemaCalls(topics, routes), routes, relay, executor),
                    Optional.empty(),
                    new NodeConfig.Schemas(OptionalInt.of(8081), 1 << 20));

            var failure = assertThrows(IOException.class, () -> archiver.save(false));
            assertTrue(String.valueOf(failure.getMessage()).contains("no controller confirms"), failure::toString);
        }
    }
}
