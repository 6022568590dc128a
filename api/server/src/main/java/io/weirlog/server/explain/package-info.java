/// Finds out why something does not work as it should. Everybody who tells of causes asks here: health checks,
/// elections, and whoever asks to have something explained.
///
/// The causes are pure functions from a [io.weirlog.server.explain.Snapshot], or from what a coordinator has answered,
/// to [io.weirlog.server.explain.Finding]s. [io.weirlog.server.explain.Words] puts these into words.
@NullMarked
package io.weirlog.server.explain;

import org.jspecify.annotations.NullMarked;
