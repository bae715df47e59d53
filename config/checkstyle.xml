<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- Checks sizes, catch blocks and words. Spotless checks the format. -->
<module name="Checker">
  <module name="SuppressionFilter">
    <property name="file" value="${checkstyle.suppressions.file}" default=""/>
    <property name="optional" value="true"/>
  </module>
  
  <module name="RegexpSingleline">
    <!-- Scripts read RabbitMQ's sentence "replica (master)" from a health check. -->
    <property name="format" value="(?i)((?&lt;!replica \()\bmaster\b(?!-locator)|slave)(?!_)"/>
    <property name="message" value="use the words leader and mirror"/>
  </module>
  <module name="RegexpMultiline">
    <property name="format" value="new CompletableFuture&lt;\w*&gt;\(\)\s*\.completeOnTimeout"/>
    <property name="message" value="this is a sleep in disguise: call Pause, or wait for the event"/>
  </module>
  <module name="TreeWalker">
    <module name="SuppressWarningsHolder"/>
    <!--
      A file is split when it has two jobs, which no check can tell. This only stops one that has grown far beyond all
      others. It counts statements, so nobody gains by cutting a comment.
    -->
    <module name="JavaNCSS">
      <property name="fileMaximum" value="400"/>
      <property name="classMaximum" value="400"/>
      <property name="recordMaximum" value="400"/>
      <property name="methodMaximum" value="400"/>
    </module>
    <module name="MethodLength"><property name="max" value="60"/><property name="countEmpty" value="false"/></module>
    <module name="ParameterNumber"><property name="max" value="6"/><property name="tokens" value="METHOD_DEF"/></module>
    <!-- Retired words: see CONTRIBUTING.md. The patterns ignore case and white space, and words also match in camelCase. -->
    <module name="IllegalIdentifierName">
      <property name="format" value="(?ix)^(?!.*(?-i:(?&lt;![A-Za-z])|(?&lt;=[a-z])(?=[A-Z]))(?:
        (?&lt;!State)(?:sub)?folders?|damage[ds]?|wish(?:es)?|knock(?:s|ed|ing)?|sightings?|entrance|unasked
        |wayIn|\basItIs\b|in\s?vain|for\s?good(?!\s?(?:reason|measure))
        )(?-i:(?![a-z])))"/>
      <message key="name.invalidPattern" value="''{0}'' contains a retired word: see CONTRIBUTING.md for the standard term"/>
    </module>
    <module name="TodoComment">
      <property name="format" value="(?ix)(?-i:(?&lt;![A-Za-z])|(?&lt;=[a-z])(?=[A-Z]))(?:
        (?&lt;!State)(?:sub)?folders?|damage[ds]?|wish(?:es)?|knock(?:s|ed|ing)?|sightings?|entrance|unasked
        |wayIn|\basItIs\b|in\s?vain|for\s?good(?!\s?(?:reason|measure))
        )(?-i:(?![a-z]))
        |\b(?:
        anew\b|(?:an|its|their|no|each)\sanswers?\b|the\sanswers?\s(?:to|of)\b
        |(?:a|the|its|their|each|one|these|all)\sfigures?\b(?!\sout)|hears?\s(?:of|whether|which)\b
        |(?:tells?|told)\sof\b
        |(?:it|this|that|they|text|bytes|header|node)\s(?:is|are)\sno\s(?!longer\b|more\b|less\b|\w+er\sthan\b)\w+
        |what\s(?:becomes?|became|has\sbecome)\sof\b|how\sfar\s(?:\w+\s){1,5}(?:has|have|had)\scome\b
        |(?:gives?|gave|given|giving)\sway\b|to\sand\sfro\b|by\schance\b|in\sprivate(?=[,.;])
        |in\sthe\sform\sof\sthe\s(?:API|views?)\b|(?:one|this)\slife\sof\b
        |(?:is|are|makes?\sit)\svoid(?=[.,;]|\s(?:after|in)\b)|(?:the|an)\sown\b|stops?\sto\s(?:read|accept)\b
        |stays?\stexts?\b|as\s(?:its|the)\sparts\ssee\sit\b|the\scluster\sthat\sis\sleft\b|what\sholds\sfor\b
        |has\sno\suse\sfor\b|at\sa\space\b|into\swords\b|in\s(?:its|their)\sown\swords\b|falls?\sto\sthis\snode\b
        |(?:kind\sof|the|any|without)\sharm\b)"/>
      <message key="todo.match" value="this comment contains a retired word: see CONTRIBUTING.md for the standard term"/>
    </module>
    <module name="IllegalCatch"/>
    <module name="AvoidStarImport"/>
    <module name="MissingSwitchDefault"/>
  </module>
  <module name="SuppressWarningsFilter"/>
</module>
