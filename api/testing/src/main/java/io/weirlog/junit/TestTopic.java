package io.weirlog.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a `String` parameter that gets the name of a new topic with one partition. Each such parameter of a test
/// method has its own; the method's `@BeforeEach` and `@AfterEach` methods get the same ones, in the same order.
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.PARAMETER)
public @interface TestTopic {}
