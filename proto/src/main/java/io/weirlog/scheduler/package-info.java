/// Runs a node's periodic tasks ([Scheduler]) and limits rates ([TokenBucket]). The package is internal and no API for
/// programs. It is in this module because the metadata quorum and replication share no other.
@NullMarked
package io.weirlog.scheduler;

import org.jspecify.annotations.NullMarked;
