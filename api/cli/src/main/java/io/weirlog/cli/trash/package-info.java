/// The commands of `weirlog trash`. Begin with [TrashCommand].
@NullMarked
package io.weirlog.cli.trash;

import org.jspecify.annotations.NullMarked;
