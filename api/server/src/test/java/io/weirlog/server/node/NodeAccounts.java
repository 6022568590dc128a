package io.weirlog.server.node;

import io.weirlog.memory.HeapAccount;

/// Lets tests of other packages fill a node's account, which would otherwise take a whole heap.
public final class NodeAccounts {
    private NodeAccounts() {}

    public static HeapAccount of(Node node) {
        return node.brokerContext().orElseThrow().account;
    }

    /// Counts the nodes whose room this node knows.
    public static int roomsKnownTo(Node node) {
        return node.image().state().rooms().size();
    }
}
