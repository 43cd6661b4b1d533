<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.signalbox</groupId><artifactId>signalbox</artifactId><version>0.7.0-SNAPSHOT</version></parent>
  <artifactId>signalbox-api</artifactId>
  <name>Signalbox API: .proto files and generated stubs</name>
  <dependencies>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>javax.annotation</groupId><artifactId>javax.annotation-api</artifactId><version>1.3.2</version><scope>provided</scope></dependency>
  </dependencies>
  <build>
    <resources><resource><directory>${project.build.directory}/descriptors</directory></resource></resources>
    <plugins>
      <!-- Everything here is generated: no lint, no Error Prone, no format. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
        <!-- Most modules wait for these 350,000 lines. The Eclipse compiler needs a third of javac's time for them. -->
        <configuration combine.self="override">
          <compilerId>eclipse</compilerId><proc>none</proc><release>25</release><showWarnings>false</showWarnings>
        </configuration>
        <dependencies>
          <!-- The version of plexus-compiler-api that the plugin uses. -->
          <dependency><groupId>org.codehaus.plexus</groupId><artifactId>plexus-compiler-eclipse</artifactId><version>2.17.0</version></dependency>
          <dependency><groupId>org.eclipse.jdt</groupId><artifactId>ecj</artifactId><version>3.47.0</version></dependency>
        </dependencies>
      </plugin>
      <plugin>
        <groupId>io.github.ascopes</groupId><artifactId>protobuf-maven-plugin</artifactId><version>5.1.14</version>
        <configuration>
          <protoc kind="binary-maven"><version>${protobuf.version}</version></protoc>
        </configuration>
        <executions>
          <execution>
            <goals><goal>generate</goal></goals>
            <configuration>
              <plugins>
                <plugin kind="binary-maven">
                  <groupId>io.grpc</groupId><artifactId>protoc-gen-grpc-java</artifactId><version>${protoc-gen-grpc.version}</version>
                </plugin>
              </plugins>
            </configuration>
          </execution>
          <!-- The descriptors with their comments, for the OpenAPI document. Separate, because this cannot be incremental. -->
          <execution>
            <id>comments</id>
            <goals><goal>generate</goal></goals>
            <configuration>
              <javaEnabled>false</javaEnabled>
              <embedSourcesInClassOutputs>false</embedSourcesInClassOutputs>
              <incrementalCompilation>false</incrementalCompilation>
              <outputDescriptorFile>${project.build.directory}/descriptors/dev/signalbox/api/api.binpb</outputDescriptorFile>
              <outputDescriptorIncludeSourceInfo>true</outputDescriptorIncludeSourceInfo>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
