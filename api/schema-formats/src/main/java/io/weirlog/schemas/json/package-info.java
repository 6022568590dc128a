/// JSON Schema.
@NullMarked
package io.weirlog.schemas.json;

import org.jspecify.annotations.NullMarked;
