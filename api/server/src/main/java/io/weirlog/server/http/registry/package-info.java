/// The schema registry's REST routes, as Confluent's clients call them. They only translate into calls of
/// `SchemaService`. Begin with [RegistryApi].
@NullMarked
package io.weirlog.server.http.registry;

import org.jspecify.annotations.NullMarked;
