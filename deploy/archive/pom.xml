<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.leveret</groupId>
    <artifactId>leveret</artifactId>
    <version>1.4.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>archive</artifactId>
  <packaging>pom</packaging>
  <description>The archive of docs/install/archive.md, and the files from which the Debian package and the RPM are made.</description>
  <properties>
    <top>${project.basedir}/../..</top>
    <legal>${project.build.directory}/legal</legal>
    <manual>${project.build.directory}/manual</manual>
    <!-- Files keep their real times, by which bin/leveretctl detects that its class data archive is out of date.
         A single character disables the fixed time. -->
    <project.build.outputTimestamp>-</project.build.outputTimestamp>
  </properties>
  <dependencies>
    <dependency><groupId>io.leveret</groupId><artifactId>node-service</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.leveret</groupId><artifactId>admin-ui</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.leveret</groupId><artifactId>leveretctl</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.leveret</groupId><artifactId>legal</artifactId><version>${project.version}</version><type>pom</type></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- The plugins below only add files, so those of an earlier build would stay. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution><id>earlier-build</id><phase>prepare-package</phase><goals><goal>clean</goal></goals></execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Leaves out the empty directories of jars without a text, which an assembly would keep. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>legal</id>
            <phase>package</phase>
            <goals><goal>copy-resources</goal></goals>
            <configuration>
              <resources>
                <resource><directory>${top}/deploy/legal/target/legal</directory></resource>
              </resources>
              <outputDirectory>${legal}</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>manual</id>
            <phase>package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <exec executable="${java.home}/bin/java" failonerror="true">
                  <arg value="-XX:TieredStopAtLevel=1"/>
                  <arg value="${top}/build-tools/Manual.java"/><arg value="${top}"/><arg value="${manual}"/>
                </exec>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <configuration>
          <appendAssemblyId>false</appendAssemblyId>
          <attach>false</attach>
          <tarLongFileMode>posix</tarLongFileMode>
          <overrideUid>0</overrideUid>
          <overrideGid>0</overrideGid>
          <overrideUserName>root</overrideUserName>
          <overrideGroupName>root</overrideGroupName>
        </configuration>
        <executions>
          <execution>
            <id>archive</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <descriptors><descriptor>src/archive.xml</descriptor></descriptors>
              <finalName>leveret-${project.version}</finalName>
            </configuration>
          </execution>
          <execution>
            <id>root</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <descriptors><descriptor>src/root.xml</descriptor></descriptors>
              <finalName>root</finalName>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
