/// A program of somebody else with its test, as `docs/guides/testing-programs.md` shows them.
@NullMarked
package com.example;

import org.jspecify.annotations.NullMarked;
