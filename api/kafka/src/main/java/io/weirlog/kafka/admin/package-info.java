/// The handlers for metadata, topics, configs, replicas, users, rules and quotas. They read this broker's metadata, and
/// make changes through the gRPC services (`AdminCalls`). Begin with `MetadataHandler` or `CreateTopicsHandler`.
@NullMarked
package io.weirlog.kafka.admin;

import org.jspecify.annotations.NullMarked;
