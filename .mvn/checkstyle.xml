<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- Limits on sizes, and rules for names and Javadoc. The formatter handles layout. -->
<module name="Checker">
  <property name="fileExtensions" value="java"/>
  <module name="FileLength"><property name="max" value="600"/></module>
  <module name="JavadocPackage"/>
  <module name="SuppressionSingleFilter">
    <!-- Tests need no Javadoc: they share the packages that they test, and have descriptive names. -->
    <property name="files" value="[\\/]src[\\/]test[\\/]"/>
    <property name="checks" value="JavadocPackage|MissingJavadocType"/>
  </module>
  <module name="TreeWalker">
    <module name="MethodLength"><property name="max" value="60"/></module>
    <module name="ParameterNumber"><property name="max" value="6"/><property name="tokens" value="METHOD_DEF"/></module>
    <module name="MissingJavadocType"><property name="scope" value="package"/></module>
    <module name="AvoidStarImport"/>
    <module name="OneTopLevelClass"/>
    <module name="TodoComment"><property name="format" value="(TODO|FIXME|XXX)"/></module>
    <module name="IllegalCatch"><property name="illegalClassNames" value="java.lang.Throwable, Throwable"/></module>
  </module>
</module>
