<!-- "mvn" copies Hazelcast and Ignite to target/dependency. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>hotslot</groupId>
  <artifactId>grids</artifactId>
  <version>0</version>
  <build>
    <defaultGoal>dependency:copy-dependencies</defaultGoal>
  </build>
  <dependencies>
    <dependency>
      <groupId>com.hazelcast</groupId>
      <artifactId>hazelcast</artifactId>
      <version>5.5.0</version>
    </dependency>
    <dependency>
      <groupId>org.apache.ignite</groupId>
      <artifactId>ignite-core</artifactId>
      <version>2.17.0</version>
    </dependency>
  </dependencies>
</project>
