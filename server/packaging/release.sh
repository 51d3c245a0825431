#!/bin/sh
# Builds all files of a release from the last commit, and publishes nothing. "./rondo release" calls this: release.sh FOLDER
set -eu

fail() {
    echo "rondo: $1" >&2
    exit 1
}

out=$(realpath -m "$1")
root=$(cd "$(dirname "$0")/../.." && pwd)
[ -z "$(git -C "$root" status --porcelain)" ] || echo "The release leaves out the changes that are not committed." >&2

command -v dpkg-deb >/dev/null || fail "a release has a Debian package. Install dpkg-deb."

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 1' INT TERM

# A copy, so that no file of an earlier build gets into the release, and the clone keeps its version.
git -C "$root" archive HEAD | tar -x -C "$work"
SOURCE_DATE_EPOCH=$(git -C "$root" log -1 --format=%ct)
export SOURCE_DATE_EPOCH
cd "$work"
version=$(sed -n 's|^  <version>\(.*\)-SNAPSHOT</version>|\1|p' pom.xml)
[ -n "$version" ] || fail "the version in pom.xml does not end with -SNAPSHOT."
sed -i "s/^## $version (not released yet)/## $version/" CHANGELOG.md
grep -rlE "$version[-~]SNAPSHOT" . | xargs sed -i -E "s/$version[-~]SNAPSHOT/$version/g"

files=$work/target/release
mkdir -p "$files"
echo "Building Rondo $version..." >&2
# shellcheck disable=SC2086
mvn -B -ntp ${RONDO_MVN_OPTS:-} -Prelease -pl server/cli,server/junit -am -Dmaven.test.skip=true -Dmaven.install.skip=true \
    "-Dproject.build.outputTimestamp=$SOURCE_DATE_EPOCH" "-DaltDeploymentRepository=release::file://$files/maven-repository" \
    deploy >build.log 2>&1 || {
    grep -E '^\[ERROR\]' build.log | head -n 40 >&2
    fail "the build of the release has failed."
}
# The jars of tests are empty, and the metadata has the time of the build.
find "$files/maven-repository" \( -name '*-tests.jar*' -o -name 'maven-metadata.xml*' \) -delete

./rondo dist archive deb >/dev/null
mv target/dist/* "$files"
chmod -R u=rwX,go=rX server/packaging/helm
tar -C server/packaging/helm --sort=name --owner=0 --group=0 --numeric-owner "--mtime=@$SOURCE_DATE_EPOCH" -I "gzip -n" \
    -cf "$files/rondo-chart-$version.tgz" rondo
cp server/cli/target/bom.json "$files/rondo-$version.cdx.json"
cp server/junit/target/bom.json "$files/rondo-junit-$version.cdx.json"
cat server/packaging/NOTICE server/cli/target/THIRD-PARTY.txt >"$files/THIRD-PARTY-NOTICES.txt"
(cd "$files" && find . -type f -printf '%P\n' | LC_ALL=C sort | xargs sha256sum >"$work/SHA256SUMS")
mv SHA256SUMS "$files"

rm -rf "$out"
mkdir -p "$(dirname "$out")"
mv "$files" "$out"
ls -d "$out"/*
