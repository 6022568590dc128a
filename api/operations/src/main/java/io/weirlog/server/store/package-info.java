/// A broker's access to the store of the archive. Begin with [MeteredStore], which every request passes.
@NullMarked
package io.weirlog.server.store;

import org.jspecify.annotations.NullMarked;
