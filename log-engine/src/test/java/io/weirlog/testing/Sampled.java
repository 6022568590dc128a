package io.weirlog.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/// A long test, or a class of them, that a plain run leaves out. One sample out of so many has it.
///
/// `-Dweirlog.sample=4` runs a sample, and `-Dweirlog.sample=all` runs all. With
/// `-Dweirlog.sample.until=T`, in seconds since 1970, no test of a sample starts after that time.
@Target({ElementType.TYPE, ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(SampleCondition.class)
public @interface Sampled {
    int value();
}
