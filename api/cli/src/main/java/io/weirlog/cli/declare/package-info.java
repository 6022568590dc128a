/// Reads the files of `weirlog apply`, and compares them with a cluster (ADR 188). Begin with `Declaration`. Each
/// `Section` is in the package of the commands whose options it shares.
@NullMarked
package io.weirlog.cli.declare;

import org.jspecify.annotations.NullMarked;
