package io.fireweed.cli.fireweed.page;

import io.fireweed.agent.demo.Demo;
import io.fireweed.agent.page.Page;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.command.ProgressLine;
import io.fireweed.cli.fireweed.drill.DrillVerb;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.MachineFlag;
import io.fireweed.cli.fireweed.flags.PointFlags;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.hint.Hints;
import io.fireweed.cli.fireweed.hint.UndoCommand;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.cli.system.SignalHandler;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.Json;
import io.fireweed.format.text.RawWords;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.FireweedRelease;
import io.fireweed.kubernetes.value.StoredValue;
import io.fireweed.net.PortUrl;
import io.fireweed.net.tls.PortTlsOptions;
import io.fireweed.settings.PageSettings;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

/// `fireweed ui [REPO]`.
public final class UiVerb {
  private static final int SIGINT = 2;
  private static final int SIGTERM = 15;
  private static final String LISTEN = "listen";
  private static final String CERTIFICATE = "cert-file";
  private static final String KEY = "key-file";
  private static final String HOST = "host";
  private static final String TOKEN = "token-file";
  private static final String SECRETS = "show-secrets";
  private static final String DEMO = "demo";
  private static final String UNTIL_EOF = "until-eof";
  private static final String OF_AGENT = "of-agent";
  private static final String DETAILS =
      """
      Serves a web page that shows whether a cluster is covered, a timeline of its
      changes, its keys at any moment, and a recovery while it runs. The page changes nothing: it
      shows the commands to copy. --endpoints and the flags for TLS and users are only handed on to
      those commands.
      Open the address that it prints, which has a token. Any other address than loopback needs
      --cert-file and --key-file. Without the identity of an encrypted REPO, the page shows what the
      names of its objects tell.
      --demo starts three members with an invented history, which has a bad apply and a deleted
      namespace.
      JSON, stable, one line: url (with the token, unless that is in a file).
      Exit codes: 0 it was stopped; 2 wrong usage; 4 the port is taken, or the address needs TLS.
      """;

  private UiVerb() {}

  public static Command command() {
    Stream<Flag> own =
        Stream.of(
            Flag.string(
                LISTEN,
                "127.0.0.1:" + PageSettings.USUAL_PORT,
                "the `address` of the page; port 0 takes a free one"),
            Flag.string(CERTIFICATE, "", "the certificate `file` of the page, for HTTPS"),
            Flag.string(KEY, "", "the `file` with its key"),
            Flag.repeated(HOST, "another `name` that browsers call the page by; may be repeated"),
            Flag.string(TOKEN, "", "a `file` with the token, which is otherwise new at each start"),
            Flag.onOff(SECRETS, "show the data of Kubernetes' Secrets"),
            Flag.onOff(DEMO, "make a small cluster with a history, and show that"),
            Flag.onOff(UNTIL_EOF, "end when standard input does"),
            Flag.onOff(OF_AGENT, "advise the settings of the agent instead of flags"),
            MachineFlag.flag());
    return new Command(
        "ui",
        "[REPO]",
        "Shows a cluster's past on a web page",
        DETAILS,
        RepositoryFlags.flags(
            Stream.concat(own, UndoCommand.flags().stream()).toArray(Flag[]::new)),
        new Command.Body.Leaf(new ArgumentCount.Between(0, 1), UiVerb::run));
  }

  private static ExitCode run(Invocation call) throws IOException {
    Page.Options options = options(call);
    WriteOut format = WriteOut.of(call);
    if (!call.isOn(DEMO)) {
      return serve(call, options, format);
    }
    if (!call.arguments().isEmpty()
        || Stream.of(
                Configuration.FLAG,
                Configuration.SECOND,
                RepositoryFlags.IDENTITY,
                RepositoryFlags.CLUSTER)
            .anyMatch(call::isGiven)
        || UndoCommand.flags().stream().anyMatch(flag -> call.isGiven(flag.name()))) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--demo cannot be combined with a repository or a cluster\nhint: leave them out: the demo makes its own");
    }
    Path etcd =
        DrillVerb.ownEtcd()
            .orElseThrow(() ->
                new CommandFailure(
                    ExitCode.USAGE,
                    "--demo works only when the program is started by bin/fireweed"));
    Path parent =
        RawWords.path(
            Optional.ofNullable(call.terminal().environment().get("TMPDIR"))
                .filter(folder -> !folder.isEmpty())
                .orElseGet(() -> System.getProperty("java.io.tmpdir")));
    Demo demo;
    try (ProgressLine progress = new ProgressLine(call.terminal(), System::nanoTime)) {
      demo = Demo.start(etcd, parent, call.terminal().err()::println, progress, call.clock());
    }
    try (demo) {
      if (format == WriteOut.TABLE) {
        call.terminal()
            .out()
            .println("the demo's members answer at " + String.join(",", demo.endpoints()));
      }
      return serve(
          Hints.with(Map.of(Configuration.FLAG, demo.configuration().toString()), call),
          options,
          format);
    }
  }

  private static Page.Options options(Invocation call) throws IOException {
    PortUrl address =
        PageSettings.findAddress(call.text(LISTEN))
            .orElseThrow(() ->
                new CommandFailure(
                    ExitCode.USAGE,
                    "--"
                        + LISTEN
                        + " must be an address such as 127.0.0.1:"
                        + PageSettings.USUAL_PORT
                        + ", not "
                        + Bytes.ofUtf8(call.text(LISTEN))));
    if (call.isGiven(CERTIFICATE) != call.isGiven(KEY)
        || (address.scheme().secure() && !call.isGiven(KEY))) {
      throw new CommandFailure(
          ExitCode.USAGE, "HTTPS requires both --" + CERTIFICATE + " and --" + KEY);
    }
    Optional<PortTlsOptions> tls =
        call.isGiven(KEY)
            ? Optional.of(PortTlsOptions.of(call.pathFlag(CERTIFICATE), call.pathFlag(KEY)))
            : Optional.empty();
    Optional<String> token;
    try {
      token =
          call.isGiven(TOKEN)
              ? Optional.of(PageSettings.readToken(call.pathFlag(TOKEN)))
              : Optional.empty();
    } catch (RefusedException mistake) {
      throw Configuration.usage(mistake);
    }
    return new Page.Options(
        new PortUrl(
            tls.isPresent() ? PortUrl.Scheme.HTTPS : PortUrl.Scheme.HTTP,
            address.host(),
            address.port()),
        tls,
        call.all(HOST).stream()
            .flatMap(names -> Stream.of(names.split(",")))
            .map(UiVerb::host)
            .toList(),
        token,
        call.isOn(SECRETS) ? StoredValue.Secrets.SHOWN : StoredValue.Secrets.HIDDEN,
        PointFlags.folders(call),
        FireweedRelease.name(),
        call.isOn(DEMO)
            ? Page.Subject.DEMO
            : call.isOn(OF_AGENT) ? Page.Subject.AGENT : Page.Subject.BACKUPS,
        call.clock());
  }

  private static String host(String typed) {
    return PageSettings.findHost(typed)
        .orElseThrow(() ->
            new CommandFailure(
                ExitCode.USAGE,
                "--host must be "
                    + PageSettings.HOST_FORMS
                    + ", not '"
                    + Bytes.ofUtf8(typed)
                    + "'"));
  }

  private static ExitCode serve(Invocation call, Page.Options options, WriteOut format)
      throws IOException {
    CountDownLatch end = new CountDownLatch(1);
    try (PageRepositories shelves = new PageRepositories(call);
        Page page = new Page(shelves.all(), options)) {
      awaitSignals(call, end);
      if (!page.isBuilt()) {
        call.terminal().err().println("warning: " + Page.NOT_BUILT);
      }
      PortUrl address = page.address();
      String host =
          address.isWildcard()
              ? options.hosts().stream()
                  .filter(name -> !name.startsWith("*"))
                  .findFirst()
                  .orElse("localhost")
              : address.host();
      String url =
          new PortUrl(address.scheme(), host, address.port())
              + "/"
              + (call.isGiven(TOKEN) ? "" : "?token=" + page.token());
      call.terminal()
          .out()
          .println(
              switch (format) {
                case TABLE -> "the page is at " + url;
                case JSON -> new Json().beginObject().name("url").value(url).end();
              });
      call.terminal().out().flush();
      end.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return ExitCode.DONE;
  }

  private static void awaitSignals(Invocation call, CountDownLatch end) {
    if (call.isOn(UNTIL_EOF)) {
      Thread.ofPlatform()
          .daemon()
          .start(() -> {
            try {
              call.terminal().in().transferTo(OutputStream.nullOutputStream());
            } catch (IOException closed) {
              // That is an end too.
            }
            end.countDown();
          });
    }
    try {
      SignalHandler.install("TERM", SIGTERM, end::countDown);
      SignalHandler.install("INT", SIGINT, end::countDown);
    } catch (ReflectiveOperationException missing) {
      // The JVM's own end removes what is left.
    }
  }
}
