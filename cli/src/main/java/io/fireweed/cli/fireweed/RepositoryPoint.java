package io.fireweed.cli.fireweed;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.point.BuiltPoint;
import io.fireweed.archive.point.PointBuilder;
import io.fireweed.archive.point.PointRequest;
import io.fireweed.archive.point.Scratch;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.command.ProgressLine;
import io.fireweed.cli.print.Json;
import io.fireweed.cli.print.Printable;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.text.RawWords;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// `REPO@…` on the command line, built into a snapshot file that goes when this is closed.
record RepositoryPoint(RepositoryAccess access, Catalog catalog, Scratch scratch, BuiltPoint built)
    implements AutoCloseable {
  static final String DETAILS =
      """
      POINT may be a moment of a backup: REPO@latest, REPO@proven, REPO@rev:N, or REPO@TIME such as
      2026-12-24T03:00:00Z or "5 minutes ago". Standard error says how far it is proven. The exit code
      is 3 if something is known to be missing, and 4 if histories contradict each other.
      """;

  private static final String HISTORY = "history";

  /// What a word says.
  ///
  /// @param location nothing for that of the configuration
  record Name(Optional<String> location, Moment moment) {}

  /// {@return a verb's own flags, and those of a point in a repository}
  static List<Flag> flags(Flag... own) {
    return Stream.concat(
            RepositoryAccess.flags(own).stream(),
            Stream.of(
                Flag.string(
                    HISTORY,
                    "",
                    "the `id` of a history, where those of REPO contradict each other")))
        .toList();
  }

  /// {@return the point that an argument names, unless it is one of a file or data directory}
  static Optional<Name> findName(Invocation call, int argument) throws IOException {
    String word = call.arguments().get(argument);
    int mark = word.lastIndexOf('@');
    String place = mark < 0 ? word : word.substring(0, mark);
    Optional<Moment> moment =
        mark < 0
            ? Optional.empty()
            : Moment.parse(word.substring(mark + 1), ZonedDateTime.now(ZoneId.systemDefault()));
    if (word.indexOf('\0') >= 0 || (mark >= 0 && Files.exists(RawWords.path(word)))) {
      return Optional.empty();
    }
    boolean isOnlyOfRepositories =
        moment.filter(one -> !word.startsWith("@rev:", mark)).isPresent()
            && !Files.isRegularFile(RawWords.path(place));
    // An empty variable in a script must not stand for the configured repository by itself.
    if (mark == 0 && moment.isPresent() && !call.isGiven(Configuration.FLAG)) {
      throw new NotFoundException(
          "POINT expected a REPO or a file before the @, found none",
          "for the configured repository add -c FILE");
    }
    if (mark == 0
        ? !call.isGiven(Configuration.FLAG)
        : !isOnlyOfRepositories && !RepositoryAccess.isRepository(place)) {
      return Optional.empty();
    }
    return Optional.of(
        new Name(
            Optional.of(place).filter(text -> !text.isEmpty()),
            moment.orElseThrow(
                () ->
                    new CommandFailure(
                        ExitCode.USAGE,
                        "POINT expected REPO@latest, REPO@proven, REPO@rev:N or REPO@TIME (2026-12-24T03:00:00Z, \"5 minutes ago\"), found "
                            + (mark < 0
                                ? "no @"
                                : Printable.text(Bytes.ofUtf8(word.substring(mark))))))));
  }

  /// Builds the point, and says on standard error what it is worth.
  static RepositoryPoint build(
      Invocation call, Name name, PointRequest.Shape shape, PointRequest.Dissent dissent)
      throws IOException {
    RepositoryAccess access = RepositoryAccess.open(call, name.location());
    try {
      Catalog catalog = access.catalog().ofCluster(access.cluster());
      PointRequest request =
          new PointRequest(
              name.moment(),
              Optional.of(call.text(HISTORY)).filter(id -> !id.isEmpty()),
              shape,
              dissent);
      Scratch scratch = RepositoryAccess.scratch(call);
      BuiltPoint built;
      try (ProgressLine progress = new ProgressLine(call.terminal(), System::nanoTime)) {
        built = new PointBuilder(catalog, request, scratch, progress).build();
      } catch (IOException | RuntimeException failure) {
        scratch.close();
        throw failure;
      }
      RepositoryPoint point = new RepositoryPoint(access, catalog, scratch, built);
      point.tell(name.moment(), call.terminal().err());
      return point;
    } catch (IOException | RuntimeException failure) {
      access.close();
      throw failure;
    }
  }

  private void tell(Moment moment, PrintStream err) {
    Folder folder = built.route().folder();
    err.println(
        "point: revision "
            + built.revision()
            + (moment instanceof Moment.AtTime(Instant time)
                ? ", the newest saved by " + time + ","
                : "")
            + " of history "
            + folder.id()
            + ", "
            + Humanize.count(built.contents().status().userKeyCount(), "key")
            + ", from a base and "
            + Humanize.count(built.route().segments().size(), "segment")
            + "; "
            + worth());
    boolean hasHead = built.line().folders().stream().anyMatch(one -> one.head().isPresent());
    err.println(
        "age: the newest "
            + (hasHead ? "head" : "object")
            + " is "
            + Ages.since(built.line().reached())
            + " old ("
            + built.line().reached().truncatedTo(ChronoUnit.SECONDS)
            + ")"
            + (hasHead
                ? ""
                : "; no head names this history, so a loss of its newest objects might not show"));
    if (access.repository().keys().hasIdentity() && !access.repository().keys().hasLinkKey()) {
      err.println(
          "warning: without the link key of the recovery kit, forged objects would not be noticed");
    }
    built.warnings().forEach(text -> err.println("warning: " + text));
    built.losses().forEach(text -> err.println("missing: " + text));
  }

  String worth() {
    return built.losses().isEmpty()
        ? proof()
        : "not all that was asked for; up to there " + proof();
  }

  private String proof() {
    if (built.isProven()) {
      return "complete and proven";
    }
    if (built.provenRevision() > 0) {
      return "complete, proven up to revision " + built.provenRevision();
    }
    return built.agreedRevision() > 0
        ? "complete, not proven: HashKV at revision "
            + built.agreedRevision()
            + " equals that of the member it came from, but no second member was a witness"
        : "complete, not proven: no witness covers it";
  }

  /// {@return the code of a verb that has done its work, which a loss overrules}
  ExitCode exitCode(ExitCode own) {
    return own == ExitCode.DONE && !built.losses().isEmpty() ? ExitCode.DAMAGED : own;
  }

  /// Adds the member `point`.
  void describe(Json json) {
    json.name("point").beginObject().name("history").value(built.route().folder().id());
    json.name("revision")
        .value(built.revision())
        .name("proven")
        .value(built.isProven())
        .name("proven_revision")
        .value(built.provenRevision());
    json.name("age_seconds").value(Ages.seconds(built.line().reached()));
    json.name("missing").values(built.losses()).name("warnings").values(built.warnings()).end();
  }

  @Override
  public void close() throws IOException {
    try (access) {
      scratch.close();
    }
  }
}
