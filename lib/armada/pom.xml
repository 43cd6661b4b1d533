<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.signalbox</groupId><artifactId>signalbox</artifactId><version>0.6.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>signalbox-armada</artifactId>
  <name>Signalbox Armada: the states of another system's jobs, kept near those who ask</name>
  <dependencies>
    <dependency><groupId>dev.signalbox</groupId><artifactId>signalbox-core</artifactId></dependency>
    <dependency><groupId>dev.signalbox</groupId><artifactId>signalbox-api</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId></dependency>
    <dependency><groupId>org.xerial</groupId><artifactId>sqlite-jdbc</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
  </dependencies>
  <profiles>
    <profile>
      <id>tests</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>dev.signalbox</groupId><artifactId>signalbox-fake-armada</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
