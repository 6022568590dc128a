/// The state of the schema registry. It stores texts and never parses them, so any broker can coordinate, and a new
/// parser cannot change a replay. Begin with [SchemaMachine].
@NullMarked
package io.weirlog.coordinator.schemas;

import org.jspecify.annotations.NullMarked;
