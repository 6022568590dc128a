package io.weirlog.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.stub.StreamObserver;
import io.weirlog.cli.Console;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.DescribeClusterResponse;
import io.weirlog.v1.ListTrashRequest;
import io.weirlog.v1.ListTrashResponse;
import io.weirlog.v1.TrashServiceGrpc;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The commands say why a cluster has no trash.
class NoTrashTest {
    private static Console withTrashOff(String line) throws IOException {
        var cluster = new ClusterServiceGrpc.ClusterServiceImplBase() {
            @Override
            public void describeCluster(
                    DescribeClusterRequest request, StreamObserver<DescribeClusterResponse> responses) {
                responses.onNext(DescribeClusterResponse.getDefaultInstance());
                responses.onCompleted();
            }
        };
        var trash = new TrashServiceGrpc.TrashServiceImplBase() {
            @Override
            public void listTrash(ListTrashRequest request, StreamObserver<ListTrashResponse> responses) {
                responses.onNext(ListTrashResponse.getDefaultInstance());
                responses.onCompleted();
            }
        };
        return Console.runAgainst(List.of(cluster, trash), line);
    }

    @Test
    void aListSaysHowToSwitchItOn() throws IOException {
        var list = withTrashOff("trash list");
        assertEquals(0, list.code());
        assertTrue(list.out().contains("weirlog config set trash.keep.ms=1d"), list::toString);
    }

    @Test
    void emptyingNeedsOneTarget() {
        assertEquals(2, Console.run("trash", "empty", "--yes").code());
        assertEquals(2, Console.run("trash", "empty", "", "--yes").code());
        assertEquals(2, Console.run("trash", "empty", "orders", "--all").code());
    }
}
