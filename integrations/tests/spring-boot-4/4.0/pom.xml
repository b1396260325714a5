<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.muster</groupId>
    <artifactId>spring-boot-4-tests</artifactId>
    <version>0.9.0</version>
  </parent>

  <artifactId>spring-boot-4.0-tests</artifactId>
  <name>Muster :: Spring Boot starter, with Spring Boot 4.0</name>

  <properties>
    <spring-boot.version>4.0.10</spring-boot.version>
    <spring-cloud.version>2025.1.5</spring-cloud.version>
    <logback.version>1.5.38</logback.version>
  </properties>
</project>
