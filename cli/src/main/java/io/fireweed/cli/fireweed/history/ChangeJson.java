package io.fireweed.cli.fireweed.history;

import io.fireweed.archive.health.Gap;
import io.fireweed.archive.timeline.Restoration;
import io.fireweed.archive.timeline.WriteTime;
import io.fireweed.cli.fireweed.output.KeyPrinter;
import io.fireweed.cli.fireweed.output.TimePrinter;
import io.fireweed.format.text.Json;
import io.fireweed.format.wire.Bytes;
import io.fireweed.undo.changes.Change;
import io.fireweed.undo.changes.Changes;
import io.fireweed.undo.changes.CommandWords;
import io.fireweed.undo.changes.Deletion;
import io.fireweed.undo.changes.DeletionWords;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/// Prints changes for programs, one object a line.
record ChangeJson(PrintStream out, CommandWords commands, Changes changes)
    implements Consumer<Change> {
  static final String DETAILS =
      """
      JSON, stable, one object a line, by its member event:
        put      revision, the time, key, key_base64, version, lease, value_bytes
        delete   group (namespace, definition, object, objects, transaction, burst, lease), before
                 (null if unknown), revision (its last), the time of its start, key and key_base64 (its
                 first), deleted, terminating, returned (the revision by which all was back, or 0),
                 cautions, and undo: null, or revision, command, arguments
        gap      first, last, expired, cause, from and until (times, or null)
        restore  revision (the restored one), start, time, history and reached (of the old cluster)
      A put or delete of a Kubernetes object also has etcd_prefix, api_group, resource, namespace and name.
      """;

  @Override
  public void accept(Change change) {
    Json json = new Json().beginObject();
    switch (change) {
      case Change.Put put -> {
        json.name("event").value("put").name("revision").value(put.revision());
        describe(json, put.seen(), put.key());
        json.name("version").value(put.version());
        json.name("lease").value(KeyPrinter.lease(put.lease()));
        json.name("value_bytes").value(put.valueBytes());
      }
      case Deletion deletion -> describe(json, deletion);
      case Change.Missing(Gap gap) -> {
        json.name("event").value("gap");
        json.name("first").value(gap.span().first()).name("last").value(gap.span().last());
        json.name("expired").value(!gap.isLoss()).name("cause").value(gap.cause());
        TimePrinter.describe(json, "from", gap.times().from());
        TimePrinter.describe(json, "until", gap.times().until());
      }
      case Change.Restored(Restoration restore) -> {
        json.name("event").value("restore").name("revision").value(restore.revision());
        json.name("start").value(restore.startRevision());
        json.name("time").value(restore.time().toString());
        json.name("history").value(restore.history());
        json.name("reached").value(restore.reachedRevision());
      }
    }
    out.println(json.end());
  }

  private void describe(Json json, Deletion deletion) {
    json.name("event").value("delete");
    json.name("group").value(deletion.kind().name().toLowerCase(Locale.ROOT));
    json.name("before");
    if (deletion.beginning() == Deletion.Beginning.UNKNOWN) {
      json.nothing();
    } else {
      json.value(deletion.before());
    }
    json.name("revision").value(deletion.lastRevision());
    describe(json, deletion.seen(), deletion.key());
    json.name("deleted").value(deletion.keyCount());
    json.name("terminating").value(deletion.terminatingCount());
    json.name("returned").value(deletion.returned());
    json.name("cautions").values(DeletionWords.cautions(deletion));
    json.name("undo");
    deletion
        .undo()
        .ifPresentOrElse(
            undo -> {
              List<String> words = commands.undo(deletion, undo);
              json.beginObject().name("revision").value(undo.revision());
              json.name("command").value(CommandWords.line(words));
              json.name("arguments").values(words).end();
            },
            json::nothing);
  }

  private void describe(Json json, WriteTime seen, Bytes key) {
    TimePrinter.describe(json, seen);
    KeyPrinter.describe(json, "key", key);
    changes
        .findObject(key)
        .ifPresent(
            object -> {
              json.name("etcd_prefix").value(object.tenant());
              json.name("api_group").value(object.group());
              json.name("resource").value(object.resource());
              json.name("namespace").value(object.namespace());
              json.name("name").value(object.name());
            });
  }
}
