/**
 * @module Resolves step names, such as `web/nginx/site["blog"]`, wherever a command accepts an address. The syntax is
 * that of `-step`, but the name must start with the circuit, because a partial name could remove or replace the wrong
 * step.
 */
import { splitResourceName } from "../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { findClosestName, suggestText } from "../../diagnostics/suggestions.ts";
import { maintenanceRecordType } from "../../revision/handlers/maintenance-action.ts";
import { parseAddress, withKey, withoutModuleKeys } from "../../values/address.ts";
import type { StepIdentity } from "../../values/step-name.ts";
import { matchesGlob } from "../evaluate/hosts/host-pattern.ts";
import { circuitNames, type InstanceIdentity } from "../evaluate/resources/instance-identity.ts";
import { formatStepPath, parseStepPath, type StepPath } from "./step-pattern.ts";

/** A parsed step name. */
export interface StepReference {
  /** The name of the circuit, optionally with the address of its module, as in `module.a.web`. */
  readonly circuit: string;
  /** The modules, followed by the step. If the path ends at a module or `maintenance` block, it refers to its contents. */
  readonly path: StepPath;
  /** The prefix of the last segment, such as `handler` in `web/handler.reload`. It distinguishes equal names. */
  readonly qualifier: string | undefined;
}

/** The instances that a step name refers to, or the reason why it cannot be used. */
export type ResolvedStepName<Instance> =
  | { readonly instances: readonly Instance[]; readonly problem?: undefined }
  | { readonly instances?: undefined; readonly problem: Diagnostic };

/** Parses a step name. Returns undefined for an address, in which a slash can only be part of an instance key. */
export function parseStepReference(text: string): StepReference | undefined {
  const [first, ...path] = parseStepPath(text);
  const last = path.at(-1);
  if (first === undefined || last === undefined) return undefined;
  const circuit = first.name + first.key;
  if (!/^(?:module\.[^.]+\.)*[^.]+$/.test(withoutModuleKeys(circuit))) return undefined;
  const [, qualifier, name = last.name] = /^(\w+)\.(.+)$/.exec(last.name) ?? [];
  return { circuit, path: path.with(-1, { ...last, name }), qualifier };
}

/** Checks whether a command-line argument is a step name and not an address. */
export const isStepName = (text: string): boolean => parseStepReference(text) !== undefined;

/** Returns the modules and the name of an instance's step, with their keys. It is empty for a plain resource. */
export function getMemberPath({ member, ownKey }: StepIdentity): StepPath {
  if (member === undefined) return [];
  const path = parseStepPath(member);
  return path.with(-1, { ...path.at(-1)!, key: withKey("", ownKey) });
}

/** Returns the number of modules in an instance's path. They are followed by one name, or by `BLOCK/ACTION`. */
export function countPathModules(instance: StepIdentity): number {
  const { member = "" } = splitResourceName(parseAddress(instance.address)?.name ?? "") ?? {};
  return getMemberPath(instance).length - member.split("/").length;
}

const isMaintenanceRecord = ({ address }: StepIdentity): boolean =>
  parseAddress(address)?.type === maintenanceRecordType;

/** Returns the qualifier that selects an instance, which is the type of the block at which the reference ends. */
function getQualifier({ path }: StepReference, instance: InstanceIdentity): string | undefined {
  if (path.length <= countPathModules(instance)) return "module";
  return path.length < getMemberPath(instance).length || isMaintenanceRecord(instance)
    ? "maintenance"
    : instance.role;
}

/**
 * Checks whether a step name refers to an instance.
 *
 * @param anyOwnKey whether to ignore the key of the step's `for_each`, so that a whole resource can be tested
 */
export function matchesStepReference(
  reference: StepReference,
  instance: InstanceIdentity,
  anyOwnKey = false,
): boolean {
  const { circuit } = instance;
  if (circuit === undefined) return false;
  if (circuit !== reference.circuit && !matchesGlob(reference.circuit, circuitNames(circuit)[1]))
    return false;
  const path = getMemberPath(instance);
  const hasPath = reference.path.every(({ name, key }, i) => {
    const segment = path[i];
    if (segment === undefined || !matchesGlob(name, segment.name)) return false;
    return key === "" || key === segment.key || (anyOwnKey && i === path.length - 1);
  });
  return hasPath && [undefined, getQualifier(reference, instance)].includes(reference.qualifier);
}

/**
 * Finds the instances that a step name refers to, on all hosts.
 *
 * @param text a name for which {@link isStepName} is true
 * @param source the origin of the candidates, such as `the state`, for the error
 * @returns an error if the name matches nothing, or if a name without wildcards has several meanings
 */
export function resolveStepName<Instance extends InstanceIdentity>(
  text: string,
  candidates: readonly Instance[],
  source: string,
): ResolvedStepName<Instance> {
  const reference = parseStepReference(text)!;
  const matches = candidates.filter((instance) => matchesStepReference(reference, instance));
  // A circuit of the root module has no longer name, so it takes precedence over its namesakes in modules.
  const exact = matches.filter(({ circuit }) => circuit === reference.circuit);
  const instances = exact.length > 0 ? exact : matches;
  if (instances.length === 0) return { problem: stepNotFoundError(text, candidates, source) };
  const meanings = new Set(hasWildcard(reference) ? [] : instances.map((one) => qualify(reference, one)));
  return meanings.size > 1 ? { problem: ambiguousNameError(text, [...meanings]) } : { instances };
}

/** Checks whether a step name is a pattern that may match several names. */
export const hasWildcard = ({ circuit, path }: StepReference): boolean =>
  [circuitNames(circuit)[1], ...path.map(({ name }) => name)].some((name) => /[*?[]/.test(name));

/** Returns the unambiguous form of a reference that matches an instance. */
function qualify(reference: StepReference, instance: InstanceIdentity): string {
  const { name, key } = reference.path.at(-1)!;
  const path = reference.path.with(-1, { name: `${getQualifier(reference, instance)}.${name}`, key });
  return `${instance.circuit}/${formatStepPath(path)}`;
}

/** Returns the step name of an instance, such as `web/nginx/site["blog"]`, or undefined for a plain resource. */
export const formatStepReference = (instance: StepIdentity): string | undefined =>
  instance.circuit && `${instance.circuit}/${formatStepPath(getMemberPath(instance))}`;

/** Returns the error for a step name that matches none of the candidates. */
export function stepNotFoundError(
  text: string,
  candidates: readonly InstanceIdentity[],
  source: string,
): Diagnostic {
  const steps = candidates.flatMap(({ ownKey: _, ...step }) => formatStepReference(step) ?? []);
  const known = new Set([...steps, ...candidates.flatMap((one) => formatStepReference(one) ?? [])]);
  const quoted = text.replace(/\[([^"\]]+)\]/g, '["$1"]');
  const near = [...known].find((name) => name.endsWith(`/${text}`)) ?? findClosestName(text, known);
  const hint =
    known.has(quoted) && quoted !== text
      ? `Your shell may have removed the quotes around the key. Write the name as '${quoted}'.`
      : near === undefined
        ? "A step name has the form CIRCUIT/STEP or CIRCUIT/MODULE/STEP."
        : suggestText(near);
  return errorDiagnostic("step-not-found", "Step not found", `${text} is not in ${source}. ${hint}`);
}

/** Quotes a name that contains a key, so that it can be copied to a shell. */
export const quoteIfKeyed = (name: string): string => (name.includes("[") ? `'${name}'` : name);

const ambiguousNameError = (text: string, meanings: readonly string[]): Diagnostic =>
  errorDiagnostic(
    "ambiguous-step-name",
    "Ambiguous step name",
    `${text} has more than one meaning. Use one of these names instead: ${meanings.toSorted().map(quoteIfKeyed).join(", ")}.`,
  );

/** Returns the error for a name or address whose instances are all excluded by an option such as `-limit`. */
export function notSelectedError(text: string, instances: readonly InstanceIdentity[]): Diagnostic {
  const hosts = listHosts(instances);
  return errorDiagnostic(
    "step-not-selected",
    "No instance selected",
    `Options such as -limit exclude every instance of ${text}.${hosts === "" ? "" : ` It has instances on ${hosts}.`}`,
  );
}

/** Lists the first few hosts of the instances for a message. */
export function listHosts(instances: readonly InstanceIdentity[]): string {
  const hosts = [...new Set(instances.flatMap(({ host }) => host ?? []))];
  return hosts.length > 5 ? `${hosts.slice(0, 5).join(", ")} and ${hosts.length - 5} more` : hosts.join(", ");
}

/**
 * Converts the step names among the values of `-replace` to the addresses of the selected instances. Addresses are
 * returned unchanged.
 *
 * @param stored the instances in the state, and the commands that are planned to run for the first time
 * @param isSelected checks whether the run includes an instance, given options such as `-limit`
 */
export function resolveReplacements<Instance extends InstanceIdentity>(
  values: Iterable<string>,
  stored: readonly Instance[],
  isSelected: (instance: Instance) => boolean,
): { readonly addresses: readonly string[]; readonly problems: readonly Diagnostic[] } {
  const problems: Diagnostic[] = [];
  const addresses = [...values].flatMap((text) => {
    if (!isStepName(text)) return [text];
    const { instances = [], problem } = resolveStepName(text, stored, "the state");
    const selected = instances.filter(isSelected);
    if (selected.length === 0) problems.push(problem ?? notSelectedError(text, instances));
    // The record must stay in the state, so that a failed action is reported as a host in maintenance.
    return selected.filter((one) => !isMaintenanceRecord(one)).map(({ address }) => address);
  });
  return { addresses: [...new Set(addresses)], problems };
}
