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
  <artifactId>debian</artifactId>
  <packaging>pom</packaging>
  <description>The package for Debian: docs/install/debian.md.</description>
  <properties>
    <top>${project.basedir}/../..</top>
    <programs>${top}/deploy/archive/target/root/usr/share/leveret</programs>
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
        <groupId>org.vafer</groupId>
        <artifactId>jdeb</artifactId>
        <version>${jdeb.version}</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals><goal>jdeb</goal></goals>
            <configuration>
              <skipPOMs>false</skipPOMs>
              <deb>${project.build.directory}/leveret.deb</deb>
              <controlDir>${project.basedir}/src/control</controlDir>
              <!-- The time of the build takes the place of SNAPSHOT, so that a later build is an upgrade. -->
              <snapshotExpand>true</snapshotExpand>
              <!-- Jars are compressed already. -->
              <compression>none</compression>
              <dataSet>
                <data>
                  <type>directory</type><src>${programs}</src><includes>bin/*</includes>
                  <mapper><type>perm</type><prefix>/usr/share/leveret</prefix><filemode>755</filemode></mapper>
                </data>
                <data>
                  <type>directory</type><src>${programs}</src><includes>*.jar,leveretctl/**,legal/**</includes>
                  <mapper><type>perm</type><prefix>/usr/share/leveret</prefix><filemode>644</filemode></mapper>
                </data>
                <data>
                  <type>file</type><src>${top}/LICENSE</src>
                  <dst>/usr/share/doc/leveret/copyright</dst>
                </data>
                <data>
                  <type>directory</type><src>${top}/deploy/linux/systemd</src>
                  <mapper><type>perm</type><prefix>/lib/systemd/system</prefix><filemode>644</filemode></mapper>
                </data>
                <data>
                  <type>directory</type><src>${top}/deploy/linux/etc</src><conffile>true</conffile>
                  <mapper><type>perm</type><prefix>/etc/leveret</prefix><filemode>644</filemode></mapper>
                </data>
                <data>
                  <type>directory</type><src>${top}/deploy/archive/target/manual/package</src>
                  <mapper><type>perm</type><prefix>/usr/share/doc/leveret</prefix><filemode>644</filemode></mapper>
                </data>
                <data>
                  <type>file</type><src>${top}/deploy/completion/leveretctl.bash</src>
                  <dst>/usr/share/bash-completion/completions/leveretctl</dst>
                </data>
                <data>
                  <type>file</type><src>${top}/deploy/completion/_leveretctl</src>
                  <dst>/usr/share/zsh/vendor-completions/_leveretctl</dst>
                </data>
                <data>
                  <!-- The conffiles name this path. A change to them would make dpkg ask during an upgrade. -->
                  <type>link</type><linkName>/usr/share/doc/leveret/configuration.md</linkName><linkTarget>reference/configuration.md</linkTarget>
                </data>
                <data>
                  <type>link</type><linkName>/usr/bin/leveretctl</linkName><linkTarget>/usr/share/leveret/bin/launch</linkTarget>
                </data>
                <data>
                  <type>link</type><linkName>/usr/sbin/leveret-node</linkName><linkTarget>/usr/share/leveret/bin/launch</linkTarget>
                </data>
                <data>
                  <type>link</type><linkName>/usr/sbin/leveret-admin</linkName><linkTarget>/usr/share/leveret/bin/launch</linkTarget>
                </data>
              </dataSet>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
