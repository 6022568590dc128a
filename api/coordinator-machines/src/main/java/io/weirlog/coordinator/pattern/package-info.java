/// Validates and matches the regular expressions that clients send.
/// Begin with [io.weirlog.coordinator.pattern.TopicPattern].
@NullMarked
package io.weirlog.coordinator.pattern;

import org.jspecify.annotations.NullMarked;
