package io.weirlog.server.explain;

import io.weirlog.server.explain.finding.ClusterFinding;
import java.util.List;
import java.util.TreeMap;

/// Finds the nodes that have nearly no room left in their heap, their open files or a coordinator.
public final class RoomCauses {
    private RoomCauses() {}

    static List<ClusterFinding.RoomRunsOut> of(Snapshot snapshot) {
        return new TreeMap<>(snapshot.nodes())
                .entrySet().stream()
                        .flatMap(node -> node.getValue().setup().stream()
                                .flatMap(setup -> setup.getFullRoomsList().stream())
                                .map(room -> new ClusterFinding.RoomRunsOut(node.getKey(), room)))
                        .toList();
    }

    /// These are notices and not problems, because a full node still serves the state that it has.
    public static List<String> notices(Snapshot snapshot) {
        return of(snapshot).stream()
                .map(one -> "node " + one.node() + " has used " + one.room().getUsedPercent() + " % of its room: "
                        + one.room().getAdvice())
                .toList();
    }
}
