package io.fireweed.agent.page;

import io.fireweed.format.fault.Advice;
import io.fireweed.kubernetes.value.StoredValue;
import io.fireweed.net.PortUrl;
import io.fireweed.restore.point.ScratchFolders;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.store.Persistence;
import io.fireweed.testkit.page.PageClient;
import io.fireweed.undo.changes.CommandWords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A [Page] on a repository that is not encrypted, and somebody who asks it.
final class Visitor extends PageClient {
  final Page page;
  private final OpenRepository repository;

  Visitor(Path root) throws IOException {
    this(root, StoredValue.Secrets.HIDDEN);
  }

  Visitor(Path root, StoredValue.Secrets secrets) throws IOException {
    OpenRepository repository =
        OpenRepository.of(
            root.toString(),
            Optional.empty(),
            Map.of(),
            List.of(),
            Optional.empty(),
            Persistence.NONE);
    Shelf.Voice voice =
        new Shelf.Voice(
            new CommandWords(root.toString(), List.of(), List.of()), Advice::text, Optional::empty);
    Path scratch = Files.createDirectories(root.resolveSibling("scratch"));
    Page page =
        new Page(
            List.of(new Shelf(repository, List::of, _ -> voice)),
            new Page.Options(
                new PortUrl(PortUrl.Scheme.HTTP, "127.0.0.1", 0),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                secrets,
                new ScratchFolders(Map.of("TMPDIR", scratch.toString()), List.of()),
                "0",
                Page.Subject.BACKUPS,
                InstantSource.system()));
    super(page.address(), page.token());
    this.repository = repository;
    this.page = page;
  }

  @Override
  public void close() throws IOException {
    super.close();
    page.close();
    repository.close();
  }
}
