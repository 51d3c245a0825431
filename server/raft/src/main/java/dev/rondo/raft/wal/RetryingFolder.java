package dev.rondo.raft.wal;

import java.io.IOException;
import java.util.List;

/**
 * Repeats refused writes with the same bytes at the same place. So for the WAL and for Raft, a full disk is only a slow
 * one, and a crash meanwhile leaves an ordinary torn write.
 */
record RetryingFolder(WalFolder folder, WriteRetry retry) implements WalFolder {
    @Override
    public List<String> names() throws IOException {
        return folder.names();
    }

    @Override
    public WalFile create(String name) throws IOException {
        while (true) {
            try {
                return new RetryingFile(folder.create(name), retry);
            } catch (IOException e) {
                if (!retry.awaitRoom(e)) {
                    throw e;
                }
            }
        }
    }

    @Override
    public WalFile open(String name) throws IOException {
        return new RetryingFile(folder.open(name), retry);
    }

    @Override
    public void delete(String name) throws IOException {
        folder.delete(name);
    }

    @Override
    public void force() throws IOException {
        folder.force();
    }

    @Override
    public String toString() {
        return folder.toString();
    }

    private record RetryingFile(WalFile file, WriteRetry retry) implements WalFile {
        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void read(long offset, byte[] into, int from, int to) throws IOException {
            file.read(offset, into, from, to);
        }

        @Override
        public void write(long offset, byte[] bytes, int from, int to) throws IOException {
            while (true) {
                try {
                    file.write(offset, bytes, from, to);
                    return;
                } catch (IOException e) {
                    if (!retry.awaitRoom(e)) {
                        throw e;
                    }
                }
            }
        }

        @Override
        public void force() throws IOException {
            file.force();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
