/// Measures how soon a new topic with many partitions accepts writes, compared with Kafka: see `bench/topics --help`.
@NullMarked
package io.weirlog.bench.topics;

import org.jspecify.annotations.NullMarked;
