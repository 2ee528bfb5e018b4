/** @module Queries a resource schema for credentials, and determines which of them an operation needs. */

import { memoize } from "../memoize.ts";
import { type BlockSchema, bool, type CredentialUse, string } from "./schema.ts";

/** An operation for which the engine does not pass the resource's configuration to the provider. */
export type UnconfiguredOperation = keyof CredentialUse;

/** A write-only setting that a step uses without storing it on the host, such as a database login. */
export interface CredentialSetting {
  readonly name: string;
  /** The name of the computed attribute that is not null if the setting was applied. */
  readonly flag: string;
  readonly use: CredentialUse;
}

export const credentialSettings = memoize((schema: BlockSchema): readonly CredentialSetting[] =>
  Object.entries(schema.attributes).flatMap(([name, { writeOnly, credential }]) =>
    writeOnly === undefined || credential === undefined ? [] : [{ name, flag: writeOnly, use: credential }],
  ),
);

/**
 * Checks whether an operation needs a credential.
 *
 * @param isSet checks whether the instance has another setting
 */
export function needsCredential(
  { use }: CredentialSetting,
  operation: UnconfiguredOperation,
  isSet: (name: string) => boolean,
): boolean {
  const condition = use[operation] ?? [];
  return condition === true || condition.some(isSet);
}

/** The name of the setting that selects an entry of the provider's `credentials`. */
export const credentialsKeyName = "credentials";

/** The declaration of {@link credentialsKeyName}. A kind needs it if a refresh or a deletion uses a credential. */
export const credentialsKey = string({
  optional: true,
  hostEffect: false,
  description:
    "The name of the entry in the provider's `credentials` from which a refresh or a deletion takes this step's write-only credentials. In a circuit, Conn3x normally sets it automatically.",
});

/** The name of the setting with which a step that runs again for a new credential opts out of that. */
export const ignoreSecretChangesName = "ignore_secret_changes";

/** The declaration of {@link ignoreSecretChangesName}. */
export const ignoreSecretChanges = bool({
  optional: true,
  hostEffect: false,
  description:
    "Whether a new value of a write-only setting, such as a token that differs in every run, leaves the step unchanged. The step still receives the current value whenever it runs. Defaults to `false`.",
});

/** Declares the computed attribute that records whether a credential is set. */
export const credentialFlag = (setting: string) =>
  bool({
    computed: true,
    hostEffect: false,
    description: `True if \`${setting}\` is set, and null otherwise.`,
  });
