/// The HTTP port: `/metrics`, `/healthz` and `/readyz`, the JSON API and the console. Begin with [HttpPort]. [JsonApi]
/// translates requests into calls of this node's gRPC services.
///
/// Those calls stay within the process, so HTTP requests have the same limits, errors and rights as gRPC calls. A
/// request passes three checks as soon as its headers have arrived, before its body takes any memory: [HttpsGate],
/// [HttpLogins] and [RequestPermits].
///
/// The console consists of the plain files in the resource folder `console`. They are JavaScript modules that need no
/// build step, and use Preact and uPlot from webjars. The broker that serves the console asks the other brokers for the
/// facts that only they know, such as their disks, clients and traffic (`BrokerObservations`).
@NullMarked
package io.weirlog.server.http;

import org.jspecify.annotations.NullMarked;
