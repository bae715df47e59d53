<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.1.3</version>
    <relativePath/>
  </parent>
  <groupId>io.leveret</groupId>
  <artifactId>leveret</artifactId>
  <version>1.4.0</version>
  <packaging>pom</packaging>
  <name>Leveret</name>
  <description>An AMQP 0-9-1 broker cluster with mirrored queues.</description>
  <!-- Otherwise the packages and the SBOM would name Spring Boot's addresses as ours. -->
  <url/>
  <scm><url/></scm>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <modules>
    <module>test-support</module>
    <module>shared-model</module>
    <module>build-tools</module>
    <module>node-service</module>
    <module>admin-ui</module>
    <module>leveretctl</module>
    <module>deploy/legal</module>
    <module>leveret-junit</module>
    <module>deploy/archive</module>
    <module>deploy/debian</module>
    <module>deploy/rpm</module>
    <module>system-tests</module>
  </modules>

  <properties>
    <java.version>17</java.version>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- The time of all entries in the jars, so that the same sources and JDK give the same bytes. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <!-- Tomcat, Jackson and Netty parse untrusted input, so they get newer patch releases than Spring Boot's. -->
    <tomcat.version>11.0.30</tomcat.version>
    <jackson-bom.version>3.1.9</jackson-bom.version>
    <netty.version>4.2.22.Final</netty.version>
    <!-- Boot manages 5.5; 5.7 is the line whose open-source behaviour was tried for this project. -->
    <hazelcast.version>5.7.0</hazelcast.version>
    <!-- RatisInternals reaches private parts of this version. -->
    <ratis.version>3.3.0</ratis.version>
    <picocli.version>4.7.7</picocli.version>
    <!-- Persistent maps: a change to a definition copies a path, not the map. -->
    <pcollections.version>4.0.2</pcollections.version>
    <!-- Lock-free queues between event loops; the same code Netty shades. -->
    <jctools.version>4.0.7</jctools.version>
    <!-- Matches the regular expressions of users in linear time, so that none can hold a thread. -->
    <re2j.version>1.9</re2j.version>
    <!-- Decrypts private keys: Java 17 reads neither OpenSSL's traditional form nor PKCS #8 with Triple DES. -->
    <bouncycastle.version>1.87</bouncycastle.version>
    <!-- The LDAP client. Of its licences, Leveret takes Apache 2.0. -->
    <unboundid-ldapsdk.version>7.0.7</unboundid-ldapsdk.version>
    <!-- Parses and verifies OAuth 2 tokens. -->
    <nimbus-jose-jwt.version>10.11.1</nimbus-jose-jwt.version>
    <!-- RabbitMQ's Java client, only for tests. -->
    <amqp-client.version>5.39.0</amqp-client.version>
    <!-- RabbitMQ's client of the HTTP API, for tests. This line was made for RabbitMQ 3. -->
    <rabbitmq-http-client.version>5.2.0</rabbitmq-http-client.version>
    <!-- Newer than the one that Spring Boot manages, for the browsers of today. -->
    <selenium.version>4.52.0</selenium.version>
    <axe-core.version>4.11.1</axe-core.version>
    <!-- Carries Helm as a native library, so that the test of the chart needs no program. -->
    <helm-java.version>0.0.21</helm-java.version>
    <paho.version>1.2.5</paho.version>
    <jspecify.version>1.0.1</jspecify.version>
    <archunit.version>1.5.1</archunit.version>
    <!-- Last Error Prone that runs on JDK 17. -->
    <error-prone.version>2.42.0</error-prone.version>
    <nullaway.version>0.14.3</nullaway.version>
    <spotless.version>3.11.0</spotless.version>
    <palantir.version>2.103.0</palantir.version>
    <!-- Last Checkstyle that runs on JDK 17. -->
    <checkstyle.version>12.3.1</checkstyle.version>
    <checkstyle-plugin.version>3.6.0</checkstyle-plugin.version>
    <!-- Builds the package for Debian in Java, so that the build needs no dpkg. -->
    <jdeb.version>1.15</jdeb.version>
    <!-- Builds the RPM in Java, so that the build needs no rpmbuild. -->
    <rpm-plugin.version>1.13.0</rpm-plugin.version>
    <!-- Last one that runs on Maven 3.8. -->
    <license-plugin.version>2.7.1</license-plugin.version>
    <jacoco.version>0.8.16</jacoco.version>
    <!-- Which tests run: see test-plan.txt in test-support. -->
    <selection>short</selection>
    <!-- No test runs long enough to repay C2. Huge pages save page faults on Linux, and are unknown elsewhere.
         Java's HTTP server, which stands in for other services, otherwise delays each response by 40 ms. -->
    <argLine>-XX:+IgnoreUnrecognizedVMOptions -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:+UseSerialGC -XX:+UseTransparentHugePages -Dsun.net.httpserver.nodelay=true</argLine>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.leveret</groupId><artifactId>shared-model</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.leveret</groupId><artifactId>test-support</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>com.hazelcast</groupId><artifactId>hazelcast</artifactId><version>${hazelcast.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId><version>${pcollections.version}</version></dependency>
      <dependency><groupId>org.jctools</groupId><artifactId>jctools-core</artifactId><version>${jctools.version}</version></dependency>
      <dependency><groupId>com.unboundid</groupId><artifactId>unboundid-ldapsdk</artifactId><version>${unboundid-ldapsdk.version}</version></dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <!-- Otherwise the node would ship the older version that a test library asks for. -->
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>${nimbus-jose-jwt.version}</version></dependency>
      <dependency><groupId>com.rabbitmq</groupId><artifactId>amqp-client</artifactId><version>${amqp-client.version}</version></dependency>
      <dependency><groupId>com.rabbitmq</groupId><artifactId>http-client</artifactId><version>${rabbitmq-http-client.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>com.marcnuri.helm-java</groupId><artifactId>helm-java</artifactId><version>${helm-java.version}</version></dependency>
      <dependency><groupId>org.eclipse.paho</groupId><artifactId>org.eclipse.paho.client.mqttv3</artifactId><version>${paho.version}</version></dependency>
      <dependency><groupId>org.eclipse.paho</groupId><artifactId>org.eclipse.paho.mqttv5.client</artifactId><version>${paho.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <!-- For the executable jars of the node and the admin. -->
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-antrun-plugin</artifactId>
          <executions>
            <execution>
              <!-- Otherwise a jar would keep its old libraries when only a version in this file changes. -->
              <id>delete-outdated-jar</id>
              <phase>prepare-package</phase>
              <goals><goal>run</goal></goals>
              <configuration>
                <target>
                  <dependset>
                    <srcfilelist dir="${project.parent.basedir}" files="pom.xml"/>
                    <targetfileset dir="${project.build.directory}" includes="*.jar" erroronmissingdir="false"/>
                  </dependset>
                </target>
              </configuration>
            </execution>
            <execution>
              <!-- Spring Boot's plugin also sets the jar file's own modification time to outputTimestamp. This restores the
                   build time, by which bin/leveret, the launchers and the system tests detect a new build. -->
              <id>restore-build-time</id>
              <phase>package</phase>
              <goals><goal>run</goal></goals>
              <configuration>
                <target>
                  <touch>
                    <fileset dir="${project.build.directory}" includes="*.jar.original" erroronmissingdir="false"/>
                    <globmapper from="*.original" to="${project.build.directory}/*"/>
                  </touch>
                </target>
              </configuration>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <selection>${selection}</selection>
            <junit.jupiter.execution.timeout.threaddump.enabled>true</junit.jupiter.execution.timeout.threaddump.enabled>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <!-- Scripts find the jars by a pattern, so those of another version must not stay beside them. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>other-versions</id>
            <phase>prepare-package</phase>
            <goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${project.build.directory}</directory>
                  <includes><include>${project.artifactId}-*.jar*</include><include>lib/shared-model-*.jar</include></includes>
                  <excludes><exclude>**/*-${project.version}.jar*</exclude></excludes>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <release>17</release>
          <parameters>true</parameters>
        </configuration>
        <executions>
          <execution>
            <id>default-compile</id>
            <configuration>
              <compilerArgs>
                <arg>-Xlint:all,-processing,-serial</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>toolchain</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion><version>[17,)</version></requireJavaVersion>
                <requireMavenVersion><version>[3.8,)</version></requireMavenVersion>
                <banDuplicatePomDependencyVersions/>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>${spotless.version}</version>
        <configuration>
          <java>
            <palantirJavaFormat><version>${palantir.version}</version></palantirJavaFormat>
            <removeUnusedImports/>
            <importOrder/>
          </java>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The static checks of the gate. They depend on javac's warnings and internals, which change with each JDK, so a
           user's build omits them. Checkstyle is in build-tools/pom.xml. -->
      <id>lint</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>default-compile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>-Werror</arg>
                    <arg>-XDcompilePolicy=simple</arg>
                    <arg>--should-stop=ifError=FLOW</arg>
                    <arg>-Xplugin:ErrorProne -XepDisableAllWarnings -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -Xep:DefaultCharset:ERROR -Xep:IntLongMath:ERROR -Xep:NarrowingCompoundAssignment:ERROR -Xep:StreamResourceLeak:ERROR -Xep:Finally:ERROR -Xep:UnusedVariable:ERROR -Xep:ReferenceEquality:ERROR -Xep:ByteBufferBackingArray:ERROR -Xep:JavaTimeDefaultTimeZone:ERROR -Xep:WaitNotInLoop:ERROR -Xep:OperatorPrecedence:ERROR -Xep:StringCaseLocaleUsage:ERROR</arg>
                  </compilerArgs>
                  <annotationProcessorPaths>
                    <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${error-prone.version}</version></path>
                    <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
                  </annotationProcessorPaths>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution><id>format</id><phase>verify</phase><goals><goal>check</goal></goals></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <profile>
      <!-- Writes each module's unit test coverage to target/site/jacoco. No minimum is enforced. -->
      <id>coverage</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <version>${jacoco.version}</version>
            <executions>
              <execution>
                <id>agent</id>
                <goals><goal>prepare-agent</goal></goals>
                <configuration><includes><include>io.leveret.*</include></includes></configuration>
              </execution>
              <execution>
                <id>report</id>
                <phase>test</phase>
                <goals><goal>report</goal></goals>
                <!-- leveret-junit has the node and the CLI as resources. -->
                <configuration><excludes><exclude>**/*.jar</exclude></excludes></configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- The tiers of tests: docs/internals/testing.md. -->
    <profile>
      <id>ci</id>
      <properties><selection>ci</selection></properties>
    </profile>
    <profile>
      <id>example</id>
      <modules><module>examples/spring-failover</module><module>examples/spring-stomp</module></modules>
    </profile>
    <profile>
      <id>all</id>
      <properties><selection>all</selection><admin.cds>true</admin.cds></properties>
      <modules><module>examples/spring-failover</module></modules>
    </profile>

    <!-- A test that is selected by name runs whatever the plan says, and no others do. -->
    <profile>
      <id>by-test-name</id>
      <activation><property><name>test</name></property></activation>
      <properties>
        <selection>all</selection>
        <it.test>none</it.test>
        <failsafe.failIfNoSpecifiedTests>false</failsafe.failIfNoSpecifiedTests>
      </properties>
    </profile>
    <profile>
      <id>by-system-test-name</id>
      <activation><property><name>it.test</name></property></activation>
      <properties>
        <selection>all</selection>
        <test>none</test>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
        <failsafe.failIfNoSpecifiedTests>true</failsafe.failIfNoSpecifiedTests>
      </properties>
    </profile>

    <!-- Aliases of -Dgroups=TAG that the manual names. A new tag needs none. -->
    <profile><id>applications</id><properties><groups>applications</groups><selection>all</selection></properties></profile>
    <profile><id>containers</id><properties><groups>containers</groups><selection>all</selection></properties></profile>
    <profile><id>faults</id><properties><groups>faults</groups><selection>all</selection></properties></profile>
    <profile><id>gallery</id><properties><groups>gallery</groups><selection>all</selection></properties></profile>
    <profile><id>incident</id><properties><groups>incident</groups><selection>all</selection></properties></profile>
    <profile><id>members</id><properties><groups>members</groups><selection>all</selection></properties></profile>
    <profile><id>operator</id><properties><groups>operator</groups><selection>all</selection></properties></profile>
    <profile><id>routing</id><properties><groups>routing</groups><selection>all</selection></properties></profile>
    <profile><id>scripts</id><properties><groups>scripts</groups><selection>all</selection></properties></profile>
    <profile><id>suites</id><properties><groups>suites</groups><selection>all</selection></properties></profile>
    <profile><id>tools</id><properties><groups>tools</groups><selection>all</selection><hostile.stride>1</hostile.stride></properties></profile>
    <profile><id>upgrade</id><properties><groups>upgrade</groups><selection>all</selection></properties></profile>
  </profiles>
</project>
