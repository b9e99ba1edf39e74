<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.fireweed</groupId>
    <artifactId>fireweed</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>fireweed-host</artifactId>
  <packaging>jar</packaging>
  <name>fireweed-host</name>
  <description>What tools need of their machine: waiting, progress, room; examining a db</description>
  <dependencies>
    <dependency>
      <groupId>io.fireweed</groupId>
      <artifactId>fireweed-format</artifactId>
    </dependency>
    <dependency>
      <groupId>io.fireweed</groupId>
      <artifactId>fireweed-fixtures</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
  <profiles>
    <profile>
      <id>only-host</id>
      <activation>
        <property>
          <name>only</name>
          <value>host</value>
        </property>
      </activation>
      <properties>
        <maven.test.skip>false</maven.test.skip>
      </properties>
    </profile>
  </profiles>
</project>
