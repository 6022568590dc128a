/// The trash of a broker's data directories: records and logs that were deleted, and can still be restored. Begin with
/// [Trash]. [TrashUpkeep] expires, evicts and erases its items, and [Holdings] lists and reads them.
@NullMarked
package io.weirlog.replication.trash;

import org.jspecify.annotations.NullMarked;
