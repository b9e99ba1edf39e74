package io.fireweed.server.peer;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/// Short requests to the peer port of another member, over HTTP/1.1 with this member's certificate.
/// Blocks the caller, never longer than it allows.
public interface PeerClient {
  /// A request.
  ///
  /// @param url the peer URL of the member asked, such as `https://10.0.0.1:2380`
  /// @param path such as `/members`
  /// @param body empty for none; sent with GET as well, which etcd expects for hashes
  @SuppressWarnings("ArrayRecordComponent") // Bodies are handed over, and nobody compares them.
  record Question(
      String method, String url, String path, Map<String, String> headers, byte[] body) {
    public Question {
      headers = Map.copyOf(headers);
    }

    /// {@return a GET without headers or body}
    public static Question get(String url, String path) {
      return new Question("GET", url, path, Map.of(), new byte[0]);
    }
  }

  /// An answer, whatever its status.
  ///
  /// @param headers by name in lower case; of several values the first
  @SuppressWarnings("ArrayRecordComponent") // As above.
  record Answer(int status, Map<String, String> headers, byte[] body) {
    public Answer {
      headers = Map.copyOf(headers);
    }
  }

  /// Asks, and reads the whole answer.
  ///
  /// @param limit for all of it, from dialling to the last byte
  /// @throws IOException if there is no whole answer in time, or it is longer than any honest one
  Answer ask(Question question, Duration limit) throws IOException;
}
