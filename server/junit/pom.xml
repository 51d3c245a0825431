<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.rondo</groupId>
    <artifactId>rondo-server-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>rondo-junit</artifactId>
  <name>Rondo for JUnit</name>
  <description>The one dependency for tests against a real cluster: the extension, a node, Jedis and JUnit Jupiter</description>

  <dependencies>
    <dependency>
      <groupId>dev.rondo</groupId>
      <artifactId>rondo-node</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.rondo</groupId>
      <artifactId>rondo-node</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>dev.rondo</groupId>
      <artifactId>rondo-network</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>dev.rondo</groupId>
      <artifactId>rondo-engine</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>redis.clients</groupId>
      <artifactId>jedis</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>compile</scope>
    </dependency>
  </dependencies>
</project>
