package dev.rondo.server.client.session;

/** The texts of CLIENT SETNAME and CLIENT SETINFO. Any thread may read them. */
public final class ClientNames {
    private final Runnable whenResized;
    private volatile String name = "";
    private volatile String libraryName = "";
    private volatile String libraryVersion = "";

    /** @param whenResized called after each change of {@link #bytes} */
    public ClientNames(Runnable whenResized) {
        this.whenResized = whenResized;
    }

    public String name() {
        return name;
    }

    public void name(String newName) {
        name = newName;
        whenResized.run();
    }

    public String libraryName() {
        return libraryName;
    }

    public void libraryName(String newName) {
        libraryName = newName;
        whenResized.run();
    }

    public String libraryVersion() {
        return libraryVersion;
    }

    public void libraryVersion(String newVersion) {
        libraryVersion = newVersion;
        whenResized.run();
    }

    /** The memory of the texts. */
    public long bytes() {
        return (long) name.length() + libraryName.length() + libraryVersion.length();
    }
}
