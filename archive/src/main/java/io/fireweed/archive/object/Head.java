package io.fireweed.archive.object;

import io.fireweed.format.wire.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Where one machine's backup stands. Immutable: each step of a run makes the next one.
public final class Head {
  /// File name and kind.
  public static final String NAME = "head";

  /// The note with an endpoint of the cluster, and after a blank the name of its member.
  public static final String ENDPOINT = "endpoint";

  /// The note with the name of the member that last ran on its machine.
  public static final String MEMBER = "member";

  /// The note with the id, in hex, of the member on a machine whose settings name no member.
  public static final String MEMBER_ID = "member-id";

  /// The note with the name of each voter.
  public static final String VOTER = "voter";

  /// The note with a time in milliseconds and, after a blank, the address of a member that was
  /// removed in the ordinary way. A new history of the machine inherits it.
  public static final String REMOVED_ADDRESS = "removed-address";

  private static final Duration LAG_MEMORY = Duration.ofDays(1);

  private final Label label;

  private Head(Label label) {
    this.label = label;
  }

  /// {@return the head that a label is; refuses one that lacks what readers need}
  public static Head of(Label label) {
    Head head = new Head(label);
    List<Object> _ =
        List.of(
            head.history(),
            head.clusterId(),
            head.position(),
            head.named(),
            head.seenRevision(),
            head.reached());
    return head;
  }

  /// {@return the head of a new history, which is whole after [#after] its first base}
  public static Head begin(String history, long clusterId) {
    Label label = Label.of(NAME).with("history", history).with("cluster-id", clusterId);
    for (String field :
        List.of(
            "seen",
            "index",
            "reached",
            "witnessed",
            "base-tried",
            "every",
            "run",
            "lag",
            "lag-time")) {
      label = label.with(field, 0);
    }
    return new Head(label);
  }

  /// {@return this head after a base or segment was stored}
  public Head after(ObjectName name, Label stored) {
    Label next =
        Position.of(stored)
            .into(label)
            .with("newest", name.text())
            .with("seen", Math.max(seenRevision(), name.to()))
            .withAll("accounts-saved", stored.all("accounts-seen"))
            .withAll("fingerprint", List.of())
            .withAll("tips", tips().plus(Tips.of(Position.of(stored))).lines());
    return name.kind() == ObjectKind.SEGMENT
        ? new Head(
            next.withAll(
                "source",
                Stream.concat(label.all("source").stream(), stored.all("member").stream())
                    .distinct()
                    .toList()))
        : new Head(next.withAll("source", List.of())).withBase(name, stored);
  }

  /// {@return this head with the tips of revisions that its history has saved}
  public Head withTips(Tips saved) {
    return new Head(label.withAll("tips", tips().plus(saved).lines()));
  }

  /// {@return the lines that stand for the keys which its history wrote last}
  public List<String> lastWrites() {
    return label.all("written");
  }

  public Head withLastWrites(List<String> lines) {
    return new Head(label.withAll("written", lines));
  }

  /// {@return this head on a base from which its newest segments go on}
  public Head withBase(ObjectName name, Label stored) {
    return new Head(
        label
            .with("base", name.text())
            .with("base-member", stored.number("member"))
            .with("accounts", stored.text("accounts"))
            .withAll("roster", stored.all("roster"))
            .withAll(BaseUsers.FIELD, stored.all(BaseUsers.FIELD))
            .withAll("recipients", stored.all("recipients"))
            .withAll("release", stored.all("release"))
            .with("base-tried", 0)
            .withAll("witness", List.of())
            .withAll("proof", List.of())
            .withAll("agreed", List.of())
            .withAll("base-wanted", List.of()));
  }

  /// {@return this head with what the cluster has reported, saved or not}
  public Head seeing(long revision, long appliedIndex, String accounts) {
    return new Head(
        label
            .with("seen", Math.max(seenRevision(), revision))
            .with("index", appliedIndex)
            .with("accounts-seen", accounts));
  }

  /// {@return this head with what an earlier one had seen}
  public Head unseeing(Head earlier) {
    return new Head(
        label
            .with("seen", earlier.seenRevision())
            .with("index", earlier.appliedIndex())
            .with("accounts-seen", earlier.accountsSeen()));
  }

  /// {@return this head when all is saved that the cluster had at `read`}
  ///
  /// Until now a loss of the cluster would have lost what came after the run before: the lag.
  public Head reaching(Instant read, Instant now, Duration every) {
    long lagMillis = label.number("reached") == 0 ? 0 : Duration.between(reached(), now).toMillis();
    boolean counts =
        lagMillis >= label.number("lag")
            || Duration.between(label.time("lag-time"), now).abs().compareTo(LAG_MEMORY) > 0;
    Label next =
        label
            .with("reached", read)
            .with("every", every.toMillis())
            .with("run", Math.max(0, Duration.between(read, now).toMillis()));
    return new Head(counts ? next.with("lag", Math.max(0, lagMillis)).with("lag-time", now) : next);
  }

  public Head withSurroundings(Bytes digest) {
    return new Head(label.with("surroundings", digest));
  }

  public Head withWitness(ObjectName name) {
    Label next = label.with("witness", name.text());
    return new Head(
        name.has(Witness.Verdict.EQUAL) || name.has(Witness.Verdict.ALONE)
            ? next.with("agreed", name.to())
            : next);
  }

  /// A proof is not among the [#named] objects, whose names earlier releases must be able to read.
  public Head withProof(ObjectName name, Instant now) {
    return new Head(
        label.with("proof", name.text()).with("proof-time", now).with("agreed", name.to()));
  }

  /// {@return the newest proof since its base}
  public Optional<ObjectName> findProof() {
    return label.find("proof").flatMap(ObjectName::parse).filter(name -> name.to() > base().to());
  }

  /// {@return when the newest proof was stored, or else the base}
  public Instant lastProofOrBase() {
    return findProof().isPresent() ? label.time("proof-time") : base().timeOrEpoch();
  }

  /// {@return the newest compaction that a run on a large db has dealt with; 0 if there is none}
  public long seenCompaction() {
    return label.find("compaction").isPresent() ? label.number("compaction") : 0;
  }

  public Head withSeenCompaction(long revision) {
    return new Head(label.with("compaction", revision));
  }

  /// {@return the members whose hash differed when it was last compared}
  public Set<Long> dissenters() {
    return numbers("dissenter");
  }

  public Head withDissenters(Collection<Long> members) {
    return new Head(
        label.withAll("dissenter", members.stream().map(Long::toUnsignedString).toList()));
  }

  /// {@return the revision of the last witness that agreed, if a later one has differed}
  public Optional<Long> findAgreedBeforeDissent() {
    return label
        .find("agreed")
        .filter(_ -> named().getLast().has(Witness.Verdict.DIFFERS))
        .map(_ -> label.number("agreed"));
  }

  /// {@return an object beyond this head, which its folder got while its work directory stood
  /// still}
  public Optional<ObjectName> findPassedBy() {
    return label.find("passed-by").map(_ -> label.name("passed-by"));
  }

  public Head passedBy(ObjectName name) {
    return new Head(label.with("passed-by", name.text()));
  }

  public Head witnessedAt(Instant time) {
    return new Head(label.with("witnessed", time));
  }

  public Head withBaseTriedAt(Instant time) {
    return new Head(label.with("base-tried", time));
  }

  /// {@return this head with a reason for a new base, which stays until one is stored}
  public Head wantingBase(String reason) {
    return new Head(label.with("base-wanted", reason));
  }

  public Head withFingerprint(Fingerprint print) {
    return new Head(
        label
            .with("fingerprint", print.digest())
            .with("fingerprint-compact", print.compactRevision()));
  }

  /// @param failure why the run failed; empty if it did not
  public Label label(Instant now, String failure) {
    return label
        .with("time", now)
        .withAll("failure", failure.isEmpty() ? List.of() : List.of(failure));
  }

  public String history() {
    return HistoryRecord.idOf(label, "history");
  }

  public long clusterId() {
    return label.number("cluster-id");
  }

  public boolean isOfImport() {
    return HistoryRecord.isImport(history(), clusterId());
  }

  public Position position() {
    return Position.of(label);
  }

  /// {@return those of its last revisions, and that of its own whichever release saved it}
  public Tips tips() {
    Tips noted = Tips.parse(label.all("tips"));
    return label.find("to").isPresent() ? noted.plus(Tips.of(position())) : noted;
  }

  public long revision() {
    return label.number("to");
  }

  public ObjectName newest() {
    return label.name("newest");
  }

  public ObjectName base() {
    return label.name("base");
  }

  /// {@return its base, its newest segment, and the newest witness since that base}
  public List<ObjectName> named() {
    return Stream.concat(
            Stream.of(base(), newest()),
            label.find("witness").stream().map(_ -> label.name("witness")))
        .distinct()
        .toList();
  }

  public long baseMember() {
    return label.number("base-member");
  }

  /// {@return the members that gave the segments since the base}
  public Set<Long> sources() {
    return numbers("source");
  }

  /// {@return this head with one more of its [#sources]}
  public Head withSource(long member) {
    return new Head(
        label.withAll(
            "source",
            Stream.concat(label.all("source").stream(), Stream.of(Long.toUnsignedString(member)))
                .distinct()
                .toList()));
  }

  private Set<Long> numbers(String field) {
    return label.all(field).stream()
        .map(text -> label.with(field, text).number(field))
        .collect(Collectors.toSet());
  }

  /// {@return what stands for the users and roles in the base}
  public String accounts() {
    return label.text("accounts");
  }

  /// {@return the same for those that the cluster had at the last run}
  public String accountsSeen() {
    return label.text("accounts-seen");
  }

  /// {@return the same for those that the newest object knows of}
  public String accountsSaved() {
    return label.find("accounts-saved").orElseGet(this::accounts);
  }

  /// {@return a digest of the users and roles in the base, where [#accounts] only counts changes}
  ///
  /// It is noted with those, since an earlier release takes a base and leaves this as it is.
  public Optional<String> findRoster() {
    return findAfter("roster", accounts() + " ");
  }

  private Optional<String> findAfter(String field, String start) {
    return label
        .find(field)
        .filter(line -> line.startsWith(start))
        .map(line -> line.substring(start.length()));
  }

  public Optional<BaseUsers> findBaseUsers() {
    return BaseUsers.find(label);
  }

  /// {@return the auth revision by the metrics of etcd 3.4, if only that shows a change}
  public Optional<Long> findCountedAuthRevision() {
    return label
        .find("accounts-seen")
        .filter(seen -> seen.matches("lists:\\w+:\\d{1,18}"))
        .map(seen -> Long.parseLong(seen.substring(seen.lastIndexOf(':') + 1)));
  }

  /// {@return the highest auth revision that its cluster is known to have reached}
  public Optional<Long> findKnownAuthRevision() {
    return Stream.concat(
            findAuthRevision().stream(),
            findBaseUsers().map(users -> Math.max(1, users.authRevision())).stream())
        .max(Long::compare);
  }

  /// {@return whether it has seen changes of users or roles after another head of its cluster}
  public boolean hasLaterUsersThan(Head other) {
    Optional<Integer> order =
        findKnownAuthRevision().flatMap(own -> other.findKnownAuthRevision().map(own::compareTo));
    // `auth enable` raises no revision, and etcd 3.4 tells that only in the next base.
    boolean differs =
        !accountsSeen().equals(other.accountsSeen())
            && (order.isEmpty()
                || isOfOneForm(accountsSeen(), other.accountsSeen())
                || !accountsSeen().equals(accounts()));
    return appliedIndex() > other.appliedIndex()
        && (order.orElse(0) == 0 ? differs : order.orElseThrow() > 0);
  }

  /// {@return what stands for the recipients of the base and all after it}
  public Optional<String> findRecipients() {
    return label.find("recipients");
  }

  public Head withRecipients(String digest) {
    return new Head(label.with("recipients", digest));
  }

  /// {@return the release of etcd that the cluster had at the base}
  public Optional<String> findRelease() {
    return label.find("release");
  }

  /// How full the member's db was at the head's revision.
  public record Fill(long usedBytes, long compactRevision) {}

  public Optional<Fill> findFill() {
    return label
        .find("fill")
        .map(_ -> new Fill(label.number("fill"), label.number("fill-compact")));
  }

  public Head withFill(Fill fill) {
    return new Head(
        label.with("fill", fill.usedBytes()).with("fill-compact", fill.compactRevision()));
  }

  /// {@return the histories that the cluster contradicts, and that no restore has left behind}
  public List<String> rivals() {
    return label.all("rival");
  }

  /// {@return whether no restore that only another repository knows of can explain its rivals}
  public boolean hasCertainRivals() {
    return !label.all("certain-rival").isEmpty();
  }

  /// @param histories those of its rivals that no such restore can explain
  public Head withCertainRivals(List<String> histories) {
    return new Head(label.withAll("certain-rival", histories));
  }

  public Head withRivals(List<String> histories) {
    return new Head(label.withAll("rival", histories));
  }

  /// {@return the members that were found to disagree with the saved one}
  public Set<Long> apart() {
    return numbers("apart");
  }

  public Head withApart(Set<Long> members) {
    return new Head(label.withAll("apart", members.stream().map(Long::toUnsignedString).toList()));
  }

  /// {@return the members of the saved side, while any are [#apart]}
  public Set<Long> side() {
    return numbers("side");
  }

  public Head withSide(Set<Long> members) {
    return new Head(label.withAll("side", members.stream().map(Long::toUnsignedString).toList()));
  }

  /// {@return whether its last run found members that disagree, or missed one that did}
  public boolean isSplit() {
    return has(Alarm.Kind.SPLIT);
  }

  /// {@return whether another head has its cluster id, and is not known to contradict it}
  public boolean mayShareClusterWith(Head other) {
    return other.clusterId() == clusterId() && !rivals().contains(other.history());
  }

  public boolean has(Alarm.Kind kind) {
    return alarms().stream().anyMatch(alarm -> alarm.kind() == kind);
  }

  /// {@return the client URLs that members have had, each with the time when it was last listed}
  public Map<String, Instant> addresses() {
    Map<String, Instant> addresses = new TreeMap<>();
    for (String line : label.all("address")) {
      String[] parts = line.split(" ", 2);
      addresses.put(parts[parts.length - 1], label.with("address", parts[0]).time("address"));
    }
    return addresses;
  }

  /// {@return those of its [#addresses] that its last run has listed} After a clock was set back,
  /// earlier ones too.
  public List<String> listedAddresses() {
    Map<String, Instant> all = addresses();
    Instant listed =
        all.values().stream().max(Instant::compareTo).filter(reached()::isAfter).orElse(reached());
    return all.entrySet().stream()
        .filter(one -> !one.getValue().isBefore(listed))
        .map(Map.Entry::getKey)
        .toList();
  }

  public Head withAddresses(Map<String, Instant> addresses) {
    return new Head(
        label.withAll(
            "address",
            new TreeMap<>(addresses)
                .entrySet().stream()
                    .map(one -> Math.max(0, one.getValue().toEpochMilli()) + " " + one.getKey())
                    .toList()));
  }

  public SeenMembers members() {
    return SeenMembers.of(label);
  }

  public Head withMembers(SeenMembers seen) {
    return new Head(seen.into(label));
  }

  public long seenRevision() {
    return label.number("seen");
  }

  public long appliedIndex() {
    return label.number("index");
  }

  /// {@return whether surroundings with that digest are saved}
  public boolean hasSurroundings(Bytes digest) {
    return label.all("surroundings").contains(digest.toHex());
  }

  /// A keyed digest of HashKV at the head's revision. Two are comparable at one compact revision.
  public record Fingerprint(long compactRevision, Bytes digest) {
    public static Fingerprint of(Keys keys, long compactRevision, int hash) {
      return new Fingerprint(
          compactRevision, keys.digest("hash", Bytes.ofLong(Integer.toUnsignedLong(hash))));
    }

    public boolean contradicts(Fingerprint other) {
      return compactRevision == other.compactRevision && !digest.equals(other.digest);
    }
  }

  public Optional<Fingerprint> findFingerprint() {
    return label
        .find("fingerprint")
        .map(_ -> new Fingerprint(label.number("fingerprint-compact"), label.bytes("fingerprint")));
  }

  /// {@return a digest of the keys and values at its revision, which two members have confirmed}
  ///
  /// It is noted with that revision, since an earlier release moves a head on and leaves it.
  public Optional<String> findLiving() {
    return findAfter("living", revision() + " ");
  }

  public Head withLiving(String digest) {
    return new Head(label.with("living", revision() + " " + digest));
  }

  /// {@return the moment up to which every write is saved}
  public Instant reached() {
    return label.time("reached");
  }

  /// {@return when its machine last ran, with success or without}
  public Instant written() {
    return label.find("time").isPresent() ? label.time("time") : reached();
  }

  public Instant witnessed() {
    return label.time("witnessed");
  }

  public Instant baseTried() {
    return label.time("base-tried");
  }

  public Optional<String> findBaseWanted() {
    return label.find("base-wanted");
  }

  public List<Alarm> alarms() {
    return label.all("alarm").stream().map(line -> Alarm.parse(line).explainedBy(this)).toList();
  }

  /// {@return this head with these alarms in place of all of their kind}
  public Head withAlarms(Alarm.Kind kind, List<String> texts) {
    return new Head(
        label.withAll(
            "alarm",
            Stream.concat(
                    alarms().stream().filter(alarm -> alarm.kind() != kind),
                    texts.stream().map(text -> new Alarm(kind, text)))
                .map(Alarm::line)
                .toList()));
  }

  /// {@return this head with the alarms about a base that is needed, and the time of the first}
  public Head needingBase(List<String> alarms, Instant now) {
    Instant since = findBaseNeededSince().orElse(now);
    Label next = withAlarms(Alarm.Kind.STALE, alarms).label;
    return new Head(
        alarms.isEmpty()
            ? next.withAll("stale-since", List.of())
            : next.with("stale-since", since));
  }

  public Optional<Instant> findBaseNeededSince() {
    return label
        .find("stale-since")
        .filter(_ -> has(Alarm.Kind.STALE))
        .map(_ -> label.time("stale-since"));
  }

  /// {@return what a run has noted of its machine, for a recovery}
  public List<String> notes(String about) {
    return label.all("own-" + about);
  }

  public Head withNotes(String about, List<String> values) {
    return new Head(label.withAll("own-" + about, values));
  }

  /// {@return the histories that had begun when a run read from this cluster, whatever their times}
  public List<String> beside() {
    return label.all("beside");
  }

  public Head withBeside(List<String> histories) {
    return new Head(label.withAll("beside", histories));
  }

  /// {@return whether its cluster has asked for a login since the last run that succeeded}
  public boolean isLockedOut() {
    return label.find("locked-out").equals(label.find("reached"));
  }

  public Head lockedOut() {
    return new Head(label.with("locked-out", label.text("reached")));
  }

  /// {@return whether authentication is known to be off in its base}
  public boolean hasOpenBase() {
    return label.find("open-base").equals(label.find("base"))
        || accounts().endsWith(":off")
        || findBaseUsers().filter(users -> !users.areBeyond(0)).isPresent();
  }

  public Head withOpenBase() {
    return new Head(label.with("open-base", label.text("base")));
  }

  /// {@return the last raft term in which a run saw a leader; 0 if not told}
  public long term() {
    return label.find("term").isPresent() ? label.number("term") : 0;
  }

  public Head withTerm(long term) {
    return new Head(label.with("term", term));
  }

  public Optional<String> findFailure() {
    return label.find("failure");
  }

  /// {@return how often the settings say that a run begins}
  public Duration every() {
    return Duration.ofMillis(label.number("every"));
  }

  /// {@return how often an agent stores ticks between its runs, if the last run was one of these}
  public Optional<Duration> findTick() {
    return label
        .find("tick")
        .filter(text -> text.matches("\\d{1,15}"))
        .map(text -> Duration.ofMillis(Long.parseLong(text)));
  }

  public Head withTick(Optional<Duration> tick) {
    return new Head(
        label.withAll(
            "tick", tick.map(every -> Long.toString(every.toMillis())).stream().toList()));
  }

  /// {@return how long the last run took from reading the revision to having saved it}
  public Duration run() {
    return Duration.ofMillis(label.number("run"));
  }

  /// {@return the largest lag of up to a day}
  public Duration lag() {
    return Duration.ofMillis(label.number("lag"));
  }

  /// {@return the auth revision that the last run saw, where etcd tells it}
  public Optional<Long> findAuthRevision() {
    return findAuthRevision(accountsSeen());
  }

  /// {@return whether two texts for users and roles can be compared} Releases differ in them, and a
  /// base from a surviving disk has only a word.
  public static boolean isOfOneForm(String accounts, String other) {
    return accounts.split(":", 2)[0].equals(other.split(":", 2)[0]);
  }

  public static Optional<Long> findAuthRevision(String accounts) {
    String[] parts = accounts.split(":");
    return parts.length > 1 && parts[0].equals("revision") && parts[1].matches("\\d{1,18}")
        ? Optional.of(Long.parseLong(parts[1]))
        : Optional.empty();
  }
}
