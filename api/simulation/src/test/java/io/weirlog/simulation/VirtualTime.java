package io.weirlog.simulation;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/// Runs each test of a class in virtual time, where it may start a [VirtualCluster].
///
/// A test runs in a new instance of a rewritten copy of its class, between the `@BeforeEach` and `@AfterEach` methods,
/// which take no parameters. JUnit fills no fields of that copy, and its `@BeforeAll` does not reach it. Arguments of
/// a parameterized test are enums or types of the JDK.
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
// Only a wait that the simulator does not replace takes so long. The failure shows where it is.
@Timeout(90)
@ExtendWith(VirtualTests.class)
public @interface VirtualTime {}
