# Sums up the log of "./rondo test": what ran, what did not and why, what failed, and how to repeat it. Exits with 1
# unless tests ran and nothing failed. The log has Maven's output, and the lines "[rondo] ..." of suite.sh.
#
# Maven's XML reports can't serve: a class that two test engines run has one report, of the engine that came last.
#
# Variables: repeat (the command that takes a test's name), flags (for Maven), seconds, log_file.

BEGIN {
    MAX_FAILURES = 30
    MAX_LINES = 12
    MAX_COLUMNS = 200
}

function after(prefix) {
    return substr($0, index($0, prefix) + length(prefix))
}

function begin_failure(title, command) {
    failures++
    lines = 0
    add_to_failures("  " title "\n    repeat: " command)
}

function add_to_failures(text) {
    if (failures <= MAX_FAILURES) failed_text = failed_text text "\n"
}

# A line of the message of the last failure.
function add_message(text) {
    if (++lines <= MAX_LINES) add_to_failures("    " substr(text, 1, MAX_COLUMNS))
}

# The name is PACKAGE.CLASS[$NESTED][.METHOD[(TYPES)][[NUMBER]]].
function begin_failed_test(name,    class, method) {
    sub(/^[a-z0-9_.]*/, "", name)
    match(name, /^[A-Za-z0-9_]*/)
    class = substr(name, 1, RLENGTH)
    method = substr(name, RLENGTH + 1)
    method = match(method, /^\.[a-z][A-Za-z0-9_]*/) ? "#" substr(method, 2, RLENGTH - 1) : ""
    begin_failure(name, repeat " " class method flags)
}

/^\[rondo\] step: / { step = after("step: "); errors = 0; split("", reported) }
/^\[rondo\] ran: / { ran_text = ran_text "  " after("ran: ") "\n" }
/^\[rondo\] not run: / { not_run_text = not_run_text "  " after("not run: ") "\n" }

/^\[rondo\] failed$/ {
    begin_failure("Maven stopped", step)
    for (i = 1; i <= errors; i++) add_message(error[i])
}

/^\[INFO\] Building Rondo.*\[[0-9]+\/[0-9]+\]$/ {
    module = after("Building ")
    sub(/ [0-9][^ ]* +\[.*/, "", module)
}

/^\[INFO\] Rondo.* SKIPPED$/ {
    skipped_module = after("] ")
    sub(/ [ .]*SKIPPED$/, "", skipped_module)
    not_run_text = not_run_text "  " skipped_module ", because Maven stopped before it.\n"
}

# What a compiler or a plugin complains of.
/^\[ERROR\] (Failed to execute goal|\/|  +(src\/|symbol|location))|^\[WARNING\] \/.*\.java|^\[(ERROR|FATAL)\] .*(POM|pom\.xml)/ {
    if (errors < MAX_LINES && !($0 in reported)) error[++errors] = after("] ")
    reported[$0] = 1
}

# The lines of the test plugins may follow output of a test that has no line end.
/\[(INFO|WARNING|ERROR)\] Tests run: [0-9]+, Failures: [0-9]+, Errors: [0-9]+, Skipped: [0-9]+$/ {
    split(after("Tests run: "), count, /[^0-9]+/)
    if (count[1] > 0 && !(module in tests)) modules[++module_count] = module
    if (count[1] > 0) tests[module] += count[1] - count[4]
    total += count[1] - count[4]
    failed_tests += count[2] + count[3]
    if (count[4] > 0) not_run_text = not_run_text "  " module ": " count[4] " skipped tests. The log names them.\n"
}

in_message && /^(\tat |\[(INFO|WARNING|ERROR)\])/ { in_message = 0 }
in_message && NF > 0 { add_message($0) }

/\[ERROR\] [^ ].* -- Time elapsed: .* <<< (FAILURE|ERROR)!$/ {
    begin_failed_test(substr(after("[ERROR] "), 1, index(after("[ERROR] "), " -- Time elapsed") - 1))
    in_message = 1
}

# Maven goes on after a JVM with tests has died, and counts no failure.
/^\[ERROR\].*(error in the fork|forked VM terminated|timeout in the fork)/ && !(module in crashed) {
    crashed[module] = 1
    begin_failure(module ": a JVM with tests has died", step)
}

in_crashed && !/^\[ERROR\] dev\.rondo\.[A-Za-z0-9_.]*$/ { in_crashed = 0 }
in_crashed && !($2 in crashed) {
    crashed[$2] = 1
    add_to_failures("    it was running: " repeat " " $2 flags)
}
/^\[ERROR\] Crashed tests:/ { in_crashed = 1 }

END {
    for (i = 1; i <= module_count; i++) ran_text = ran_text sprintf("  %5d  %s\n", tests[modules[i]], modules[i])
    printf "\nRan:\n%s", ran_text == "" ? "  No test.\n" : ran_text
    if (not_run_text != "") printf "Not run:\n%s", not_run_text
    if (failures > 0) printf "Failed:\n%s", failed_text
    if (failures > MAX_FAILURES) printf "  and %d more\n", failures - MAX_FAILURES
    passed = failures == 0 && failed_tests == 0 && total > 0
    printf "\n%s in %d min %d s. The whole output is in %s\n", passed ? "PASSED" : "FAILED", seconds / 60, seconds % 60, log_file
    printf "%d passed, %d failed\n", total - failed_tests, (failures > failed_tests ? failures : failed_tests)
    exit !passed
}
