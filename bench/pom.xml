<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.weirlog</groupId>
    <artifactId>weirlog</artifactId>
    <version>0.7.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>weirlog-bench</artifactId>
  <name>Weirlog :: bench</name>

  <properties>
    <!-- The tests start processes from the jars that the phase package lays out, and some measure time. -->
    <weirlog.test.phase>integration-test</weirlog.test.phase>
    <forkCount>1</forkCount>
  </properties>

  <dependencies>
    <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-client</artifactId></dependency>
    <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-metadata-raft</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>runtime</scope></dependency>

    <!-- The peer. Nothing that is shipped depends on this module. -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId></dependency>
    <!-- LocalTieredStorage, the only store that comes with Kafka. -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-storage</artifactId><version>${kafka.version}</version><classifier>test-fixtures</classifier><scope>runtime</scope></dependency>

    <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-log-engine</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-log-engine</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <!-- Only for the order of the build: tests start the nodes that this module lays out. -->
    <dependency>
      <groupId>io.weirlog</groupId>
      <artifactId>weirlog-deploy</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.apache.kerby</groupId><artifactId>kerb-simplekdc</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>lay-out-the-jars</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
