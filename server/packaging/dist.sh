#!/bin/sh
# Packs the server for other machines. "./rondo dist" calls this with full paths: dist.sh JAR JDK [archive|deb|image]...
set -eu

jar=$1
jdk=$2
shift 2
[ $# -gt 0 ] || set -- archive deb image
jar_tool=$jdk/bin/jar
out=target/dist
cd "$(dirname "$0")/../.."

[ -x "$jar_tool" ] || {
    echo "rondo: there is no $jar_tool. To make packages, install a JDK, 25 or newer." >&2
    exit 1
}

for kind in "$@"; do
    case $kind in
        archive | deb | image) ;;
        *)
            echo "rondo: dist can make archive, deb and image, but not $kind." >&2
            exit 1
            ;;
    esac
done

# The same commit gives the same packages.
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}
export SOURCE_DATE_EPOCH

rm -rf "$out"
mkdir -p "$out"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 1' INT TERM

(cd "$work" && "$jar_tool" xf "$jar" META-INF/MANIFEST.MF)
# Prints the value of an attribute: manifest NAME. Long lines go on in the next one, after a blank.
manifest() {
    tr -d '\r' <"$work/META-INF/MANIFEST.MF" |
        awk '/^ / { printf "%s", substr($0, 2); next } { printf "\n%s", $0 } END { print "" }' | sed -n "s/^$1: //p"
}
version=$(manifest Implementation-Version)

copy_program() {
    mkdir -p "$1/lib"
    cp rondo server/packaging/jvm.options "$jar" "$1"
    for library in $(manifest Class-Path); do # the folder can hold older ones, too
        cp "$(dirname "$jar")/$library" "$1/lib"
    done
}

# Gives the files of a folder the usual permissions, whatever the umask of the clone was.
open_to_all() {
    chmod -R u=rwX,go=rX "$1"
}

# With the folders of the repository, because the documents refer to one another.
copy_documents() {
    mkdir -p "$1/server" "$1/examples"
    cp README.md CHANGELOG.md CONTRIBUTING.md SECURITY.md "$1"
    cp -r server/ARCHITECTURE.md server/docs "$1/server"
    cp -r examples/docker examples/monitoring "$1/examples"
    cp -r --parents server/packaging/helm "$1"
}

make_archive() {
    name=rondo-$version
    copy_program "$work/$name"
    copy_documents "$work/$name"
    cp LICENSE server/packaging/NOTICE server/packaging/rondo.conf server/packaging/rondo.service "$work/$name"
    open_to_all "$work/$name"
    tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner "--mtime=@$SOURCE_DATE_EPOCH" -I "gzip -n" \
        -cf "$out/$name.tar.gz" "$name"
    echo "$out/$name.tar.gz"
}

make_deb() {
    command -v dpkg-deb >/dev/null || {
        echo "There is no Debian package, because dpkg-deb is missing." >&2
        return 0
    }
    tree=$work/debian
    debian_version=$(echo "$version" | sed 's/-/~/') # a snapshot comes before its release
    copy_program "$tree/usr/share/rondo"
    copy_documents "$tree/usr/share/doc/rondo"
    {
        cat server/packaging/NOTICE
        echo "The text of the Apache License is in /usr/share/common-licenses/Apache-2.0."
    } >"$tree/usr/share/doc/rondo/copyright"
    mkdir -p "$tree/usr/bin" "$tree/usr/lib/systemd/system" "$tree/etc/rondo" "$tree/etc/default" "$tree/DEBIAN"
    ln -s ../share/rondo/rondo "$tree/usr/bin/rondo"
    cp server/packaging/rondo.service "$tree/usr/lib/systemd/system"
    cp server/packaging/rondo.conf "$tree/etc/rondo"
    cp server/packaging/debian/default "$tree/etc/default/rondo"
    # Not in /etc/rondo: the node may write there, and root runs the launcher too.
    mv "$tree/usr/share/rondo/jvm.options" "$tree/etc/rondo-jvm.options"
    ln -s /etc/rondo-jvm.options "$tree/usr/share/rondo/jvm.options"
    open_to_all "$tree"
    chmod 600 "$tree/etc/default/rondo" # it can hold keys for S3
    size=$(du -sk "$tree" | cut -f 1)
    for file in conffiles triggers postinst prerm postrm; do
        cp "server/packaging/debian/$file" "$tree/DEBIAN"
    done
    sed -e "s/@VERSION@/$debian_version/" -e "s/@SIZE@/$size/" server/packaging/debian/control >"$tree/DEBIAN/control"
    package=$out/rondo_${debian_version}_all.deb
    dpkg-deb -Zgzip --root-owner-group --build "$tree" "$package" >/dev/null
    echo "$package"
}

make_image() {
    [ -f /etc/debian_version ] || {
        echo "There is no image, because it is made of files of Debian or Ubuntu. Use examples/docker/Dockerfile." >&2
        return 0
    }
    copy_program "$work/image"
    cp LICENSE server/packaging/NOTICE "$work/image"
    open_to_all "$work/image"
    server/packaging/image.sh "$jdk" "$work/image" "rondo:$version" "$out/rondo-$version-image.tar"
    echo "$out/rondo-$version-image.tar"
}

for kind in "$@"; do
    "make_$kind"
done
