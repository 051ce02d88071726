<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.millrace</groupId>
    <artifactId>millrace</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>millrace-listeners</artifactId>
  <name>Millrace listeners</name>
  <description>From a socket to a handler: framing, TLS, authentication, ACLs, quotas, and the types of routes and metrics</description>

  <properties>
    <!-- What the simulator needs: see its README. -->
    <test.jvm.flags>-Xmx2g --add-opens java.base/java.lang=ALL-UNNAMED -Djdk.trackAllThreads=false</test.jvm.flags>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.millrace</groupId>
      <artifactId>millrace-config</artifactId>
    </dependency>
    <dependency>
      <groupId>io.millrace</groupId>
      <artifactId>millrace-connection</artifactId>
    </dependency>
    <dependency>
      <groupId>io.millrace</groupId>
      <artifactId>millrace-storage</artifactId>
    </dependency>
    <dependency>
      <!-- Verifies the tokens of clients that log in by OAuth. -->
      <groupId>org.bitbucket.b_c</groupId>
      <artifactId>jose4j</artifactId>
    </dependency>
    <dependency>
      <groupId>io.millrace</groupId>
      <artifactId>millrace-simulator</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

</project>
