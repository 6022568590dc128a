/// A program of somebody else with its test, as `docs/guides/client.md#testing-a-program` shows them.
@NullMarked
package com.example;

import org.jspecify.annotations.NullMarked;
