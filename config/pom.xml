<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.leveret</groupId>
    <artifactId>leveret</artifactId>
    <version>1.3.0-SNAPSHOT</version>
  </parent>
  <artifactId>lint</artifactId>
  <packaging>pom</packaging>
  <description>Checkstyle for all modules. It uses one core for a minute, so it runs beside their builds.</description>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-checkstyle-plugin</artifactId>
        <version>${checkstyle-plugin.version}</version>
        <dependencies>
          <dependency><groupId>com.puppycrawl.tools</groupId><artifactId>checkstyle</artifactId><version>${checkstyle.version}</version></dependency>
        </dependencies>
        <configuration>
          <configLocation>${project.basedir}/checkstyle.xml</configLocation>
          <suppressionsLocation>${project.basedir}/checkstyle-suppressions.xml</suppressionsLocation>
          <consoleOutput>true</consoleOutput>
          <sourceDirectories><sourceDirectory>${maven.multiModuleProjectDirectory}</sourceDirectory></sourceDirectories>
          <includes>*/src/*/java/**/*.java,benchmarks/*.java,*/src/*/resources/**/*.properties</includes>
          <violationSeverity>error</violationSeverity>
        </configuration>
        <executions>
          <execution><id>style</id><phase>verify</phase><goals><goal>check</goal></goals></execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
