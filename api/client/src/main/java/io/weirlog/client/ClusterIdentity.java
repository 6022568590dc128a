package io.weirlog.client;

import io.weirlog.v1.DescribeClusterResponse;
import java.util.concurrent.CompletableFuture;

/// Remembers which cluster the client has met. [ClusterGuard] keeps calls away from others. Thread-safe.
///
/// The bootstrap addresses define the cluster, so a client follows a new cluster that replaces the old one there,
/// unless it is pinned. Once it has met a site of a pair, [Sites] decides instead. A cluster has a configured id and a
/// random identity. A starting broker may not know the identity yet.
final class ClusterIdentity {
    private static final DeferredLog LOG = new DeferredLog(ClusterIdentity.class);

    private final boolean pinned;
    private final AvoidedAddresses foreign = AvoidedAddresses.foreign();
    private volatile Cluster known = new Cluster("", "");
    /// The last identity that was not empty.
    private String lastIdentity = "";
    private volatile int generation;
    private volatile boolean paired;
    private volatile CompletableFuture<Void> lookup = CompletableFuture.completedFuture(null);

    /// Either part is empty while it is unknown.
    record Cluster(String id, String identity) {
        static Cluster of(DescribeClusterResponse answer) {
            return new Cluster(answer.getClusterId(), answer.getClusterIdentity());
        }

        boolean isUnknown() {
            return id.isEmpty() && identity.isEmpty();
        }

        boolean matches(Cluster found) {
            return identity.isEmpty() ? id.isEmpty() || id.equals(found.id) : identity.equals(found.identity);
        }
    }

    ClusterIdentity(boolean pinned) {
        this.pinned = pinned;
    }

    boolean isPinned() {
        return pinned;
    }

    boolean isPaired() {
        return paired;
    }

    Cluster known() {
        return known;
    }

    /// Returns a key that also changes when a cluster is replaced by one with the same id.
    String incarnation(String clusterId) {
        return clusterId.isEmpty() ? "" : clusterId + "/" + generation;
    }

    /// Registers a description that is in flight to a bootstrap address. The caller completes the result.
    CompletableFuture<Void> beginLookup() {
        var begun = new CompletableFuture<Void>();
        lookup = begun;
        return begun;
    }

    /// Delays the task until the first description has arrived, because a redirect can overtake it.
    void whenKnown(Runnable task) {
        if (known.isUnknown()) {
            var unused = lookup.thenRun(task);
        } else {
            task.run();
        }
    }

    /// Adopts the cluster at a bootstrap address, unless the client is pinned to another one.
    synchronized void learn(Address address, Cluster found) {
        if (!(pinned || paired) || known.matches(found)) {
            adopt(address, found);
        }
    }

    /// Takes the cluster that [Sites] has chosen after an answer from this address.
    synchronized void enter(Address address, String identity, Sites.Step step) {
        paired = true;
        if (step == Sites.Step.MOVE) {
            generation++;
            lastIdentity = identity;
            known = new Cluster("", identity);
            foreign.clear();
        } else {
            adopt(address, new Cluster("", identity));
        }
    }

    private synchronized void adopt(Address address, Cluster found) {
        var isReplaced = differ(lastIdentity, found.identity());
        if (isReplaced || differ(known.id(), found.id())) {
            LOG.warn("{} now leads to another cluster, which this client follows: sameCluster forbids that", address);
        }
        if (isReplaced) {
            generation++;
        }
        if (!found.identity().isEmpty()) {
            lastIdentity = found.identity();
        }
        var next = found.id().isEmpty() && !isReplaced ? new Cluster(known.id(), found.identity()) : found;
        if (!next.equals(known)) {
            known = next;
            // The brokers of a cluster that has replaced the old one looked foreign until now.
            foreign.clear();
        }
    }

    private static boolean differ(String one, String other) {
        return !one.isEmpty() && !other.isEmpty() && !one.equals(other);
    }

    /// Returns whether the address has recently led to another cluster.
    boolean isForeign(Address address) {
        return !foreign.isWorthTrying(address, System.nanoTime());
    }

    void matched(Address address) {
        foreign.reached(address);
    }

    /// Avoids a learned address for a while, unless the expectation that it failed is out of date.
    synchronized void mismatched(Address address, Cluster expected) {
        if (expected.matches(known) && !isForeign(address)) {
            foreign.failed(address, System.nanoTime());
            LOG.warn("the advertised address {} leads to another cluster: if that lasts, set bootstrapOnly", address);
        }
    }
}
