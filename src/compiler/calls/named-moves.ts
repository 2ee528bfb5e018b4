/** @module Compiles the `moved` blocks that use the names of a plan, such as `web / nginx / config`. */

import { type DiagnosticCallback, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { suggestOrListChoices } from "../../diagnostics/suggestions.ts";
import type { ModulePathSegment } from "../../values/address.ts";
import type { FullName, NamedMoveBlock } from "../declare/declaration.ts";
import { resourceName } from "../generated-names.ts";
import type { Configuration, MovedBlock, ResourceOrModuleAddress } from "../model.ts";

type Members = Pick<Configuration, "resources" | "modules">;

/** The circuit that contains the last segment of a name, and the module calls that lead to it. */
interface Parent {
  readonly modules: readonly ModulePathSegment[];
  readonly circuit: string;
  readonly members: Members;
}

/** Compiles the blocks to moves between addresses. Several former names of one member are chained, oldest first. */
export function lowerNamedMoves(
  moves: readonly NamedMoveBlock[],
  root: Members,
  report: DiagnosticCallback,
): readonly MovedBlock[] {
  const lowered = moves.flatMap(({ from, to, block }) => {
    const [source, target] = [findParent(from, root, report), findParent(to, root, report)];
    if (source === undefined || target === undefined) return [];
    return listTypes(to, target, report).flatMap((type) => {
      const ends = [toAddress(from, source, type, report), toAddress(to, target, type, report)] as const;
      return ends[0] && ends[1] ? { from: ends[0], to: ends[1], range: block.header } : [];
    });
  });
  return lowered.map((move, at) => {
    const next = lowered.slice(at + 1).find(({ to }) => JSON.stringify(to) === JSON.stringify(move.to));
    return next === undefined ? move : { ...move, to: next.from };
  });
}

function findParent(
  { path, range }: FullName,
  root: Members,
  report: DiagnosticCallback,
): Parent | undefined {
  let parent: Parent = { modules: [], circuit: path[0]!.name, members: root };
  for (const { name, key } of path.slice(1, -1)) {
    const call = parent.members.modules.get(resourceName(parent.circuit, name));
    const circuit = call?.member?.called;
    if (call?.configuration === undefined || circuit === undefined) {
      const detail = `Circuit "${parent.circuit}" calls no such module, or the module is not installed. The address of a step includes the name of the circuit inside its module. If you have deleted the call, use the top-level moved block that the plan suggests, or the addresses from "conn3x state list".`;
      report(errorDiagnostic("invalid-move-address", `Unknown module "${name}"`, detail, { range }));
      return undefined;
    }
    parent = { modules: [...parent.modules, { name: call.name, key }], circuit, members: call.configuration };
  }
  return parent;
}

/** Returns the resource type of the destination, or `module`. A step, a handler and a module may share a name. */
function listTypes({ path, range }: FullName, { circuit, members }: Parent, report: DiagnosticCallback) {
  const { name } = path.at(-1)!;
  const known = [
    ...members.resources.map(({ type, origin }) => ({ type, ...origin })),
    ...[...members.modules.values()].map(({ member }) => ({
      ...member,
      type: "module",
      member: member?.name,
    })),
  ].filter((one) => one.circuit === circuit);
  const types = known.filter(({ member }) => member === name).map(({ type }) => type);
  if (types.length === 0) {
    const choices = suggestOrListChoices(
      name,
      known.map(({ member }) => member!),
    );
    const detail = `Circuit "${circuit}" has no step, handler or module with this name. ${choices}`;
    report(errorDiagnostic("unknown-move-destination", `Unknown step "${name}"`, detail, { range }));
  }
  return types;
}

function toAddress(
  { path, range }: FullName,
  { modules, circuit }: Parent,
  type: string,
  report: DiagnosticCallback,
): ResourceOrModuleAddress | undefined {
  const { name: member, key } = path.at(-1)!;
  const name = resourceName(circuit, member);
  if (type === "module") return { modules: [...modules, { name, key }], resource: undefined };
  if (key === undefined) return { modules, resource: { type, name, key } };
  const detail = `The for_each key of a step is part of its address on each host. Use a top-level moved block for each host, with addresses such as ${type}.${name}["HOST/${key}"].`;
  report(errorDiagnostic("invalid-move-address", "Unsupported key in a step name", detail, { range }));
  return undefined;
}
