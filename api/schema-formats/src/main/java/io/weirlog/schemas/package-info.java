/// Parses and compares schemas, and translates records between their format and JSON. Nothing here opens a file or a
/// URL, or knows a broker.
///
/// Begin with [ParsedSchema], which `parser.SchemaParser` returns. Each format has its own package.
@NullMarked
package io.weirlog.schemas;

import org.jspecify.annotations.NullMarked;
