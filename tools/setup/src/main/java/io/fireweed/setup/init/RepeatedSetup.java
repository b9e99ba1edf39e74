package io.fireweed.setup.init;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.recovery.kubeadm.KubeadmSettings;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.util.Optional;

/// What the operator asks of a member's machine that already has a configuration. The setup can go
/// on only if the configuration agrees.
///
/// @param repository as the operator gave it
/// @param needsKubeadm whether the configuration must be for kubeadm
/// @param folder the directory of kubeadm, if the operator has named one
public record RepeatedSetup(
    Optional<String> repository, boolean needsKubeadm, Optional<KubeadmFolder> folder) {

  public Settings requireAgreeingSettings(InitContext context) throws IOException {
    Settings settings = context.caller().readSettings();
    boolean isSameFolder =
        !needsKubeadm
            || settings
                .kubeadm()
                .map(KubeadmFolder::new)
                .filter(own -> folder.orElse(own).equals(own))
                .isPresent();
    if (!isSameFolder
        || !repository.stream().allMatch(word -> isSamePlace(word, settings.repository()))) {
      throw new RefusedException(
          Code.WRONG_SETTING,
          context.configuration().name()
              + " is already set up"
              + (isSameFolder
                  ? " for another repository"
                      + context
                          .caller()
                          .findShowable(settings.repository())
                          .map(", "::concat)
                          .orElse("")
                  : ", but not for this kubeadm directory")
              + "; it was not changed",
          "name the same place as before. To change the place, see docs/backup/setup.md#start-again; for a second etcd, name another file with -c");
    }
    return KubeadmSettings.requireManifest(settings);
  }

  private static boolean isSamePlace(String word, String configured) {
    return RepositoryPlace.absolute(word)
        .replaceFirst("/+$", "")
        .equals(configured.replaceFirst("/+$", ""));
  }
}
