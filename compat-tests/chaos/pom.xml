<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.rondo</groupId>
    <artifactId>rondo-compat-tests</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>rondo-chaos</artifactId>
  <name>Rondo under faults</name>
  <description>Breaks nodes, links, disks and input, and checks the histories</description>

  <dependencies>
    <dependency>
      <groupId>dev.rondo</groupId>
      <artifactId>rondo-testkit</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.rondo</groupId>
      <artifactId>rondo-testkit</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>dev.rondo</groupId>
      <artifactId>rondo-checks</artifactId>
    </dependency>
    <dependency>
      <groupId>io.lettuce</groupId>
      <artifactId>lettuce-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.redisson</groupId>
      <artifactId>redisson</artifactId>
    </dependency>
  </dependencies>

  <build>
    <finalName>rondo-chaos</finalName>
  </build>
</project>
