package dev.rondo.server.client.session;

import dev.rondo.server.command.Caller;

/**
 * The settings that a client has chosen for its connection. Changed by the thread that runs the client's command. Other
 * threads may read outdated flags, as for CLIENT LIST.
 */
public final class ClientOptions implements Caller.Options {
    private volatile int protocol = 2;
    private volatile int database;
    private boolean readOnly;
    private boolean noEvict;
    private boolean noTouch;
    private boolean isImportSource;
    private boolean followsRedirects;
    private boolean isLocal;

    /** The version of the RESP protocol: 2 or 3. */
    public int protocol() {
        return protocol;
    }

    public void protocol(int version) {
        protocol = version;
    }

    public boolean isResp3() {
        return protocol == 3;
    }

    @Override
    public int database() {
        return database;
    }

    @Override
    public void database(int number) {
        database = number;
    }

    @Override
    public boolean isReadOnly() {
        return readOnly;
    }

    public void readOnly(boolean yes) {
        readOnly = yes;
    }

    public boolean isNoEvict() {
        return noEvict;
    }

    public void noEvict(boolean yes) {
        noEvict = yes;
    }

    @Override
    public boolean isNoTouch() {
        return noTouch;
    }

    public void noTouch(boolean yes) {
        noTouch = yes;
    }

    @Override
    public boolean isImportSource() {
        return isImportSource;
    }

    public void importSource(boolean yes) {
        isImportSource = yes;
    }

    /** Whether the client has sent CLIENT CAPA redirect. */
    public boolean followsRedirects() {
        return followsRedirects;
    }

    public void followsRedirects(boolean yes) {
        followsRedirects = yes;
    }

    /** Whether the client wants only the answers of this node, and none from a primary elsewhere (RONDO LOCAL). */
    public boolean isLocal() {
        return isLocal;
    }

    public void becomesLocal() {
        isLocal = true;
    }

    /** RESET. It keeps the client's capabilities. The client also stays at its node. */
    public void reset() {
        protocol = 2;
        database = 0;
        readOnly = false;
        noEvict = false;
        noTouch = false;
        isImportSource = false;
    }
}
