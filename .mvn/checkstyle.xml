<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- What neither the formatter nor Error Prone checks, for every text file of the repository. -->
<module name="Checker">
  <property name="charset" value="UTF-8"/>
  <property name="fileExtensions" value="java, proto, conf, properties, xml, yaml, yml, json, md, sh, js, tf, Dockerfile"/>

  <module name="NewlineAtEndOfFile"/>
  <module name="RegexpSingleline">
    <property name="format" value="(?&lt;![\w./}-])/(?:work|root|tmp|home|Users)/[\w.]"/>
    <property name="message" value="This path exists on one machine only."/>
  </module>
  <module name="RegexpSingleline">
    <property name="format" value="\b(?:TO[D]O|FIX[M]E|X[X]X)\b"/>
    <property name="message" value="Finish it, or write an issue."/>
  </module>
  <module name="JavadocPackage"/>
  <module name="SuppressionSingleFilter">
    <property name="files" value="[\\/](?:src[\\/]test|\.mvn)[\\/]"/>
    <property name="checks" value="JavadocPackage"/>
  </module>

  <!-- Patterns of formatted code: to parse all files takes half a minute, while no module can start. -->
  <module name="RegexpSingleline">
    <property name="fileExtensions" value="java"/>
    <property name="format" value="^\s*(?:(?:public|protected|private|abstract|static|final|sealed|non-sealed)\s+)*(?:class|interface|@interface|enum|record)\s+(?:[a-z]\w*|(?:Default|Base)[A-Z]\w*|\w*(?:Impl|Manager|Helper|Utils?))\b"/>
    <property name="message" value="This name does not say what the type does."/>
  </module>
  <module name="RegexpSingleline">
    <property name="id" value="nullMarked"/>
    <property name="fileExtensions" value="java"/>
    <property name="format" value="^@NullMarked$"/>
    <property name="minimum" value="1"/>
    <property name="maximum" value="1"/>
    <property name="message" value="NullAway checks only packages that are @NullMarked."/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="files" value="(?&lt;!package-info\.java)$|[\\/]src[\\/]test[\\/]"/>
    <property name="id" value="nullMarked"/>
  </module>
  <module name="RegexpMultiline">
    <property name="id" value="testClass"/>
    <property name="fileExtensions" value="java"/>
    <property name="format" value="^(?:public |final )*class (?s:.*?)^    @(?:Test|ParameterizedTest|RepeatedTest|TestFactory|Property|Example|FuzzTest)\b"/>
    <property name="message" value="Maven runs only tests in classes named *Test, *IT or *Scenario."/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="files" value="(?:Test|IT|Scenario)\.java$"/>
    <property name="id" value="testClass"/>
  </module>
  <module name="RegexpMultiline">
    <property name="fileExtensions" value="java"/>
    <property name="format" value="^( +)@(?:Test|ParameterizedTest|RepeatedTest|TestFactory|Property|Example|FuzzTest)\b.*\n(?:\1[@ )}].*\n)*\1\w[^(\n]* [a-zA-Z0-9]+\("/>
    <property name="message" value="The name of a test is a_sentence."/>
  </module>
  <module name="RegexpSingleline">
    <property name="fileExtensions" value="java"/>
    <property name="format" value="^ +@Property\b(?!.*seed = )"/>
    <property name="message" value="A property needs a fixed seed, so that its verdict can be repeated."/>
  </module>
</module>
