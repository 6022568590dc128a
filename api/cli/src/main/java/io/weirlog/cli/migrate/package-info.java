/// The command `migrate`, which moves topics and group offsets from a Kafka cluster. Begin with `MigrateCommand`, then
/// `Migration`.
@NullMarked
package io.weirlog.cli.migrate;

import org.jspecify.annotations.NullMarked;
