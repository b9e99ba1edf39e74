package io.fireweed.agent.page;

import io.fireweed.net.http.HttpAnswer;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;

/// The static files of the page, from the module `ui`. They contain no data from a repository.
final class Assets {
  private static final String FOLDER = "/io/fireweed/ui/";
  private static final String INDEX = "index.html";
  private static final Map<String, String> TYPES =
      Map.of(
          INDEX,
          "text/html; charset=utf-8",
          "app.js",
          "text/javascript; charset=utf-8",
          "app.css",
          "text/css; charset=utf-8",
          "icon.svg",
          "image/svg+xml");

  private final Map<String, HttpAnswer> files = new HashMap<>();

  Assets() throws IOException {
    for (Map.Entry<String, String> file : TYPES.entrySet()) {
      try (InputStream in = Assets.class.getResourceAsStream(FOLDER + file.getKey())) {
        if (in != null) {
          files.put(
              file.getKey().equals(INDEX) ? "/" : "/" + file.getKey(),
              HttpAnswer.of(200, file.getValue(), in.readAllBytes()));
        }
      }
    }
  }

  boolean areBuilt() {
    return files.containsKey("/");
  }

  HttpAnswer answer(String path) {
    return files.getOrDefault(
        path, areBuilt() ? HttpAnswer.notFound() : HttpAnswer.error(404, Page.NOT_BUILT));
  }
}
