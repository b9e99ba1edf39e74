/// `fireweed.yaml`, as [Settings].
@NullMarked
package io.fireweed.archive.settings;

import org.jspecify.annotations.NullMarked;
