package io.weirlog.server.scale;

import io.weirlog.memory.HeapAccount;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.memory.MemoryPlan;
import java.nio.file.Path;

/// A node with the default settings and with this JVM's heap.
final class IdleNode {
    static final NodeConfig CONFIG = NodeConfig.embedded(Path.of("unused"));

    private static final long FILES_MAX = 65_536;

    private IdleNode() {}

    static HeapAccount account() {
        var account = new HeapAccount(Runtime.getRuntime().maxMemory(), FILES_MAX, Runnable::run);
        // The plan charges the idle node.
        var _ = new MemoryPlan(CONFIG, account);
        return account;
    }
}
