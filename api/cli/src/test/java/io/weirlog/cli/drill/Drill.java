package io.weirlog.cli.drill;

import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Declares that a test follows a section of the manual. [EachProcedureTest] compares the declarations with the pages,
/// and [Operator] compares them with the commands that the test has run.
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Repeatable(Drill.Several.class)
public @interface Drill {
    /// The section as in a link, such as `runbooks/damaged-log.md#no-good-copy`.
    String of();

    /// The first words of each command, after `weirlog`.
    String[] runs() default {};

    /// Whether the test runs all `sh` blocks of the section in their order, and compares their output with the page.
    boolean withOutput() default false;

    @Target(ElementType.METHOD)
    @Retention(RetentionPolicy.RUNTIME)
    @interface Several {
        Drill[] value();
    }
}
