package io.weirlog.metadata.quorum;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Crc;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/// The identity file of a metadata directory. It is human-readable text with a checksum that detects corruption.
///
/// ```
/// weirlog-metadata-voter 1
/// cluster.id=5f0e9c1e-7a54-4c0e-9a26-3f4f5c1d2b3a
/// node.id=1
/// formatted=true
/// membership=formed
/// crc32c=0a1b2c3d
/// ```
///
/// @param formatted whether the Raft directory has been created. From then on it must exist: with a new one, this voter
///     would forget its votes and the entries that it acknowledged.
record VoterIdentity(UUID clusterId, BrokerId nodeId, boolean formatted, Membership membership) {
    /// How this node entered the quorum, or that it has left it.
    enum Membership {
        /// The node is one of the initial voters.
        FORMED,
        /// The node started empty to join an existing quorum. The log shows whether it has been added.
        JOINED,
        /// The node was removed from the quorum, so its state is stale.
        REMOVED
    }

    private static final Pattern TEXT = Pattern.compile("""
            (weirlog-metadata-voter 1
            cluster\\.id=(.{36})
            node\\.id=([0-9]{1,10})
            formatted=(true|false)
            membership=(formed|joined|removed)
            )crc32c=([0-9a-f]{8})
            """);

    byte[] encode() {
        var text = """
                weirlog-metadata-voter 1
                cluster.id=%s
                node.id=%s
                formatted=%s
                membership=%s
                """.formatted(clusterId, nodeId, formatted, membership.name().toLowerCase(Locale.ROOT));
        return (text + "crc32c=" + crc(text) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /// Parses the output of [#encode]. Returns empty if the format or the checksum is wrong.
    static Optional<VoterIdentity> decode(byte[] bytes) {
        var fields = TEXT.matcher(new String(bytes, StandardCharsets.UTF_8));
        if (!fields.matches() || !crc(fields.group(1)).equals(fields.group(6))) {
            return Optional.empty();
        }
        return Optional.of(new VoterIdentity(
                UUID.fromString(fields.group(2)),
                new BrokerId(Integer.parseInt(fields.group(3))),
                Boolean.parseBoolean(fields.group(4)),
                Membership.valueOf(fields.group(5).toUpperCase(Locale.ROOT))));
    }

    private static String crc(String text) {
        return Crc.hex(text.getBytes(StandardCharsets.UTF_8));
    }
}
