<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- Without the top-level POM of this project as parent: only the programs decide about the versions of libraries. -->
  <groupId>dev.muster</groupId>
  <artifactId>platform-tests</artifactId>
  <version>0.9.0</version>
  <packaging>pom</packaging>
  <name>Muster :: platform tests</name>

  <modules>
    <module>grpc-1.60</module>
  </modules>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
  </properties>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
        </plugin>
        <plugin>
          <!-- The top-level POM formats these modules. -->
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <skip>true</skip>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <profile>
      <!-- The platforms that need many more libraries: ./mvnw verify -Pplatforms -->
      <id>platforms</id>
      <modules>
        <module>grpc-1.59</module>
        <module>grpc-1.60-last</module>
        <module>quarkus-3.33</module>
        <module>spring-boot-3.5</module>
        <module>spring-boot-4.0</module>
        <module>spring-boot-4.2</module>
      </modules>
    </profile>
  </profiles>
</project>
