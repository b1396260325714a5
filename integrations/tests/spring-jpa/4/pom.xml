<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.muster</groupId>
    <artifactId>spring-jpa</artifactId>
    <version>0.9.0</version>
  </parent>

  <artifactId>spring-jpa-4</artifactId>
  <name>Muster :: application with JPA and Spring Boot 4</name>

  <properties>
    <spring-boot.version>4.2.1</spring-boot.version>
    <test.tags>system</test.tags>
  </properties>

  <build>
    <testSourceDirectory>../3/src/test/java</testSourceDirectory>
  </build>
</project>
