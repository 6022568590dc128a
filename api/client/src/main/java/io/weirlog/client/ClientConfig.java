package io.weirlog.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The settings that all parts of one client share.
///
/// @param bootstrap brokers to ask first; never empty
/// @param bootstrapOnly whether the addresses that brokers advertise stay unused
/// @param sameCluster whether another cluster is refused even at a bootstrap address
/// @param rehearsal whether only a standby in a rehearsal is used
/// @param metadataMaxAge how often to look for partitions that were added
/// @param maxMessageBytes the largest message taken from a broker
/// @param tls absent for plaintext connections
/// @param login absent if calls are anonymous or authenticated by a certificate
record ClientConfig(
        List<Address> bootstrap,
        boolean bootstrapOnly,
        boolean sameCluster,
        boolean rehearsal,
        String clientId,
        Duration requestTimeout,
        Duration metadataMaxAge,
        int maxMessageBytes,
        Optional<SecureChannels> tls,
        Optional<ClientLogin> login,
        Tracing tracing) {}
