package io.weirlog.client;

import io.weirlog.v1.Problem;
import java.util.Optional;

/// Supplies the producer id and epoch. Only the sender thread uses it.
interface IdentitySource {
    /// Returns an identity newer than the partition's `known` one, or empty if none is available.
    Optional<ProducerIdentity> after(Optional<ProducerIdentity> known, long nowNanos);

    /// Returns the lasting error that prevents a new identity, if any. Batches that need one fail with it.
    Optional<Problem> refusal();

    /// Records the responding cluster's id. A cluster recreated at the same addresses reuses producer ids, so batches
    /// with an old id could be mistaken for another producer's duplicates.
    ///
    /// @return whether the cluster has changed
    boolean meet(String clusterId);

    /// Forgets the identities of a site that the client has left.
    void forget();
}
