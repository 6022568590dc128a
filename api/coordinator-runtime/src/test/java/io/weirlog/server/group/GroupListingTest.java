package io.weirlog.server.group;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.SomeBrokers.relayTo;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.coordinator.group.GroupConfig;
import io.weirlog.server.coordinator.LoneBroker;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ListGroupsRequest;
import io.weirlog.v1.Problem;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A list that is not complete says so.
class GroupListingTest {
    private static List<Problem> problems(GroupListing listing) {
        return listing.everywhere(ListGroupsRequest.getDefaultInstance(), CallRights.current())
                .join()
                .getProblemsList();
    }

    @Test
    @Timeout(60)
    void aPartitionWithoutALeaderIsAProblem(@TempDir Path folder) throws Exception {
        try (var relay = relayTo(Optional.empty(), 1);
                var broker = new LoneBroker(folder)) {
            broker.create(OffsetsTopic.NAME, 2);
            var coordinators = broker.coordinate(new GroupKind(GroupConfig.DEFAULT));
            var listing = new GroupListing(broker.topics(), coordinators, relay);
            await(() -> problems(listing).isEmpty());

            broker.depose(OffsetsTopic.NAME, 1);
            var problems = problems(listing);
            assertEquals(
                    List.of(ErrorReason.ERROR_REASON_NO_LEADER),
                    problems.stream().map(Problem::getReason).toList());
            var message = problems.getFirst().getMessage();
            assertTrue(message.contains("partition 1 of topic '__offsets'"), message);
        }
    }
}
