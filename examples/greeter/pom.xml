<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.muster</groupId>
    <artifactId>muster</artifactId>
    <version>0.9.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>greeter</artifactId>
  <name>Muster :: service of the tutorial</name>
  <description>Two versions of a Spring Boot application that has no library of Muster: greeter-1.jar and greeter-2.jar.</description>

  <properties>
    <maven.compiler.release>${services.java.release}</maven.compiler.release>
    <spring-boot.version>4.2.1</spring-boot.version>
    <logback.version>1.6.6</logback.version>
    <!-- The versions are those of Spring. -->
    <enforcer.skip>true</enforcer.skip>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-dependencies</artifactId>
        <version>${spring-boot.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-web</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-actuator</artifactId>
    </dependency>
  </dependencies>

  <build>
    <finalName>greeter</finalName>
    <plugins>
      <plugin>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-maven-plugin</artifactId>
        <version>${spring-boot.version}</version>
        <configuration>
          <attach>false</attach>
        </configuration>
        <executions>
          <execution>
            <id>version-1</id>
            <goals>
              <goal>repackage</goal>
            </goals>
            <configuration>
              <mainClass>dev.muster.examples.greeter.v1.Greeter</mainClass>
              <classifier>1</classifier>
            </configuration>
          </execution>
          <execution>
            <id>version-2</id>
            <goals>
              <goal>repackage</goal>
            </goals>
            <configuration>
              <mainClass>dev.muster.examples.greeter.v2.Greeter</mainClass>
              <classifier>2</classifier>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
