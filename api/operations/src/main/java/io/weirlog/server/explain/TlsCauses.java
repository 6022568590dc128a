package io.weirlog.server.explain;

import io.weirlog.common.BrokerId;
import io.weirlog.server.config.TlsMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Finds nodes in a transitional `tls.mode`.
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
                            report.plaintextConnections()
                                    .forEach((listener, count) -> connections.merge(listener, count, Integer::sum));
                        }));
        return nodes.isEmpty()
                ? Optional.empty()
                : Optional.of(new ClusterFinding.PlaintextAccepted(nodes, connections));
    }

    /// Returns the finding as a notice of the health check. A problem would stop every script that waits for a healthy
    /// cluster between two restarts, and would so block the change of `tls.mode`.
    public static List<String> notices(Snapshot snapshot) {
        return of(snapshot).map(FindingTexts::of).map(text -> text.what() + " " + text.cause()).stream()
                .toList();
    }
}
