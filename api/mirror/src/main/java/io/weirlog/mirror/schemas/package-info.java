/// Copies the schema registry. Begin with [SchemaMirror].
@NullMarked
package io.weirlog.mirror.schemas;

import org.jspecify.annotations.NullMarked;
