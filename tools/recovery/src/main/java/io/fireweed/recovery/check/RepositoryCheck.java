package io.fireweed.recovery.check;

import io.fireweed.archive.object.Keys;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import java.io.IOException;
import java.util.List;

/// Refuses a repository in which this machine cannot open or follow a recovery plan.
public record RepositoryCheck(CommandContext context) {
  public static final Finding NO_RECIPIENTS =
      new Finding(
          Code.KEYS_NEEDED,
          "a recovery cannot save this disk's last writes: the repository is encrypted, and the configuration has no recipients",
          Advice.of("add them from the recovery kit: ")
              .run("sed -n 's/^#> //p' KIT >>CONFIGURATION"));

  /// Refuses a plan that `--plan` has brought as a file, if it belongs to another repository. Only
  /// a copy of the repository may lack the plan, and that copy must have the plan's backups.
  ///
  /// @param known the ids of the plans that the repository had before the file was read
  public void requireOwnPlan(String id, List<String> known) throws IOException {
    String history = context.plans().require(id).definition().history();
    if (!known.contains(id)
        && (context.options().access() == NodeOptions.Access.SHARED
            || context.backups().catalog().folders().stream()
                .noneMatch(folder -> folder.id().equals(history)))) {
      throw new RefusedException(
          Code.PLAN_NOT_OPEN,
          context.options().plan().orElseThrow()
              + " is not a plan of the repository "
              + context.backups().repository().store().location()
              + Finding.UNTOUCHED,
          Advice.of("see its plans with: ").run("fireweed recover status REPO"));
    }
  }

  /// Refuses to open a plan in a copy of the repository, where no other machine would see it.
  public void requireNoCopy() {
    if (context.options().access() == NodeOptions.Access.COPY) {
      throw new RefusedException(
          Code.PLAN_NOT_OPEN,
          context.backups().repository().store().location()
              + " has no open recovery plan, and none can be opened in a copy of the repository",
          Advice.of("name its file with --plan; if the cluster runs again: ")
              .run("fireweed node join --from DIR"));
    }
  }

  /// Refuses an encrypted repository for which this machine could not encrypt its last writes.
  public void requireRecipients() {
    Keys keys = context.backups().repository().keys();
    if (keys.hasLinkKey() && !keys.hasRecipient()) {
      throw new RefusedException(NO_RECIPIENTS);
    }
  }
}
