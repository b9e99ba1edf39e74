package io.fireweed.cli.fireweed;

import io.fireweed.agent.page.Page;
import io.fireweed.agent.page.Shelf;
import io.fireweed.format.fault.Advice;
import io.fireweed.kubernetes.value.StoredValue;
import io.fireweed.net.PortUrl;
import io.fireweed.restore.point.ScratchFolders;
import io.fireweed.restore.repository.KitText;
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

/// The server of the page on a repository, and somebody who asks it as the page does.
final class Visitor extends PageClient {
  final Page page;
  private final OpenRepository repository;

  Visitor(BackedUp repo) throws IOException {
    this(repo, Optional.of(repo.kit).filter(Files::exists), StoredValue.Secrets.HIDDEN);
  }

  Visitor(BackedUp repo, Optional<Path> kit, StoredValue.Secrets secrets) throws IOException {
    OpenRepository repository =
        OpenRepository.of(
            repo.root.toString(),
            Optional.empty(),
            Map.of(),
            kit.isPresent() ? List.of(KitText.read(kit.get())) : List.of(),
            Optional.empty(),
            Persistence.NONE);
    Shelf.Voice voice =
        new Shelf.Voice(
            new CommandWords(
                repo.root.toString(),
                kit.map(file -> List.of("--identity", file.toString())).orElse(List.of()),
                List.of()),
            Advice::text,
            Optional::empty);
    Page page =
        new Page(
            List.of(new Shelf(repository, List::of, _ -> voice)),
            new Page.Options(
                new PortUrl(PortUrl.Scheme.HTTP, "127.0.0.1", 0),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                secrets,
                new ScratchFolders(
                    Map.of(
                        "TMPDIR",
                        Files.createDirectories(repo.root.resolveSibling("scratch")).toString()),
                    List.of()),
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
