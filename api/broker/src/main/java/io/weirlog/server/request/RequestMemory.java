package io.weirlog.server.request;

import io.weirlog.server.config.NodeConfig;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// Limits the memory that requests hold, for the whole node and for each client address. A client whose appends are
/// never answered, or whose requests never end, therefore leaves room for others.
public final class RequestMemory {
    private final long bytesMax;
    private final long bytesPerAddressMax;
    /// The memory of each address; empty if one address may use all of it.
    private final Optional<AddressShares> shares;
    private final AtomicLong bytesInUse = new AtomicLong();

    /// The result of an attempt to reserve memory.
    public enum Room {
        TAKEN,
        /// The node's limit would be exceeded.
        NODE_FULL,
        /// The limit of the client's address would be exceeded.
        ADDRESS_FULL;

        /// Returns the exceeded limit in the wording of error messages; empty on success.
        public Optional<String> limit() {
            return switch (this) {
                case TAKEN -> Optional.empty();
                case NODE_FULL -> Optional.of("memory for requests (request.memory.bytes)");
                case ADDRESS_FULL ->
                    Optional.of("memory for requests from one address (request.memory.percent.per.address)");
            };
        }
    }

    public RequestMemory(NodeConfig.Limits limits) {
        this(limits.requestMemoryBytes(), limits.requestMemoryBytesPerAddress());
    }

    /// Creates the limit for inbound or outbound transport buffers: twice that of pending appends. Under load the
    /// append limit is therefore reached first, and each rejected append gets its own response.
    public static RequestMemory ofTheTransport(NodeConfig.Limits limits) {
        return new RequestMemory(2 * limits.requestMemoryBytes(), 2 * limits.requestMemoryBytesPerAddress());
    }

    /// @param bytesPerAddressMax the part of `bytesMax` that the clients at one address may hold
    public RequestMemory(long bytesMax, long bytesPerAddressMax) {
        this.bytesMax = bytesMax;
        this.bytesPerAddressMax = Math.min(bytesPerAddressMax, bytesMax);
        this.shares =
                bytesPerAddressMax < bytesMax ? Optional.of(new AddressShares(bytesPerAddressMax)) : Optional.empty();
    }

    /// Returns a separate limit for the growth of flow-control windows, given that of the transport. It is a quarter,
    /// so that full windows leave room for other requests, also in the smaller memory of those that wait for a
    /// quota.
    public RequestMemory forWindows() {
        return new RequestMemory(bytesMax / 4, bytesPerAddressMax / 4);
    }

    /// Returns a separate limit for records from other brokers that wait for their consumers. It has room for all
    /// growth of their windows, and as much again.
    public RequestMemory forRelayedRecords() {
        return new RequestMemory(bytesMax / 2, bytesPerAddressMax / 2);
    }

    /// Reserves all of `bytes`, or nothing if a limit would be exceeded.
    ///
    /// @param client the client whose address is charged; if empty, only the node's limit applies
    public Room tryAcquire(Optional<ClientIdentity> client, long bytes) {
        if (shares.isPresent() && !shares.get().tryTake(client, bytes)) {
            return Room.ADDRESS_FULL;
        }
        if (bytesInUse.addAndGet(bytes) > bytesMax) {
            release(client, bytes);
            return Room.NODE_FULL;
        }
        return Room.TAKEN;
    }

    /// Returns a view for one client.
    public MemoryBudget of(Optional<ClientIdentity> client) {
        return bytes -> {
            if (bytes < 0) {
                release(client, -bytes);
            }
            return bytes <= 0 || tryAcquire(client, bytes) == Room.TAKEN;
        };
    }

    /// Reserves `bytes` even if that exceeds a limit.
    public void take(Optional<ClientIdentity> client, long bytes) {
        shares.ifPresent(all -> all.take(client, bytes));
        bytesInUse.addAndGet(bytes);
    }

    /// Whether the node's limit or the share of the client's address is used up.
    public boolean isFull(Optional<ClientIdentity> client) {
        return bytesInUse.get() >= bytesMax
                || shares.filter(known -> known.isUsedUp(client)).isPresent();
    }

    /// Releases bytes that were reserved for the same client.
    public void release(Optional<ClientIdentity> client, long bytes) {
        bytesInUse.addAndGet(-bytes);
        shares.ifPresent(all -> all.giveBack(client, bytes));
    }

    public long bytesPerAddressMax() {
        return bytesPerAddressMax;
    }

    public long bytesInUse() {
        return bytesInUse.get();
    }
}
