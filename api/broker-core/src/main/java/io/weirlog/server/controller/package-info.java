/// The traffic between nodes and the active controller: proposals ([ProposalRouter]), heartbeats
/// ([BrokerLifecycleManager]) and the metadata feed ([RemoteFeed]). Begin with [ControllerApi], which serves all three.
/// The decisions are made in `io.weirlog.metadata`.
@NullMarked
package io.weirlog.server.controller;

import org.jspecify.annotations.NullMarked;
