package io.weirlog.server.transaction;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.SomeBrokers.relayTo;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.InternalTopics;
import io.weirlog.server.coordinator.LoneBroker;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ListTransactionsRequest;
import io.weirlog.v1.Problem;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A list that is not complete says so.
@Timeout(60)
class TransactionListingTest {
    private static List<Problem> problems(TransactionListing listing) {
        return listing.everywhere(ListTransactionsRequest.getDefaultInstance(), CallRights.current())
                .join()
                .getProblemsList();
    }

    @Test
    void aPartitionWithoutALeaderIsAProblem(@TempDir Path folder) throws Exception {
        try (var relay = relayTo(Optional.empty(), 1);
                var broker = new LoneBroker(folder)) {
            broker.create(InternalTopics.TRANSACTIONS, 2);
            var coordinators = broker.coordinate(new TransactionKind(
                    SomeConfigs.AMPLE,
                    CompletableFuture::new,
                    new MarkerWriter(new SomeLeaders(), broker.executor(), broker.timers())));
            var listing = new TransactionListing(broker.topics(), coordinators, relay);
            await(() -> problems(listing).isEmpty());

            broker.depose(InternalTopics.TRANSACTIONS, 1);
            var problems = problems(listing);
            assertEquals(
                    List.of(ErrorReason.ERROR_REASON_NO_LEADER),
                    problems.stream().map(Problem::getReason).toList());
            var message = problems.getFirst().getMessage();
            assertTrue(message.contains("partition 1 of topic '__transactions'"), message);
        }
    }
}
