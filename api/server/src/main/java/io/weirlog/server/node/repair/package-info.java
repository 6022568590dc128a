/// Repairs of a stopped node's files, for the commands below `weirlog disk`. An image has neither `mv` nor `rm`.
@NullMarked
package io.weirlog.server.node.repair;

import org.jspecify.annotations.NullMarked;
