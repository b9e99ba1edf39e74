package io.fireweed.archive.object;

/// An object and how many bytes it takes in the store.
public record StoredObject(ObjectName name, long sizeBytes) {}
