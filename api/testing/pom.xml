<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.weirlog</groupId>
    <artifactId>weirlog</artifactId>
    <version>0.7.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>weirlog-testing</artifactId>
  <name>Weirlog :: api :: testing</name>

  <properties>
    <!-- The broker needs Java 25. On an older one this module still loads, and says so. -->
    <maven.compiler.release>17</maven.compiler.release>
  </properties>

  <dependencies>
    <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-client</artifactId></dependency>
    <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-server</artifactId></dependency>
    <!-- Serves Kafka's clients as soon as it is on the class path. -->
    <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-kafka</artifactId><scope>runtime</scope></dependency>
    <!-- The user's own version counts, from 5.10 on. -->
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-kafka</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-health</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-sdk</artifactId><scope>test</scope></dependency>
    <!-- The compiler looks for them, since classes of Spring Boot have them. -->
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-annotations</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
