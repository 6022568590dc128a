package io.weirlog.server.security;

import io.weirlog.memory.FixedPool;
import io.weirlog.server.request.AddressBlock;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.ClientIdentity.Principal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/// Finds the [AuditShare] of a client, and bounds the memory of all shares together. Methods return the lines to write.
/// Thread-safe.
final class AuditShares {
    static final long HEAP_BYTES_MAX = FixedPool.AUDIT.bytesMax();

    /// Anonymous clients may use any number of addresses, so they share one user's budgets, split into this many parts.
    private static final int ANONYMOUS_PARTS = 16;
    /// Users beyond this number use one common share. Only certificates and OpenID can produce that many.
    private static final int SHARES_MAX = 20_000;

    private static final Owner OTHERS = new Owner("*", 0, 1);

    private final Map<Owner, AuditShare> shares = new HashMap<>();
    private long heapBytes;

    private record Owner(String user, int part, int parts) {}

    synchronized List<String> record(ClientIdentity client, BiConsumer<AuditShare, List<String>> recording) {
        var own = owner(client);
        var owner = shares.size() < SHARES_MAX || shares.containsKey(own) ? own : OTHERS;
        var share = shares.computeIfAbsent(owner, _ -> new AuditShare(owner.user(), owner.parts()));
        var lines = new ArrayList<String>();
        heapBytes -= share.heapBytes();
        recording.accept(share, lines);
        heapBytes += share.heapBytes();
        while (heapBytes > HEAP_BYTES_MAX) {
            shrinkLargest();
        }
        return lines;
    }

    /// Frees a quarter of the largest share, so that the search for it is rare.
    private void shrinkLargest() {
        var largest = shares.values().stream()
                .max(Comparator.comparingLong(AuditShare::heapBytes))
                .orElseThrow();
        heapBytes -= largest.heapBytes();
        largest.shrinkTo(largest.heapBytes() / 4 * 3);
        heapBytes += largest.heapBytes();
    }

    synchronized List<String> flush(Instant now, boolean isLast) {
        var lines = new ArrayList<String>();
        shares.values().forEach(share -> share.flush(now, isLast, lines));
        shares.values().removeIf(share -> share.isIdle(now.toEpochMilli()));
        heapBytes = shares.values().stream().mapToLong(AuditShare::heapBytes).sum();
        return lines;
    }

    private static Owner owner(ClientIdentity client) {
        if (client.principal() instanceof Principal.User) {
            return new Owner(client.principalName(), 0, 1);
        }
        int hash = client.ip().map(ip -> AddressBlock.of(ip).hashCode()).orElse(0);
        return new Owner(ClientIdentity.ANONYMOUS, Math.floorMod(hash, ANONYMOUS_PARTS), ANONYMOUS_PARTS);
    }
}
