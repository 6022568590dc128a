/// The commands `cluster`, `broker`, `controller` and `explain`. Begin with `ClusterCommand` or `BrokerCommand`. The
/// findings of `explain` and `cluster health` are worded by the server and only printed here.
@NullMarked
package io.weirlog.cli.cluster;

import org.jspecify.annotations.NullMarked;
