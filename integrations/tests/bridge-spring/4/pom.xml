<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.muster</groupId>
    <artifactId>bridge-spring</artifactId>
    <version>0.9.0</version>
  </parent>

  <artifactId>bridge-spring-4-clients</artifactId>
  <name>Muster :: bridges, application with Spring Boot 4</name>

  <properties>
    <!-- The newest supported versions. The application is compiled with the oldest. -->
    <spring-boot.version>4.2.1</spring-boot.version>
    <spring-cloud.version>2026.0.1</spring-cloud.version>
  </properties>
</project>
