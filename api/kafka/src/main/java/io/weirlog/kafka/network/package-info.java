/// Connections: frames, the order of requests, quotas, and the encoding of responses. The handlers of ApiVersions and
/// of the SASL APIs are here too. Begin with `KafkaConnection`, then `Exchange`, which serves one request.
@NullMarked
package io.weirlog.kafka.network;

import org.jspecify.annotations.NullMarked;
