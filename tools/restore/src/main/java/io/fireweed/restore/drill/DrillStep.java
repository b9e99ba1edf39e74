package io.fireweed.restore.drill;

import java.time.Duration;

/// One step of a drill, done.
///
/// @param member the member it is about, empty if it is about all of them or none
public record DrillStep(Kind kind, String member, StepResult result, Duration took) {
  /// What a step does, with the words for it.
  public enum Kind {
    START_NEW("start three members"),
    LOAD("write through all of them"),
    SAVE("save a snapshot"),
    DESTROY("destroy the three members"),
    VERIFY("verify the snapshot"),
    DECRYPT("decrypt the Secrets"),
    RESTORE("restore three members"),
    READ_FILES("compare every row"),
    READ_LOG("compare the log"),
    START("start etcd"),
    READ_API("read back by API"),
    COMMAND("run the operator's command"),
    STOP("stop etcd"),
    READ_AGAIN("compare files again");

    private final String words;

    Kind(String words) {
      this.words = words;
    }

    public String words() {
      return words;
    }
  }
}
