package io.fireweed.it.fuzz;

import io.fireweed.fixtures.FuzzTarget;
import io.fireweed.format.fault.Fault;
import java.io.IOException;
import java.util.List;

/// What Jazzer calls, by the names of these methods: it gives each input to all readers of one
/// target, and lets through the exceptions that are no refusals.
public final class JazzerEntry {
  /// The system property with the name of the target's class.
  static final String TARGET = "fuzz.target";

  private static FuzzTarget target;
  private static List<FuzzTarget.Reader> readers;

  private JazzerEntry() {}

  /// A reader that refuses every seed would pass without being tried, as after a change of a
  /// checksum that its target computes.
  public static void fuzzerInitialize() throws Exception {
    target = targetOf(System.getProperty(TARGET));
    readers = target.readers();
    List<byte[]> seeds = target.seeds();
    for (FuzzTarget.Reader reader : readers) {
      if (!acceptsAny(reader, seeds)) {
        throw new IOException("reader " + (readers.indexOf(reader) + 1) + " refuses every seed");
      }
    }
  }

  public static void fuzzerTestOneInput(byte[] input) throws Exception {
    for (FuzzTarget.Reader reader : readers) {
      accepts(reader, input);
    }
  }

  static FuzzTarget targetOf(String type) throws ReflectiveOperationException {
    return Class.forName(type).asSubclass(FuzzTarget.class).getConstructor().newInstance();
  }

  private static boolean acceptsAny(FuzzTarget.Reader reader, List<byte[]> seeds) throws Exception {
    for (byte[] seed : seeds) {
      if (accepts(reader, seed)) {
        return true;
      }
    }
    return false;
  }

  private static boolean accepts(FuzzTarget.Reader reader, byte[] input) throws Exception {
    try {
      reader.read(input);
      return true;
    } catch (Exception failure) {
      if (failure instanceof Fault || target.isRefusal(failure)) {
        return false;
      }
      throw failure;
    }
  }
}
