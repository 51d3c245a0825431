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

  <artifactId>rondo-server-parent</artifactId>
  <packaging>pom</packaging>
  <name>Rondo server</name>
  <description>The modules of a node. Each uses only modules that stand before it</description>

  <modules>
    <module>runtime</module>
    <module>core</module>
    <module>types</module>
    <module>modules</module>
    <module>lua</module>
    <module>raft</module>
    <module>network</module>
    <module>engine</module>
    <module>persistence</module>
    <module>replication</module>
    <module>consensus</module>
    <module>proxy</module>
    <module>console</module>
    <module>node</module>
    <module>cli</module>
    <module>junit</module>
  </modules>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <!-- Tests use fixtures of the modules below. Maven wants these jars even if it compiles no tests. -->
          <execution>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <skip>false</skip>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
