package io.weirlog.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.BindableService;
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
    private static BindableService cluster(int level) {
        return new ClusterServiceGrpc.ClusterServiceImplBase() {
            @Override
            public void describeCluster(
                    DescribeClusterRequest request, StreamObserver<DescribeClusterResponse> responses) {
                responses.onNext(DescribeClusterResponse.newBuilder()
                        .setFeatureLevel(level)
                        .build());
                responses.onCompleted();
            }
        };
    }

    private static Console withTrashOff(int level, String line) throws IOException {
        var trash = new TrashServiceGrpc.TrashServiceImplBase() {
            @Override
            public void listTrash(ListTrashRequest request, StreamObserver<ListTrashResponse> responses) {
                responses.onNext(
                        ListTrashResponse.newBuilder().setFeatureLevel(level).build());
                responses.onCompleted();
            }
        };
        return Console.runAgainst(List.of(cluster(level), trash), line);
    }

    @Test
    void anOlderBrokerHasNone() throws IOException {
        for (var line : List.of("trash list", "trash restore orders --yes", "trash empty --all --yes")) {
            var console = Console.runAgainst(cluster(4), line);
            assertEquals(1, console.code());
            assertTrue(console.err().contains("brokers before version 0.5.0 have no trash"), console::toString);
        }
    }

    @Test
    void anUpgradedClusterMustRaiseItsLevelAndSwitchItOn() throws IOException {
        assertEquals(
                Console.failure(
                        1,
                        "the trash needs feature level 5, and the cluster is at level 4: see `weirlog cluster upgrade`"),
                withTrashOff(4, "trash restore orders --yes"));
        var list = withTrashOff(5, "trash list");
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
