package io.weirlog.server.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicId;
import io.weirlog.internal.v1.FollowMetadataResponse;
import io.weirlog.metadata.LocalFeed;
import io.weirlog.metadata.codec.EventCodec;
import io.weirlog.metadata.codec.FeedReader;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class FeedServerTest {
    @AutoClose
    private final LocalFeed feed = new LocalFeed();

    @AutoClose
    private final FeedServer server = new FeedServer(feed, () -> true);

    private BlockingQueue<FollowMetadataResponse> follower(long knownIndex) {
        var received = new LinkedBlockingQueue<FollowMetadataResponse>();
        var _ = new FeedCall(server, knownIndex, received::add);
        return received;
    }

    private List<MetadataEvent> publish(int count) {
        var state = feed.image().state();
        var events = LongStream.rangeClosed(1, count)
                .<MetadataEvent>mapToObj(i -> new MetadataEvent.ProducerIdsAllocated(state.nextProducerId() + i))
                .toList();
        feed.publish(state.followed(state.index() + 1, events), events);
        return events;
    }

    @Test
    void allFollowersGetTheSameEncodedChange() throws Exception {
        publish(1);
        var first = follower(0);
        assertTrue(first.take().hasSnapshot());
        var second = follower(1);

        publish(1);

        assertSame(first.take(), second.take());
    }

    @Test
    void followersThatStartTogetherShareOneSnapshot() throws Exception {
        var first = follower(0);
        var second = follower(0);

        feed.reset(MetadataState.EMPTY.followed(1, List.of()));

        assertSame(first.take(), second.take());
    }

    @Test
    void aSlowFollowerFinishesItsSnapshotWhileTheMetadataMoveOn() throws Exception {
        var replicas = List.of(new BrokerId(1));
        var partitions = IntStream.range(0, 20_000)
                .mapToObj(number -> new PartitionImage(
                        number, replicas, replicas, Optional.of(new BrokerId(1)), new LeaderEpoch(0), 0))
                .toList();
        var topic = new TopicImage("orders", new TopicId(new UUID(1, 2)), partitions, Map.of());
        feed.reset(MetadataState.EMPTY.followed(1, List.of(new MetadataEvent.TopicCreated(topic))));
        var messages = new LinkedBlockingQueue<FollowMetadataResponse>();
        var slow = new FeedCall(server, 0, 1, messages::add);
        var reader = new FeedReader();
        assertEquals(Optional.empty(), reader.read(MetadataState.EMPTY, messages.take()));

        // The buffer loses the changes after that snapshot, and another follower replaces the shared snapshot.
        feed.reset(feed.image().state().followed(2, List.of()));
        awaitDelivery();
        assertEquals(2, follower(0).take().getSnapshot().getIndex());
        publish(1);
        slow.resume();

        var state = MetadataState.EMPTY;
        var indexes = new ArrayList<Long>();
        while (state.index() < 3) {
            var received = reader.read(
                    state, FollowMetadataResponse.parseFrom(messages.take().toByteArray()));
            if (received.isPresent()) {
                state = received.get().state();
                indexes.add(state.index());
            }
        }
        assertEquals(1, indexes.getFirst());
        assertEquals(SnapshotCodec.hash(feed.image().state()), SnapshotCodec.hash(state));
    }

    /// The feed calls its listeners in the order in which they have subscribed.
    private void awaitDelivery() throws InterruptedException {
        var delivered = new CountDownLatch(1);
        try (var _ = feed.subscribe(_ -> delivered.countDown())) {
            delivered.await();
        }
    }

    /// Nodes of every version parse the bytes in this way.
    @Test
    void aHugeChangeArrivesAsEventsAlsoIfAnotherFollowsIt() throws Exception {
        publish(1);
        assertTrue(follower(0).take().hasSnapshot());
        var events = publish(60_000);
        publish(1);
        awaitDelivery();

        var messages = follower(1);
        var received = new ArrayList<MetadataEvent>();
        FollowMetadataResponse message;
        do {
            message = FollowMetadataResponse.parseFrom(messages.take().toByteArray());
            assertFalse(message.hasSnapshot());
            assertEquals(2, message.getChanges().getIndex());
            for (var record : message.getChanges().getEventsList()) {
                received.add(EventCodec.event(record));
            }
        } while (!message.getChanges().getComplete());
        assertEquals(events, received);
    }
}
