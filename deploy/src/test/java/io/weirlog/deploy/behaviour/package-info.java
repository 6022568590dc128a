/// Programs that rely on defaults, for `BehaviourTest`. Begin with [io.weirlog.deploy.behaviour.JavaPrograms].
///
/// They also run with only the jars of a release, so they use no test library, and nothing that their release lacks.
/// A program that has been recorded must never change.
@NullMarked
package io.weirlog.deploy.behaviour;

import org.jspecify.annotations.NullMarked;
