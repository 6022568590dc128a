/// The metadata state machine. Begin with [MetadataMachine], which passes each command to one of the `*Rules` classes.
/// [PartitionChange] elects leaders, and [TopicConfigs] lists the configs of topics.
///
/// Nothing here uses a clock, a file, a random number or a thread. So every voter computes the same [MetadataState]
/// from the same log, and a test can replay it.
@NullMarked
package io.weirlog.metadata.core;

import org.jspecify.annotations.NullMarked;
