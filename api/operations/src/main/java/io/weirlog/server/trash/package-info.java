/// Joins the metadata's trash table with the records that the brokers hold, and decides what a restore copies. Begin
/// with [TrashedTopic]; the package `restore` carries the decisions out.
@NullMarked
package io.weirlog.server.trash;

import org.jspecify.annotations.NullMarked;
