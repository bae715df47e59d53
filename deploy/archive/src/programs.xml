<?xml version="1.0" encoding="UTF-8"?>
<!-- The programs: the top of the archive, and /usr/share/leveret of the packages. -->
<component xmlns="http://maven.apache.org/ASSEMBLY-COMPONENT/2.2.0">
  <files>
    <file>
      <source>${top}/node-service/target/node-service-${project.version}.jar</source>
      <destName>node-service.jar</destName><fileMode>0644</fileMode>
    </file>
    <file>
      <source>${top}/admin-ui/target/admin-ui-${project.version}.jar</source>
      <destName>admin-ui.jar</destName><fileMode>0644</fileMode>
    </file>
    <file>
      <source>${top}/admin-ui/src/main/resources/cli/rabbitmqadmin</source>
      <outputDirectory>bin</outputDirectory><fileMode>0755</fileMode>
    </file>
    <file><source>${top}/bin/java-env</source><outputDirectory>bin</outputDirectory><fileMode>0644</fileMode></file>
    <file><source>${top}/bin/settings-env</source><outputDirectory>bin</outputDirectory><fileMode>0644</fileMode></file>
  </files>
  <fileSets>
    <fileSet>
      <directory>${top}/bin</directory><includes><include>leveret*</include><include>run-*</include><include>prepare-*</include></includes>
      <outputDirectory>bin</outputDirectory><fileMode>0755</fileMode>
    </fileSet>
    <fileSet>
      <directory>${top}/leveretctl/target</directory><includes><include>*.jar</include><include>lib/*.jar</include></includes>
      <outputDirectory>leveretctl</outputDirectory><fileMode>0644</fileMode>
    </fileSet>
    <fileSet><directory>${legal}</directory><outputDirectory>legal</outputDirectory><fileMode>0644</fileMode></fileSet>
  </fileSets>
</component>
