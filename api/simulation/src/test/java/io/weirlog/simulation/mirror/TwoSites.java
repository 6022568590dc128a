package io.weirlog.simulation.mirror;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.WeirlogClient;
import io.weirlog.fixture.Await;
import io.weirlog.mirror.Mirror;
import io.weirlog.mirror.core.MirrorOptions;
import io.weirlog.mirror.role.Demotion;
import io.weirlog.mirror.role.MirrorStatus;
import io.weirlog.mirror.role.Promotion;
import io.weirlog.mirror.role.Rehearsal;
import io.weirlog.mirror.role.Remedies;
import io.weirlog.mirror.role.RoleChangeFailed;
import io.weirlog.mirror.site.Site;
import io.weirlog.server.fixture.NodeCalls;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.function.Executable;

/// Two clusters in virtual time, and the commands of `weirlog mirror`.
final class TwoSites implements AutoCloseable {
    static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    final VirtualCluster a;
    final VirtualCluster b;
    /// All that the commands and the mirrors have said.
    final List<String> notes = new ArrayList<>();

    private final List<Mirror> mirrors = new ArrayList<>();
    private final List<WeirlogClient> clients = new ArrayList<>();

    /// Two clusters of one node.
    TwoSites() {
        this(new VirtualCluster(1, 1), new VirtualCluster(1, 1));
    }

    /// Starts both clusters.
    TwoSites(VirtualCluster a, VirtualCluster b) {
        this.a = a.startAll();
        this.b = b.startAll();
    }

    /// Returns the calls of a new client.
    Site site(VirtualCluster cluster) {
        var client = WeirlogClient.connect(cluster.clientAddresses());
        clients.add(client);
        return new Site(client);
    }

    /// Makes `b` the standby of `a`.
    Mirror follow() throws RoleChangeFailed {
        demote(b);
        return run(a, b);
    }

    Mirror run(VirtualCluster from, VirtualCluster to) {
        return run(from, to, MirrorOptions.every(INTERVAL));
    }

    Mirror run(VirtualCluster from, VirtualCluster to, MirrorOptions options) {
        var mirror = new Mirror(site(from), site(to), options, notes::add);
        mirrors.add(mirror);
        return mirror;
    }

    void demote(VirtualCluster cluster) throws RoleChangeFailed {
        new Demotion(site(cluster), TIMEOUT, cluster.stoppedNodes()).run(notes::add);
    }

    void promote(VirtualCluster cluster, boolean isForced) throws RoleChangeFailed {
        promote(cluster, isForced, Remedies.NONE);
    }

    void promote(VirtualCluster cluster, boolean isForced, Remedies remedies) throws RoleChangeFailed {
        new Promotion(site(cluster), isForced, TIMEOUT, remedies).run(notes::add);
    }

    void rehearse(VirtualCluster cluster) throws RoleChangeFailed {
        var rehearsal = new Rehearsal(site(cluster), TIMEOUT, Remedies.NONE);
        notes.addAll(rehearsal.plan());
        rehearsal.run(notes::add);
    }

    /// Expects a failure, and each of these texts in its message or in the notes.
    void assertFails(Executable command, String... texts) {
        notes.clear();
        var said = assertThrows(RoleChangeFailed.class, command).getMessage() + " after " + notes;
        for (var text : texts) {
            assertTrue(said.contains(text), said);
        }
    }

    MirrorStatus status(VirtualCluster cluster) {
        return MirrorStatus.read(site(cluster), TIMEOUT);
    }

    /// Waits until the recovery point has passed the time of this call.
    void awaitCheckpoint(Mirror mirror) {
        long now = Instant.now().toEpochMilli();
        Await.await(
                () -> "no checkpoint: " + mirror.progress() + " after " + notes,
                () -> mirror.progress().recoveryMillis().orElse(0) > now);
    }

    /// Reads partition 0 to its end. One fetch stops at the end of a segment, or of an archived block.
    static List<String> allValues(VirtualNode node, String topic) {
        var values = new ArrayList<String>();
        var next = new AtomicLong();
        Await.await(() -> {
            var page = node.fetchAvailable(topic, 0, next.get());
            assertFalse(page.hasProblem(), page::toString);
            values.addAll(NodeCalls.values(page));
            return next.accumulateAndGet(page.getNextOffset(), Math::max) >= page.getHighWatermark();
        });
        return values;
    }

    @Override
    public void close() {
        mirrors.forEach(Mirror::close);
        clients.forEach(WeirlogClient::close);
    }
}
