package io.fireweed.restore.point;

import io.fireweed.format.fault.Advice;
import io.fireweed.host.Progress;
import io.fireweed.restore.folder.FolderReader;

/// Passes on what is found in a folder of snapshots, as remarks about a point.
record FolderRemarks(PointListener listener) implements FolderReader.Listener {
  @Override
  public void note(String text) {
    listener.hear(new PointRemark.OfFolder(text));
  }

  @Override
  public void damaged(String text) {
    listener.hear(new PointRemark.Missing(Advice.of(text)));
  }

  @Override
  public void warn(String text) {
    listener.hear(new PointRemark.BackupInDoubt(text));
  }

  @Override
  public Progress progress() {
    return listener.progress();
  }

  @Override
  public void stepsEnded() {
    listener.stepsEnded();
  }
}
