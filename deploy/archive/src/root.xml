<?xml version="1.0" encoding="UTF-8"?>
<!-- The folder /usr/share/leveret, for the Debian package and the RPM. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
  <id>root</id>
  <formats><format>dir</format></formats>
  <baseDirectory>usr/share/leveret</baseDirectory>
  <componentDescriptors><componentDescriptor>programs.xml</componentDescriptor></componentDescriptors>
  <fileSets>
    <fileSet><directory>${top}/deploy/linux/bin</directory><outputDirectory>bin</outputDirectory><fileMode>0755</fileMode></fileSet>
  </fileSets>
</assembly>
