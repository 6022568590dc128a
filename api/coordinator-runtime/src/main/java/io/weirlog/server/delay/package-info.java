/// The storage of delayed records: the topic `__delayed`, its format and its counts. Begin with [DelayedTopic].
@NullMarked
package io.weirlog.server.delay;

import org.jspecify.annotations.NullMarked;
