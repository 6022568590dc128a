package io.weirlog.server.request;

import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Limits each address's share of a common resource, such as calls, connections or memory, so that one client cannot
/// starve the others. IPv6 addresses count by [AddressBlock]. Callers without an address, such as those within the
/// process, are not counted. Thread-safe.
public final class AddressShares {
    private volatile long shareMax;
    /// The amount held by each address block. Blocks that hold nothing have no entry.
    private final Map<InetAddress, Long> held = new ConcurrentHashMap<>();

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
        return address.isEmpty() || amount == 0 || tryTake(address.get(), amount);
    }

    private boolean tryTake(InetAddress address, long amount) {
        while (true) {
            var before = held.get(address);
            if (amount > shareMax - (before == null ? 0 : before)) {
                return false;
            }
            var taken = before == null
                    ? held.putIfAbsent(address, amount) == null
                    : held.replace(address, before, before + amount);
            if (taken) {
                return true;
            }
        }
    }

    /// Takes `amount`, also beyond the address's share.
    public void take(Optional<ClientIdentity> client, long amount) {
        if (amount > 0) {
            address(client).ifPresent(address -> held.merge(address, amount, Long::sum));
        }
    }

    long heldBy(Optional<ClientIdentity> client) {
        return address(client).map(held::get).orElse(0L);
    }

    /// Releases an amount from the address's share.
    public void giveBack(Optional<ClientIdentity> client, long amount) {
        address(client)
                .ifPresent(address -> held.computeIfPresent(
                        address, (_, before) -> before == amount ? null : Long.valueOf(before - amount)));
    }

    private static Optional<InetAddress> address(Optional<ClientIdentity> client) {
        return client.flatMap(ClientIdentity::ip).map(AddressBlock::of);
    }

    /// Returns the number of address blocks that hold a part of the resource.
    int addresses() {
        return held.size();
    }
}
