package dev.rondo.server.client.session;

/**
 * The options of CLIENT TRACKING.
 *
 * @param redirect the id of the client that receives the messages; 0 for the client itself
 * @param broadcast whether to report all keys with one of the client's prefixes, instead of the keys that it has read
 * @param optIn whether to track only keys that are read right after CLIENT CACHING YES
 * @param optOut whether to ignore keys that are read right after CLIENT CACHING NO
 * @param noLoop whether to ignore the client's own changes
 */
public record TrackingOptions(long redirect, boolean broadcast, boolean optIn, boolean optOut, boolean noLoop) {}
