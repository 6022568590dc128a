package io.weirlog.bench.load;

/// The loads of [Comparison].
enum ComparedLoad {
    WRITE("write 1 KiB", Kind.FULL_SPEED, 0),
    KEYED("write 100 B with keys", Kind.FULL_SPEED, 0),
    READ("read 1 KiB", Kind.READING, 0),
    RECEIPT_100("send to receipt at 100/s", Kind.RECEIPT, 100),
    RECEIPT_400("send to receipt at 400/s", Kind.RECEIPT, 400),
    CPU_200("200 records/s", Kind.COST, 200),
    CPU_5000("5,000 records/s", Kind.COST, 5_000),
    CPU_50000("50,000 records/s", Kind.COST, 50_000),
    PRODUCERS("200 producers, 2,000 records/s", Kind.COST, 2_000),
    SMALL_REQUESTS("send to receipt at 4,000/s, linger 0", Kind.RECEIPT, 4_000);

    enum Kind {
        FULL_SPEED,
        READING,
        RECEIPT,
        COST
    }

    private final String title;
    private final Kind kind;
    private final int recordsPerSecond;

    ComparedLoad(String title, Kind kind, int recordsPerSecond) {
        this.title = title;
        this.kind = kind;
        this.recordsPerSecond = recordsPerSecond;
    }

    Kind kind() {
        return kind;
    }

    /// Returns the rate of a load that does not run at full speed.
    int recordsPerSecond() {
        return recordsPerSecond;
    }

    /// Returns the load that stands in for this one during the warm-up. Slow loads make too few calls to warm a JVM.
    ComparedLoad forWarmUp() {
        return switch (kind) {
            case FULL_SPEED, READING -> this;
            case RECEIPT -> SMALL_REQUESTS;
            case COST -> CPU_5000;
        };
    }

    String row(String figure) {
        return title + ", " + figure;
    }

    /// Whether a contender takes part. The others would only repeat a figure, or add one that no goal uses.
    boolean isFor(String contender) {
        var isKafkaPort = contender.startsWith("kafka port");
        return switch (kind) {
            case FULL_SPEED -> true;
            case READING -> !isKafkaPort;
            case RECEIPT -> !isKafkaPort && !contender.startsWith(Contenders.KAFKA_TUNED);
            case COST -> !contender.startsWith(Contenders.KAFKA);
        };
    }
}
