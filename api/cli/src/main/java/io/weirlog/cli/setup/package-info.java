/// Writes a cluster's bundles (`cluster init`), and turns a bundle into a node's files (`cluster unpack`). Begin with
/// `ClusterPlan`, which decides each node's configuration.
@NullMarked
package io.weirlog.cli.setup;

import org.jspecify.annotations.NullMarked;
