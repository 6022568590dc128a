package io.weirlog.server.delay;

import static io.weirlog.server.delay.TrashedJobs.BYTES_MIN;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicId;
import io.weirlog.coordinator.delay.Tally;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TrashedJobsTest {
    private static final List<Tally.Count> COUNTS = IntStream.range(0, 3)
            .mapToObj(number -> new Tally.Count(id(number), "t" + number, 0, 1, 0, BYTES_MIN))
            .toList();

    private static TopicId id(int number) {
        return new TopicId(new UUID(1, number));
    }

    /// Topics 0 and 1 are deleted in that order, and topic 2 stays.
    private static MetadataImage image(int level) {
        var state = MetadataState.EMPTY.evolve(new MetadataEvent.FeatureLevelFinalized(level));
        var brokers = List.of(new BrokerId(1));
        var partitions = List.of(new PartitionImage(0, brokers, brokers, Optional.empty(), new LeaderEpoch(0), 0));
        for (var count : COUNTS) {
            state = state.evolve(new MetadataEvent.TopicCreated(
                    new TopicImage(count.topic(), count.topicId(), partitions, Map.of())));
        }
        for (int number = 0; number < 2; number++) {
            state = state.followed(number + 1, List.of(new MetadataEvent.TopicDeleted(id(number), "t" + number)));
        }
        return MetadataImage.of(state);
    }

    @Test
    void theLatestDeletionsGetAThirdOfTheFreeSpace() {
        assertEquals(new TrashedJobs(Set.of(id(0), id(1)), Set.of()), TrashedJobs.of(image(5), COUNTS, 6 * BYTES_MIN));
        for (long freeBytes : List.of(6 * BYTES_MIN - 1, 0L)) {
            assertEquals(new TrashedJobs(Set.of(id(1)), Set.of(id(0))), TrashedJobs.of(image(5), COUNTS, freeBytes));
        }
    }

    @Test
    void aClusterWithoutATrashHidesNothing() {
        assertEquals(new TrashedJobs(Set.of(), Set.of()), TrashedJobs.of(image(4), COUNTS, 0));
    }
}
