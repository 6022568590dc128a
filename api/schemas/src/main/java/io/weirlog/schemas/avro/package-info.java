/// Avro, on Apache Avro's library.
@NullMarked
package io.weirlog.schemas.avro;

import org.jspecify.annotations.NullMarked;
