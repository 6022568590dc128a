/// The interface between a node and the protocols that it serves. A protocol implements [ClientPort], and reaches the
/// broker through [ServedBroker].
@NullMarked
package io.weirlog.server.listener;

import org.jspecify.annotations.NullMarked;
