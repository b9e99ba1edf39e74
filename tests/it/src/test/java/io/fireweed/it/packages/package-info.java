/// The tarball and the Debian packages, in a minimal Debian without Java.
///
/// `PackagesIT` types the commands of `docs/install.md` into a `DebianMachine`. It runs as root. In
/// the soak it builds the packages from a clone of what is committed, unless
/// `-Dfireweed.packages=DIR` names some. `SystemdIT` runs the units in a `BootedDebian`.
///
/// `ImageIT` runs the programs of an `UnpackedImage` in a `Container`. `ReleaseIT` installs the RPM
/// and upgrades an earlier release, both under a running systemd, and reads the bill of materials.
@NullMarked
package io.fireweed.it.packages;

import org.jspecify.annotations.NullMarked;
