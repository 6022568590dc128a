/// Finds the causes of problems, for health checks, elections and `weirlog explain`. Begin with [Explanations].
///
/// The `Causes` classes are pure functions from a [Snapshot], or from a coordinator's answer, to [Finding]s.
/// [FindingTexts] turns a finding into text.
@NullMarked
package io.weirlog.server.explain;

import org.jspecify.annotations.NullMarked;
