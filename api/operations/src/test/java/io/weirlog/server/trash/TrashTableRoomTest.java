package io.weirlog.server.trash;

import static io.weirlog.server.SomeBrokers.registration;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.internal.v1.ListHoldingsResponse;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.server.Uuids;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The metadata machine is real. The one broker holds records of the topics in `filled`.
class TrashTableRoomTest implements TrashTableRoom.Calls {
    private static final BrokerId BROKER = new BrokerId(1);

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Set<TopicId> filled = new HashSet<>();
    private final TrashTableRoom room = new TrashTableRoom(this::newestImage, this, tasks::add);
    private MetadataState state = MetadataState.EMPTY;
    private boolean answers = true;

    @BeforeEach
    void found() {
        propose(new MetadataCommand.FinalizeFeatureLevel(Uuids.newRequestId(), 5));
        propose(registration(BROKER, false, OptionalLong.empty()));
    }

    @Test
    void emptyTopicsThatAreDeletedAllAtOnceLeaveBeforeAnOlderOne() {
        var orders = deleteOrders();

        deleteAtOnce("empty-%s", MetadataLimits.TRASH_TOPICS_MAX, 1, false);

        assertTrue(state.trash().deletedTopic(orders).isPresent());
        assertTrue(state.trash().deleted().size() > MetadataLimits.TRASH_TOPICS_MAX / 2, "the others stay");
    }

    @Test
    void soDoRepartitionTopicsAtTheLimitOfPartitions() {
        var orders = deleteOrders();

        for (int i = 0; i < 6; i++) {
            deleteAtOnce("app-" + i + "-%s-repartition", 1, 10_000, true);
        }

        assertTrue(state.trash().deletedTopic(orders).isPresent());
    }

    @Test
    void aTopicOfASilentBrokerDoesNotCountAsEmpty() {
        answers = false;
        var orders = deleteOrders();

        for (int i = 0; i < 5; i++) {
            deleteAtOnce("wide-" + i + "-%s", 1, 9_900, false);
        }

        assertTrue(state.trash().deletedTopic(orders).isPresent());
        assertEquals(6, state.trash().deleted().size());
    }

    private TopicId deleteOrders() {
        deleteAtOnce("orders", 1, 1, true);
        return filled.iterator().next();
    }

    private void deleteAtOnce(String pattern, int topics, int partitions, boolean haveRecords) {
        var results = new ArrayList<CompletableFuture<Void>>();
        for (int i = 0; i < topics; i++) {
            var name = pattern.formatted(i);
            var id = new TopicId(UUID.randomUUID());
            propose(new MetadataCommand.CreateTopic(Uuids.newRequestId(), name, id, partitions, 1, Map.of()));
            assertTrue(state.topics().byId(id).isPresent(), name);
            if (haveRecords) {
                filled.add(id);
            }
            var deletion = new MetadataCommand.DeleteTopic(Uuids.newRequestId(), name);
            results.add(room.admit(name, () -> CompletableFuture.runAsync(() -> propose(deletion), tasks::add)));
        }
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        results.forEach(CompletableFuture::resultNow);
    }

    @Override
    public MetadataImage newestImage() {
        return MetadataImage.of(state);
    }

    @Override
    public Holdings holdings(MetadataImage image, Optional<TopicId> only) {
        var answer = ListHoldingsResponse.newBuilder();
        for (var id : only.map(Set::of).orElse(image.trash().deleted().keySet())) {
            int end = filled.contains(id) ? 100 : 0;
            var holding = answer.addHoldingsBuilder().setTopicId(Uuids.bytes(id));
            holding.getLogBuilder().setLogEndOffset(end).setHighWatermark(end);
            if (end > 0) {
                holding.addRangesBuilder().setEndOffset(end);
            }
        }
        return Holdings.of(image, answers ? Map.of(BROKER, answer.build()) : Map.of(), 0);
    }

    @Override
    public void propose(MetadataCommand command) {
        state = MetadataMachine.apply(state, state.index() + 1, command).state();
    }
}
