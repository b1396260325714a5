<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.muster</groupId>
    <artifactId>muster</artifactId>
    <version>0.9.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>

  <artifactId>muster-grpc-resolver</artifactId>
  <name>Muster :: gRPC name resolver, for the gRPC of the program</name>
  <description>Connects gRPC channels to the services in a Muster registry, by name. Brings neither gRPC nor Protocol Buffers.</description>

  <properties>
    <maven.compiler.release>${services.java.release}</maven.compiler.release>
    <maven.deploy.skip>false</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.muster</groupId>
      <artifactId>muster-client</artifactId>
    </dependency>
    <dependency>
      <!-- Has the classes. It also brings gRPC and the generated classes, because programs of earlier releases rely on that. -->
      <groupId>dev.muster</groupId>
      <artifactId>muster-grpc</artifactId>
      <exclusions>
        <exclusion>
          <groupId>dev.muster</groupId>
          <artifactId>registry-client</artifactId>
        </exclusion>
        <exclusion>
          <groupId>io.grpc</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>
</project>
