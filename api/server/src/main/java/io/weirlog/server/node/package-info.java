/// Starts, wires and stops a node. Begin with [Node], then [NodeMetadata], [NodeBroker] and [BrokerServices]. No other
/// package of the server depends on this one.
@NullMarked
package io.weirlog.server.node;

import org.jspecify.annotations.NullMarked;
