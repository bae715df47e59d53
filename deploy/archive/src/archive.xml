<?xml version="1.0" encoding="UTF-8"?>
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
  <id>archive</id>
  <formats><format>tar.gz</format></formats>
  <componentDescriptors><componentDescriptor>programs.xml</componentDescriptor></componentDescriptors>
  <fileSets>
    <fileSet>
      <directory>${top}</directory>
      <includes>
        <include>LICENSE</include><include>bin/windows/*</include>
        <include>deploy/completion/*</include><include>deploy/grafana/**</include><include>deploy/haproxy/*</include>
        <include>deploy/prometheus/*</include>
      </includes>
      <outputDirectory>.</outputDirectory><fileMode>0644</fileMode>
    </fileSet>
    <fileSet><directory>${manual}/archive</directory><outputDirectory>.</outputDirectory><fileMode>0644</fileMode></fileSet>
    <fileSet>
      <directory>${project.basedir}</directory><includes><include>etc/*</include><include>systemd/**</include></includes>
      <outputDirectory>.</outputDirectory><fileMode>0644</fileMode>
    </fileSet>
    <fileSet><directory>${top}/deploy/linux/systemd</directory><outputDirectory>systemd</outputDirectory><fileMode>0644</fileMode></fileSet>
    <fileSet>
      <directory>${top}/bin</directory><includes><include>rabbitmq*</include></includes>
      <outputDirectory>bin</outputDirectory><fileMode>0755</fileMode>
    </fileSet>
  </fileSets>
</assembly>
