/// Detects a rollback of the metadata, and recovers from it (ADR 40). [io.weirlog.server.recovery.BrokerRecovery] is
/// the broker's side. The other classes run on the active controller.
@NullMarked
package io.weirlog.server.recovery;

import org.jspecify.annotations.NullMarked;
