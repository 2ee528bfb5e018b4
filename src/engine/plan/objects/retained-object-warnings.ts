/**
 * @module Warns when a file or other object is not deleted because another resource still manages it. If a rename
 * affects many objects, they are reported in a single warning.
 */

import { splitResourceName } from "../../../compiler/index.ts";
import type { PlanReview } from "../../../core/index.ts";
import { type Diagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { InstancePlanAction, KeepOnHostReason } from "../../../revision/plan-decision.ts";
import { type InstanceAddress, parseAddress, splitHostKey, withKey } from "../../../values/address.ts";
import { groupBy } from "../../../values/group-by.ts";
import { isIdentifier } from "../../../values/lexical-rules.ts";
import { displayName } from "../../../values/step-name.ts";
import { subjectFromAddress } from "../../step-address.ts";
import { instanceLocation } from "../instance-diagnostics.ts";

/**
 * An object, such as a file, that is not deleted because a second instance also manages it. It includes the addresses
 * of both instances.
 */
interface RetainedObject {
  readonly address: string;
  readonly retainedBy: string;
  readonly keeps?: KeepOnHostReason;
  /**
   * The planned action for the resource that stops managing the object. This is `update` if the step is being disabled
   * by its `when` condition.
   */
  readonly action?: InstancePlanAction;
}

/** Returns the warnings about the objects that a review leaves to other instances. */
export function describeRetentions({ verdicts }: PlanReview): readonly Diagnostic[] {
  const retained = [...verdicts].flatMap(([{ subject, decision }, { retention, retainedBy }]) =>
    retention === undefined
      ? []
      : { keeps: retention, retainedBy: retainedBy!, address: subject.address, action: decision.action },
  );
  return [
    ...retainedObjectWarnings(retained),
    ...[...verdicts].flatMap(([{ subject }, { retention, retainedBy }]) =>
      retention === undefined ? previousObjectWarning(subject.address, retainedBy) : [],
    ),
  ];
}

/**
 * Returns warnings for objects that are not deleted because another instance manages them. If the cause looks like a
 * renamed host, step or module, one warning covers all affected objects.
 */
function retainedObjectWarnings(retained: readonly RetainedObject[]): readonly Diagnostic[] {
  const directories = retained.filter(({ keeps }) => keeps === "managed_contents");
  // Do not warn when a `when` condition becomes false. Two steps with opposite conditions may deliberately manage the
  // same object.
  const same = retained.filter(({ keeps, action }) => keeps !== "managed_contents" && action !== "update");
  return [...sameObjectWarnings(same), ...directories.map(retainedDirectoryWarning)];
}

/** Returns a warning if an update moves a step to another object and leaves the previous one to another step. */
const previousObjectWarning = (address: string, retainedBy: string | undefined): readonly Diagnostic[] =>
  retainedBy === undefined
    ? []
    : [
        warningDiagnostic(
          "object-not-deleted",
          "Object will not be deleted from the host",
          `${displayNameFromAddress(address)} now manages another object. Its previous object stays on the host, because ${displayNameFromAddress(retainedBy)} also manages it. To replace the object, change both steps.`,
          locationFromAddress(address),
        ),
      ];

const displayNameFromAddress = (address: string): string => displayName(subjectFromAddress(address));

const locationFromAddress = (address: string) => instanceLocation(subjectFromAddress(address));

const retainedDirectoryWarning = ({ address, retainedBy }: RetainedObject): Diagnostic =>
  warningDiagnostic(
    "directory-not-deleted",
    "Directory will not be deleted",
    `The directory managed by ${displayNameFromAddress(address)} stays on the host with all of its contents, because ${displayNameFromAddress(retainedBy)} manages a path in it. To delete the directory, remove both steps in the same run.`,
    locationFromAddress(address),
  );

function sameObjectWarnings(retained: readonly RetainedObject[]): readonly Diagnostic[] {
  const renamed = groupBy(retained, (object) => {
    const rename = detectRename(object);
    return rename === undefined ? "" : JSON.stringify(rename);
  });
  return [...renamed].flatMap(([rename, objects]) =>
    rename === "" || objects.length === 1
      ? objects.map(retainedObjectWarning)
      : [renameWarning(JSON.parse(rename) as AddressRename, objects)],
  );
}

/**
 * The old and new name of a renamed host, step or module. `circuit` is the name of the enclosing block, including its
 * module path.
 */
interface AddressRename {
  readonly noun: "host" | "step" | "module";
  readonly circuit: string;
  readonly from: string;
  readonly to: string;
}

function retainedObjectWarning({ address, retainedBy }: RetainedObject): Diagnostic {
  const rename = detectRename({ address, retainedBy });
  const detail =
    address === retainedBy
      ? `${displayNameFromAddress(address)} is being replaced, but the old and new instances manage the same object on the host. The object will be updated in place instead of being deleted.`
      : `${displayNameFromAddress(address)} is being removed, but ${displayNameFromAddress(retainedBy)} manages the same object on the same host. The old instance is removed from the state only, and the object stays on the host.${rename === undefined ? "" : movedBlockHint(rename)}`;
  return warningDiagnostic(
    "object-not-deleted",
    "Object will not be deleted from the host",
    detail,
    locationFromAddress(address),
  );
}

function renameWarning(rename: AddressRename, objects: readonly RetainedObject[]): Diagnostic {
  const { noun, circuit, from, to } = rename;
  return warningDiagnostic(
    "object-not-deleted",
    "Objects will not be deleted from the host",
    `In circuit ${circuit}, ${objects.length} instances of ${noun} ${from} are being removed, but ${noun} ${to} manages the same objects. The old instances are removed from the state only, and the objects stay on the host.${movedBlockHint(rename)}`,
    locationFromAddress(objects[0]!.address),
  );
}

/** Returns the hint to add a `moved` block, which preserves the state across a rename. */
const movedBlockHint = ({ noun, from, to }: AddressRename): string =>
  ` If you renamed ${noun} ${from} to ${to}, keep its state by adding a moved block to the circuit with from = ${formatReference(noun, from)} and to = ${formatReference(noun, to)}. Without it, ${noun} ${to} takes the objects over, and removing it later can still delete those that Conn3x created.`;

const formatReference = (noun: string, name: string): string =>
  isIdentifier(name) ? `${noun}.${name}` : `${noun}[${JSON.stringify(name)}]`;

/**
 * Checks whether the old and new resource addresses differ only in one host, step or module name, which suggests a
 * rename. The state does not record renames, so they must be inferred from addresses.
 */
function detectRename({ address, retainedBy }: RetainedObject): AddressRename | undefined {
  const [old, now] = [parseAddress(address), parseAddress(retainedBy)];
  if (old === undefined || now === undefined || old.modules.length !== now.modules.length) return undefined;
  const [before, after] = [splitNamedParts(old), splitNamedParts(now)];
  const [at, ...more] = [...before.keys()].filter((i) => before[i]!.name !== after[i]!.name);
  if (at === undefined || more.length > 0) return undefined;
  if (before.some(({ rest }, i) => rest !== after[i]!.rest)) return undefined;
  const [{ noun, circuit, name: from }, { name: to }] = [before[at]!, after[at]!];
  if (from === undefined || to === undefined) return undefined;
  const modules = old.modules.slice(0, at).map(({ name, key }) => `module.${withKey(name, key)}.`);
  return { noun, circuit: modules.join("") + circuit, from, to };
}

/** A host, step or module name within a resource address, which a `moved` block can rename. */
interface RenamableAddressPart extends Pick<AddressRename, "noun" | "circuit"> {
  /** The name of the host, step or module, or undefined if it is declared outside a `circuit` block. */
  readonly name: string | undefined;
  /** The rest of this address segment. It must be identical in both addresses for the change to count as a rename. */
  readonly rest: string;
}

/** Splits an address into its renameable parts: the modules (outermost first), the step and the host. */
function splitNamedParts({ modules, type, name, key }: InstanceAddress): readonly RenamableAddressPart[] {
  const member = (noun: AddressRename["noun"], compiled: string, rest: unknown): RenamableAddressPart => {
    const { circuit = compiled, member: own } = splitResourceName(compiled) ?? {};
    return { noun, circuit, name: own, rest: JSON.stringify([circuit, rest]) };
  };
  const step = member("step", name, type);
  const hostKey = typeof key === "string" && step.name !== undefined ? splitHostKey(key) : undefined;
  return [
    ...modules.map((module) => member("module", module.name, module.key)),
    step,
    { noun: "host", circuit: step.circuit, name: hostKey?.host, rest: hostKey?.own ?? "" },
  ];
}
