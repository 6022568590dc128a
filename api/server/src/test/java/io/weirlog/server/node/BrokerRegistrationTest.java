package io.weirlog.server.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataUnavailableException;
import io.weirlog.metadata.command.MetadataCommand.RegisterBroker;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.config.ConfigResult;
import io.weirlog.server.config.ConfigSources;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.NodeConfigLoader;
import io.weirlog.server.config.NodeKeys;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class BrokerRegistrationTest {
    private static final int SESSION_MILLIS = 500;
    /// Longer than a former life of the broker can be in service after its end.
    private static final int OUTAGE_MILLIS = 2 * SESSION_MILLIS + 2_500;

    private static final BrokerEpoch FORMER = new BrokerEpoch(7);
    private static final MetadataReply REGISTERED = new MetadataReply.BrokerRegistered(new BrokerEpoch(9), 9);

    @TempDir
    private Path directory;

    private final AtomicLong metadataIndex = new AtomicLong();

    private BrokerRegistration registration(MetadataClient client) {
        var sources = ConfigSources.NONE
                .withFlag(NodeKeys.NODE_ID, "5")
                .withFlag(NodeKeys.ROLES, "broker")
                .withFlag(NodeKeys.DATA_DIR, directory.toString())
                .withFlag(ControllerKeys.CONTROLLER_QUORUM, "1@127.0.0.1")
                .withFlag(ControllerKeys.BROKER_SESSION_TIMEOUT_MS, Integer.toString(SESSION_MILLIS));
        var config = assertInstanceOf(ConfigResult.Valid.class, NodeConfigLoader.load(sources))
                .config();
        return new BrokerRegistration(
                config,
                client,
                metadataIndex::get,
                UUID.randomUUID(),
                Map.of(ListenerNames.CLIENT, new Endpoint("127.0.0.1", 7171)),
                List.of(),
                Map.of(),
                Optional.empty(),
                new CountDownLatch(1));
    }

    /// After a loss of power: the metadata still have the broker in service, and the first active controller
    /// resigns before it has fenced the broker.
    @Test
    @Tag("slow")
    void howLongTheControllersWereAwayDoesNotCount() throws Exception {
        var unavailable = new CompletableFuture<MetadataReply>();
        var _ = CompletableFuture.runAsync(
                () -> unavailable.completeExceptionally(new MetadataUnavailableException("none leads", true, null)),
                CompletableFuture.delayedExecutor(OUTAGE_MILLIS, TimeUnit.MILLISECONDS));
        var occupied = CompletableFuture.<MetadataReply>completedFuture(
                new MetadataReply.Rejected(RejectReason.BROKER_IN_SERVICE, "it may still live"));
        var answers = new ArrayDeque<>(List.<CompletableFuture<MetadataReply>>of(
                occupied, unavailable, occupied, CompletableFuture.completedFuture(REGISTERED)));
        assertEquals(REGISTERED, registration(_ -> answers.remove()).register(Optional.of(FORMER)));
    }

    @Test
    void aBrokerAsksAgainUntilItHasSeenItsFormerRegistration() throws Exception {
        var registration = registration(command -> {
            var seen = ((RegisterBroker) command).metadataIndex().orElseThrow();
            metadataIndex.set(FORMER.value());
            return CompletableFuture.completedFuture(
                    seen < FORMER.value()
                            ? new MetadataReply.Rejected(RejectReason.STALE_BROKER_EPOCH, "late")
                            : REGISTERED);
        });
        assertEquals(REGISTERED, registration.register(Optional.of(FORMER)));
    }
}
