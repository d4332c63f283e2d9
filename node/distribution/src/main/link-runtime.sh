#!/bin/sh
# Cuts the Java runtime of the packages and the image from a JDK 25, which need not be Maven's own.
# Argument: the directory to create.
set -eu

home=$PWD
weir_functions_only=true
# shellcheck source=node/distribution/src/main/bin/weir
. src/main/bin/weir
find_java jlink

node=java.se,jdk.charsets,jdk.naming.dns,jdk.net,jdk.unsupported
operators=jdk.jcmd,jdk.management.agent,jdk.management.jfr
tools=jdk.jdi,jdk.security.auth,jdk.zipfs
exec "${java%/java}/jlink" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC \
  --add-modules "$node,$operators,$tools" --no-header-files --no-man-pages --output "$1"
