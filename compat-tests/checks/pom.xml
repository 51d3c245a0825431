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

  <artifactId>rondo-checks</artifactId>
  <name>Rondo checks</name>
  <description>Clients for a real or simulated cluster, and the checks of their histories</description>

  <dependencies>
    <dependency>
      <groupId>dev.rondo</groupId>
      <artifactId>rondo-testkit</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.rondo</groupId>
      <artifactId>rondo-runtime</artifactId>
    </dependency>
  </dependencies>

  <build>
    <finalName>rondo-checks</finalName>
  </build>
</project>
