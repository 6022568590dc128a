<?xml version="1.0" encoding="UTF-8"?>
<!-- Names the libraries of Host.java, which runs as a source file beside the client's jars. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>host</artifactId>
  <version>1</version>
  <dependencies>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-webmvc</artifactId><version>4.2.0</version></dependency>
  </dependencies>
</project>
