package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.replication.LoneFollower.progress;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.log.LogConfig;
import io.weirlog.replication.core.LeaderMessage;
import io.weirlog.replication.partition.PartitionView;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A follower's disk hangs in a write, and its leader goes on.
class HungFollowerTest {
    @TempDir
    private Path folder;

    /// The first batch of an epoch is written off the owner's thread, and later ones by the owner.
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void onlyTheNewestWatermarkWaitsAndItPassesNoBatch(int first) throws Exception {
        try (var follower = new LoneFollower(folder)) {
            follower.assign(LogConfig.defaults());
            var session = follower.accept(progress(0, 0));
            if (first > 0) {
                follower.sendRecord(session, 0, 1);
                await(() -> ((PartitionView.Following) follower.view())
                                .highWatermark()
                                .value()
                        == 1);
            }
            // The sync of that first batch must not be what the test takes for the hung write.
            await(() -> ((PartitionView.Following) follower.view())
                            .log()
                            .syncedOffset()
                            .value()
                    == first);
            follower.disk.silence(folder.resolve("a/orders-0"));
            follower.sendRecord(session, first, 0);
            follower.disk.awaitAsked();
            var held = new AtomicInteger(1);
            follower.send(new LeaderMessage.Moved(session, progress(1, 0)), held::decrementAndGet);
            follower.sendRecord(session, first + 1, 1);
            for (var highWatermark = 1; highWatermark <= 10_000; highWatermark++) {
                held.incrementAndGet();
                follower.send(new LeaderMessage.Moved(session, progress(highWatermark, 0)), held::decrementAndGet);
            }
            assertEquals(2, held.get(), "watermarks that wait, before and after the second batch");
            follower.disk.answer();
            await(() -> held.get() == 0);
            assertEquals(
                    first + 2,
                    ((PartitionView.Following) follower.view()).highWatermark().value());
        }
    }
}
