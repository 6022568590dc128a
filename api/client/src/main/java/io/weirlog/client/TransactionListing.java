package io.weirlog.client;

import java.time.Instant;
import java.util.Optional;

/// A transactional id.
///
/// @param begun the start time of the transaction that is open, committing or aborting
public record TransactionListing(
        String transactionalId,
        TransactionState state,
        long producerId,
        int producerEpoch,
        Optional<Instant> begun,
        LeaderDescription coordinator) {}
