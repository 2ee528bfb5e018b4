/** @module Derives the `moved` block that would turn the removal of one instance and the creation of another into a move. */

import { splitResourceName } from "../../../compiler/index.ts";
import {
  formatResourceAddress,
  type InstanceAddress,
  parseAddress,
  withoutModuleKeys,
} from "../../../values/address.ts";
import { isIdentifier } from "../../../values/lexical-rules.ts";
import { formatMemberPath } from "../../../values/step-name.ts";
import { subjectFromAddress } from "../../step-address.ts";

export interface SuggestedMove {
  /** The circuit in which the block belongs, including its module path. It is undefined for a top-level block. */
  readonly circuit?: string | undefined;
  readonly from: string;
  readonly to: string;
  /** Set if the step stays where it is. Other moves change the `triggers` of its handlers, so external engines run them. */
  readonly isRename?: true;
  /** Set if the block renames a host. Each circuit of that host needs the same block. */
  readonly isHostRename?: true;
}

/** Binds {@link suggestMovedBlock} to the instances that stay in the configuration. */
export function createMoveSuggester(
  staying: readonly { readonly address: string }[],
): (from: string, to: string) => SuggestedMove | undefined {
  const names = new Set(
    staying.flatMap(({ address }) => splitName(address).map((_, i, all) => all.slice(0, i + 1).join(" / "))),
  );
  const hosts = new Set(
    staying
      .map(({ address }) => subjectFromAddress(address))
      .map(({ circuit, host }) => `${circuit} ${host}`),
  );
  return (from, to) => {
    const [{ circuit, host: old }, { host: now }] = [subjectFromAddress(from), subjectFromAddress(to)];
    // The block of a host covers all steps and modules of its circuit, whichever step takes over an object.
    if (circuit && old && now && !hosts.has(`${circuit} ${old}`) && hosts.has(`${circuit} ${now}`)) {
      const ends = { from: formatReference("host", old), to: formatReference("host", now) };
      return { circuit: withoutModuleKeys(circuit), ...ends, isRename: true, isHostRename: true };
    }
    return suggestMovedBlock(from, to, (name) => !names.has(name));
  };
}

/**
 * Returns the block that covers the most instances, such as that of a renamed module instead of one of its steps.
 *
 * @param isGone checks whether nothing remains in the configuration at or below a name such as `web / site["blog"]`
 * @returns undefined if the resource types differ
 */
function suggestMovedBlock(
  from: string,
  to: string,
  isGone: (name: string) => boolean,
): SuggestedMove | undefined {
  const [old, now] = [parseAddress(from), parseAddress(to)];
  if (old === undefined || now === undefined || old.type !== now.type || from === to) return undefined;
  const [before, after] = [splitName(from), splitName(to)];
  const rename = detectRename(old, now, before, isGone);
  if (rename !== undefined) return { ...rename, isRename: true };
  if (old.key !== now.key) return { from, to };
  const circuit = after[0];
  if ([before[0], circuit].every((name) => name !== undefined && isIdentifier(name))) {
    for (let shared = Math.min(before.length, after.length) - 1; shared > 0; shared--) {
      const [source, target] = [before.slice(0, -shared), after.slice(0, -shared)];
      if (`${before.slice(-shared)}` !== `${after.slice(-shared)}` || !isGone(source.join(" / "))) continue;
      if (source.length === 1 && target.length === 1)
        return { circuit, from: `circuit.${source}`, to: `circuit.${target}`, isRename: true };
      if (source.length === 2 && target.length > 1 && old.name === now.name)
        return { circuit, from: source.join(" / "), to: target.join(" / ") };
    }
    // The name of a step in a deleted module is not enough to find its address.
    if (before.length === 2 || !isGone(before.slice(0, -1).join(" / ")))
      return { circuit, from: before.join(" / "), to: after.join(" / ") };
  }
  return { from: formatResourceAddress(old), to: formatResourceAddress(now) };
}

/** Returns the circuit, the module calls and the step of an instance. The result is empty for a plain resource. */
export function splitName(address: string): readonly string[] {
  const { circuit, member } = subjectFromAddress(address);
  return circuit === undefined ? [] : [circuit, ...formatMemberPath(member!).split(" / ")];
}

/** Checks whether two addresses differ only in the name of one step, handler or module. */
function detectRename(
  old: InstanceAddress,
  now: InstanceAddress,
  path: readonly string[],
  isGone: (name: string) => boolean,
): SuggestedMove | undefined {
  if (old.modules.length !== now.modules.length || old.key !== now.key) return undefined;
  const [before, after] = [splitNamedParts(old), splitNamedParts(now)];
  const [at, ...more] = [...before.keys()].filter((i) => before[i]!.name !== after[i]!.name);
  if (at === undefined || more.length > 0) return undefined;
  if (before.some(({ rest }, i) => rest !== after[i]!.rest)) return undefined;
  const [{ noun, circuit, name: from }, { name: to }] = [before[at]!, after[at]!];
  if (from === undefined || to === undefined) return undefined;
  if (noun === "module" && !isGone(path.slice(0, at - old.modules.length).join(" / "))) return undefined;
  // One block covers all instances of a module.
  const modules = old.modules.slice(0, at).map(({ name }) => `module.${name}.`);
  return {
    circuit: modules.join("") + circuit,
    from: formatReference(noun, from),
    to: formatReference(noun, to),
  };
}

const formatReference = (noun: string, name: string): string =>
  isIdentifier(name) ? `${noun}.${name}` : `${noun}[${JSON.stringify(name)}]`;

/** A name within a resource address, which a `moved` block can rename. */
interface RenamableAddressPart {
  readonly noun: "step" | "handler" | "module";
  readonly circuit: string;
  /** The name of the step or module, or undefined if it is declared outside a `circuit` block. */
  readonly name: string | undefined;
  /** The rest of this address segment. It must be identical in both addresses for the change to count as a rename. */
  readonly rest: string;
}

/** Splits an address into its renameable parts: the modules (outermost first) and the step. */
function splitNamedParts({ modules, type, name }: InstanceAddress): readonly RenamableAddressPart[] {
  const member = (
    noun: RenamableAddressPart["noun"],
    compiled: string,
    rest: unknown,
  ): RenamableAddressPart => {
    const { circuit = compiled, member: own } = splitResourceName(compiled) ?? {};
    return { noun, circuit, name: own, rest: JSON.stringify([circuit, rest]) };
  };
  const step = member(type.endsWith("_action") ? "handler" : "step", name, type);
  return [...modules.map((module) => member("module", module.name, module.key)), step];
}

/** Returns a string that is equal for the moves that one message can describe. */
export const identifyMove = (move: SuggestedMove): string =>
  JSON.stringify(move.isHostRename ? [move.from, move.to] : move);
