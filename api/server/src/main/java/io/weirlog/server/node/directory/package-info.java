/// The directories of a node, with their locks and identity files. Begin with [NodeDirectory], then
/// [BrokerDirectories].
@NullMarked
package io.weirlog.server.node.directory;

import org.jspecify.annotations.NullMarked;
