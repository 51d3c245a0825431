package dev.rondo.compat.simulation.disk;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/** What the options of {@link FileChannel#open} mean together. Options that create or empty a file need writing. */
record OpenMode(Set<? extends OpenOption> options) {
    OpenMode {
        options = Set.copyOf(options);
        if (options.contains(APPEND) && (options.contains(READ) || options.contains(TRUNCATE_EXISTING))) {
            throw new IllegalArgumentException("APPEND is not allowed with READ or TRUNCATE_EXISTING");
        }
        if (!options.stream().allMatch(each -> each instanceof StandardOpenOption || each instanceof LinkOption)) {
            throw new UnsupportedOperationException("only the standard options are supported");
        }
    }

    boolean reads() {
        return options.contains(READ) || !writes();
    }

    boolean writes() {
        return options.contains(WRITE) || appends();
    }

    boolean appends() {
        return options.contains(APPEND);
    }

    boolean creates() {
        return writes() && options.contains(CREATE);
    }

    boolean createsNew() {
        return writes() && options.contains(CREATE_NEW);
    }

    boolean truncates() {
        return writes() && options.contains(TRUNCATE_EXISTING);
    }

    boolean syncsEachWrite() {
        return options.contains(SYNC) || options.contains(DSYNC);
    }

    boolean deletesOnClose() {
        return options.contains(DELETE_ON_CLOSE);
    }
}
