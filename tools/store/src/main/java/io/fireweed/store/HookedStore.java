package io.fireweed.store;

import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// A store that calls a hook before each change and after each `put`, and may list less than it
/// has. Only tests use it. It is here because the tests of `backup` cannot use `testkit`, which is
/// built on top of `backup`.
public record HookedStore(ObjectStore real, Hook hook, Predicate<String> isListed)
    implements ObjectStore {
  @FunctionalInterface
  public interface Hook {
    void at(String name) throws IOException;
  }

  public static UnaryOperator<ObjectStore> calling(Hook hook) {
    return real -> new HookedStore(real, hook, _ -> true);
  }

  @Override
  public String location() {
    return real.location();
  }

  @Override
  public List<Entry> list(String folder) throws IOException {
    return real.list(folder).stream().filter(entry -> isListed.test(entry.name())).toList();
  }

  @Override
  public boolean exists(String name) throws IOException {
    return real.exists(name);
  }

  @Override
  public InputStream open(String name) throws IOException {
    return real.open(name);
  }

  @Override
  public void put(String name, Path file) throws IOException {
    hook.at(name);
    real.put(name, file);
    hook.at(name);
  }

  @Override
  public void put(String name, Bytes content) throws IOException {
    hook.at(name);
    real.put(name, content);
    hook.at(name);
  }

  @Override
  public boolean putIfAbsent(String name, Bytes content) throws IOException {
    hook.at(name);
    return real.putIfAbsent(name, content);
  }

  @Override
  public void delete(String name) throws IOException {
    hook.at(name);
    real.delete(name);
  }

  @Override
  public void close() throws IOException {
    real.close();
  }
}
