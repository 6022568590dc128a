/// Records as JSON: the one reader and the one writer for the commands, HTTP and the console. Begin with
/// [JsonRecordReader] and [JsonRecordWriter].
@NullMarked
package io.weirlog.server.text;

import org.jspecify.annotations.NullMarked;
