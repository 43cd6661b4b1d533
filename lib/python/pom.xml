<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.signalbox</groupId><artifactId>signalbox</artifactId><version>0.7.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>signalbox-python</artifactId>
  <name>Signalbox Python: the runner of Python tasks, and the decorators that it supplies</name>
  <dependencies>
    <dependency><groupId>dev.signalbox</groupId><artifactId>signalbox-core</artifactId></dependency>
  </dependencies>
  <build>
    <resources>
      <resource><directory>src/main/resources</directory><targetPath>python</targetPath><excludes><exclude>**/__pycache__/</exclude></excludes></resource>
      <!-- The client's package has the decorators too. -->
      <resource>
        <directory>../../python/signalbox/src/signalbox</directory>
        <targetPath>python/signalbox</targetPath>
        <includes>
          <include>__init__.py</include>
          <include>_compile.py</include>
          <include>_compiler/*.py</include>
          <include>_digest.py</include>
          <include>_effects.py</include>
          <include>_flow.py*</include>
          <include>_keys.py</include>
          <include>_runtime/*.py</include>
          <include>_futures.py</include>
          <include>_journal.py</include>
          <include>_recorded.py</include>
          <include>_step*.py</include>
          <include>checkpoint.py</include>
          <include>py.typed</include>
          <include>task.py</include>
        </includes>
      </resource>
    </resources>
  </build>
</project>
