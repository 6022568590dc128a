package io.weirlog.server.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashSet;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ParcelIdsTest {
    @Test
    void behavesLikeAHashSet() {
        var random = new Random(1);
        var ids = new ParcelIds();
        var model = new HashSet<Long>();
        for (int i = 0; i < 20_000; i++) {
            long id = random.nextLong(-2_000, 2_000) * 0x9e3779b97f4a7c15L;
            assertEquals(model.contains(id), ids.contains(id));
            assertEquals(model.add(id), ids.add(id));
        }
    }
}
