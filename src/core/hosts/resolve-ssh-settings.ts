/**
 * @module Resolves the SSH connection settings for a host. This is the only module that merges a resource's `ssh` block
 * with the provider configuration.
 */

import {
  findCircuitLogin,
  type LoginSettingsProblem,
  mergeLoginSettings,
  missingEntryAdvice,
} from "../../host/login/index.ts";
import { resolveLogin, type SshLoginSettings } from "../../host/ssh/index.ts";
import type { Value } from "../../values/value.ts";

/** The SSH connection settings in the provider configuration. */
export interface ProviderSshSettings {
  /**
   * The provider's `ssh` block, which holds the defaults for all resources. It is undefined until the provider is
   * configured.
   */
  readonly sshDefaults: Value | undefined;
  /** The value of the provider's `circuit_logins` setting. */
  readonly circuitLogins: Value | undefined;
}

/**
 * Returns the SSH connection settings for a resource, or the reason why they cannot be resolved.
 * @param block the resource's `ssh` block, or undefined or null if it is omitted
 */
export function resolveConfiguredLogin(
  { sshDefaults, circuitLogins }: ProviderSshSettings,
  block: Value | undefined,
): SshLoginSettings | LoginSettingsProblem {
  const secrets = findCircuitLogin(circuitLogins, block);
  if (secrets !== undefined && "problem" in secrets) return secrets;
  const login = loginFromBlocks(sshDefaults, secrets, block);
  if ("problem" in login) return login;
  const refusalAdvice = missingEntryAdvice(circuitLogins, block);
  return refusalAdvice === undefined ? login : { ...login, refusalAdvice };
}

/**
 * Merges `ssh` blocks into one set of connection settings. Later blocks override earlier ones. See
 * {@link mergeLoginSettings}.
 */
export function loginFromBlocks(
  ...blocks: readonly (Value | undefined)[]
): SshLoginSettings | LoginSettingsProblem {
  const settings = mergeLoginSettings(...blocks);
  return "problem" in settings ? settings : resolveLogin(settings);
}
