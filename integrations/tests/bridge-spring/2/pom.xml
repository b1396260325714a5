<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.muster</groupId>
    <artifactId>bridge-spring</artifactId>
    <version>0.9.0</version>
  </parent>

  <artifactId>bridge-spring-2-clients</artifactId>
  <name>Muster :: bridges, application with Spring Boot 2</name>

  <properties>
    <!-- The last versions of this line. Such applications cannot use the starters, so they depend on the bridges. -->
    <spring-boot.version>2.7.18</spring-boot.version>
    <spring-cloud.version>2021.0.9</spring-cloud.version>
    <slf4j.version>1.7.36</slf4j.version>
    <logback.version>1.2.12</logback.version>
  </properties>
</project>
