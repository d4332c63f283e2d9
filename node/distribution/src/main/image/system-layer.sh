#!/bin/sh
# Copies what bin/weir and the JVM need from this machine: a shell, the C library and a UTF-8 locale.
# These files replace the base image if the build names none.
# Arguments: the Java runtime, and the directory to fill.
set -eu

runtime=$1 root=$2
mkdir -p "$root/etc"
libraries=$(ldd /bin/sh "$runtime/bin/java" "$runtime/lib/server/libjvm.so" "$runtime/lib/libzip.so" |
  grep -vF "$(realpath "$runtime")" | grep -o '/[^ ]* (0x' | cut -d ' ' -f 1 | sort -u)
libc=$(dirname "$(echo "$libraries" | grep '/libc\.so')")

# The files after $libraries are loaded on demand, by the resolver or by Netty's native transport.
for file in /bin/sh $libraries "$libc"/libnss_dns.so.2 "$libc"/libnss_files.so.2 "$libc"/libresolv.so.2 \
  "$libc"/libdl.so.2 "$libc"/librt.so.1 "$libc"/libgcc_s.so.1 /usr/lib/locale/C.* \
  /usr/share/doc/dash/copyright /usr/share/doc/libc6/copyright /usr/share/doc/libgcc-s1/copyright; do
  if [ -e "$file" ]; then cp -RL --parents "$file" "$root"; fi
done

echo 'hosts: files dns' >"$root/etc/nsswitch.conf"
printf 'root:x:0:0::/:/bin/sh\nweir:x:10001:10001::/tmp:/bin/sh\n' >"$root/etc/passwd"
printf 'root:x:0:\nweir:x:10001:\n' >"$root/etc/group"
