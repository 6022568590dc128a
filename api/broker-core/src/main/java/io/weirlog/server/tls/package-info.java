/// TLS on a node's ports and on its connections to other nodes. Begin with [NodeTls].
@NullMarked
package io.weirlog.server.tls;

import org.jspecify.annotations.NullMarked;
