package io.weirlog.server.explain;

import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.DueCertificate;
import io.weirlog.server.config.TlsMode;
import io.weirlog.server.explain.finding.ClusterFinding;
import io.weirlog.server.explain.text.FindingTexts;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Finds nodes in a transitional `tls.mode`, and certificates near their end.
public final class TlsCauses {
    private TlsCauses() {}

    static Optional<ClusterFinding> of(Snapshot snapshot) {
        var nodes = new TreeMap<TlsMode, List<BrokerId>>();
        var connections = new TreeMap<String, Integer>();
        new TreeMap<>(snapshot.nodes())
                .forEach((node, report) -> report.tlsMode()
                        .filter(TlsMode::isTransitional)
                        .ifPresent(mode -> {
                            nodes.computeIfAbsent(mode, _ -> new ArrayList<>()).add(node);
                            report.facts()
                                    .getPlaintextConnectionsMap()
                                    .forEach((listener, count) -> connections.merge(listener, count, Integer::sum));
                        }));
        return nodes.isEmpty()
                ? Optional.empty()
                : Optional.of(new ClusterFinding.PlaintextAccepted(nodes, connections));
    }

    /// Returns one finding for each kind of certificate that is due for renewal on any node.
    static List<ClusterFinding> certificates(Snapshot snapshot, Instant now) {
        var kinds = new LinkedHashMap<DueCertificate, Map<BrokerId, Long>>();
        new TreeMap<>(snapshot.nodes())
                .forEach((node, report) -> report.setup().stream()
                        .flatMap(setup -> setup.getDueCertificatesList().stream())
                        .forEach(due -> kinds.computeIfAbsent(
                                        due.toBuilder().clearEndMillis().build(), _ -> new TreeMap<>())
                                .put(node, due.getEndMillis())));
        var findings = new ArrayList<ClusterFinding>();
        kinds.forEach((kind, ends) -> {
            var end = Instant.ofEpochMilli(Collections.min(ends.values()));
            findings.add(new ClusterFinding.CertificateEnds(
                    Optional.of(kind.getListener()).filter(name -> !name.isEmpty()),
                    kind.getAuthority(),
                    List.copyOf(ends.keySet()),
                    end,
                    end.isBefore(now)));
        });
        return findings;
    }

    /// Returns the findings as notices of the health check. A problem would stop every script that waits for a healthy
    /// cluster between two nodes, and would so block the change of `tls.mode` and the renewal.
    public static List<String> notices(Snapshot snapshot, Instant now) {
        var plaintext = of(snapshot).map(FindingTexts::of).map(text -> text.what() + " " + text.cause());
        return Stream.concat(certificateNotices(snapshot, now).stream(), plaintext.stream())
                .toList();
    }

    static List<String> certificateNotices(Snapshot snapshot, Instant now) {
        return certificates(snapshot, now).stream()
                .map(FindingTexts::of)
                .map(text -> text.what() + " " + text.remedy())
                .toList();
    }
}
