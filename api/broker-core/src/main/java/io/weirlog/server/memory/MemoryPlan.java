package io.weirlog.server.memory;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.log.storage.MappedIndexes;
import io.weirlog.memory.FixedPool;
import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.Holder;
import io.weirlog.memory.WorkMemory;
import io.weirlog.record.UnpackedBatch;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.request.CommonMemory;
import io.weirlog.server.request.RequestMemory;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/// Names all pools of one node, adds them up, and creates those that count requests (ADR 61). Caches and coordinators
/// count their own entries, within the size of their [Pool] or [FixedPool].
///
/// A pool of clients always has its reserve, and borrows the rest of its limit from [CommonMemory]. Appends borrow
/// nothing, because a request that holds its port's memory may wait for theirs. The traffic between nodes and scrapes
/// borrow nothing either, so clients cannot take their memory.
public final class MemoryPlan {
    private static final String COMMON = "common";
    private static final String WORK = "work";
    /// Dashboards may ask for these pools, which are parts of the pool `work`.
    private static final List<String> PARTS_OF_WORK = List.of("recompression", "decoding", "repeated_batches");

    private static final long IDLE_NODE_BYTES = 27 << 20;
    /// Two thirds of them are the jars.
    private static final long IDLE_NODE_FILES = 208;

    private final NodeConfig config;
    private final HeapAccount account;
    private final CommonMemory common;
    private final Map<Pool, RequestMemory> requests = new EnumMap<>(Pool.class);
    private final List<Row> rows = new ArrayList<>();

    /// @param reserveBytes the part of `bytesMax` that no other pool can take
    record Row(String name, long bytesMax, long reserveBytes) {}

    /// Plans for a part that runs without a node, and whose account is never full.
    public MemoryPlan(NodeConfig config) {
        this(config, HeapAccount.unlimited());
    }

    public MemoryPlan(NodeConfig config, HeapAccount account) {
        this(config, account, FixedPool.HEAP_BYTES);
        // The codecs cannot look up their pool's size, because the client's jar has them but not FixedPool.
        UnpackedBatch.limitPool(FixedPool.UNPACKING.bytesMax());
        MappedIndexes.limitForHeap(FixedPool.HEAP_BYTES);
    }

    MemoryPlan(NodeConfig config, HeapAccount account, long heapBytes) {
        this.account = account;
        account.heap().charge(Holder.NODE, IDLE_NODE_BYTES);
        account.files().charge(Holder.NODE, IDLE_NODE_FILES);
        this.config = config;
        // Each pool alone can reach its limit, and all can if the heap is large for them.
        long commonBytes = Math.max(Pool.ARRIVING.bytesMax(config), heapBytes / 4);
        common = new CommonMemory(commonBytes);
        rows.add(new Row(COMMON, commonBytes, commonBytes));
        for (var pool : Pool.values()) {
            rows.add(plan(pool));
        }
        for (var pool : FixedPool.values()) {
            rows.add(new Row(name(pool), pool.bytesMax(heapBytes), pool.bytesMax(heapBytes)));
        }
        rows.add(new Row(WORK, WorkMemory.bytesMax(heapBytes), WorkMemory.bytesMax(heapBytes)));
    }

    private Row plan(Pool pool) {
        long bytesMax = pool.bytesMax(config);
        long share = config.limits().requestMemoryBytesPerAddress();
        // The largest request fits into a reserve together with its framing.
        long reserve = Math.clamp(2L * config.limits().maxRequestBytes(), bytesMax / 4, bytesMax);
        return switch (pool) {
            case APPEND -> create(pool, share, bytesMax);
            case ARRIVING, UNREAD -> create(pool, 2 * share, reserve);
            // One Produce request may be as large as an address's share of the appends.
            case KAFKA -> create(pool, 2 * share, Math.max(reserve, share));
            case RELAYED, HTTP, HTTP_WAITING, SCHEMAS, SCHEMAS_WAITING -> create(pool, share, reserve);
            // Quotas divide this pool by user.
            case THROTTLED -> create(pool, bytesMax, reserve);
            case INTERNAL -> create(pool, 2 * share, bytesMax);
            case SCRAPES, SCRAPES_WAITING -> create(pool, bytesMax / 2, bytesMax);
            case COORDINATORS, REGISTRY, CONSUMER_MEMBERS, SHARE_GROUPS, COMPACTION ->
                new Row(name(pool), bytesMax, bytesMax);
        };
    }

    private Row create(Pool pool, long bytesPerAddressMax, long reserveBytes) {
        long bytesMax = pool.bytesMax(config);
        requests.put(pool, new RequestMemory(bytesMax, bytesPerAddressMax, reserveBytes, common));
        return new Row(name(pool), bytesMax, reserveBytes);
    }

    private static String name(Enum<?> pool) {
        return pool.name().toLowerCase(Locale.ROOT);
    }

    /// Returns the node's one account of a pool that counts requests.
    public RequestMemory of(Pool pool) {
        return Objects.requireNonNull(requests.get(pool), () -> pool + " counts no requests");
    }

    public HeapAccount account() {
        return account;
    }

    List<Row> rows() {
        return List.copyOf(rows);
    }

    /// Returns the most that all pools together admit.
    long ceilingBytes() {
        return rows.stream().mapToLong(Row::reserveBytes).sum();
    }

    public void measure(MeterRegistry registry) {
        Gauge.builder("weirlog.memory.ceiling.bytes", this::ceilingBytes)
                .description("The most that all pools of memory together admit")
                .register(registry);
        rows.forEach(row -> measureLimit(row.name(), row.bytesMax(), registry));
        PARTS_OF_WORK.forEach(pool -> measureLimit(pool, WorkMemory.bytesMax(FixedPool.HEAP_BYTES), registry));
        measureUse(WORK, account.work()::bytesInUse, registry);
        measureUse(COMMON, common::bytesInUse, registry);
        requests.forEach((pool, memory) -> measureUse(name(pool), memory::bytesInUse, registry));
    }

    private static void measureLimit(String pool, long bytesMax, MeterRegistry registry) {
        Gauge.builder("weirlog.memory.limit.bytes", () -> bytesMax)
                .description("The limit of a pool of memory")
                .tag("pool", pool)
                .register(registry);
    }

    private static void measureUse(String pool, Supplier<Number> bytes, MeterRegistry registry) {
        Gauge.builder("weirlog.memory.used.bytes", bytes)
                .description("The memory that requests hold in a pool")
                .tag("pool", pool)
                .register(registry);
    }
}
