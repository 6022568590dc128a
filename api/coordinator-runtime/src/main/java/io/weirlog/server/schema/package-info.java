/// The schema registry for every protocol: its coordinator, the route to it, the checks of new schemas, and the cache
/// by id. Begin with [SchemaRegistry] and [SchemaCache].
@NullMarked
package io.weirlog.server.schema;

import org.jspecify.annotations.NullMarked;
