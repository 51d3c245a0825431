# shellcheck shell=sh
# Finds or installs the programs that the tests use. The script "dev" reads this file.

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

require_redis() {
    missing=
    for program in redis-server redis-cli redis-benchmark; do
        command -v "$program" >/dev/null || missing="$missing $program"
    done
    [ -n "$missing" ] || return 0
    echo "Missing:$missing; installing them." >&2
    install_packages redis-tools redis-server
    for program in $missing; do
        command -v "$program" >/dev/null ||
            fail "The tests hold Rondo against the real Redis: install redis-server and redis-tools, 7.0 or newer (missing: $program)."
    done
}

# Whether a version of a server is anywhere on the PATH: has_server PROGRAM PRODUCT VERSION
has_server() (
    IFS=:
    for folder in $PATH; do
        "$folder/$1" --version 2>/dev/null </dev/null | grep -qF "$2 server v=$3." && return 0
    done
    return 1
)

# Finds Redis 8.8 and Valkey 9.1. Sets $redis8 and $valkey to what is not compared, or to nothing.
find_references() {
    redis8='' valkey=''
    PATH=$PATH:$root/target/redis-server/bin:$root/target/valkey-server/bin
    has_server redis-server Redis 8.8 ||
        redis8="No reference for the commands, options and files that came after the installed redis-server: Redis 8.8 is missing. ./rondo references installs it."
    has_server valkey-server Valkey 9.1 ||
        valkey="No reference for the commands, replies and files of Valkey: Valkey 9.1 is missing. ./rondo references installs it."
}

install_references() {
    find_references
    [ -z "$redis8" ] || install_reference redis-server 8.8
    [ -z "$valkey" ] || install_reference valkey-server 9.1
    find_newer_redis_py
    [ -z "$python_resp3" ] || install_reference redis-py 7.4
    echo "Redis 8.8, Valkey 9.1 and redis-py 7.4 are installed."
}

# Each gets a folder of its own, because Valkey brings a redis-server too: install_reference PACKAGE VERSION
install_reference() {
    command -v micromamba >/dev/null || fail "$1 $2 can't be installed: micromamba is missing. The servers may also be on the PATH."
    echo "Installing $1 $2 from conda-forge..." >&2
    mkdir -p "$root/target"
    timeout -k 5 180 micromamba create -q -y -p "$root/target/$1" -c conda-forge "$1=$2" \
        >"$root/target/$1.log" 2>&1 </dev/null || fail "$1 $2 could not be installed; see $root/target/$1.log"
}

# Installs the clients that are tried in Node.js beside their scripts, from the registry that npm is configured for.
# Whatever goes wrong says only why they are not tried: it sets $node_clients to that, or to nothing.
install_node_clients() {
    folder=$root/compat-tests/clients/src/test/node
    node_clients="Not tried: ioredis, node-redis, BullMQ and Spring Boot. For that, install Node.js, 20 or newer, and npm"
    for program in node npm timeout; do
        command -v "$program" >/dev/null || {
            node_clients="$node_clients (missing: $program)."
            return 0
        }
    done
    node_version=$(node --version 2>/dev/null </dev/null) || node_version=unknown
    node_major=${node_version#v}
    [ "${node_major%%.*}" -ge 20 ] 2>/dev/null || {
        node_clients="$node_clients (this is $node_version)."
        return 0
    }
    if [ ! "$folder/node_modules/.package-lock.json" -nt "$folder/package-lock.json" ]; then
        echo "Installing ioredis, node-redis and BullMQ with npm..." >&2
        (cd "$folder" && timeout -k 5 120 npm ci --quiet --no-audit --no-fund --ignore-scripts --prefer-offline \
            --fetch-retries=1 --fetch-retry-mintimeout=1000 --fetch-retry-maxtimeout=1000) \
            >"$root/target/npm.log" 2>&1 </dev/null || {
            node_clients="Not tried: ioredis, node-redis, BullMQ and Spring Boot. npm could not install them; see $root/target/npm.log"
            return 0
        }
    fi
    node_clients=
}

# Finds a Python that has redis-py and Celery, or installs them. It sets $python_client to why they are not tried, or to
# nothing.
install_python_client() {
    python_client=
    find_python redis.cluster,celery && return 0
    echo "Missing: redis-py and Celery; installing them." >&2
    install_packages python3-redis python3-celery
    find_python redis.cluster,celery ||
        python_client="Not tried: redis-py and Celery. For that, install python3-redis, 4.1 or newer, and python3-celery."
}

# Finds a redis-py that speaks RESP3, for ModulesIT. Sets $python_resp3 to why it is not tried, or to nothing.
find_newer_redis_py() {
    python_resp3=
    python=$root/target/redis-py/bin/python3
    if "$python" -c 'import redis' 2>/dev/null; then
        export RONDO_PYTHON_RESP3="$python"
    else
        python_resp3="Not tried: redis-py with RESP3. ./rondo references installs a version that has it."
    fi
}

# Sets $RONDO_PYTHON to a Python that has some modules: find_python MODULE,...
# The system's package is for the system's Python, which need not be the first in the path.
find_python() {
    for python in python3 /usr/bin/python3; do
        if "$python" -c "import $1" 2>/dev/null; then
            export RONDO_PYTHON="$python"
            return 0
        fi
    done
    return 1
}

# Finds Sidekiq, RQ, Django and Laravel, or installs them. Sets $applications to why they are not tried, or to nothing.
install_applications() {
    applications=
    find_applications && return 0
    echo "Missing: Sidekiq, RQ, Django or Laravel; installing them." >&2
    set -- ruby-sidekiq python3-celery python3-rq python3-django-redis php-cli php-laravel-framework php-redis
    install_packages "$@"
    find_applications || applications="Not tried: applications across a failover. For that, install $*."
}

find_applications() {
    command -v sidekiq >/dev/null &&
        php -r 'require "Illuminate/autoload.php"; new Redis();' >/dev/null 2>&1 </dev/null &&
        find_python redis.cluster,celery,rq,django,django_redis
}

# Finds SeaweedFS, or installs it from conda-forge. Sets $s3_server to why S3 is not tried, or to nothing.
find_s3_server() {
    s3_server=
    PATH=$PATH:$root/target/seaweedfs/bin
    if ! command -v weed >/dev/null && command -v micromamba >/dev/null; then
        echo "Missing: SeaweedFS; installing it." >&2
        timeout -k 5 180 micromamba create -q -y -p "$root/target/seaweedfs" -c conda-forge 'seaweedfs>=4.18' \
            >"$root/target/seaweedfs.log" 2>&1 </dev/null || true
    fi
    command -v weed >/dev/null || s3_server="Not tried: backups to S3. For that, install SeaweedFS, 4.18 or newer."
}

# Begins to build the example for Spring Boot, which is a project of its own.
begin_spring_example() {
    spring_build=
    built=$root/examples/spring-boot/target/shop.jar
    [ ! -f "$built" ] || [ -n "$(find "$root/examples/spring-boot/pom.xml" "$root/examples/spring-boot/src" -newer "$built")" ] ||
        return 0
    echo "Building the example for Spring Boot..." >&2
    # shellcheck disable=SC2086
    (cd "$root" && exec mvn -B -ntp ${RONDO_MVN_OPTS:-} -f examples/spring-boot/pom.xml package) \
        >"$root/target/spring.log" 2>&1 &
    spring_build=$!
    trap 'kill "$spring_build" 2>/dev/null; exit 1' HUP INT TERM # Ctrl-C does not reach a job in the background
}

# Waits for that build. It sets $spring_example to why the example is not tried, or to nothing.
await_spring_example() {
    spring_example=
    [ -z "$spring_build" ] || wait "$spring_build" ||
        spring_example="Not tried: Spring Boot. Maven could not build the example; see $root/target/spring.log"
    trap - HUP INT TERM
}

# Finds Chromium's driver, or installs both. Sets $browser to why the console is not tried in a browser, or to nothing.
find_browser() {
    browser=
    command -v chromedriver >/dev/null && return 0
    echo "Missing: Chromium and its driver; installing them." >&2
    install_packages chromium chromium-driver
    command -v chromedriver >/dev/null ||
        browser="Not tried: the console in a browser. For that, install Chromium with its driver (Debian: chromium-driver)."
}

# Finds Helm, or installs it from conda-forge. Sets $helm_chart to why the chart is not tried, or to nothing.
find_helm() {
    helm_chart=
    PATH=$PATH:$root/target/helm/bin
    if ! command -v helm >/dev/null && command -v micromamba >/dev/null; then
        echo "Missing: Helm; installing it." >&2
        timeout -k 5 180 micromamba create -q -y -p "$root/target/helm" -c conda-forge kubernetes-helm \
            >"$root/target/helm.log" 2>&1 </dev/null || true
    fi
    command -v helm >/dev/null || helm_chart="Not tried: the Helm chart. For that, install Helm, 3 or newer."
}
