/// `fireweed.yaml`: [SettingsFile] reads it as [Settings], [PortableSettings] rewrites it for other
/// machines, [SettingsEdit] gives it other places, and [WritingKeys] are its keys as text.
///
/// The [ConfiguredClusters] come from that file and from a [ClusterFolder].
///
/// [SettingsText] parses; a [Section] checks names and a [Setting] one value, each with its line.
@NullMarked
package io.fireweed.settings;

import org.jspecify.annotations.NullMarked;
