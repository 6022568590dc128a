package io.weirlog.server.explain.text;

import io.weirlog.common.ShellCommand;
import io.weirlog.server.explain.finding.ClusterFinding;
import io.weirlog.v1.FindingKind;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The texts for a transitional `tls.mode`, and for certificates and tokens near their end.
final class TlsTexts {
    private TlsTexts() {}

    static FindingText text(ClusterFinding.CertificateEnds one) {
        var remedy = one.isAuthority()
                ? "Replace the authority, or remove it from tls.ca if it signs no certificate in use."
                : one.listener().isPresent()
                        ? "Replace the listener's certificate and key."
                        : "Replace the certificate and its key: for a cluster from bundles, run `weirlog cluster init"
                                + " --renew` and install them.";
        return new FindingText(
                FindingKind.FINDING_KIND_CERTIFICATE_ENDS,
                "The TLS " + (one.isAuthority() ? "authority" : "certificate") + " of "
                        + one.listener()
                                .map(name -> "the listener " + name + " on ")
                                .orElse("")
                        + FindingTexts.nodes(one.nodes()) + (one.hasEnded() ? " expired at " : " expires at ")
                        + one.end() + ".",
                "New connections that rely on an expired certificate are refused.",
                remedy + " No restart is needed: see docs/runbooks/certificates.md.",
                List.of(),
                Map.of());
    }

    static FindingText text(ClusterFinding.TokenEnds one) {
        return new FindingText(
                FindingKind.FINDING_KIND_TOKEN_ENDS,
                "The token " + one.id() + " of " + one.user()
                        + (one.hasEnded() ? " was in use, and expired at " : " is in use, and expires at ")
                        + one.end().truncatedTo(ChronoUnit.SECONDS) + ".",
                "Programs with an expired token are refused.",
                "Create a new token, give it to the programs, and then revoke this one.",
                List.of(ShellCommand.format("weirlog token create %s", one.user())),
                Map.of());
    }

    static FindingText text(ClusterFinding.PlaintextAccepted one) {
        var modes = one.nodes().entrySet().stream()
                .map(entry -> entry.getKey().value() + " on " + FindingTexts.names(entry.getValue()))
                .collect(Collectors.joining("; "));
        var open = one.connections().entrySet().stream()
                .map(entry -> entry.getKey() + " " + entry.getValue())
                .collect(Collectors.joining(", "));
        return new FindingText(
                FindingKind.FINDING_KIND_PLAINTEXT_ACCEPTED,
                "Nodes still accept plain text, because tls.mode is " + modes + ".",
                open.isEmpty()
                        ? "No open connection uses it."
                        : "Open connections in plain text, by port: " + open + ".",
                "Move all clients to TLS, set tls.mode to prefer on all nodes, and then to on. The log of each node"
                        + " names the addresses that connect in plain text.",
                List.of(),
                Map.of());
    }
}
