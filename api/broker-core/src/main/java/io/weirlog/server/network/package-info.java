/// The transport under the ports: threads, buffers, and the limits on connections and on requests that are still
/// arriving. Begin with [ClientConnections] and [InboundRequestLimiter].
@NullMarked
package io.weirlog.server.network;

import org.jspecify.annotations.NullMarked;
