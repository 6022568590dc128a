package io.weirlog.server.network;

import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.Holder;

/// Charges the node's account for the heap and the file of a client's connection.
public final class ConnectionCharge {
    /// The heap of an idle connection at the Kafka port or an HTTP port.
    public static final long SIMPLE_BYTES = 4 << 10;

    /// The heap of an idle gRPC connection, which also has the tables of HTTP/2.
    static final long GRPC_BYTES = 12 << 10;

    private ConnectionCharge() {}

    /// Charges even a full account. Returns the release, which must run once.
    public static Runnable force(HeapAccount account, long bytes) {
        account.heap().charge(Holder.CONNECTIONS, bytes);
        account.files().charge(Holder.CONNECTIONS, 1);
        return () -> {
            account.heap().release(Holder.CONNECTIONS, bytes);
            account.files().release(Holder.CONNECTIONS, 1);
        };
    }
}
