/// The conditions that a diagnosis can find, as records without text. Begin with [Finding].
@NullMarked
package io.weirlog.server.explain.finding;

import org.jspecify.annotations.NullMarked;
