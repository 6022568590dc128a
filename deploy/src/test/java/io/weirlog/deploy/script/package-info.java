/// Tests of the scripts that build and test Weirlog. Each runs them in a [io.weirlog.deploy.script.Checkout] with
/// stand-ins for Maven and Java.
@NullMarked
package io.weirlog.deploy.script;

import org.jspecify.annotations.NullMarked;
