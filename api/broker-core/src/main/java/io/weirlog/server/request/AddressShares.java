package io.weirlog.server.request;

import io.weirlog.memory.Shares;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Limits each address's share of a common resource, such as calls, connections or memory, so that one client cannot
/// starve the others. IPv6 addresses count by [AddressBlock]. Callers without an address, such as those within the
/// process, are not counted. Thread-safe.
public final class AddressShares {
    private volatile long shareMax;
    private final Shares<InetAddress> held = new Shares<>();

    /// @param shareMax the most that one address may hold at a time
    public AddressShares(long shareMax) {
        this.shareMax = shareMax;
    }

    /// Changes the limit. An address that already holds more keeps its amount.
    public void setShareMax(long amount) {
        shareMax = amount;
    }

    /// Takes `amount` if it fits into the address's remaining share. Otherwise takes nothing and returns false.
    public boolean tryTake(Optional<ClientIdentity> client, long amount) {
        var address = address(client);
        return address == null || held.tryTake(address, amount, shareMax);
    }

    /// Takes `amount`, also beyond the address's share.
    public void take(Optional<ClientIdentity> client, long amount) {
        var address = address(client);
        if (address != null) {
            held.add(address, amount);
        }
    }

    long heldBy(Optional<ClientIdentity> client) {
        var address = address(client);
        return address == null ? 0 : held.heldBy(address);
    }

    /// Releases an amount from the address's share.
    public void giveBack(Optional<ClientIdentity> client, long amount) {
        take(client, -amount);
    }

    /// This method allocates nothing for IPv4, because each append calls it several times.
    private static @Nullable InetAddress address(Optional<ClientIdentity> client) {
        return client.isPresent()
                        && client.get().address().orElse(null) instanceof InetSocketAddress socket
                        && !socket.isUnresolved()
                ? AddressBlock.of(socket.getAddress())
                : null;
    }

    /// Returns the number of address blocks that hold a part of the resource.
    int addresses() {
        return held.owners();
    }
}
