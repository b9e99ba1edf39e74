package io.fireweed.setup.init;

import io.fireweed.archive.files.FileSet;
import io.fireweed.client.EtcdClient;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.kubernetes.kubeadm.LocalApiServer;
import io.fireweed.recovery.backup.MachineFileChoice;
import io.fireweed.settings.Settings;
import io.fireweed.setup.discover.ApiServerAgent;
import io.fireweed.setup.discover.ApiServerFiles;
import io.fireweed.setup.discover.ClusterFacts;
import io.fireweed.setup.discover.ConfigurationDraft;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Reports the keys and certificates of a cluster's API servers that a configuration does not save.
/// The configuration may be new, or one that `init` has kept.
public record ApiServerCheck(InitContext context, Settings settings, Settings.Cluster cluster) {
  public void run() throws IOException {
    // kubeadm's files are always saved.
    if (cluster.keysElsewhere() || settings.kubeadm().isPresent()) {
      return;
    }
    ClusterFacts facts;
    try (EtcdClient client = EtcdClient.open(cluster.client())) {
      facts = ClusterFacts.ask(client);
    } catch (Fault unanswered) {
      context.warn(
          new Finding(
              Code.CHECK_SKIPPED,
              "cannot tell whether this etcd has API servers whose keys must be saved: "
                  + FailureText.of(unanswered),
              "run this command again"));
      return;
    }
    List<LocalApiServer> servers = facts.localApiServers(cluster.client().endpoints());
    if (facts.holdsOwnKeys() || (servers.isEmpty() && !facts.holdsKubernetes())) {
      return;
    }
    if (!settings.keys().hasRecipient()) {
      warn(
          "the API server's encryption keys, certificates and service-account key are not saved, because the repository is not encrypted",
          "keep them yourself, and set cluster.api-server-keys: elsewhere; or start an encrypted repository, see docs/backup/setup.md#start-again");
    } else if (servers.isEmpty()) {
      adviseOtherMachines(facts.publishedUrls());
    } else {
      compare(ApiServerFiles.of(servers, context.shell()));
    }
  }

  private void adviseOtherMachines(List<String> clientUrls) {
    if (clientUrls.isEmpty()) {
      warn(
          "this etcd holds Kubernetes, but no API server was found on this machine, and no other machine can reach this etcd",
          "start the API server, and run this command again to see which of its files are not saved");
      return;
    }
    String repository = context.caller().findShowable(settings.repository()).orElse("REPO");
    context.report(
        new InitRemark.ApiServersElsewhere(
            new ApiServerAgent(repository, cluster, clientUrls).text()));
  }

  private void compare(ApiServerFiles files) throws IOException {
    FileSet saved =
        FileSet.of(
            new MachineFileChoice(settings, cluster, context.shell()).choose(Optional.empty()));
    List<Path> missing =
        files.listed().stream().filter(path -> saved.find(path).isEmpty()).toList();
    if (!missing.isEmpty()) {
      warn(
          "some files of this machine's API server are in no backup",
          "add these lines below files: in %s\n%s"
              .formatted(
                  context.configuration().path(),
                  ConfigurationDraft.listItems(missing).stripTrailing()));
    }
    if (!files.unsaved().isEmpty()) {
      warn(
          "some files of this machine's API server cannot be saved: "
              + String.join("; ", files.unsaved()),
          "keep them yourself, or move them to a lasting place and list that in files");
    }
  }

  private void warn(String message, String hint) {
    context.warn(new Finding(Code.FILES_NOT_SAVED, message, Advice.of(hint)));
  }
}
