package io.fireweed.restore.salvage;

/// How far one of several histories goes.
///
/// @param revision the newest revision that its directories lead to
/// @param keys how many keys there are at it
/// @param last what the end of its log wrote
public record Extent(long revision, long keys, LoggedKeys last) {}
