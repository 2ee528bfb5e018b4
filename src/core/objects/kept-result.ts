/**
 * @module Transfers the stored result of a `run_once` command or reboot to another host (rule C26). Other hosts use that
 * result, so it belongs to the circuit and not to the machine that produced it.
 */

import { getEndpoint, getSshBlock } from "../../host/login/index.ts";
import { kinds } from "../../resources/index.ts";
import { isSkipped } from "../../revision/skipped-instances.ts";
import { getFields, isWhollyKnown, setPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { getRecordedResults, withoutWriteOnly } from "../../values/schema/attribute-flags.ts";
import { isNull, nullValue, type Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { runsOnce } from "../adoption/onboarding-role.ts";
import type { ProviderContext } from "../provider-context.ts";
import { decodePlanned, encodePlanned } from "../stored/planned-private-data.ts";
import { decodePrivate } from "../stored/private-data.ts";
import { identifyRun, isAmong } from "./work-identity.ts";

/** Checks whether a stored step has a result to keep. If its `when` uses a read, that read decides on the new host. */
export const hasResult = (type: string, stored: Value): boolean =>
  runsOnce(type) && !isSkipped(stored) && isNull(getFields(stored)!.get("live_when")!);

/** Checks whether a stored or planned step keeps a sensitive result in the state, such as a generated password. */
export function storesSecret(type: string, step: Value): boolean {
  if (!runsOnce(type)) return false;
  const { schema } = kinds.get(type)!;
  return Object.keys(getRecordedResults(schema)).some((name) => {
    const { sensitive, availableIf } = schema.attributes[name]!;
    return sensitive && availableIf && getFields(step)?.get(availableIf.setting)?.data === availableIf.is;
  });
}

/**
 * Checks whether a stored step keeps its result if its machine is replaced. Other commands run again there, but a secret
 * that all hosts share cannot be generated a second time. A command with `creates` or `unless` is bound to its machine.
 */
export function outlivesMachine({ configured }: ProviderContext, type: string, stored: Value): boolean {
  if (!storesSecret(type, stored) || !isAmong(configured.now.runOncePaths, stored)) return false;
  return hasResult(type, stored) && identifyRun(type, stored) !== undefined;
}

/** Checks whether a new instance would run only because it lacks the result of a stored one. */
export function repeatsResult(type: string, stored: Value, created: Value): boolean {
  const run = hasResult(type, stored) ? identifyRun(type, stored) : undefined;
  if (run === undefined || run !== identifyRun(type, created)) return false;
  return valuesEqual(getFields(stored)!.get("triggers")!, getFields(created)!.get("triggers")!);
}

/**
 * Returns a stored object as if it had been applied with another login.
 *
 * @param login the `ssh` block of the new host. Unless it is known, the object gets no address, so that no read reaches
 *   the old machine.
 */
export function withNewLogin(type: string, stored: Value, login: Value | undefined): Value {
  const isKnown = login !== undefined && isWhollyKnown(login);
  const clear = (ssh: Value, name: string): Value => setPath(ssh, at(name), (old) => nullValue(old.type));
  const ssh = isKnown ? login : ["address", "host_id"].reduce(clear, getSshBlock(stored)!);
  const moved = setPath(stored, at("ssh"), () => ssh);
  return withoutWriteOnly(kinds.get(type)!.schema, moved);
}

/** Checks whether {@link withNewLogin} may have left a result without an address. */
export const lacksAddress = (type: string, stored: Value): boolean =>
  runsOnce(type) && getEndpoint(getSshBlock(stored)) === undefined;

/** Removes the identity of the old machine from private data, so that the new host does not count as reinstalled. */
export function withoutMachine(type: string, bytes: Uint8Array): Uint8Array {
  const { schema } = kinds.get(type)!;
  const { machine: _, readAt: _readAt, loginFiles: _files, ...data } = decodePrivate(schema, bytes);
  return encodePlanned(schema, data, decodePlanned(bytes));
}
