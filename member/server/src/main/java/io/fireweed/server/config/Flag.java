package io.fireweed.server.config;

import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.peers.InitialCluster;
import java.util.List;
import java.util.Set;

/// One flag: its name, what values it takes, and its words in the help.
///
/// @param initial its value if nobody says, as text
/// @param choices of [Kind#CHOICE], otherwise empty
record Flag(String name, Kind kind, String initial, List<String> choices, String help) {
  private static final Set<String> OFF =
      Set.of("", "off", "0", "f", "F", "false", "FALSE", "False");

  /// What values a flag takes.
  enum Kind {
    BOOL,
    INT,
    UINT,
    UINT32,
    LONG,
    DURATION,
    TEXT,
    TEXTS,
    URLS,
    /// As [#URLS], but their text is what ids are made of.
    PEER_URLS,
    ORIGINS,
    CHOICE,
    GATES,
    /// Once had a meaning: taken, and nothing comes of it.
    IGNORED,
    /// Once switched on what is no more: taken only if it says to leave that off.
    GONE,
    /// The same, of flags that may stand alone.
    GONE_SWITCH
  }

  Flag {
    choices = List.copyOf(choices);
  }

  static Flag of(String name, Kind kind, String initial, String help) {
    return new Flag(name, kind, initial, List.of(), help);
  }

  static Flag choice(String name, List<String> choices, String help) {
    return new Flag(name, Kind.CHOICE, choices.getFirst(), choices, help);
  }

  /// Go's command lines give such a flag a value only by `=`.
  boolean standsAlone() {
    return kind == Kind.BOOL || kind == Kind.IGNORED || kind == Kind.GONE_SWITCH;
  }

  /// {@return the name of the environment variable that sets it}
  String variable() {
    return "ETCD_" + name.toUpperCase(java.util.Locale.ROOT).replace('-', '_');
  }

  /// @throws BadSettingException in Go's words, if the flag cannot have the value
  void check(String value) {
    switch (kind) {
      case BOOL -> GoText.bool(value);
      case INT, LONG -> GoText.integer(value);
      case UINT -> GoText.unsigned(value, 64);
      case UINT32 -> {
        try {
          GoText.unsigned(value, 32);
        } catch (BadSettingException e) {
          String why = "parse error".equals(e.getMessage()) ? "invalid syntax" : e.getMessage();
          throw new BadSettingException("strconv.ParseUint: parsing \"" + value + "\": " + why);
        }
      }
      case DURATION -> GoText.duration(value);
      case URLS -> {
        if (!value.isEmpty()) {
          UrlText.list(value);
        }
      }
      case PEER_URLS -> {
        if (!value.isEmpty()) {
          try {
            var _ = InitialCluster.parseUrls(value);
          } catch (RefusedException e) {
            throw new BadSettingException(e.getMessage() == null ? "invalid" : e.getMessage());
          }
        }
      }
      case ORIGINS -> {
        if (!ListText.parts(value).equals(List.of("*"))) {
          UrlText.list(value);
        }
      }
      case CHOICE -> {
        if (!choices.contains(value)) {
          throw new BadSettingException("invalid value");
        }
      }
      case GATES -> GateText.parse(value);
      case GONE, GONE_SWITCH -> {
        if (!OFF.contains(value)) {
          throw new BadSettingException(help);
        }
      }
      case TEXT, TEXTS, IGNORED -> {}
    }
  }
}
