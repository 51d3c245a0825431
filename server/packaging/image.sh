#!/bin/sh
# Makes a container image as a tar file in the OCI image layout, without a daemon, a registry or root's rights.
# dist.sh calls this: image.sh JDK PROGRAM_FOLDER NAME:TAG TAR_FILE
#
# The image has no base image. Its first layer has a Java runtime made from the JDK, and the few programs and libraries
# of this machine that the launcher and the JVM need. Its second layer has Rondo.
set -eu
umask 022

jdk=$1
program=$2
name=$3
tar_file=$4

user=10001
launcher_needs="sh cat cksum dirname grep head mv readlink rm sed"
# What ldd can't see: the libraries that Netty's native transport needs, and those with which glibc resolves names.
loaded_later="libdl.so.2 libpthread.so.0 librt.so.1 libnss_dns.so.2 libnss_files.so.2"
modules=java.logging,java.naming,java.security.sasl,java.sql,java.xml,jdk.management,jdk.net,jdk.unsupported

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 1' INT TERM
system=$work/system
layout=$work/layout
mkdir -p "$system" "$layout/blobs/sha256"

add_java() {
    "$jdk/bin/jlink" --no-header-files --no-man-pages --output "$system/opt/java" --add-modules $modules
}

# Prints the files of this machine that the image needs.
system_files() {
    programs=$(for needed in $launcher_needs; do command -v "$needed"; done)
    # shellcheck disable=SC2046,SC2086
    libraries=$(ldd $programs "$system/opt/java/bin/java" $(find "$system/opt/java" -name '*.so') |
        grep '^[[:space:]]' | grep -o '/[^ ]*' | grep -vF "$system" | sort -u)
    echo "$programs"
    echo "$libraries"
    libc_folder=$(dirname "$(echo "$libraries" | grep '/libc\.so')")
    for library in $loaded_later; do
        echo "$libc_folder/$library"
    done
    # Without this locale, the JVM can't read arguments and file names that are not ASCII.
    find /usr/lib/locale -ipath '*/C.utf*8/*' -type f
}

# Prints the Debian packages that files belong to. dpkg knows a file either with or without /usr in front.
packages_of() {
    # shellcheck disable=SC2046
    dpkg-query --search $(readlink -f "$@" | sed 'p;s|^/usr||') 2>/dev/null | grep -v '^diversion' | sed 's/: .*//' | sort -u
}

# Each package comes with its licence, and with its version where scanners for vulnerabilities look for it.
add_system() {
    files=$(system_files | sort -u)
    # shellcheck disable=SC2086
    cp -L --parents $files /etc/os-release /usr/share/common-licenses/* "$system"
    mkdir -p "$system/bin" "$system/var/lib/dpkg/status.d"
    [ -e "$system/bin/sh" ] || ln -s "$(command -v sh)" "$system/bin/sh"
    # shellcheck disable=SC2086
    for package in $(packages_of $files "$jdk/bin/java"); do
        dpkg-query --status "$package" >"$system/var/lib/dpkg/status.d/${package%:*}"
        copyright=/usr/share/doc/${package%:*}/copyright
        [ ! -f "$copyright" ] || cp -L --parents "$copyright" "$system"
    done
    echo "rondo:x:$user:$user::/data:/bin/sh" >"$system/etc/passwd"
    echo "rondo:x:$user:" >"$system/etc/group"
    echo "hosts: files dns" >"$system/etc/nsswitch.conf"
    chmod -R u=rwX,go=rX "$system"
    mkdir "$system/dev" "$system/proc" "$system/sys"
    mkdir -m 1777 "$system/tmp"
}

# pack OWNER ARGUMENTS_OF_TAR...
pack() {
    owner=$1
    shift
    tar --sort=name "--owner=$owner" "--group=$owner" --numeric-owner "--mtime=@$SOURCE_DATE_EPOCH" "$@"
}

digest() {
    sha256sum <"$1" | cut -d ' ' -f 1
}

# Stores a file under its digest, and prints the fields of its descriptor: add_blob FILE MEDIA_TYPE
add_blob() {
    cp "$1" "$layout/blobs/sha256/$(digest "$1")"
    printf '"mediaType": "application/vnd.oci.image.%s", "digest": "sha256:%s", "size": %s' \
        "$2" "$(digest "$1")" "$(wc -c <"$1")"
}

architecture() {
    case $(uname -m) in
        x86_64) echo amd64 ;;
        aarch64) echo arm64 ;;
        *) uname -m ;;
    esac
}

add_java
add_system
mkdir -p "$work/rondo/opt" "$work/rondo/data"
cp -R "$program" "$work/rondo/opt/rondo"
pack 0 -C "$system" -cf "$work/system.tar" .
pack 0 -C "$work/rondo" -cf "$work/rondo.tar" opt
pack $user -C "$work/rondo" -rf "$work/rondo.tar" data
gzip -nk "$work/system.tar" "$work/rondo.tar"

cat >"$work/config.json" <<END
{
  "created": "$(date -u -d "@$SOURCE_DATE_EPOCH" +%Y-%m-%dT%H:%M:%SZ)",
  "architecture": "$(architecture)",
  "os": "linux",
  "config": {
    "User": "$user:$user",
    "Env": ["PATH=/opt/rondo:/opt/java/bin:/usr/local/bin:/usr/bin:/bin", "JAVA_HOME=/opt/java", "LANG=C.UTF-8"],
    "Entrypoint": ["/opt/rondo/rondo"],
    "Cmd": ["server", "--dir", "/data"],
    "WorkingDir": "/data",
    "Volumes": {"/data": {}},
    "ExposedPorts": {"6379/tcp": {}, "16379/tcp": {}, "16479/tcp": {}},
    "Labels": {"org.opencontainers.image.title": "Rondo", "org.opencontainers.image.version": "${name#*:}"}
  },
  "rootfs": {
    "type": "layers",
    "diff_ids": ["sha256:$(digest "$work/system.tar")", "sha256:$(digest "$work/rondo.tar")"]
  }
}
END
cat >"$work/manifest.json" <<END
{
  "schemaVersion": 2,
  "mediaType": "application/vnd.oci.image.manifest.v1+json",
  "config": {$(add_blob "$work/config.json" config.v1+json)},
  "layers": [
    {$(add_blob "$work/system.tar.gz" layer.v1.tar+gzip)},
    {$(add_blob "$work/rondo.tar.gz" layer.v1.tar+gzip)}
  ]
}
END
cat >"$layout/index.json" <<END
{
  "schemaVersion": 2,
  "manifests": [{
    $(add_blob "$work/manifest.json" manifest.v1+json),
    "annotations": {"org.opencontainers.image.ref.name": "$name"}
  }]
}
END
echo '{"imageLayoutVersion": "1.0.0"}' >"$layout/oci-layout"
# "docker load" reads this file instead of index.json.
cat >"$layout/manifest.json" <<END
[{
  "Config": "blobs/sha256/$(digest "$work/config.json")",
  "RepoTags": ["$name"],
  "Layers": ["blobs/sha256/$(digest "$work/system.tar.gz")", "blobs/sha256/$(digest "$work/rondo.tar.gz")"]
}]
END
pack 0 -C "$layout" -cf "$tar_file" oci-layout index.json manifest.json blobs
