package io.weirlog.server.store;

import static io.weirlog.log.fault.StoreContract.fails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.log.fault.FaultyStore.Call;
import io.weirlog.log.fault.FaultyStore.Fault;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.log.store.ObjectStore.Body;
import io.weirlog.log.store.StoreException.Kind;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.core.MetadataState;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ClusterMarkerTest {
    private static final Body BODY = Body.of(new byte[1]);
    private static final MetadataState NEW_CLUSTER =
            MetadataState.EMPTY.evolve(new MetadataEvent.FeatureLevelFinalized(3));

    private final FaultyStore shared = new FaultyStore();
    private MetadataState state = NEW_CLUSTER;
    private Instant now = Instant.ofEpochSecond(1000);

    private ClusterMarker broker(ObjectStore store) {
        return new ClusterMarker(store, "prod", () -> MetadataImage.of(state), this::propose, () -> now);
    }

    private CompletableFuture<MetadataReply> propose(MetadataCommand command) {
        var result = MetadataMachine.apply(state, state.index() + 1, command);
        state = result.state();
        return CompletableFuture.completedFuture(result.reply());
    }

    @Test
    void ofTwoBrokersThatClaimAtOnceWithUnsharedFoldersOnlyOneWrites() throws IOException {
        var winner = broker(shared);
        var unshared = new FaultyStore();
        unshared.inject((_, _) -> {
            winner.tick();
            return Fault.NONE;
        });
        var loser = broker(unshared);
        loser.tick();
        fails(Kind.REFUSED, () -> new GuardedStore(unshared, loser, () -> {}, false).put("a", BODY));
        fails(Kind.REFUSED, () -> new GuardedStore(unshared, loser, () -> {}, false).delete("a"));
        assertEquals(Set.of(), unshared.objects().keySet());
        new GuardedStore(shared, winner, () -> {}, false).put("a", BODY);
        assertEquals(1, shared.calls(Call.GET), "a found marker is not read again within a minute");
    }

    @Test
    void aClaimWaitsForTheStore() {
        var marker = broker(shared);
        shared.inject((_, _) -> Fault.LATE);
        marker.tick();
        assertTrue(marker.failure().isPresent());
        assertEquals(Optional.empty(), state.archives().prefix());
        shared.calm();
        now = now.plusSeconds(5);
        marker.tick();
        shared.completeLate();
        assertEquals(Optional.empty(), marker.failure());
        assertEquals(
                Set.of(state.archives().prefix().orElseThrow() + "/cluster"),
                shared.objects().keySet());
    }

    @Test
    void aNewClusterWithTheSameIdGetsAnotherFolder() throws IOException {
        broker(shared).tick();
        state = NEW_CLUSTER;
        broker(shared).tick();
        assertEquals(2, shared.list("", Optional.empty()).folders().size());
    }

    @Test
    void readsOfTheMarkerDoNotHideRefusedWrites() {
        broker(shared).tick();
        var metered = new MeteredStore(shared, new SimpleMeterRegistry(), () -> now);
        var store = new GuardedStore(metered, broker(metered), () -> {}, true);
        shared.inject((call, _) -> call == Call.PUT ? Fault.REFUSED : Fault.NONE);
        var first = now;
        fails(Kind.REFUSED, () -> store.put("a", BODY));
        now = now.plusSeconds(60);
        fails(Kind.REFUSED, () -> store.put("a", BODY));
        assertEquals(first, metered.failure().orElseThrow().since());
        now = now.plus(MeteredStore.FAILURE_AGE_MAX);
        assertEquals(Optional.empty(), metered.failure());
    }
}
