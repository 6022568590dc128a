/// `TransactionService`. Begin with [TransactionApi]; [TransactionServices] wires it.
@NullMarked
package io.weirlog.server.grpc.transaction;

import org.jspecify.annotations.NullMarked;
