package io.fireweed.archive.object;

import io.fireweed.api.rpc.Member;
import io.fireweed.format.schema.MemberId;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The names of a cluster's members by their ids, as a head notes them for messages.
public record MemberNames(Map<Long, String> byId) {
  public static final MemberNames UNKNOWN = new MemberNames(Map.of());

  private static final String NOTE = "member-name";
  private static final Pattern LINE = Pattern.compile("([0-9a-f]{1,16}) (.+)");

  public MemberNames {
    byId = Map.copyOf(byId);
  }

  /// A member has no name until it has started.
  public static MemberNames of(List<Member> listed) {
    return new MemberNames(
        listed.stream()
            .filter(member -> !member.getName().isBlank())
            .collect(
                Collectors.toMap(
                    Member::getID,
                    member -> member.getName().replaceAll("[\\p{Cc}\\v]", "?").strip(),
                    (first, _) -> first)));
  }

  public static MemberNames in(Head head) {
    return new MemberNames(
        head.notes(NOTE).stream()
            .map(LINE::matcher)
            .filter(Matcher::matches)
            .collect(
                Collectors.toMap(
                    line -> HexFormat.fromHexDigitsToLong(line.group(1)),
                    line -> line.group(2),
                    (first, _) -> first)));
  }

  public Head into(Head head) {
    return head.withNotes(
        NOTE,
        byId.entrySet().stream()
            .map(one -> Long.toHexString(one.getKey()) + " " + one.getValue())
            .sorted()
            .toList());
  }

  /// {@return what messages call a member: its name and its id, which etcdctl needs}
  public String title(long id) {
    String name = byId.get(id);
    return name == null ? new MemberId(id).toString() : name + " (" + new MemberId(id) + ")";
  }
}
