/// Text that users supply, in files or requests: its encodings ([TextFiles]), and its faults ([MalformedInput]).
@NullMarked
package io.weirlog.server.input;

import org.jspecify.annotations.NullMarked;
