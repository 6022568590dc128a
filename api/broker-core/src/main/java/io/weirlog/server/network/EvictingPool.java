package io.weirlog.server.network;

import io.weirlog.server.request.AddressBlock;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.MemoryBudget;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.TreeSet;

/// A resource for clients that have not logged in. Refusing newcomers would let an attacker keep users from logging in,
/// so a full pool evicts instead: the oldest holder of the address that holds most. Thread-safe.
public final class EvictingPool {
    private final long capacity;
    private final Map<Optional<InetAddress>, Address> addresses = new HashMap<>();
    /// The addresses, sorted by descending amount and then oldest first.
    private final NavigableSet<Address> bySize = new TreeSet<>(
            Comparator.<Address>comparingLong(address -> -address.held).thenComparingLong(address -> address.number));

    private long held;
    private long numbers;

    private static final class Address {
        private final long number;
        private final SequencedSet<Holder> holders = new LinkedHashSet<>();
        private long held;

        Address(long number) {
            this.number = number;
        }
    }

    /// One connection or call. It can be evicted only while it holds something.
    public final class Holder implements MemoryBudget {
        private final Optional<InetAddress> block;
        private final Runnable onEviction;
        private long amount;
        private boolean closed;

        private Holder(Optional<InetAddress> block, Runnable onEviction) {
            this.block = block;
            this.onEviction = onEviction;
        }

        /// Returns false if this holder was evicted or closed, now or before.
        @Override
        public boolean add(long more) {
            var evicted = new ArrayList<Holder>();
            boolean isKept;
            synchronized (EvictingPool.this) {
                if (!closed) {
                    count(this, more);
                }
                while (held > capacity) {
                    evicted.add(removeOldest(bySize.first()));
                }
                isKept = !closed || more <= 0;
            }
            evicted.forEach(holder -> holder.onEviction.run());
            return isKept;
        }

        /// Releases everything held. The holder cannot be used again.
        public void close() {
            synchronized (EvictingPool.this) {
                count(this, -amount);
                closed = true;
            }
        }
    }

    EvictingPool(long capacity) {
        this.capacity = capacity;
    }

    /// @param onEviction ends the connection or call; it runs on any thread and must not block
    public Holder enter(ClientIdentity client, Runnable onEviction) {
        return new Holder(block(client), onEviction);
    }

    /// Evicts the oldest holder of the address that holds most. Returns false if there is none.
    boolean evict() {
        return evict(Optional.empty());
    }

    /// Evicts the oldest holder at the client's address. Returns false if there is none.
    boolean evictAt(ClientIdentity client) {
        return evict(Optional.of(client));
    }

    private boolean evict(Optional<ClientIdentity> at) {
        Optional<Holder> evicted;
        synchronized (this) {
            var address = at.isPresent()
                    ? Optional.ofNullable(addresses.get(block(at.get())))
                    : bySize.stream().findFirst();
            evicted = address.map(EvictingPool::removeOldest);
        }
        evicted.ifPresent(holder -> holder.onEviction.run());
        return evicted.isPresent();
    }

    private static Holder removeOldest(Address address) {
        var oldest = address.holders.getFirst();
        oldest.close();
        return oldest;
    }

    private void count(Holder holder, long more) {
        if (more == 0) {
            return;
        }
        var address = addresses.computeIfAbsent(holder.block, _ -> new Address(numbers++));
        bySize.remove(address);
        holder.amount += more;
        address.held += more;
        held += more;
        if (holder.amount > 0) {
            address.holders.add(holder);
        } else {
            address.holders.remove(holder);
        }
        if (address.holders.isEmpty()) {
            addresses.remove(holder.block);
        } else {
            bySize.add(address);
        }
    }

    private static Optional<InetAddress> block(ClientIdentity client) {
        return client.ip().map(AddressBlock::of);
    }
}
