package io.fireweed.server.cluster;

import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.server.member.Member;
import io.fireweed.storage.apply.ApplyRules;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Warns of members of Go's that check permissions otherwise than this one, while auth is on: what
/// one member applies and another refuses, they no longer both have.
///
/// Patches of one release differ in it, and no entry of the log tells the patch. So every member of
/// ours asks each of the others once.
///
/// A step that somebody else takes. It blocks until the others have answered.
public final class OutdatedChecks {
  private static final Logger LOG = LoggerFactory.getLogger(OutdatedChecks.class);

  private final Member member;
  private final VersionSurvey survey;
  private final Set<MemberId> known = new HashSet<>();

  public OutdatedChecks(Member member, VersionSurvey survey) {
    this.member = member;
    this.survey = survey;
    this.known.add(new MemberId(member.id()));
  }

  /// Does what there is to do.
  public void look() {
    if (!isAuthOn() || known.containsAll(members())) {
      return;
    }
    survey
        .take()
        .answers()
        .forEach((who, answer) -> answer.ifPresent(version -> look(who, version)));
  }

  private boolean isAuthOn() {
    return member.state().look(tables -> tables.auth().isEnabled());
  }

  private Set<MemberId> members() {
    return member.state().look(tables -> tables.members().members()).stream()
        .map(MemberRow::id)
        .collect(Collectors.toSet());
  }

  private void look(MemberId who, PeerVersion version) {
    boolean isNew = known.add(who);
    List<String> outdated =
        switch (version.maker()) {
          case GO -> ApplyRules.of(version.server()).outdatedChecks();
          case OURS -> List.of();
        };
    if (isNew && !outdated.isEmpty()) {
      LOG.atWarn()
          .addKeyValue("remote-peer-id", who)
          .addKeyValue("remote-server-version", version.server())
          .addKeyValue("local-server-version", Release.SERVER)
          .addKeyValue("checked-otherwise", outdated)
          .log(
              "auth is enabled, and a member checks permissions by rules that later patches of its"
                  + " release changed: members may end with different data; upgrade it to the"
                  + " newest patch");
    }
  }
}
