/**
 * @module Warns about objects that stay on their host because another instance still manages them. All objects
 * affected by the same rename share one warning.
 */

import { splitResourceName } from "../../../compiler/index.ts";
import { type Diagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { Action, KeptBecause } from "../../../revision/decision.ts";
import { type InstanceAddress, parseAddress, storedHostKey, withKey } from "../../../values/address.ts";
import { groupBy } from "../../../values/group-by.ts";
import { displayName } from "../../../values/step-name.ts";
import { isIdentifier } from "../../../values/strings.ts";
import { subjectFromAddress } from "../../evaluate/resources/subject.ts";
import { concerned } from "../instance-reporter.ts";

/**
 * An object that stays on its host, with the addresses of the instance that releases it and the instance that still
 * manages it.
 */
export interface StayingObject {
  readonly address: string;
  readonly holder: string;
  readonly keeps?: KeptBecause;
  /** The planned action of the instance that releases the object. It is `update` if its `when` becomes false. */
  readonly action?: Action;
}

/**
 * Returns a warning for each retained object. Objects of a host, step or module that appears to have been renamed share
 * one warning.
 */
export function staysOnHost(staying: readonly StayingObject[]): readonly Diagnostic[] {
  const directories = staying.filter(({ keeps }) => keeps === "managed_contents");
  // Alternative steps with opposite conditions are intended, so `when` causes no warning.
  const same = staying.filter(({ keeps, action }) => keeps !== "managed_contents" && action !== "update");
  return [...sameObjectWarnings(same), ...directories.map(keptForContents)];
}

const nameAt = (address: string): string => displayName(subjectFromAddress(address));

const locationAt = (address: string) => concerned(subjectFromAddress(address));

const keptForContents = ({ address, holder }: StayingObject): Diagnostic =>
  warningDiagnostic(
    "directory-not-deleted",
    "Directory will not be deleted",
    `The directory of ${nameAt(address)} stays on the host with all of its contents, because ${nameAt(holder)} manages a path in it. To delete the directory, remove both steps in the same run.`,
    locationAt(address),
  );

function sameObjectWarnings(staying: readonly StayingObject[]): readonly Diagnostic[] {
  const renamed = groupBy(staying, (object) => {
    const rename = renameOf(object);
    return rename === undefined ? "" : JSON.stringify(rename);
  });
  return [...renamed].flatMap(([rename, objects]) =>
    rename === "" || objects.length === 1
      ? objects.map(staysFor)
      : [staysForRenamed(JSON.parse(rename) as Rename, objects)],
  );
}

/** The old and new name of a host, step or module in a circuit. The circuit name includes its module path. */
interface Rename {
  readonly what: "host" | "step" | "module";
  readonly circuit: string;
  readonly from: string;
  readonly to: string;
}

function staysFor({ address, holder }: StayingObject): Diagnostic {
  const rename = renameOf({ address, holder });
  const detail =
    address === holder
      ? `The old object of ${nameAt(address)} and its replacement, ${nameAt(holder)}, are the same object on the host. It will be updated and will not be deleted afterwards.`
      : `${nameAt(address)} is being removed, but ${nameAt(holder)} manages the same object on the same host. The old instance is removed from the state only, and the object stays on the host.${rename === undefined ? "" : advice(rename)}`;
  return warningDiagnostic(
    "object-not-deleted",
    "Object will not be deleted from the host",
    detail,
    locationAt(address),
  );
}

function staysForRenamed(rename: Rename, objects: readonly StayingObject[]): Diagnostic {
  const { what, circuit, from, to } = rename;
  return warningDiagnostic(
    "object-not-deleted",
    "Objects will not be deleted from the host",
    `In circuit ${circuit}, ${objects.length} instances of ${what} ${from} are being removed, but ${what} ${to} manages the same objects. The old instances are removed from the state only, and the objects stay on the host.${advice(rename)}`,
    locationAt(objects[0]!.address),
  );
}

/** Returns the hint to add a `moved` block, which preserves the state across a rename. */
const advice = ({ what, from, to }: Rename): string =>
  ` If you renamed ${what} ${from} to ${to}, keep its state by adding a moved block to the circuit with from = ${named(what, from)} and to = ${named(what, to)}. Otherwise the objects are treated as adopted, and by default they stay on the host when you remove them from the configuration later.`;

const named = (what: string, name: string): string =>
  isIdentifier(name) ? `${what}.${name}` : `${what}[${JSON.stringify(name)}]`;

/**
 * Detects a rename, which is a pair of addresses that differ only in the name of one host, step or module in a circuit.
 * Addresses are compared because the state has no other record of the old instance's identity.
 */
function renameOf({ address, holder }: StayingObject): Rename | undefined {
  const [old, now] = [parseAddress(address), parseAddress(holder)];
  if (old === undefined || now === undefined || old.modules.length !== now.modules.length) return undefined;
  const [before, after] = [namesIn(old), namesIn(now)];
  const [at, ...more] = [...before.keys()].filter((i) => before[i]!.name !== after[i]!.name);
  if (at === undefined || more.length > 0) return undefined;
  if (before.some(({ rest }, i) => rest !== after[i]!.rest)) return undefined;
  const [{ what, circuit, name: from }, { name: to }] = [before[at]!, after[at]!];
  if (from === undefined || to === undefined) return undefined;
  const modules = old.modules.slice(0, at).map(({ name, key }) => `module.${withKey(name, key)}.`);
  return { what, circuit: modules.join("") + circuit, from, to };
}

/** A part of an address that a `moved` block in a circuit can rename. */
interface NamedPart extends Pick<Rename, "what" | "circuit"> {
  /** The name of the host, step or module, or undefined if it is not part of a circuit. */
  readonly name: string | undefined;
  /** The remaining details of this address part, which a rename must not change. */
  readonly rest: string;
}

/** Splits an address into its renameable parts: the modules (outermost first), the step and the host. */
function namesIn({ modules, type, name, key }: InstanceAddress): readonly NamedPart[] {
  const member = (what: Rename["what"], compiled: string, rest: unknown): NamedPart => {
    const { circuit = compiled, member: own } = splitResourceName(compiled) ?? {};
    return { what, circuit, name: own, rest: JSON.stringify([circuit, rest]) };
  };
  const step = member("step", name, type);
  const hostKey = typeof key === "string" && step.name !== undefined ? storedHostKey(key) : undefined;
  return [
    ...modules.map((module) => member("module", module.name, module.key)),
    step,
    { what: "host", circuit: step.circuit, name: hostKey?.host, rest: hostKey?.own ?? "" },
  ];
}
