# shellcheck shell=sh
# "./rondo test": chooses the tests, runs them with Maven, and sums up. The script "dev" reads this file.

log=$root/target/test.log
job=

# The script of the job: sh -c "$job_script" PID LINT_LOG SIMULATOR_OUTPUT GOALS COMMAND...
# It runs COMMAND GOALS, and ends its process group if the process PID is killed. Two things can run beside that:
# * Unless LINT_LOG is empty, lint, in the time that the tests leave: they often wait.
# * Unless SIMULATOR_OUTPUT is empty, the tests of the simulator.
# Each of the two leaves the file of its output with the suffix ".passed".
# shellcheck disable=SC2016
job_script='
    (while kill -0 "$0"; do sleep 1; done; kill -TERM 0) >/dev/null 2>&1 &
    lint_log=$1 simulator_output=$2 goals=$3 beside=
    shift 3
    set -f
    if [ -n "$lint_log" ]; then
        (nice -n 19 mvn -B -ntp ${RONDO_MVN_OPTS:-} -Plint test-compile && : >"$lint_log.passed") >"$lint_log" 2>&1 &
        beside=$!
    fi
    if [ -n "$simulator_output" ]; then
        ("$@" -Pcompiled,simulator -DskipTests -pl compat-tests/simulation -am test &&
            : >"$simulator_output.passed") >"$simulator_output" 2>&1 &
        beside="$beside $!"
    fi
    "$@" $goals
    status=$?
    [ -z "$beside" ] || wait $beside
    exit "$status"
'

# Ends all processes of the job, also frozen ones and those that have lost their parent. They get 10 s to clean up.
end_job() {
    [ -n "$job" ] || return 0
    if kill -TERM "-$job" 2>/dev/null; then
        kill -CONT "-$job" 2>/dev/null || true
        tenths=0
        while [ "$tenths" -lt 100 ] && grep -qsE "\) [^Z] [0-9]+ $job " /proc/[0-9]*/stat; do
            sleep 0.1
            tenths=$((tenths + 1))
        done
        kill -KILL "-$job" 2>/dev/null || true
    fi
    job=
}

interrupt() {
    trap '' HUP INT QUIT TERM
    end_job
    echo "rondo: interrupted. All processes of the tests have ended. To go on, run the command again." >&2
    exit 130
}

# Scripts of sed for the lines of progress.
show_modules='s/^\[INFO\] Building (Rondo.*) [0-9][^ ]* +\[[0-9]+\/[0-9]+\]$/\1/p'
show_classes='s/.*\] Tests run: .* Time elapsed: ([0-9]+).* s (<<< )?(FAILURE! )?-- in dev\.rondo\.(.*)/  \3\4, \1 s/p'

# Makes a named pipe. What Maven writes to it goes to a log, and shows as progress: follow PIPE LOG SCRIPT_OF_SED
follow() {
    rm -f "$1" "$1.passed"
    mkfifo "$1"
    # Maven's verdict is dropped. It is "success" also if tests fail, because it was told to go on with the next module.
    sed -u -E '/^\[INFO\] BUILD (SUCCESS|FAILURE)$/d; /^\[INFO\] .* SUCCESS \[.*\]$/d' <"$1" | tee -a "$2" |
        sed -u -n -E "$3" &
}

# Runs Maven as a process group of its own, and adds its output to the log:
# logged_maven SCRIPT_OF_SED LINT_LOG SIMULATOR_OUTPUT GOALS [FLAG OF MAVEN]...
logged_maven() {
    output=$root/target/test.fifo
    follow "$output" "$log" "$1"
    job_lint=$2 job_simulator=$3 job_goals=$4
    shift 4
    trap interrupt HUP INT QUIT TERM
    # shellcheck disable=SC2086
    (cd "$root" && exec setsid sh -c "$job_script" $$ "$job_lint" "$job_simulator" "$job_goals" \
        mvn -B -ntp --fail-at-end -Dstyle.color=never ${RONDO_MVN_OPTS:-} "$@") >"$output" 2>&1 &
    job=$!
    status=0
    wait "$job" || status=$?
    end_job
    wait
    trap - HUP INT QUIT TERM
    rm -f "$output"
    [ "$status" -eq 0 ] || record "failed"
    return "$status"
}

# Builds, and then runs the simulator beside all other tests: run_side_by_side [FLAG OF MAVEN]...
#
# The simulator uses all modules, so one Maven would begin with it when their tests are over, also with --threads. And it
# would need two JVMs to keep two cores busy, of which each compiles the whole node again.
run_side_by_side() {
    echo "Building..."
    logged_maven '' '' '' "--threads 2 -DskipTests -DskipShading $build_goals" "$@" || return 0
    simulator_output=$root/target/simulator.fifo
    simulator_log=$root/target/simulator.log
    : >"$simulator_log"
    follow "$simulator_output" "$simulator_log" "$show_classes"
    record "step: $step"
    logged_maven "$show_modules; $show_classes" "$lint_log" "$simulator_output" "-Pcompiled $goals" "$@" || true
    record "step: $step"
    cat "$simulator_log" >>"$log"
    [ -f "$simulator_output.passed" ] || record "failed"
    rm -f "$simulator_output" "$simulator_output.passed" "$simulator_log"
    [ -z "$lint_log" ] || record_lint
}

# Adds a line for summary.awk to the log. Maven's last line has no end.
record() {
    printf '\n[rondo] %s\n' "$*" >>"$log"
}

choose_lint() {
    if [ "$java_major" -gt 25 ]; then
        record "not run: The format check and static analysis. They depend on the compiler, and need Java 25."
    else
        lint_log=$root/target/lint.log
        rm -f "$lint_log.passed"
    fi
}

record_lint() {
    if [ -f "$lint_log.passed" ]; then
        record "ran: the format check and static analysis"
    else
        record "step: ./rondo lint"
        grep -E '^\[(ERROR|WARNING)\]' "$lint_log" >>"$log" || true
        record "failed"
    fi
}

# Finds or installs what the tests with these tags need. Adds the others to $excluded, and records why.
prepare() {
    for tag in "$@"; do
        missing=
        "prepare_$tag"
        [ -z "$missing" ] || {
            excluded=$excluded,$tag
            record "not run: $missing"
        }
    done
}

# Sets $files to the sources of a class: find_test_class [PACKAGE.]CLASS
find_test_class() {
    files=$(cd "$root" && find membership server compat-tests -name target -prune -o -name node_modules -prune -o \
        -path "*/src/test/java*/$(echo "$1" | tr . /).java" -print)
    case $1 in *Test | *IT) ;; *) files= ;; esac
    [ -n "$files" ] || fail "there is no test class $1. Name a class such as SlotTest, or a tier: all, soak or coverage."
}

# Sets $goals to what builds and runs the class in $files, and prepares what it needs: choose_class CLASS[#METHOD]
choose_class() {
    name=${1%%#*}
    find_references # tests without their tags prefer them too
    modules=$(echo "$files" | sed 's|/src/test/.*||' | sort -u | paste -s -d , -)
    pattern=$(echo "$1" | sed 's/#/*#/') # the method may be in a nested class
    goals="-pl $modules -am -Dsurefire.failIfNoSpecifiedTests=false"
    case $name in
        *Test) goals="$goals -DskipShading -Dtest=$pattern package" ;;
        *) goals="$goals -Dtest=none -Dit.test=$pattern -Dfailsafe.failIfNoSpecifiedTests=false verify" ;;
    esac
    case $modules:$name in compat-tests/smoke:* | *Test) ;; *) prepare redis ;; esac
    for tag in $optional_tags; do
        ! has_tag "$tag" || prepare "$tag"
    done
    [ "$tier" = soak ] || ! has_tag soak || record "not run: Its soak tests. ./rondo test soak $name runs them."
}

has_tag() {
    # shellcheck disable=SC2086
    (cd "$root" && grep -qF "@Tag(\"$1\")" $files)
}

# Sets $goals to what builds and runs a tier, and prepares what it needs. With $build_goals, see run_side_by_side.
choose_tier() {
    # shellcheck disable=SC2086
    case $tier in
        '')
            others=server/junit,compat-tests/checks,compat-tests/smoke
            build_goals="-pl $others,compat-tests/simulation -am package"
            goals="-DskipShading -pl $others -am verify"
            export RONDO_CLASS_ARCHIVE=no # it would take longer to record than it saves these few nodes
            excluded=slow,redis,$(echo "$optional_tags" | tr ' ' ,)
            record "not run: The format check, static analysis, the slow cluster tests, and all that needs more than a" \
                "JDK: Redis and Valkey, other clients, applications, the browser, packages. ./rondo test all runs them."
            ;;
        all)
            build_goals=package
            goals="-pl !compat-tests/simulation verify"
            prepare redis $optional_tags
            record "not run: The soak tests. ./rondo test soak runs them."
            choose_lint
            ;;
        soak)
            goals=verify
            prepare redis $optional_tags
            ;;
        coverage)
            goals="-Pcoverage -pl server/cli -am verify"
            prepare openssl
            rm -f "$root/membership/target/jacoco.exec" "$root"/server/*/target/jacoco.exec
            echo "The report will be in $root/target/coverage/index.html"
            ;;
    esac
}

# Prints each argument after a blank, in a form that a shell reads as the same.
quoted() {
    for argument in "$@"; do
        case $argument in
            *[!A-Za-z0-9_=./,:-]*) printf " '%s'" "$(printf %s "$argument" | sed "s/'/'\"'\"'/g")" ;;
            *) printf ' %s' "$argument" ;;
        esac
    done
}

# Maven would keep a jar that is only older than a source. The launcher would then build it during a test, and the nodes
# of other tests would wait for a new class archive.
remove_stale_jars() {
    ! is_stale "$jar" membership server || rm -f "$jar"
    for folder in "$root"/compat-tests/*/; do
        tool=$(basename "$folder")
        ! is_tool_stale "$tool" || rm -f "${folder}target/rondo-$tool.jar"
    done
}

# run_tests [all|soak|coverage] [CLASS[#METHOD]] [FLAG OF MAVEN]...
run_tests() {
    require_maven
    command -v setsid >/dev/null || fail "setsid is missing. The tests need Linux (Debian, Ubuntu: apt-get install util-linux)."
    began=$(date +%s)
    tier='' class='' build_goals='' lint_log='' excluded=none
    case ${1:-} in all | soak | coverage) tier=$1 && shift ;; esac
    case ${1:--} in -*) ;; *) class=$(echo "$1" | sed -E 's/(Test|IT)\.([a-z])/\1#\2/') && shift ;; esac
    [ -z "$class" ] || find_test_class "${class%%#*}"
    mkdir -p "$root/target"
    : >"$log"
    if [ -n "$class" ]; then choose_class "$class"; else choose_tier; fi
    repeat="./rondo test"
    [ "$tier" != soak ] || { goals="-Psoak $goals" && repeat="$repeat soak"; }
    remove_outdated_classes
    case $goals in *verify) remove_stale_jars ;; esac
    flags=$(quoted "$@")
    step="./rondo test${tier:+ $tier}${class:+ $class}$flags"
    record "step: $step"
    set -- -Dmaven.test.failure.ignore=true "-Dexcluded.tags=$excluded" "$@"
    [ -n "$tier$class" ] || set -- -Pquick "$@"
    if [ -n "$build_goals" ]; then
        run_side_by_side "$@"
    else
        logged_maven "$show_modules; $show_classes" '' '' "$goals" "$@" || true
    fi
    awk -v repeat="$repeat" -v flags="$flags" -v seconds="$(($(date +%s) - began))" -v log_file="$log" \
        -f "$root/compat-tests/summary.awk" "$log"
}
