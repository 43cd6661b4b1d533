<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.signalbox</groupId><artifactId>signalbox</artifactId><version>0.7.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>signalbox-sso</artifactId>
  <name>Signalbox single sign-on: OpenID Connect</name>
  <dependencies>
    <dependency><groupId>dev.signalbox</groupId><artifactId>signalbox-server</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>com.nimbusds</groupId><artifactId>oauth2-oidc-sdk</artifactId></dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- The end-to-end tests use its identity provider. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <executions><execution><id>tests</id><goals><goal>test-jar</goal></goals></execution></executions>
      </plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId></plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <id>tests</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>dev.signalbox</groupId><artifactId>signalbox-server</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
