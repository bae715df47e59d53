<!-- The engine of the tests has no way out of this machine, so Maven downloads from a folder. -->
<settings>
  <mirrors>
    <mirror><id>copy</id><mirrorOf>*</mirrorOf><url>file:///repository</url></mirror>
  </mirrors>
</settings>
