/// Finds the causes of problems, for health checks, elections and `weirlog explain`. Begin with [Explanations].
///
/// The `Causes` classes are pure functions from a [Snapshot], or from a coordinator's answer, to the records of
/// `explain.finding`. The package `explain.text` turns those into text.
@NullMarked
package io.weirlog.server.explain;

import org.jspecify.annotations.NullMarked;
