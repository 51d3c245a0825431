package shop;

/** A second class with the same application context. */
class SharedContextTest extends SessionsTest {}
