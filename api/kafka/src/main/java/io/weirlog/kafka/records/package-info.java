/// The handlers that append and read records, and look up offsets. Begin with `ProduceHandler` or `FetchHandler`.
@NullMarked
package io.weirlog.kafka.records;

import org.jspecify.annotations.NullMarked;
