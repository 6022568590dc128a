/// The entry to all formats.
@NullMarked
package io.weirlog.schemas.parser;

import org.jspecify.annotations.NullMarked;
