/// Drills: tests that run the manual's recovery procedures, with the commands that its pages give.
@NullMarked
package io.weirlog.cli.drill;

import org.jspecify.annotations.NullMarked;
