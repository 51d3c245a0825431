package dev.rondo.compat.bench;

/** How many users send a load, and how they reach the server. Each user waits for its reply. */
enum Clients {
    /** The default of redis-benchmark. */
    PLAIN("50 clients", 50, 1),
    ONE("one client", 1, 1),
    PIPELINED("50 pipelines of 16", 800, 16),
    /** Users share connections, as the threads of an application do in Lettuce. */
    SHARED("128 users", 128, 16),
    /** A thread for each user, with Jedis or gRPC. */
    LIBRARY("client library", 50, 1),
    /** Like {@link #PLAIN}, through one gateway of a sharded Rondo. */
    GATEWAY("gateway", 50, 1);

    private final String title;
    private final int users;
    private final int usersPerConnection;

    Clients(String title, int users, int usersPerConnection) {
        this.title = title;
        this.users = users;
        this.usersPerConnection = usersPerConnection;
    }

    String title() {
        return title;
    }

    int users() {
        return users;
    }

    int usersPerConnection() {
        return usersPerConnection;
    }
}
