package io.weirlog.simulation;

import io.weirlog.metadata.Dispatcher;
import io.weirlog.metadata.QuorumRole;
import io.weirlog.metadata.quorum.MetadataQuorum;
import io.weirlog.simulation.runtime.Replaces;
import java.util.concurrent.CompletableFuture;

/// Passes the calls of a node's quorum and of its feed's thread to its [SimMember].
public final class SimMemberHooks {
    private SimMemberHooks() {}

    @Replaces(Dispatcher.class)
    public static void start(Dispatcher dispatcher) {}

    @Replaces(Dispatcher.class)
    public static void update(Dispatcher dispatcher, Runnable change) {
        change.run();
        SimMember.running().feedChanged();
    }

    @Replaces(MetadataQuorum.class)
    public static QuorumRole role(MetadataQuorum quorum) {
        return SimMember.running().role();
    }

    @Replaces(MetadataQuorum.class)
    public static boolean isCaughtUp(MetadataQuorum quorum) {
        return true;
    }

    @Replaces(MetadataQuorum.class)
    public static CompletableFuture<Throwable> failure(MetadataQuorum quorum) {
        return new CompletableFuture<>();
    }
}
