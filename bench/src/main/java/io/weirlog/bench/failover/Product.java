package io.weirlog.bench.failover;

import java.util.List;

/// The brokers that are measured.
enum Product {
    WEIRLOG,
    KAFKA;

    List<Library> libraries() {
        return this == WEIRLOG ? List.of(Library.values()) : List.of(Library.KAFKA, Library.KAFKA_2_S);
    }
}
