package io.fireweed.server.transport;

import java.util.List;

/// Which of a member's URLs is used: one, until it fails, then the next.
final class UrlPicker {
  private List<String> urls;
  private int picked;

  UrlPicker(List<String> urls) {
    this.urls = urls.stream().sorted().toList();
  }

  synchronized String pick() {
    return urls.isEmpty() ? "" : urls.get(picked);
  }

  /// Another is picked from now on, unless that has happened already.
  synchronized void failed(String url) {
    if (!urls.isEmpty() && urls.get(picked).equals(url)) {
      picked = (picked + 1) % urls.size();
    }
  }

  synchronized void update(List<String> others) {
    List<String> sorted = others.stream().sorted().toList();
    if (!sorted.equals(urls)) {
      urls = sorted;
      picked = 0;
    }
  }

  synchronized List<String> all() {
    return urls;
  }
}
