/// Describes and validates the settings that change at run time. Begin with [SettingChecks]. `config.LiveConfig`
/// applies them.
@NullMarked
package io.weirlog.server.settings;

import org.jspecify.annotations.NullMarked;
