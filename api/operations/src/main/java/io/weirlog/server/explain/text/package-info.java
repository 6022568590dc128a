/// Turns findings into text with a cause, a remedy and commands. Begin with [FindingTexts].
@NullMarked
package io.weirlog.server.explain.text;

import org.jspecify.annotations.NullMarked;
