/// Connections between nodes. [InternalListener] accepts them, [NodeConnections] opens them, and [NodeIdentity] checks
/// that a call reached the right node. [BrokerFanOut] asks all brokers at once. [Verdicts] holds which brokers
/// are fenced or demoted.
@NullMarked
package io.weirlog.server.peer;

import org.jspecify.annotations.NullMarked;
