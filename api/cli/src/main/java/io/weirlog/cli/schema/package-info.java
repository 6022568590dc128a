/// The commands below `weirlog schema`. Begin with `SchemaCommand`.
@NullMarked
package io.weirlog.cli.schema;

import org.jspecify.annotations.NullMarked;
