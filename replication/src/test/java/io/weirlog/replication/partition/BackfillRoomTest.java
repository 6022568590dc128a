package io.weirlog.replication.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.log.PartitionLog;
import io.weirlog.replication.directory.DiskSpace;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackfillRoomTest {
    private long millis;
    private int walks;

    private Stream<PartitionLog> logs() {
        walks++;
        return Stream.empty();
    }

    @Test
    void eachDisksLogsAreSummedOnceASecond() throws Exception {
        var room = new BackfillRoom(DiskSpace.UNKNOWN, this::logs, () -> TimeUnit.MILLISECONDS.toNanos(millis));
        for (; millis < 3_000; millis++) {
            room.require("orders", 3, Path.of("disk" + millis % 2, "orders-" + millis), 1);
        }
        assertEquals(6, walks);
    }
}
