package io.weirlog.simulation;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.log.store.ObjectStore;
import io.weirlog.log.store.StoreException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SimStoreTest {
    @Test
    void theOraclesMeetNoFaultWhileAPutWaitsForItsBody() throws Exception {
        var classes = new PatchedClasses(List.of(), Map.of());
        var scenario = Class.forName(FlakyPuts.class.getName(), true, classes).getConstructor();
        ((Runnable) scenario.newInstance()).run();
    }

    /// The JDK's types let the test call this in [PatchedClasses].
    public static final class FlakyPuts implements Runnable {
        private static final int PUTS = 100;

        private final SimWorld world = new SimWorld(0, Optional.empty());
        private final SimStore store = new SimStore(world);
        private int failures;

        @Override
        public void run() {
            store.suffer(Fault.STORE_FLAKY, 1);
            var cluster = new ClusterSim("", world, SimPlan.of(1), new SimSwitches(), Optional.empty());
            for (int i = 0; i < PUTS; i++) {
                var key = "c/" + i;
                cluster.clients.enter(() -> put(key));
            }
            assertTrue(failures > 0 && failures < PUTS, failures + " puts have failed");
        }

        private void put(String key) {
            try {
                store.put(key, new ObjectStore.Body(1, () -> {
                    assertDoesNotThrow(() -> store.sound.list("c/", Optional.empty()));
                    return new ByteArrayInputStream(new byte[1]);
                }));
            } catch (StoreException _) {
                failures++;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
