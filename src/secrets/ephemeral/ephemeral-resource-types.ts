/** @module Lists the ephemeral resource types of the provider. */
import type { EphemeralResourceType } from "./ephemeral-resource-type.ts";
import { ageResource, ansibleVaultResource, sopsResource } from "./file-resources.ts";
import { vaultSecretResource } from "./vault-secret-resource.ts";

/** All ephemeral resource types, keyed by type (such as `conn3x_sops`). */
export const ephemeralResourceTypes: ReadonlyMap<string, EphemeralResourceType> = new Map(
  [ageResource, ansibleVaultResource, sopsResource, vaultSecretResource].map((one) => [one.type, one]),
);
