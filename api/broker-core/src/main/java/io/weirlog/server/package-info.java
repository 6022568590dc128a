/// The few types that all parts of a node share, such as the catalogue of errors ([ServerProblems]).
///
/// `docs/architecture.md` has a map of the packages below. To follow a node's start, begin with `node.Node`.
@NullMarked
package io.weirlog.server;

import org.jspecify.annotations.NullMarked;
