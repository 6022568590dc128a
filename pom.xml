<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.weirlog</groupId>
  <artifactId>weirlog</artifactId>
  <version>0.7.0</version>
  <packaging>pom</packaging>
  <name>Weirlog</name>

  <modules>
    <module>proto</module>
    <module>log-engine</module>
    <module>metadata-raft</module>
    <module>replication</module>
    <module>api/coordinator-machines</module>
    <module>api/schema-formats</module>
    <module>api/client</module>
    <module>api/broker-core</module>
    <module>api/coordinator-runtime</module>
    <module>api/operations</module>
    <module>api/server</module>
    <module>api/kafka</module>
    <module>api/s3</module>
    <module>api/mirror</module>
    <module>api/cli</module>
    <module>api/simulation</module>
    <module>api/testing</module>
    <module>deploy/test-pool</module>
    <module>deploy/programs</module>
    <module>deploy</module>
    <module>bench</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <maven.compiler.release>25</maven.compiler.release>

    <!-- The runtime's libraries. -->
    <netty.version>4.2.22.Final</netty.version>
    <!-- The one that Netty asks for. -->
    <tcnative.version>2.0.86.Final</tcnative.version>
    <grpc.version>1.86.0</grpc.version>
    <!-- The code that 4.37 generates fails javac's check for cases that fall through. -->
    <protobuf.version>4.36.2</protobuf.version>
    <common-protos.version>2.64.1</common-protos.version>
    <ratis.version>3.3.1</ratis.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <picocli.version>4.7.7</picocli.version>
    <progressbar.version>0.10.2</progressbar.version>
    <gson.version>2.15.0</gson.version>
    <!-- gRPC alone would bring the flavour for Android. -->
    <guava.version>33.8.0-jre</guava.version>
    <!-- What the console's pages are made of. -->
    <!-- The later webjars up to 10.28.0 let JSON pass for elements (CVE-2026-22028). -->
    <preact.version>10.26.4</preact.version>
    <!-- The newest webjar. Its CVE-2024-21489 needs options from an attacker, and the console's are constants. -->
    <uplot.version>1.6.30</uplot.version>
    <commons-io.version>2.22.0</commons-io.version>
    <snakeyaml.version>2.7</snakeyaml.version>
    <!-- Later builds make critical foreign calls: a collection then stops all threads until a batch is compressed. -->
    <zstd-jni.version>1.5.7-17</zstd-jni.version>
    <lz4-java.version>1.17.1</lz4-java.version>
    <snappy-java.version>1.1.10.13</snappy-java.version>
    <jctools.version>4.0.7</jctools.version>
    <pcollections.version>6.0.0</pcollections.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <micrometer.version>1.18.1</micrometer.version>
    <!-- The one that Micrometer asks for. -->
    <prometheus.version>1.10.0</prometheus.version>
    <opentelemetry.version>1.69.1</opentelemetry.version>
    <re2j.version>1.9</re2j.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <jose4j.version>0.9.7</jose4j.version>
    <aws-sdk.version>2.61.10</aws-sdk.version>
    <jackson.version>2.23.1</jackson.version>
    <avro.version>1.12.2</avro.version>
    <wire.version>7.2.2</wire.version>
    <!-- Wire alone would bring an older one than its own library Okio asks for. -->
    <kotlin.version>2.1.21</kotlin.version>
    <json-schema-validator.version>2.0.8</json-schema-validator.version>
    <jspecify.version>1.0.1</jspecify.version>
    <errorprone-annotations.version>2.54.0</errorprone-annotations.version>

    <!-- Tests and oracles. -->
    <junit.version>6.1.3</junit.version>
    <archunit.version>1.5.1</archunit.version>
    <kafka.version>4.4.0</kafka.version>
    <older-kafka.version>3.9.2</older-kafka.version>
    <!-- For programs that bring it along. -->
    <log4j.version>2.26.1</log4j.version>
    <helm-java.version>0.0.21</helm-java.version>
    <kubernetes-model.version>8.0.0</kubernetes-model.version>
    <kerby.version>2.1.2</kerby.version>
    <japicmp.version>1.1.0</japicmp.version>
    <!-- The program of docs/guides/client.md#spring-boot. -->
    <spring-boot.version>4.2.1</spring-boot.version>

    <!-- The build. -->
    <protobuf-maven-plugin.version>0.6.1</protobuf-maven-plugin.version>
    <os-maven-plugin.version>1.7.1</os-maven-plugin.version>
    <!-- Version 2.54 widens MixedMutabilityReturnType and MustBeClosedChecker, which 30 files then fail. -->
    <errorprone.version>2.50.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <spotless.version>3.12.0</spotless.version>
    <palantir-java-format.version>2.103.0</palantir-java-format.version>
    <surefire.version>3.7.0</surefire.version>
    <compiler-plugin.version>3.16.0</compiler-plugin.version>
    <enforcer-plugin.version>3.8.0</enforcer-plugin.version>
    <clean-plugin.version>3.5.0</clean-plugin.version>
    <dependency-plugin.version>3.11.0</dependency-plugin.version>
    <jar-plugin.version>3.5.1</jar-plugin.version>
    <resources-plugin.version>3.5.0</resources-plugin.version>

    <!-- These settings serve `mvn test` and IDEs. ./check starts the tests without Maven. -->
    <excludedGroups>long,slow</excludedGroups>
    <forkCount>2</forkCount>
    <weirlog.test.phase>test</weirlog.test.phase>
    <weirlog.test-jar.phase>package</weirlog.test-jar.phase>
    <!-- More options for the virtual machine of one module's tests. -->
    <!-- Tests that wait more than they compute end before the second compiler pays off: it would take half their time. -->
    <weirlog.test.jvm>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC</weirlog.test.jvm>
    <!-- For tests that compute: with less inlining the second compiler takes half the time. -->
    <weirlog.test.inlining>-XX:MaxInlineLevel=4 -XX:FreqInlineSize=80 -XX:InlineSmallCode=1000</weirlog.test.inlining>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-proto</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-log-engine</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-metadata-raft</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-replication</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-coordinator-machines</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-schema-formats</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-broker-core</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-coordinator-runtime</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-operations</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-kafka</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-s3</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-mirror</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.weirlog</groupId><artifactId>weirlog-cli</artifactId><version>${project.version}</version></dependency>

      <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <!-- Each of these would bring the libraries of all other systems. -->
      <dependency>
        <groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><version>${tcnative.version}</version><classifier>linux-x86_64</classifier>
        <exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><version>${tcnative.version}</version><classifier>linux-aarch_64</classifier>
        <exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-bom</artifactId><version>${protobuf.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.google.api.grpc</groupId><artifactId>proto-google-common-protos</artifactId><version>${common-protos.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>jul-to-slf4j</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>me.tongfei</groupId><artifactId>progressbar</artifactId><version>${progressbar.version}</version></dependency>
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>${gson.version}</version></dependency>
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>${guava.version}</version></dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>preact</artifactId><version>${preact.version}</version></dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>${uplot.version}</version></dependency>
      <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId><version>${commons-io.version}</version></dependency>
      <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><version>${snakeyaml.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd-jni.version}</version></dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>${lz4-java.version}</version></dependency>
      <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>${snappy-java.version}</version></dependency>
      <dependency><groupId>org.jctools</groupId><artifactId>jctools-core</artifactId><version>${jctools.version}</version></dependency>
      <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId><version>${pcollections.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-bom</artifactId><version>${opentelemetry.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><version>${micrometer.version}</version></dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId><version>${micrometer.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-model</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bc-jdk18on-bom</artifactId><version>${bouncycastle.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.bitbucket.b_c</groupId><artifactId>jose4j</artifactId><version>${jose4j.version}</version></dependency>
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.jetbrains.kotlin</groupId><artifactId>kotlin-stdlib</artifactId><version>${kotlin.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><version>${errorprone-annotations.version}</version></dependency>

      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-kafka</artifactId><version>${spring-boot.version}</version></dependency>
      <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-health</artifactId><version>${spring-boot.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>com.marcnuri.helm-java</groupId><artifactId>helm-java</artifactId><version>${helm-java.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-core</artifactId><version>${kubernetes-model.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-apps</artifactId><version>${kubernetes-model.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-batch</artifactId><version>${kubernetes-model.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-networking</artifactId><version>${kubernetes-model.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-policy</artifactId><version>${kubernetes-model.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-rbac</artifactId><version>${kubernetes-model.version}</version></dependency>
      <dependency><groupId>com.github.siom79.japicmp</groupId><artifactId>japicmp</artifactId><version>${japicmp.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-tools</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-streams</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>connect-runtime</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>connect-file</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-bom</artifactId><version>${log4j.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-slf4j2-impl</artifactId><version>${log4j.version}</version></dependency>
      <dependency><groupId>org.apache.kerby</groupId><artifactId>kerb-simplekdc</artifactId><version>${kerby.version}</version>
        <!-- Its remote shell and its tokens. -->
        <exclusions>
          <exclusion><groupId>org.jline</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>org.jboss.xnio</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>org.apache.kerby</groupId><artifactId>token-provider</artifactId></exclusion>
        </exclusions>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <extensions>
      <extension>
        <groupId>kr.motd.maven</groupId>
        <artifactId>os-maven-plugin</artifactId>
        <version>${os-maven-plugin.version}</version>
      </extension>
    </extensions>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>${compiler-plugin.version}</version>
          <configuration>
            <parameters>true</parameters>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${surefire.version}</version>
          <configuration>
            <argLine>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow ${weirlog.test.jvm}</argLine>
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
          </configuration>
          <executions>
            <execution><id>default-test</id><phase>${weirlog.test.phase}</phase></execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.xolstice.maven.plugins</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>${protobuf-maven-plugin.version}</version>
          <configuration>
            <protocArtifact>com.google.protobuf:protoc:${protobuf.version}:exe:${os.detected.classifier}</protocArtifact>
            <pluginId>grpc-java</pluginId>
            <pluginArtifact>io.grpc:protoc-gen-grpc-java:${grpc.version}:exe:${os.detected.classifier}</pluginArtifact>
            <pluginParameter>@generated=omit</pluginParameter>
            <!-- Unchanged contracts are not generated anew, which would compile every module again. -->
            <checkStaleness>true</checkStaleness>
          </configuration>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>${spotless.version}</version>
          <configuration>
            <java>
              <includes><include>src/**/*.java</include></includes>
              <palantirJavaFormat><version>${palantir-java-format.version}</version></palantirJavaFormat>
              <removeUnusedImports/>
              <trimTrailingWhitespace/>
              <endWithNewline/>
            </java>
          </configuration>
        </plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>${dependency-plugin.version}</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>${jar-plugin.version}</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>${resources-plugin.version}</version></plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>${enforcer-plugin.version}</version>
        <executions>
          <execution>
            <id>versions</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <!-- An old Java gets this far because .mvn/jvm.config lets it ignore the options that it lacks. -->
                <requireJavaVersion>
                  <version>[25,)</version>
                  <message>Weirlog builds with Java 25 or newer, but Maven runs on ${java.version}. Set JAVA_HOME to such a JDK, or run ./mvnw instead of mvn: it looks for one on this machine.</message>
                </requireJavaVersion>
                <requireMavenVersion><version>[3.10.0,)</version></requireMavenVersion>
                <!-- Maven takes the nearest version of a library, even if another library was built against a newer one. -->
                <requireUpperBoundDeps/>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- A test that -Dtest names runs whatever its tags are, and the other modules need not have it. -->
      <id>named-tests</id>
      <activation><property><name>test</name></property></activation>
      <properties>
        <excludedGroups/>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
      </properties>
    </profile>
    <profile>
      <!-- ./check lint. It has a folder of its own, so that classes of a plain build do not count as checked. -->
      <id>lint</id>
      <properties>
        <weirlog.lint.folder>lint</weirlog.lint.folder>
        <!-- The paths that Error Prone and NullAway read. They take five times as long as javac. -->
        <weirlog.lint.files>.*</weirlog.lint.files>
      </properties>
      <build>
        <directory>${project.basedir}/target/${weirlog.lint.folder}</directory>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <showWarnings>true</showWarnings>
                <compilerArgs>
                  <arg>-Werror</arg>
                  <arg>-Xlint:all,-processing,-serial,-options,-classfile,-this-escape,-path</arg>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                  <arg>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/target/lint/.*|(?!${weirlog.lint.files}).* -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true -Xep:MissingSummary:OFF -Xep:InvalidBlockTag:OFF</arg>
                </compilerArgs>
                <annotationProcessorPaths>
                  <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
                  <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
                </annotationProcessorPaths>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution><id>format</id><phase>process-sources</phase><goals><goal>check</goal></goals></execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>refuse-undeclared-dependencies</id>
                <phase>test-compile</phase>
                <goals><goal>analyze-only</goal></goals>
                <configuration>
                  <failOnWarning>true</failOnWarning>
                  <!-- The analysis reads classes, so it misses libraries that are loaded by name or only shipped. -->
                  <ignoredUnusedDeclaredDependencies>*</ignoredUnusedDeclaredDependencies>
                  <ignoreAllNonTestScoped>true</ignoreAllNonTestScoped>
                  <!-- Each of these is one library in many jars, whose version this file chooses. -->
                  <ignoredUsedUndeclaredDependencies>
                    <group>ch.qos.logback</group>
                    <group>com.google.protobuf</group>
                    <group>io.grpc</group>
                    <group>io.netty</group>
                    <group>io.opentelemetry</group>
                    <group>org.apache.kerby</group>
                    <group>io.weirlog</group>
                    <group>org.apache.kafka</group>
                    <group>org.apache.ratis</group>
                    <group>org.junit.*</group>
                    <group>org.springframework*</group>
                    <group>software.amazon.awssdk</group>
                  </ignoredUsedUndeclaredDependencies>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The scripts of .ci start test classes and the simulator without Maven. -->
      <id>class-paths</id>
      <dependencies>
        <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-console</artifactId><scope>test</scope></dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>write-the-class-path</id>
                <phase>process-test-classes</phase>
                <goals><goal>build-classpath</goal></goals>
                <configuration><outputFile>${project.build.directory}/class-path</outputFile></configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Maven would still fetch the libraries of tests for a step that skips itself. -->
      <id>without-tests</id>
      <activation><property><name>maven.test.skip</name></property></activation>
      <properties><weirlog.test-jar.phase>none</weirlog.test-jar.phase></properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-resources-plugin</artifactId>
            <executions>
              <execution><id>default-testResources</id><phase>none</phase></execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution><id>default-testCompile</id><phase>none</phase></execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution><id>default-test</id><phase>none</phase></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
