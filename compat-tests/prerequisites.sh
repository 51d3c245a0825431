# shellcheck shell=sh
# Finds or installs the programs that "./rondo test all" and the tools use. The script "dev" reads this file.
#
# A test that needs such a program has a tag. The function prepare_TAG finds or installs the program. If it can't, it
# sets $missing to what is not tested, and to the remedy.

optional_tags='openssl redis8 valkey s3 node python resp3 applications spring browser helm promtool haproxy tools ipv6 mount'

# Installs packages of the system, without starting any service of theirs.
install_script='
    set -e
    export DEBIAN_FRONTEND=noninteractive
    policy=/usr/sbin/policy-rc.d
    if [ ! -e $policy ]; then
        printf "#!/bin/sh\nexit 101\n" > $policy
        chmod 755 $policy
        trap "rm -f $policy" EXIT
    fi
    apt-get -qq update || true
    apt-get install -y -qq --no-install-recommends "$@"
'

# Does nothing where that is not allowed: install_packages PACKAGE...
install_packages() {
    if command -v apt-get >/dev/null && [ "$(id -u)" -eq 0 ]; then
        sh -c "$install_script" sh "$@" >&2 || true
    elif command -v apt-get >/dev/null && sudo -n true 2>/dev/null; then
        sudo -n sh -c "$install_script" sh "$@" >&2 || true
    fi
}

# Installs a package of conda-forge in a folder of its own, if micromamba is there: install_in_target FOLDER PACKAGE
install_in_target() {
    command -v micromamba >/dev/null || return 0
    echo "Installing $2 from conda-forge..." >&2
    mkdir -p "$root/target"
    timeout --foreground -k 5 180 micromamba create -q -y -p "$root/target/$1" -c conda-forge "$2" \
        >"$root/target/$1.log" 2>&1 </dev/null || echo "That has failed; see $root/target/$1.log" >&2
}

has_programs() {
    for program in "$@"; do
        command -v "$program" >/dev/null || return 1
    done
}

# Whether a command succeeds without the user's settings. Tests start their programs in that way.
works() {
    env -i PATH="$PATH" HOME=/nonexistent "$@" >/dev/null 2>&1 </dev/null
}

# Too many tests need Redis to go on without it.
prepare_redis() {
    set -- redis-server redis-cli redis-benchmark
    has_programs "$@" && return 0
    echo "Installing Redis..." >&2
    install_packages redis-tools redis-server
    has_programs "$@" || fail "this needs Redis, 7.0 or newer (Debian, Ubuntu: apt-get install redis-server redis-tools)."
}

prepare_openssl() {
    has_programs openssl || install_packages openssl
    has_programs openssl || missing="TLS with the keys and certificates of OpenSSL. Install openssl."
}

# Whether a version of a server is anywhere on the PATH: has_server PROGRAM PRODUCT VERSION
has_server() (
    IFS=:
    for folder in $PATH; do
        "$folder/$1" --version 2>/dev/null </dev/null | grep -qF "$2 server v=$3." && return 0
    done
    return 1
)

# Each has a folder of its own, because Valkey brings a redis-server too.
find_references() {
    PATH=$PATH:$root/target/redis-server/bin:$root/target/valkey-server/bin
}

# prepare_reference PROGRAM PRODUCT VERSION
prepare_reference() {
    find_references
    has_server "$@" || install_in_target "$1" "$1=$3"
    has_server "$@" || missing="The comparisons with $2 $3. Put its $1 on the PATH, or install micromamba."
}

prepare_redis8() {
    prepare_reference redis-server Redis 8.8
}

prepare_valkey() {
    prepare_reference valkey-server Valkey 9.1
}

# Only the benchmark uses it.
install_etcd() {
    PATH=$PATH:$root/target/etcd/bin
    has_programs etcd || install_in_target etcd etcd
}

prepare_s3() {
    PATH=$PATH:$root/target/seaweedfs/bin
    has_programs weed || install_in_target seaweedfs 'seaweedfs>=4.18'
    has_programs weed || missing="Backups to S3. Install SeaweedFS, 4.18 or newer, or micromamba."
}

# Installs the clients for Node.js beside their scripts, from the registry that npm is configured for.
prepare_node() {
    folder=$root/compat-tests/clients/src/test/node
    node_major=$(env -i PATH="$PATH" node --version 2>/dev/null </dev/null | sed -n 's/^v\([0-9]*\).*/\1/p')
    if [ "${node_major:-0}" -lt 26 ] || ! has_programs npm; then
        missing="ioredis, node-redis, BullMQ, and tests that combine them with others. Install Node.js, 26 or newer, and npm."
    elif [ ! "$folder/node_modules/.package-lock.json" -nt "$folder/package-lock.json" ]; then
        echo "Installing ioredis, node-redis and BullMQ with npm..." >&2
        mkdir -p "$root/target"
        (cd "$folder" && timeout --foreground -k 5 120 npm ci --quiet --no-audit --no-fund --ignore-scripts \
            --prefer-offline --fetch-retries=1 --fetch-retry-mintimeout=1000 --fetch-retry-maxtimeout=1000) \
            >"$root/target/npm.log" 2>&1 </dev/null ||
            missing="ioredis, node-redis and BullMQ. npm could not install them; see $root/target/npm.log"
    fi
}

# Sets $RONDO_PYTHON to a Python that has some modules: find_python MODULE,...
# The system's packages are for the system's Python, which need not be the first in the path.
find_python() {
    for python in /usr/bin/python3 python3; do
        if works "$python" -c "import $1"; then
            export RONDO_PYTHON="$python"
            return 0
        fi
    done
    return 1
}

prepare_python() {
    find_python redis.cluster,celery && return 0
    echo "Installing redis-py and Celery..." >&2
    install_packages python3-redis python3-celery
    find_python redis.cluster,celery ||
        missing="redis-py and Celery. Install python3-redis, 4.1 or newer, and python3-celery."
}

# Debian's redis-py has no RESP3.
prepare_resp3() {
    set -- "$root/target/redis-py/bin/python3" -c 'import redis'
    works "$@" || install_in_target redis-py redis-py=7.4
    works "$@" || missing="redis-py with RESP3. Install micromamba."
}

find_applications() {
    works sidekiq --version &&
        works php -r 'require "Illuminate/autoload.php"; new Redis();' &&
        find_python redis.cluster,celery,rq,django,django_redis
}

prepare_applications() {
    find_applications && return 0
    echo "Installing Sidekiq, RQ, Django and Laravel..." >&2
    set -- ruby-sidekiq python3-celery python3-rq python3-django-redis php-cli php-laravel-framework php-redis
    install_packages "$@"
    find_applications || missing="Applications across a failover. Install $*."
}

# The example for Spring Boot is a project of its own.
prepare_spring() {
    example=$root/examples/spring-boot
    built=$example/target/shop.jar
    [ ! -f "$built" ] || [ -n "$(find "$example/pom.xml" "$example/src" -newer "$built")" ] || return 0
    echo "Building the example for Spring Boot..." >&2
    maven -f "$example/pom.xml" package >"$root/target/spring.log" 2>&1 && return 0
    ! grep -q 'COMPILATION ERROR' "$root/target/spring.log" ||
        fail "the example for Spring Boot does not compile; see $root/target/spring.log"
    missing="Spring Boot. Maven could not build the example; see $root/target/spring.log"
}

prepare_browser() {
    has_programs chromedriver && return 0
    echo "Installing Chromium and its driver..." >&2
    install_packages chromium chromium-driver
    has_programs chromedriver || missing="The console in a browser. Install Chromium with its driver (Debian: chromium-driver)."
}

prepare_helm() {
    PATH=$PATH:$root/target/helm/bin
    has_programs helm || install_in_target helm kubernetes-helm
    has_programs helm || missing="The Helm chart. Install Helm, 3 or newer, or micromamba."
}

# Before Debian 13, it is a part of the package prometheus. The package of conda-forge lacks it.
prepare_promtool() {
    has_programs promtool || install_packages promtool
    has_programs promtool || install_packages prometheus
    has_programs promtool || missing="The alert rules. Install promtool, which comes with Prometheus."
}

prepare_haproxy() {
    PATH=$PATH:/usr/sbin
    has_programs haproxy || install_packages haproxy
    has_programs haproxy || missing="The soak tests behind a load balancer. Install haproxy."
}

find_tools() {
    has_programs prometheus-redis-exporter && works php -r 'require "Predis/autoload.php";'
}

prepare_tools() {
    set -- prometheus-redis-exporter php-cli php-nrk-predis
    find_tools || install_packages "$@"
    find_tools || missing="The soak tests with redis_exporter and Predis. Install $*."
}

prepare_ipv6() {
    grep -qs '^0*1 ' /proc/net/if_inet6 || missing="IPv6. This machine lacks the address ::1."
}

prepare_mount() {
    { [ -w /dev/loop-control ] && has_programs losetup mkfs.ext4; } ||
        missing="The soak tests with small disks. They need root, loop devices and mkfs.ext4."
}

# For tools that can't do without: require TAG...
require() {
    for tag in "$@"; do
        missing=
        "prepare_$tag"
        [ -z "$missing" ] || fail "this can't run: $missing"
    done
}
