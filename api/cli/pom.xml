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
  <artifactId>weirlog-cli</artifactId>
  <name>Weirlog :: api :: cli</name>

  <dependencies>
    <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-client</artifactId></dependency>
    <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-server</artifactId></dependency>
    <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-kafka</artifactId></dependency>
    <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-s3</artifactId></dependency>
    <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-mirror</artifactId></dependency>
    <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-schema-formats</artifactId></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>me.tongfei</groupId><artifactId>progressbar</artifactId></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></dependency>
    <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-csv</artifactId></dependency>
    <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>jul-to-slf4j</artifactId></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-log-engine</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-server</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>

  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <!-- Where those look who write clients in other languages. -->
      <resource>
        <directory>${project.basedir}/../conformance/scenarios</directory>
        <targetPath>io/weirlog/cli/conformance</targetPath>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <!-- The drills, whose frame `deploy` uses for installed nodes. -->
          <execution>
            <id>test-jar</id>
            <phase>${weirlog.test-jar.phase}</phase>
            <goals><goal>test-jar</goal></goals>
            <configuration><includes><include>io/weirlog/cli/drill/**</include><include>io/weirlog/cli/Console.class</include></includes></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

