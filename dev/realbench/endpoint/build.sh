#!/bin/sh
# Usage: build.sh DIR. Installs two releases of Lettuce in DIR, with Netty's native transport, and builds the writer.
set -e
here=$(realpath "$(dirname "$0")")
mkdir -p "$1"; cd "$1"
copy() { # copy DIR LETTUCE_VERSION NETTY_VERSION
    echo "<project><modelVersion>4.0.0</modelVersion><groupId>lab</groupId><artifactId>writer</artifactId>
<version>1</version><dependencies>
<dependency><groupId>io.lettuce</groupId><artifactId>lettuce-core</artifactId><version>$2</version></dependency>
<dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><version>$3</version>
<classifier>linux-x86_64</classifier></dependency></dependencies></project>" >pom.xml
    MAVEN_OPTS="$MAVEN_OPTS -XX:TieredStopAtLevel=1" mvn -q -B dependency:copy-dependencies -DoutputDirectory="$1"
}
copy lettuce@6.8 6.8.2.RELEASE 4.1.125.Final
copy lettuce@7.7 7.7.0.RELEASE 4.2.13.Final
javac -cp 'lettuce@6.8/*' -d . "$here/Writer.java" "$here/../sentinel/clients/Jobs.java"
