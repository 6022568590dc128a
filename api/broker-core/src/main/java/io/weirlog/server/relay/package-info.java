/// Forwards a client's request to the broker that can answer it. Begin with [Relay].
@NullMarked
package io.weirlog.server.relay;

import org.jspecify.annotations.NullMarked;
