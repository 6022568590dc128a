/// The HTTP port: `/metrics`, `/healthz` and `/readyz`, the JSON API and the console. Begin with [HttpPort]. [JsonApi]
/// translates requests into calls of this node's gRPC services.
@NullMarked
package io.weirlog.server.http;

import org.jspecify.annotations.NullMarked;
