/// Runs the tests of all modules side by side, for `./check`. Maven would start a module's tests only after those of
/// the modules below it. Begin reading at [io.weirlog.pool.TestPool].
@NullMarked
package io.weirlog.pool;

import org.jspecify.annotations.NullMarked;
