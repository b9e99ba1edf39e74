package io.fireweed.setup.init;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Finding;
import io.fireweed.restore.repository.StoreProbe;
import io.fireweed.setup.discover.ServiceUnit;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Map;

/// What one workflow needs of the machine, and the small steps that several workflows take.
///
/// @param shell the operator's environment variables
public record InitContext(
    ConfigurationFile configuration,
    Map<String, String> shell,
    InstantSource clock,
    InitCaller caller) {
  /// The name of the agent's systemd unit.
  public static final String AGENT = "fireweed-agent";

  public InitContext {
    shell = Map.copyOf(shell);
  }

  void report(InitRemark remark) {
    caller.hear(remark);
  }

  void note(String text) {
    report(new InitRemark.Note(text));
  }

  void warn(String text) {
    report(new InitRemark.Warning(Advice.of(text)));
  }

  void warn(Finding finding) {
    report(new InitRemark.Warning(finding.printed()));
  }

  void noteVariables(Collection<String> names) {
    if (!names.isEmpty()) {
      note("the configuration gets this shell's " + String.join(", ", names));
    }
  }

  void probe(ObjectStore store) throws IOException {
    StoreProbe.Report report = caller.probe(store);
    report.warnings().forEach(this::warn);
    report.notes().forEach(this::note);
  }

  ServiceUnit agent() {
    return new ServiceUnit(AGENT, shell);
  }

  void startAgent() throws IOException {
    agent().enableAndStart();
    report(new InitRemark.AgentStarted());
  }

  /// Leaves out the variables, which may hold credentials.
  @Override
  public String toString() {
    return "init of " + configuration.name();
  }
}
