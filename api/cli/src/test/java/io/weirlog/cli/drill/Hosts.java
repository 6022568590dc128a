package io.weirlog.cli.drill;

import io.weirlog.server.fixture.TestCluster;

/// The names that the pages give to the addresses of a drill's nodes.
final class Hosts {
    private Hosts() {}

    /// Declares the client and internal addresses of the nodes, which must all run.
    static void show(Operator operator, TestCluster nodes) {
        for (int id = 1; id <= nodes.clientAddresses().length; id++) {
            operator.showing(nodes.node(id).clientAddress(), "node-" + id + ":7171");
            operator.showing("127.0.0.1:" + nodes.config(id).network().internalPort(), "node-" + id + ":7172");
        }
    }
}
