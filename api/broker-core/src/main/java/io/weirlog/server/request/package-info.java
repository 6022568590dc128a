/// The sender of a request and its share of the node, for every protocol. Begin with [ClientIdentity]. [RequestMemory]
/// and [Throttle] limit what a client may use.
@NullMarked
package io.weirlog.server.request;

import org.jspecify.annotations.NullMarked;
