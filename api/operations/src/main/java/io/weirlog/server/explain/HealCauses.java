package io.weirlog.server.explain;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.balance.Obstacle;
import io.weirlog.metadata.balance.ReplicaId;
import io.weirlog.server.explain.finding.HealFinding;
import io.weirlog.server.explain.finding.PartitionName;
import io.weirlog.server.explain.text.HealTexts;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;

/// Groups the replicas that `balance.auto` cannot replace by broker and reason.
public final class HealCauses {
    private static final int NOTICES_MAX = 10;

    private HealCauses() {}

    static List<HealFinding> of(Snapshot snapshot, Predicate<ReplicaId> wanted) {
        record Group(BrokerId broker, Obstacle obstacle) {}
        var groups = new LinkedHashMap<Group, List<PartitionName>>();
        snapshot.unhealed()
                .forEach((replica, obstacle) -> snapshot.name(replica.partition())
                        .filter(_ -> wanted.test(replica))
                        .ifPresent(name -> groups.computeIfAbsent(
                                        new Group(replica.broker(), obstacle), _ -> new ArrayList<>())
                                .add(name)));
        return groups.entrySet().stream()
                .map(group ->
                        new HealFinding(group.getKey().broker(), group.getKey().obstacle(), group.getValue()))
                .toList();
    }

    /// Returns the first findings as lines of the health check.
    public static List<String> notices(Snapshot snapshot) {
        return of(snapshot, _ -> true).stream()
                .limit(NOTICES_MAX)
                .map(HealTexts::of)
                .map(text -> String.join(" ", text.what(), text.cause(), text.remedy()))
                .toList();
    }
}
