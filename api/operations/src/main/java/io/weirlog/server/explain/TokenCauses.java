package io.weirlog.server.explain;

import io.weirlog.server.explain.finding.ClusterFinding;
import io.weirlog.server.explain.text.FindingTexts;
import io.weirlog.server.status.SetupReporter;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/// Finds the tokens in use that are near their end.
public final class TokenCauses {
    private TokenCauses() {}

    static List<ClusterFinding.TokenEnds> of(Snapshot snapshot, Instant now) {
        return snapshot.nodes().values().stream()
                .flatMap(node -> node.facts().getSetup().getDueTokenIdsList().stream())
                .distinct()
                .flatMap(id -> snapshot.image().access().token(id).stream())
                .map(token -> new ClusterFinding.TokenEnds(
                        token.id(),
                        token.user(),
                        token.expiresAt(),
                        !token.expiresAt().isAfter(now)))
                .sorted(Comparator.comparing(ClusterFinding.TokenEnds::end))
                .limit(SetupReporter.TOKENS_MAX)
                .toList();
    }

    public static List<String> notices(Snapshot snapshot, Instant now) {
        return of(snapshot, now).stream()
                .map(FindingTexts::of)
                .map(text -> text.what() + " " + text.remedy())
                .toList();
    }
}
