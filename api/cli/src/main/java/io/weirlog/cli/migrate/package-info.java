/// The command `migrate`, which moves topics and group offsets from a Kafka cluster, and schemas from its registry.
/// Begin with `MigrateCommand`, then `Migration` or `SchemaMigration`.
@NullMarked
package io.weirlog.cli.migrate;

import org.jspecify.annotations.NullMarked;
