/// The `transaction` commands. Begin with `TransactionCommand`.
@NullMarked
package io.weirlog.cli.transaction;

import org.jspecify.annotations.NullMarked;
