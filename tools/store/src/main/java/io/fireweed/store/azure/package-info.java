/// A store in a container of Azure Blob Storage.
///
/// [AzureRemote] makes the requests. [AzureAccess] finds the endpoint and the credentials, and
/// [AzureIdentity] gets tokens where there is no key.
@NullMarked
package io.fireweed.store.azure;

import org.jspecify.annotations.NullMarked;
