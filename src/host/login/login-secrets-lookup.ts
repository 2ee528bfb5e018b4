/**
 * @module Looks up login secrets in the provider's `circuit_logins` map. Resources refer to an entry by a name of the
 * form `CIRCUIT/HOST/STEP`.
 *
 * When a resource is refreshed or destroyed, only its stored settings are available. Secrets must not be stored, so
 * they are passed through the provider configuration instead.
 */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { getStringAt, isWhollyKnown } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { Value } from "../../values/value.ts";
import { isUnknown } from "../../values/value.ts";
import { moduleForgetsMarker } from "./forgotten-hosts.ts";
import {
  getMemberName,
  type LoginSecretsMapKeyParts,
  listFallbackNames,
  parseEntryName,
} from "./login-secrets-map-key.ts";
import type { LoginSettingsProblem } from "./login-settings.ts";

/**
 * Looks up the secrets for an `ssh` block, such as its password, in the provider's `circuit_logins` map.
 *
 * If the exact key is missing, the lookup tries less specific keys: the step on any host, then the host, then the whole
 * `circuit` block. This allows resources to be destroyed after they were removed from the configuration.
 *
 * @param ssh the resource's `ssh` block, if any
 * @returns a map of settings, a problem if the secrets are known only after apply, or undefined if no key matches
 */
export function findCircuitLogin(
  logins: Value | undefined,
  ssh: Value | undefined,
): Value | LoginSettingsProblem | undefined {
  const name = getLoginName(ssh);
  if (name === undefined) return undefined;
  if (logins !== undefined && isUnknown(logins)) return unknownSecretProblem;
  const entry = findEntry(name, logins);
  return entry !== undefined && isUnknown(entry) ? unknownSecretProblem : entry;
}

/** Checks whether the entry that {@link findCircuitLogin} selects is unknown or contains an unknown secret. */
export function hasUnknownSecret(logins: Value | undefined, ssh: Value | undefined): boolean {
  const entry = findCircuitLogin(logins, ssh);
  return entry !== undefined && ("problem" in entry || !isWhollyKnown(entry));
}

/**
 * Returns a hint to add to an SSH authentication error if the host's secrets are missing from the provider's
 * `circuit_logins` map. Returns undefined otherwise.
 *
 * A missing entry is not an error in itself, because the host may not require any secrets.
 */
export function missingEntryAdvice(logins: Value | undefined, ssh: Value | undefined): string | undefined {
  const name = getLoginName(ssh);
  if (name === undefined || (logins !== undefined && isUnknown(logins))) return undefined;
  if (findEntry(name, logins) !== undefined) return undefined;
  const { circuit, host, member } = parseEntryName(name);
  const subject = member === undefined ? `${circuit}/${host}` : `${member} of ${circuit}/${host}`;
  const stepFlag = member === undefined ? "" : ` -step=${getMemberName(member)}`;
  const forgetAdvice =
    member === undefined
      ? ' To leave the objects of a removed host in place instead, set on_host_removed = "forget" in the circuit.'
      : "";
  return `${subject} was removed from the configuration together with its login secrets, which are not stored in the state. Conn3x needs them to log in and destroy its objects. Add it back to the configuration, run "conn3x destroy -circuit=${circuit} -limit=${host}${stepFlag}" (with -engine=tofu or -engine=terraform if you use that engine), and then remove it again.${forgetAdvice}`;
}

/** Returns the `circuit_logins` key of an `ssh` block, if it has one. */
export function getLoginName(ssh: Value | undefined): string | undefined {
  const name = getStringAt(ssh, at("login"));
  return name === undefined || isModuleLogin(name) ? undefined : name;
}

/** In a child module's circuit with a `rollout`, `ssh.login` is this or {@link moduleForgetsMarker}, and then `CIRCUIT/HOST`. */
export const moduleRolloutMarker = "(rollout in a module)";

/** Checks whether an `ssh.login` only describes a circuit in a child module, and is therefore not the key of an entry. */
export const isModuleLogin = (name: string): boolean =>
  name.startsWith(moduleForgetsMarker) || name.startsWith(moduleRolloutMarker);

/** Returns the circuit, host and member that the `login` of an `ssh` block names. The circuit may start with a marker. */
export const parseLoginName = (ssh: Value | undefined): LoginSecretsMapKeyParts =>
  parseEntryName(getStringAt(ssh, at("login")) ?? "");

function findEntry(name: string, logins: Value | undefined): Value | undefined {
  const entries = logins && getEntries(logins);
  return listFallbackNames(parseEntryName(name))
    .map((one) => entries?.get(one))
    .find((entry) => entry !== undefined);
}

const getEntries = ({ data }: Value): ReadonlyMap<string, Value> | undefined =>
  isEntries(data) ? data : undefined;

const unknownSecretProblem: LoginSettingsProblem = {
  problem:
    "Conn3x cannot log in to the host yet, because one of its login secrets is known only after apply.",
  unknown: true,
};

/**
 * The placeholder value of `ssh.login` when a child module sets an SSH secret, which is not allowed. It is not a valid
 * identifier, so it cannot collide with a real name.
 */
export const moduleSecretMarker = "(secret in a module)";

/**
 * Returns the error for an SSH secret that is set in a child module. To keep secrets out of the state, Conn3x passes
 * them in the provider configuration, which only the root module can set.
 */
export const secretInModuleError = (location: Pick<Diagnostic, "range" | "attribute">): Diagnostic =>
  errorDiagnostic(
    "login-secret-in-module",
    "Login secrets are not allowed in a module",
    'A password, passphrase or private_key that is set in a module would be stored in the state with every step. Set it in a circuit of the root module and call the module from that circuit: circuit "web" { hosts = …  ssh { … }  module "NAME" { … } }. Alternatively, set it in provider "conn3x" { ssh { … } }, or use a key file or an SSH agent.',
    location,
  );
