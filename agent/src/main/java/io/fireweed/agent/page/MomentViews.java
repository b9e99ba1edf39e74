package io.fireweed.agent.page;

import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.text.Printable;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import io.fireweed.recovery.browse.Comparison;
import io.fireweed.recovery.browse.MomentTree;
import io.fireweed.recovery.browse.Place;
import io.fireweed.recovery.browse.Size;
import io.fireweed.recovery.browse.Suggestions;
import io.fireweed.recovery.browse.Values;
import io.fireweed.recovery.browse.Visit;
import io.fireweed.recovery.browse.Visits;
import io.fireweed.recovery.changes.DeletionWords;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What there was at a moment. It belongs to the thread of its [Visits].
record MomentViews(Visits visits, Values values) {
  record Roots(String keys, Optional<String> objects) {}

  record MomentView(
      long revision,
      Optional<Instant> time,
      String history,
      Visit.Worth worth,
      List<String> remarks,
      long keys,
      long bytes,
      Roots roots,
      List<Suggestions.Command> commands) {}

  record Crumb(String id, String label) {}

  record FolderView(
      List<Crumb> trail,
      long keys,
      long bytes,
      List<MomentTree.Entry> entries,
      Optional<String> next,
      List<Suggestions.Command> commands) {}

  record ValueView(
      String key,
      String label,
      String folder,
      long bytes,
      long version,
      long created,
      long modified,
      Optional<String> lease,
      List<Values.Form> forms,
      List<String> notes,
      List<Suggestions.Command> commands) {}

  record DiffView(
      long from,
      long to,
      long added,
      long removed,
      long changed,
      List<Comparison.Entry> entries,
      Optional<String> next,
      List<String> remarks,
      List<Suggestions.Command> commands) {}

  private Visit open(Listing listing, Query query, String parameter, Progress progress)
      throws IOException {
    return visits.open(
        listing.requireReadable(), query.moment(parameter), listing.findNeeded(query), progress);
  }

  MomentView moment(Listing listing, Query query, Progress progress) throws IOException {
    Visit visit = open(listing, query, "at", progress);
    Size size = visit.tree().size(Place.keys());
    return new MomentView(
        visit.revision(),
        visit.time(),
        listing.require().outline().require(query.find("history")).id(),
        visit.worth(),
        visit.remarks(),
        size.keys(),
        size.bytes(),
        new Roots(
            Place.keys().id(),
            Optional.of(new Place.Objects().id()).filter(_ -> visit.tree().hasObjects())),
        listing.suggestions(query).ofMoment(visit.revision()));
  }

  FolderView keys(Listing listing, Query query, Progress progress) throws IOException {
    Place place = query.folder();
    Optional<Bytes> after = query.findBytes("after");
    Visit visit = open(listing, query, "at", progress);
    MomentTree tree = visit.tree();
    MomentTree.Page page =
        query
            .find("search")
            .map(text -> tree.search(place, text, after, progress))
            .orElseGet(() -> tree.list(place, after));
    Size size = tree.size(place);
    return new FolderView(
        Stream.iterate(
                Optional.of(place), Optional::isPresent, one -> one.orElseThrow().findParent())
            .map(Optional::orElseThrow)
            .map(one -> new Crumb(one.id(), one.label()))
            .toList()
            .reversed(),
        size.keys(),
        size.bytes(),
        page.entries(),
        page.next().map(Printable::text),
        size.keys() == 0 ? List.of() : listing.suggestions(query).ofPlace(place, visit.revision()));
  }

  ValueView value(Listing listing, Query query, Progress progress) throws IOException {
    Bytes key = query.key();
    Visit visit = open(listing, query, "at", progress);
    KeyValue row =
        visit
            .tree()
            .find(key)
            .orElseThrow(
                () ->
                    new NotFoundException(
                        DeletionWords.name(key) + " did not exist at revision " + visit.revision(),
                        "its versions show when it did"));
    Values.Shown shown = values.show(row);
    return new ValueView(
        Printable.text(key),
        DeletionWords.name(key),
        Place.holding(key).id(),
        row.value().length(),
        row.version(),
        row.createRevision(),
        row.modRevision(),
        Optional.of(row.lease()).filter(lease -> lease != 0).map(Long::toHexString),
        shown.forms(),
        shown.notes(),
        listing.suggestions(query).ofKey(key, visit.revision()));
  }

  DiffView diff(Listing listing, Query query, Progress progress) throws IOException {
    Place place = query.folder();
    Visit from = open(listing, query, "at", progress);
    Visit to = open(listing, query, "to", progress);
    Comparison comparison =
        Comparison.of(from.tree(), to.tree(), place, query.findBytes("after"), values, progress);
    return new DiffView(
        from.revision(),
        to.revision(),
        comparison.added(),
        comparison.removed(),
        comparison.changed(),
        comparison.entries(),
        comparison.next().map(Printable::text),
        Stream.concat(from.remarks().stream(), to.remarks().stream()).distinct().toList(),
        from.tree().size(place).keys() == 0
            ? List.of()
            : listing.suggestions(query).ofPlace(place, from.revision()));
  }
}
