package io.fireweed.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.fireweed.api.rpc.AlarmRequest;
import io.fireweed.api.rpc.AlarmType;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.cli.fireweed.Fireweed;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.EtcdClient;
import io.fireweed.client.Rpc;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Fixtures;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.fixtures.Unencrypted;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.Page;
import io.fireweed.it.RecordedRepository;
import io.fireweed.it.backup.RunningAgent;
import io.fireweed.it.cluster.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The fields that `docs/reference/exit-codes-and-json.md` lists for a verb are exactly those that
/// it prints.
@Tag("manual")
@Tag("gate")
class JsonFieldsIT {
  @TempDir static Path folder;

  @BeforeAll
  static void makeFiles() throws IOException {
    Samples.memberAndBackup(folder);
    RecordedRepository.unpackIn(folder);
    Fixtures.copyTree("v34-single", folder.resolve("old"));
    Fixtures.copyTree("v34-single", folder.resolve("without-db"));
    Files.delete(folder.resolve("without-db/member/snap/db"));
    Fixtures.copyFile(
        "v35-restored/m1/member/snap/0000000000000001-0000000000000003.snap",
        folder.resolve("0000000000000001-0000000000000003.snap"));
    byte[] db = Fixtures.bytes("v34-single/member/snap/db");
    Arrays.fill(db, 4096, 8192, (byte) 0);
    Files.write(folder.resolve("one-meta.db"), db);
  }

  /// @param calls with semicolons between; `~` is the folder
  @ParameterizedTest
  @CsvSource({
    "verify, ~/backup.db; ~/backups; ~/backups@latest",
    "init, ~/made; ~/other -o ~/kit.txt",
    "expire, ~/backups --keep-last 1",
    "doctor, ~/old; ~/without-db",
    "ls, ~/backup.db; ~/backup.db --values",
    "get, ~/backup.db /registry/k1",
    "log, ~/backup.db /registry/k1; ~/backups@latest k1",
    "diff, ~/backup.db@rev:4 ~/backup.db; ~/backup.db ~/backup.db@rev:4",
    "extract, ~/backups@latest -o ~/extracted.db",
    "salvage, ~/old -o ~/saved.db --dry-run; ~/without-db -o ~/saved.db",
    "restore, ~/backups@latest --members m1=http://127.0.0.1:2380 --output-dir ~/restored",
    "inspect, ~/one-meta.db; ~/backup.db --pages; ~/backup.db --page 2; ~/backup.db --bucket key;"
        + " ~/old/member/wal; ~/old/member/wal --records; ~/0000000000000001-0000000000000003.snap"
  })
  void aVerbPrintsItsFields(String verb, String calls) throws IOException {
    Set<String> printed = new TreeSet<>();
    for (String call : calls.split("; ", -1)) {
      String[] words =
          Stream.of((verb + " -w json " + call).split(" ", -1))
              .map(word -> word.replace("~", folder.toString()))
              .toArray(String[]::new);
      for (String line : Samples.printed(Fireweed.program(), words).lines().toList()) {
        try (JsonParser json = new JsonFactory().createParser(line)) {
          assertThat(json.nextToken()).isEqualTo(JsonToken.START_OBJECT);
          collect(json, "", printed);
        }
      }
    }
    // An array of objects is listed by its fields.
    Set<String> all = Set.copyOf(printed);
    printed.removeIf(path -> all.stream().anyMatch(other -> other.startsWith(path + ".")));
    assertThat(printed).containsExactlyInAnyOrderElementsOf(documented(verb));
  }

  @Test
  void theVerbsOfALiveClusterPrintTheirFields() throws IOException {
    try (RealEtcd etcd =
        RealEtcd.start(EtcdPrograms.assumeAny().getFirst(), folder.resolve("live"))) {
      Files.writeString(
          folder.resolve("live.yaml"),
          "repository: file:%1$s/fresh\ncluster: {name: prod, endpoints: ['%2$s']}\nbackup: {same-disk: accept, work-dir: %1$s/work}\n"
                  .formatted(folder, etcd.clientUrl())
              + Unencrypted.SETTING);
      etcd.etcdctl("put", "/app/greeting", "hello").requireSuccess();
      aVerbPrintsItsFields("save", "~/live.db -c ~/live.yaml");
      aVerbPrintsItsFields("backup", "-c ~/live.yaml --machine-id a");
      aVerbPrintsItsFields("usage", "-c ~/live.yaml");
      etcd.etcdctl("put", "/app/greeting", "goodbye").requireSuccess();
      aVerbPrintsItsFields("backup", "-c ~/live.yaml --machine-id a");
      aVerbPrintsItsFields("undo", "--since rev:2 --confirm -c ~/live.yaml");
    }
    Path head = folder.resolve("fresh/prod/a/head");
    Files.write(
        head,
        Label.decode(Bytes.of(Files.readAllBytes(head)), "head", Keys.NONE, "head")
            .with("alarm", "setting to show the fields of an alarm")
            .with("tick", 500)
            .encode(Keys.NONE)
            .toArray());
    aVerbPrintsItsFields(
        "pin", "~/fresh@latest --name one; ~/fresh@latest --name two; ~/fresh --remove two");
    aVerbPrintsItsFields("points", "~/fresh; ~/backups");
  }

  /// The repository has an alarm, since its backups are old. The agent has all else, and its
  /// repository a plan that goes back in time.
  @Tag("release")
  @Test
  void statusPrintsItsFields() throws IOException {
    EtcdPrograms programs = EtcdPrograms.assumeAny().getFirst();
    try (RealEtcd etcd = RealEtcd.start(programs, folder.resolve("watched"))) {
      etcd.etcdctl("put", "greeting", "hello").requireSuccess();
      try (EtcdClient client = EtcdClient.open(ClientOptions.of(etcd.clientUrl()))) {
        client.ask(
            Rpc.ALARM,
            AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                .setMemberID(1)
                .setAlarm(AlarmType.NOSPACE)
                .build());
      }
      Path file =
          Files.writeString(
              folder.resolve("agent.yaml"),
              """
              repository: ticked
              machine-id: a
              cluster: {name: prod, endpoints: ['%s']}
              backup: {same-disk: accept, work-dir: agent}
              drill: {every: 2m, etcd: '%s'}
              standby: {dir: standby}
              """
                  .formatted(etcd.clientUrl(), programs.etcd()));
      try (RunningAgent agent = new RunningAgent(file, Map.of())) {
        agent.await(coverage -> coverage.drill().isPresent() && coverage.standby().isPresent());
        assertThat(
                Samples.printed(Fireweed.program(), "recover", "--at=rev:2", "-c", file.toString()))
            .contains("plan");
        Files.createFile(folder.resolve("ticked/prod/retired-key-" + "0".repeat(16)));
        aVerbPrintsItsFields("status", "-c ~/agent.yaml; ~/backups; ~/ticked");
      }
    }
  }

  @Tag("release")
  @Test
  void aDrillPrintsItsFields() throws IOException {
    aVerbPrintsItsFields(
        "drill", "~/backup.db --keep --work-dir ~ --etcd " + Kind.GO_FROM_3_5.programs().etcd());
  }

  /// Adds paths such as `.members[].name` for the value at which the parser stands.
  private static void collect(JsonParser json, String path, Set<String> paths) throws IOException {
    if (json.hasToken(JsonToken.START_OBJECT)) {
      while (json.nextValue() != JsonToken.END_OBJECT) {
        collect(json, path + "." + json.currentName(), paths);
      }
    } else if (json.hasToken(JsonToken.START_ARRAY)) {
      paths.add(path + "[]");
      while (json.nextToken() != JsonToken.END_ARRAY) {
        collect(json, path + "[]", paths);
      }
    } else {
      paths.add(path);
    }
  }

  private static Set<String> documented(String verb) {
    Set<String> paths = new TreeSet<>();
    List<String> verbs = List.of();
    for (List<String> row :
        Page.of("docs/reference/exit-codes-and-json.md").table("| verb | in | fields |")) {
      verbs = row.getFirst().isEmpty() ? verbs : Page.code(row.getFirst());
      if (verbs.contains(verb)) {
        List<String> objects = names(row.get(1));
        for (String object : objects.isEmpty() ? List.of("") : objects) {
          names(row.get(2)).forEach(field -> paths.add(object + field));
        }
      }
    }
    return paths;
  }

  private static List<String> names(String cell) {
    return Page.code(cell).stream()
        .filter(word -> !word.startsWith("--"))
        .map(word -> "." + word)
        .toList();
  }
}
