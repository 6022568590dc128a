/// The services that read or change the metadata, and explain the cluster's state. Each begins at its `Api` class, such
/// as [AdminApi] for topics.
@NullMarked
package io.weirlog.server.grpc.admin;

import org.jspecify.annotations.NullMarked;
