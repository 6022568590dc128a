/// The handlers for consumer groups, both classic and those of KIP-848, and for their offsets. They only translate:
/// the coordinator decides. Begin with `GroupHandler` and `GroupCalls`.
@NullMarked
package io.weirlog.kafka.group;

import org.jspecify.annotations.NullMarked;
