package io.weirlog.cli;

import io.weirlog.fixture.Await;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.DescribeClusterRequest;

/// A stopping broker waits only two seconds for its fencing, so a busy controller may still have it in service.
public final class Fencing {
    private Fencing() {}

    /// Waits until the metadata of `asked` show the broker as fenced.
    public static void await(TestNode asked, int broker) {
        Await.await(
                "broker " + broker + " is fenced",
                () ->
                        asked
                                .cluster()
                                .describeCluster(DescribeClusterRequest.getDefaultInstance())
                                .getBrokersList()
                                .stream()
                                .anyMatch(one -> one.getBrokerId() == broker && one.getFenced()));
    }
}
