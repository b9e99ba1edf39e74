package io.fireweed.recovery.build;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.Printable;
import io.fireweed.kubernetes.cipher.EncryptedValue;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.saved.Backups;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.secrets.KeyFile;
import io.fireweed.restore.secrets.LocalKeys;
import io.fireweed.restore.secrets.PointSecrets;
import io.fireweed.restore.secrets.SavedKeys;
import io.fireweed.restore.secrets.SecretsCheck;
import io.fireweed.restore.secrets.SecretsReport;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Optional;

/// Checks whether the saved keys, and the keys of this machine's API server, can decrypt the
/// Secrets that a recovery has restored. The check runs after etcd has started, so that a finding
/// cannot keep etcd down.
record SecretsReview(CommandContext context, Backups backups, PlanDb planDb) {
  /// The results of trying the keys on a sample of the Secrets.
  private record Trial(
      SecretsReport report,
      Optional<LocalKeys> local,
      Optional<LocalKeys.Misfit> misfit,
      Optional<Finding> plainRefusal) {
    /// {@return the values whose key is neither saved nor on this machine}
    List<EncryptedValue> lost() {
      return report.keyless().stream()
          .filter(value -> local.filter(here -> here.keys().canRead(value)).isEmpty())
          .toList();
    }
  }

  Optional<Finding> carryOut(Plan plan, RecoveryPoint recoveryPoint) throws IOException {
    Optional<Trial> trial;
    try {
      trial = tryKeys(planDb.secrets(plan, recoveryPoint));
    } catch (InterruptedIOException interrupted) {
      throw interrupted;
    } catch (Fault | IOException unread) {
      context
          .waiter()
          .warnSkipped(
              "Kubernetes' Secrets, if there are any, were not checked: " + FailureText.of(unread));
      return Optional.empty();
    }
    return trial.flatMap(this::judge);
  }

  private Optional<Trial> tryKeys(PointSecrets secrets) throws IOException {
    if (secrets.isEmpty()) {
      return Optional.empty();
    }
    Machine machine = context.machine();
    SavedKeys saved = SavedKeys.of(backups.catalog(), machine.cluster().apiServerKeys());
    Optional<LocalKeys> local = LocalKeys.find(machine.findKubeadm(), context.client());
    return Optional.of(
        new Trial(
            SecretsCheck.ofSample(secrets, saved),
            local,
            local.isPresent() ? local.get().findMisfit(secrets, saved) : Optional.empty(),
            secrets.findPlainRefusal(local, saved)));
  }

  private Optional<Finding> judge(Trial trial) {
    trial.report().unchecked().forEach(text -> context.waiter().say("note: " + text));
    if (!trial.lost().isEmpty()) {
      return Optional.of(
          new Finding(
              Code.API_SERVER_KEY_MISSING,
              "etcd runs, but "
                  + trial.report().lack()
                  + ", such as "
                  + Printable.text(trial.lost().getFirst().key()),
              "give each API server the file of --encryption-provider-config from wherever it has survived, and list that file under files:. If the API servers still have it, they can read the Secrets"));
    }
    trial.report().findLack().ifPresent(context.waiter()::warn);
    if (trial.local().isEmpty()) {
      if (trial.report().outdated().isPresent()) {
        return trial.report().findOutdated();
      }
      trial.report().used().forEach(this::sayWhere);
    }
    return trial.misfit().map(this::judge).or(trial::plainRefusal);
  }

  private Finding judge(LocalKeys.Misfit misfit) {
    Finding finding = new Finding(Code.CLIENTS_NEED_ATTENTION, misfit.statement(), misfit.remedy());
    if (misfit.source().isPresent() && context.machine().findKubeadm().isPresent()) {
      throw new RefusedException(
          finding.code(),
          finding.message() + ". etcd runs, and the API server was not started",
          finding.hint().and("; then run this command again"));
    }
    return finding.withHint(finding.hint().and("; then restart the API server"));
  }

  private void sayWhere(KeyFile file) {
    context
        .waiter()
        .say(
            Advice.of(
                    "note: the Secrets need a key in "
                        + file.told()
                        + ". If an API server has lost it, run on its machine: ")
                .and(file.restoring()));
  }
}
