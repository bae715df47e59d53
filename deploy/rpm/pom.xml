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
  <artifactId>rpm</artifactId>
  <packaging>pom</packaging>
  <description>AMQP 0-9-1 broker cluster with mirrored queues. This package has the node, the admin with the HTTP API, and the command line.</description>
  <properties>
    <top>${project.basedir}/../..</top>
    <launch>/usr/share/leveret/bin/launch</launch>
    <!-- The version of a snapshot has the real build time, so that a later build is an upgrade.
         A single character disables the fixed time. -->
    <project.build.outputTimestamp>-</project.build.outputTimestamp>
  </properties>
  <dependencies>
    <!-- Maven builds it first. -->
    <dependency><groupId>io.leveret</groupId><artifactId>archive</artifactId><version>${project.version}</version><type>pom</type></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>de.dentrassi.maven</groupId>
        <artifactId>rpm</artifactId>
        <version>${rpm-plugin.version}</version>
        <executions>
          <execution><phase>package</phase><goals><goal>rpm</goal></goals></execution>
        </executions>
        <configuration>
          <packageName>leveret</packageName>
          <outputFileName>leveret.rpm</outputFileName>
          <summary>AMQP 0-9-1 broker cluster with mirrored queues</summary>
          <group>System Environment/Daemons</group>
          <attach>false</attach>
          <evalHostname>false</evalHostname>
          <skipSigning>true</skipSigning>
          <requires>
            <require><name>(java-17-headless or java-21-headless or java-25-headless)</name></require>
            <require><name>bash</name></require>
            <require><name>util-linux</name></require>
          </requires>
          <prerequisites><prerequisite><name>shadow-utils</name></prerequisite></prerequisites>
          <beforeInstallation><file>${project.basedir}/src/pre</file></beforeInstallation>
          <afterInstallation><file>${project.basedir}/src/post</file></afterInstallation>
          <beforeRemoval><file>${project.basedir}/src/preun</file></beforeRemoval>
          <defaultRuleset>files</defaultRuleset>
          <rulesets>
            <ruleset>
              <id>files</id>
              <rules>
                <rule><when><type>file</type></when><mode>0644</mode></rule>
                <rule><when><type>file</type><prefix>/usr/share/leveret/bin/</prefix></when><mode>0755</mode></rule>
                <rule><when><type>file</type><prefix>/etc/</prefix></when><configuration>true</configuration><noreplace>true</noreplace></rule>
              </rules>
            </ruleset>
          </rulesets>
          <entries>
            <entry><name>/usr/share/leveret</name><directory>true</directory></entry>
            <entry><name>/usr/share/leveret</name><collect><from>${top}/deploy/archive/target/root/usr/share/leveret</from></collect></entry>
            <!-- Settings may have passwords. -->
            <entry><name>/etc/leveret</name><directory>true</directory><group>leveret</group><mode>0750</mode></entry>
            <entry><name>/etc/leveret</name><collect><from>${top}/deploy/linux/etc</from></collect></entry>
            <entry><name>/usr/lib/systemd/system</name><collect><from>${top}/deploy/linux/systemd</from></collect></entry>
            <entry><name>/usr/share/doc/leveret</name><directory>true</directory></entry>
            <entry><name>/usr/share/doc/leveret</name><collect><from>${top}/deploy/archive/target/manual/package</from></collect></entry>
            <entry><name>/usr/share/doc/leveret/LICENSE</name><file>${top}/LICENSE</file><license>true</license></entry>
            <entry><name>/usr/share/doc/leveret/configuration.md</name><linkTo>reference/configuration.md</linkTo></entry>
            <entry><name>/usr/share/bash-completion/completions/leveretctl</name><file>${top}/deploy/completion/leveretctl.bash</file></entry>
            <entry><name>/usr/share/zsh/site-functions/_leveretctl</name><file>${top}/deploy/completion/_leveretctl</file></entry>
            <entry><name>/usr/sbin/leveret-node</name><linkTo>${launch}</linkTo></entry>
            <entry><name>/usr/sbin/leveret-admin</name><linkTo>${launch}</linkTo></entry>
            <entry><name>/usr/bin/leveretctl</name><linkTo>${launch}</linkTo></entry>
            <entry><name>/usr/bin/rabbitmqctl</name><linkTo>${launch}</linkTo></entry>
            <entry><name>/usr/bin/rabbitmq-diagnostics</name><linkTo>${launch}</linkTo></entry>
            <entry><name>/usr/bin/rabbitmq-plugins</name><linkTo>${launch}</linkTo></entry>
            <entry><name>/usr/bin/rabbitmq-queues</name><linkTo>${launch}</linkTo></entry>
            <entry><name>/usr/bin/rabbitmq-upgrade</name><linkTo>${launch}</linkTo></entry>
          </entries>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
