/// The conformance kit and its commands. It runs scenarios, which are data, against clients in any language, each
/// behind a driver that speaks JSON lines (api/conformance/README.md). Begin with `ScenarioRunner`, then `ScenarioRun`.
@NullMarked
package io.weirlog.cli.conformance;

import org.jspecify.annotations.NullMarked;
