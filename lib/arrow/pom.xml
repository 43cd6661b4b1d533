<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.signalbox</groupId><artifactId>signalbox</artifactId><version>0.7.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>signalbox-arrow</artifactId>
  <name>Signalbox Arrow: results as Apache Arrow IPC streams</name>
  <properties>
    <!-- For the tests' reader alone: see docs/adr/0009-arrow-without-its-vectors.md. -->
    <jvm.flags>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow --add-opens=java.base/java.nio=ALL-UNNAMED</jvm.flags>
  </properties>
  <dependencies>
    <dependency><groupId>dev.signalbox</groupId><artifactId>signalbox-core</artifactId></dependency>
    <dependency><groupId>dev.signalbox</groupId><artifactId>signalbox-rows</artifactId></dependency>
    <dependency><groupId>dev.signalbox</groupId><artifactId>signalbox-api</artifactId></dependency>
    <dependency><groupId>org.apache.arrow</groupId><artifactId>arrow-format</artifactId></dependency>
    <dependency><groupId>com.google.flatbuffers</groupId><artifactId>flatbuffers-java</artifactId></dependency>
  </dependencies>
  <profiles>
    <profile>
      <id>tests</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>org.apache.arrow</groupId><artifactId>arrow-vector</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.apache.arrow</groupId><artifactId>arrow-memory-unsafe</artifactId><scope>test</scope></dependency>
        <!-- Annotations of the reader's classes, which it does not bring itself. -->
        <dependency><groupId>org.checkerframework</groupId><artifactId>checker-qual</artifactId><version>4.5.0</version><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
