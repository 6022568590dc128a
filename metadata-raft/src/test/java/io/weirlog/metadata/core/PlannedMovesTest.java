package io.weirlog.metadata.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.codec.CommandCodec;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.ReplicaMove;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PlannedMovesTest {
    @Test
    void aMoveYieldsToOneThatReachedTheLogFirst() throws Exception {
        assertEquals(List.of(new BrokerId(2)), targetAfterTwoMoves(4));
    }

    @Test
    void anOlderLevelDecidesAsItsVotersDo() throws Exception {
        assertEquals(List.of(new BrokerId(3)), targetAfterTwoMoves(3));
    }

    private static List<BrokerId> targetAfterTwoMoves(int level) throws Exception {
        var cluster = new Cluster();
        cluster.raiseLevel(level);
        cluster.register(1, 2, 3);
        var id = new TopicPartition(cluster.create("t", 1, Map.of()), 0);
        var before = cluster.partition();
        for (int target = 2; target <= 3; target++) {
            var move = ReplicaMove.planned(id, before, List.of(new BrokerId(target)));
            var command = new MetadataCommand.AlterReassignments(Commands.request(), List.of(move), false);
            cluster.apply(CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command))));
        }
        return cluster.partition().reassignment().orElseThrow().target();
    }
}
