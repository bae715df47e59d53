<#-- A CycloneDX SBOM from the list of libraries. CycloneDX's own plugin needs the network, and hashes each jar eight times. -->
{
  "bomFormat": "CycloneDX",
  "specVersion": "1.6",
  "version": 1,
  "components": [
<#list dependencyMap as entry>
  <#assign library = entry.getKey()>
    {
      "type": "<#if library.groupId == "io.leveret">application<#else>library</#if>",
      "group": "${library.groupId}",
      "name": "${library.artifactId}",
      "version": "${library.version}",
      "purl": "pkg:maven/${library.groupId}/${library.artifactId}@${library.version}",
      "licenses": [<#list entry.getValue() as name>{"license": {"name": "${name?json_string}"}}<#sep>, </#list>]
    }<#sep>,</#sep>
</#list>
  ]
}
