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
  <artifactId>weirlog-deploy</artifactId>
  <name>Weirlog :: deploy</name>

  <properties>
    <!-- The tests start processes from the jars that the phase package lays out, and some measure time. -->
    <weirlog.test.phase>integration-test</weirlog.test.phase>
    <forkCount>1</forkCount>
  </properties>

  <dependencies>
    <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-cli</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-client</artifactId></dependency>
    <!-- Tests use these. They are shipped anyway: the scope test would take them out. -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></dependency>
    <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId></dependency>
    <!-- Kafka's client needs these for OAuth logins of weirlog migrate, and does not declare them. -->
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- deploy/target/weirlog is what ./weirlog runs. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <version>${clean-plugin.version}</version>
        <executions>
          <execution>
            <id>remove-the-jars-of-the-build-before</id>
            <phase>prepare-package</phase>
            <goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset><directory>${project.build.directory}/weirlog</directory></fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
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
              <outputDirectory>${project.build.directory}/weirlog/lib</outputDirectory>
            </configuration>
          </execution>
          <!-- Whose they are: for deploy/bundle/sbom. -->
          <execution>
            <id>list-the-jars</id>
            <phase>package</phase>
            <goals><goal>list</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputFile>${project.build.directory}/weirlog/libraries</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Laying out the jars resolves every dependency, so a build without tests must not have these. -->
      <id>tests</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <!-- What is deployed is checked by what reads it: the node, Helm, the API of Kubernetes. -->
        <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-sdk-testing</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.marcnuri.helm-java</groupId><artifactId>helm-java</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-apps</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-batch</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-networking</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-policy</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-rbac</artifactId><scope>test</scope></dependency>
        <!-- Compares the Java client with the released one. It needs JAXB for reports only. -->
        <dependency>
          <groupId>com.github.siom79.japicmp</groupId>
          <artifactId>japicmp</artifactId>
          <scope>test</scope>
          <exclusions>
            <exclusion><groupId>jakarta.xml.bind</groupId><artifactId>jakarta.xml.bind-api</artifactId></exclusion>
            <exclusion><groupId>org.glassfish.jaxb</groupId><artifactId>jaxb-runtime</artifactId></exclusion>
          </exclusions>
        </dependency>
        <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-log-engine</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-cli</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <!-- Only for the order of the build: tests start the programs that this module lays out. -->
        <dependency>
          <groupId>io.weirlog</groupId>
          <artifactId>weirlog-programs</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
          <scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
