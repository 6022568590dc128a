/// The handlers for producer ids and transactions. Begin with `InitProducerIdHandler`, a producer's first request.
/// `TransactionHandler` calls the coordinator.
@NullMarked
package io.weirlog.kafka.transaction;

import org.jspecify.annotations.NullMarked;
