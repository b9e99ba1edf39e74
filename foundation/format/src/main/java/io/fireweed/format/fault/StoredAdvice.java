package io.fireweed.format.fault;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the text of an [Advice] that comes from a file or from another process, which may be of an
/// earlier release. Text that never left this process does not belong here.
///
/// | part | in the text |
/// |---|---|
/// | command | follows a colon, and ends with its line or at punctuation outside quotes |
/// | command without a colon | `fireweed VERB REPO`, and its flags |
/// | command for any machine | its clause says `on each`, `there` or the like |
/// | point | `REPO@latest` or `REPO@proven` |
public final class StoredAdvice {
  /// What precedes a command that runs in a pod, with places for the namespace and the pod's name.
  public static final String POD_LAUNCHER = "kubectl exec -n %s %s -c fireweed -- ";

  private static final String WORD = "(?:'[^']*+'|\\\\'|\\.{3}|(?![;,.:)](?:\\s|$))[^\\s'(])++";
  private static final String LAUNCHER =
      "sudo |TMPDIR=DIR |" + POD_LAUNCHER.formatted("WORD", "WORD");
  private static final Pattern PART =
      Pattern.compile(
          "(?:^|(?<=: ))(?<launcher>LAUNCHER|)(?<call>(?:fireweed|etcdctl|sed|rm)(?: WORD)++)"
              .concat("|(?<= )(?<bare>fireweed(?: [a-z]+){1,2} REPO(?:@WORD)?(?: --WORD WORD)*+)")
              .concat("|(?<= )REPO@(?:latest|proven)\\b")
              .replace("LAUNCHER", LAUNCHER)
              .replace("WORD", WORD));
  private static final Pattern ELSEWHERE =
      Pattern.compile(
          "\\b(?:[Oo]n (?:each|every|its|their machines|the others|the other machines)|there|that machine)\\b[^;.\n]*+\\z");

  private StoredAdvice() {}

  /// {@return advice whose [Advice#text] is the given text}
  public static Advice read(String text) {
    List<Advice.Part> parts = new ArrayList<>();
    int at = 0;
    for (Matcher found = PART.matcher(text); found.find(); at = found.end()) {
      String words = text.substring(at, found.start());
      parts.add(new Advice.Words(words));
      Advice.Machine machine =
          ELSEWHERE.matcher(words).find() ? Advice.Machine.ANY : Advice.Machine.THIS;
      if (found.group("call") != null) {
        parts.add(new Advice.Command(found.group("launcher"), found.group("call"), machine));
      } else if (found.group("bare") != null) {
        parts.add(new Advice.Command("", found.group(), machine));
      } else {
        parts.add(new Advice.Point(found.group()));
      }
    }
    parts.add(new Advice.Words(text.substring(at)));
    return new Advice(parts);
  }
}
