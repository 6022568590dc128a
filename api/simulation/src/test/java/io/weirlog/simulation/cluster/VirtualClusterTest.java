package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.log.fault.FaultyStore;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The faults of a cluster in virtual time take effect, and the Java library works in it.
@Tag("slow")
@VirtualTime
class VirtualClusterTest {
    enum Fault {
        KILL,
        PAUSE,
        CUT
    }

    @ParameterizedTest
    @EnumSource
    void aProducerGoesOnAfterAFaultOfTheLeader(Fault fault) {
        var cluster = new VirtualCluster(3, 3).startAll();
        var node = cluster.node(2);
        node.createOn("t", 1, 2, 3);
        node.write("t", 0, 0, 2);
        switch (fault) {
            case KILL -> cluster.kill(1);
            case PAUSE -> cluster.pause(1);
            case CUT ->
                List.of(2, 3).forEach(other -> {
                    cluster.cut(1, other);
                    cluster.cut(other, 1);
                });
        }
        await(() -> node.describe("t").getPartitions(0).getLeader().getBrokerId() > 1);
        node.write("t", 0, 2, 4);
        assertEquals(List.of("0", "1", "2", "3"), node.values("t", 0));
    }

    @Test
    void recordsReachTheArchive() {
        var store = new FaultyStore();
        try (var cluster = new VirtualCluster(1, 1)
                .withArchive(store)
                .with(ArchiveKeys.ARCHIVE_INTERVAL_MS, "1000")
                .startAll()) {
            cluster.node(1).createTopic("t", 1, Map.of("remote.storage.enable", "true"));
            cluster.node(1).append("t", 0, "a record to find");
            await(
                    store.objects().keySet()::toString,
                    () -> store.objects().values().stream()
                            .anyMatch(bytes ->
                                    new String(bytes, StandardCharsets.ISO_8859_1).contains("a record to find")));
        }
    }
}
