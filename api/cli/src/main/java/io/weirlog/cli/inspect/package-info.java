/// The commands `log` and `metadata`, which read and repair the files of a node. Begin with `LogCommand` or
/// `MetadataCommand`. The `inspect` packages of the log and of the metadata do the work.
@NullMarked
package io.weirlog.cli.inspect;

import org.jspecify.annotations.NullMarked;
