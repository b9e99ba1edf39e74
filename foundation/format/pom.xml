<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.fireweed</groupId>
    <artifactId>fireweed</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>fireweed-format</artifactId>
  <packaging>jar</packaging>
  <name>fireweed-format</name>
  <description>Bytes on disk: bbolt, WAL, .snap, schema; no policy, no threads, no clock</description>
  <properties>
    <!-- Its tests digest whole WAL segments, and only the second compiler does that in hardware. -->
    <test.jvm.args></test.jvm.args>
  </properties>
  <dependencies>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>commons-io</groupId>
      <artifactId>commons-io</artifactId>
    </dependency>
    <dependency>
      <groupId>io.fireweed</groupId>
      <artifactId>fireweed-fixtures</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
  <profiles>
    <profile>
      <id>only-format</id>
      <activation>
        <property>
          <name>only</name>
          <value>format</value>
        </property>
      </activation>
      <properties>
        <maven.test.skip>false</maven.test.skip>
      </properties>
    </profile>
  </profiles>
</project>
