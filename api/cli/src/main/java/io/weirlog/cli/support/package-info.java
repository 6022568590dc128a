/// Code that several commands share: base classes, common options, output and error handling. Begin with
/// `ClientCommand`, which most commands extend. This package depends on no other package of the command line.
@NullMarked
package io.weirlog.cli.support;

import org.jspecify.annotations.NullMarked;
