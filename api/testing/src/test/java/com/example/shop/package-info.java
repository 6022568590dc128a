/// A program with Spring Boot, as `docs/guides/spring.md` shows it.
@NullMarked
package com.example.shop;

import org.jspecify.annotations.NullMarked;
