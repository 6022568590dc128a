/// Avro, on the types and rules of Apache Avro's library. Begin with [AvroSchema].
///
/// The library's parser, readers and comparison of records accept no bound on their work: a few lines of schema or a
/// few bytes of record keep them busy for ever. This package therefore does the walking itself, and its tests compare
/// the results with the library's.
@NullMarked
package io.weirlog.schemas.avro;

import org.jspecify.annotations.NullMarked;
