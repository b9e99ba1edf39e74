package io.fireweed.restore.point;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.point.PointBuilder;
import io.fireweed.archive.point.choose.PointRequest;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.archive.rows.Excerpt;
import io.fireweed.restore.history.History;
import io.fireweed.restore.repository.OpenRepository;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Opens points of a repository as dbs that have only the rows of an [Excerpt].
///
/// Each file is deleted once it is open. It stays readable, and cannot be left behind.
record ExcerptOpener(PointOpener opener, History.Trust trust, Excerpt excerpt) {
  OpenPoint open(PointName.InRepository name, PointRequest.ExpiredTime expiredTime)
      throws IOException {
    try (OpenRepository repository = opener.repositories().open(name.location());
        BackupLag lag = opener.lagOf(repository, name.moment())) {
      Catalog catalog = repository.oneOf(lag.list().reaching(name.moment()));
      try (Scratch scratch = opener.folders().newScratch()) {
        BuiltPoint built;
        try {
          built = builder(catalog, name, expiredTime, scratch).buildExcerpt(excerpt);
        } finally {
          opener.listener().stepsEnded();
        }
        return announce(name, new RepositoryPoint(repository, catalog, scratch, lag.addTo(built)));
      }
    }
  }

  /// @param second in the same location as `first`
  PointPair open(PointName.InRepository first, PointName.InRepository second) throws IOException {
    boolean isFirstLater =
        !BackupLag.isOpenEnded(second.moment()) || first.moment() instanceof Moment.Latest;
    try (OpenRepository repository = opener.repositories().open(first.location());
        BackupLag lag = opener.lagOf(repository, (isFirstLater ? first : second).moment())) {
      Catalog catalog =
          repository.oneOf(lag.list().reaching(first.moment()).reaching(second.moment()));
      try (Scratch one = opener.folders().newScratch();
          Scratch other = opener.folders().newScratch()) {
        List<BuiltPoint> built;
        try {
          built =
              PointBuilder.buildExcerpts(
                  builder(catalog, first, PointRequest.ExpiredTime.NOT_FOUND, one),
                  builder(catalog, second, PointRequest.ExpiredTime.NOT_FOUND, other),
                  excerpt);
        } finally {
          opener.listener().stepsEnded();
        }
        BuiltPoint ofFirst = isFirstLater ? lag.addTo(built.getFirst()) : built.getFirst();
        BuiltPoint ofSecond = isFirstLater ? built.getLast() : lag.addTo(built.getLast());
        return PointPair.of(
            announce(first, new RepositoryPoint(repository, catalog, one, ofFirst)),
            () -> announce(second, new RepositoryPoint(repository, catalog, other, ofSecond)));
      }
    }
  }

  private PointBuilder builder(
      Catalog catalog,
      PointName.InRepository name,
      PointRequest.ExpiredTime expiredTime,
      Scratch scratch)
      throws IOException {
    return new PointBuilder(
        catalog, opener.toRead(name, trust, expiredTime), scratch, opener.listener().progress());
  }

  private OpenPoint announce(PointName.InRepository name, RepositoryPoint point)
      throws IOException {
    return opener.lookInto(opener.announce(point, name.moment(), Optional.empty()), trust);
  }
}
