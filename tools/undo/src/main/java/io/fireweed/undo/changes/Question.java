package io.fireweed.undo.changes;

import io.fireweed.kubernetes.value.StoredValue;
import java.util.OptionalLong;

/// What a [Scan] is to find.
///
/// @param wantsWrites whether it keeps a [WriteLog]
/// @param only the name of the one act whose writes are wanted
/// @param unsaved asked if they may continue that act
record Question(
    ChangeFilter filter,
    StoredValue.Secrets secrets,
    boolean wantsWrites,
    OptionalLong only,
    UnsavedRows unsaved) {}
