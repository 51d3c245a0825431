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
  <description>Rondo inside tests with JUnit Jupiter or Spring Boot. One jar, which has its libraries under other names</description>

  <properties>
    <!-- The oldest generations that are supported. ReleaseIT tries the newest ones. -->
    <junit.version>5.14.4</junit.version>
    <spring.version>6.2.19</spring.version>
    <spring-boot.version>3.5.16</spring-boot.version>
    <test.forks>1</test.forks>
    <!-- Renaming the libraries takes long. ./rondo test leaves it out unless it runs ShadedJarIT. -->
    <skipShading>false</skipShading>
    <maven.antrun.skip>${skipShading}</maven.antrun.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.rondo</groupId>
      <artifactId>rondo-node</artifactId>
    </dependency>

    <!-- The user's project chooses the versions of these. -->
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-test</artifactId>
      <version>${spring.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-context</artifactId>
      <version>${spring.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <scope>provided</scope>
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
      <groupId>dev.rondo</groupId>
      <artifactId>rondo-node</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-autoconfigure</artifactId>
      <version>${spring-boot.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>redis.clients</groupId>
      <artifactId>jedis</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <forceCreation>true</forceCreation> <!-- the jar of the last build has the libraries already -->
        </configuration>
      </plugin>
      <!-- Two files of JGroups name its classes, and the next plugin changes no text. -->
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <copy todir="${project.build.outputDirectory}" overwrite="true">
                  <zipfileset src="${org.jgroups:jgroups:jar}" includes="jg-magic-map.xml jg-protocol-ids.xml" />
                  <globmapper from="*" to="rondo-*" />
                  <filterchain>
                    <replacestring from="&quot;org.jgroups." to="&quot;dev.rondo.shaded.org.jgroups." />
                  </filterchain>
                </copy>
                <copy file="${project.basedir}/../../LICENSE" todir="${project.build.outputDirectory}/META-INF" />
                <copy file="${project.basedir}/../packaging/NOTICE" todir="${project.build.outputDirectory}/META-INF" />
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <skip>${skipShading}</skip>
              <dependencyReducedPomLocation>${project.build.directory}/published-pom.xml</dependencyReducedPomLocation>
              <artifactSet>
                <excludes>
                  <exclude>org.slf4j:*</exclude>
                  <exclude>io.netty:netty-transport-native-epoll</exclude>
                </excludes>
              </artifactSet>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>module-info.class</exclude>
                    <exclude>**/*.proto*</exclude>
                    <exclude>META-INF/*.SF</exclude>
                    <exclude>META-INF/*.RSA</exclude>
                    <exclude>META-INF/INDEX.LIST</exclude>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/io.netty.versions.properties</exclude>
                    <exclude>META-INF/maven/**</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/services/**</exclude>
                    <exclude>META-INF/versions/**</exclude>
                  </excludes>
                </filter>
                <!-- Without this class, Netty does not even try to load a native library. Java 24 warns of that. -->
                <filter>
                  <artifact>io.netty:netty-common</artifact>
                  <excludes>
                    <exclude>io/netty/util/internal/NativeLibraryUtil.class</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>org.jgroups:jgroups</artifact>
                  <includes>
                    <include>org/jgroups/**</include>
                    <include>jg-messages.properties</include>
                    <include>JGROUPS_VERSION.properties</include>
                  </includes>
                </filter>
              </filters>
              <relocations>
                <relocation>
                  <pattern>io.netty</pattern>
                  <shadedPattern>dev.rondo.shaded.io.netty</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.prometheus</pattern>
                  <shadedPattern>dev.rondo.shaded.io.prometheus</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.jgroups</pattern>
                  <shadedPattern>dev.rondo.shaded.org.jgroups</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.bouncycastle</pattern>
                  <shadedPattern>dev.rondo.shaded.org.bouncycastle</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.HdrHistogram</pattern>
                  <shadedPattern>dev.rondo.shaded.org.HdrHistogram</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>com.google</pattern>
                  <shadedPattern>dev.rondo.shaded.com.google</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>tools.jackson</pattern>
                  <shadedPattern>dev.rondo.shaded.tools.jackson</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>com.dynatrace</pattern>
                  <shadedPattern>dev.rondo.shaded.com.dynatrace</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>com.ning</pattern>
                  <shadedPattern>dev.rondo.shaded.com.ning</shadedPattern>
                </relocation>
                <!-- Resources and system properties, which a JGroups of the user's project has too. -->
                <relocation>
                  <pattern>jg-</pattern>
                  <shadedPattern>rondo-jg-</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>JGROUPS_VERSION</pattern>
                  <shadedPattern>rondo-JGROUPS_VERSION</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>jgroups.</pattern>
                  <shadedPattern>dev.rondo.shaded.jgroups.</shadedPattern>
                  <excludes> <!-- keys in its file with the version -->
                    <exclude>jgroups.version</exclude>
                    <exclude>jgroups.codename</exclude>
                  </excludes>
                </relocation>
                <relocation>
                  <pattern>META-INF/resources/webjars</pattern>
                  <shadedPattern>dev/rondo/shaded/webjars</shadedPattern>
                </relocation>
              </relocations>
              <!-- The jar keeps the licences and notices of all libraries. -->
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/LICENSE</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/LICENSE.txt</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/LICENSE.md</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/NOTICE</resource>
                </transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
