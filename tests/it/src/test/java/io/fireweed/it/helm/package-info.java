/// The Helm chart. `ChartTemplatesIT` renders it. `ChartIT` follows its guide on a real node, in a
/// `Namespace` whose `RecordedWrites` show what each disaster has cost.
@NullMarked
package io.fireweed.it.helm;

import org.jspecify.annotations.NullMarked;
