<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.rondo</groupId>
    <artifactId>rondo</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>rondo-membership</artifactId>
  <name>Rondo membership</name>
  <description>Members, the hash ring, the slot table and the cluster bus</description>

  <properties>
    <!-- The tests of the bus mostly wait. -->
    <test.forks>4</test.forks>
    <!-- The others compute for long. With the JVM's own thresholds, optimizing would take half of all time. -->
    <test.thresholds>-XX:Tier4InvocationThreshold=500000 -XX:Tier4MinInvocationThreshold=100000 -XX:Tier4CompileThreshold=1000000 -XX:Tier4BackEdgeThreshold=2000000</test.thresholds>
    <test.jvm>-Xmx2g -XX:+UseSerialGC ${test.thresholds} -XX:InlineSmallCode=1000</test.jvm>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.rondo</groupId>
      <artifactId>rondo-runtime</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jgroups</groupId>
      <artifactId>jgroups</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-javalite</artifactId>
    </dependency>
    <!-- Makes the certificate for the cluster secret. The JDK has no public API for that. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcprov-jdk18on</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- ./rondo test leaves out the tests that wait. -->
    <profile>
      <id>quick</id>
      <properties>
        <test.forks>2</test.forks>
      </properties>
    </profile>
  </profiles>
</project>
