/// Connects the pure rebalancing of `metadata.balance` to brokers and to the metadata. Begin with [Rebalancer].
@NullMarked
package io.weirlog.server.balance;

import org.jspecify.annotations.NullMarked;
