/// A program with Spring Boot, as `docs/guides/client.md#spring-boot` shows it.
@NullMarked
package com.example.shop;

import org.jspecify.annotations.NullMarked;
