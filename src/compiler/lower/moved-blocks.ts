/** @module Compiles the `moved` blocks inside a `circuit` block to ordinary OpenTofu `moved` blocks. */
import type {
  CircuitDeclaration,
  CircuitMovedBlock,
  HostRenameBlock,
  StepHandlerOrModuleName,
} from "../declare/declaration.ts";
import { resourceName } from "../generated-names.ts";
import type { ModuleCall, MovedBlock, Resource, ResourceOrModuleAddress } from "../model.ts";
import { expandHostMoveForCall, expandHostMoveForResource } from "./host-renames.ts";

/**
 * Compiles the `moved` blocks inside a `circuit` block to ordinary OpenTofu `moved` blocks. If a resource has several
 * former names, the moves are chained (a to b, then b to c), because OpenTofu rejects two moves to the same address.
 * @param resources the resources that the `circuit` block compiles to
 */
export function lowerMoves(
  moves: readonly CircuitMovedBlock[],
  circuit: CircuitDeclaration,
  resources: readonly Resource[],
  calls: readonly ModuleCall[],
): readonly MovedBlock[] {
  const hostMoves = moves.filter((move) => move.of === "host");
  const next = ({ to }: HostRenameBlock, at: number): string =>
    hostMoves.slice(at + 1).find((later) => later.to === to)?.from ?? to;
  const members = [
    ...resources.map(({ type, name, origin }) => ({ type, name, member: origin!.member })),
    ...calls.map(({ name, member }) => ({ type: "module", name, member: member!.name })),
  ];
  return [
    ...members.flatMap((member) => chainRenames(listFormerNames(member, moves, circuit), member)),
    ...hostMoves.flatMap((move, at) => {
      const renamed = { hosts: { from: move.from, to: next(move, at) }, range: move.block.header };
      return [
        ...resources.flatMap((resource) => expandHostMoveForResource(renamed, resource)),
        ...calls.flatMap((call) => expandHostMoveForCall(renamed, call)),
      ];
    }),
  ];
}

/** A step, handler or module call, with the type and name that it compiles to. */
interface CompiledBlockName {
  /** The resource type, or `module` for a module call. */
  readonly type: string;
  readonly name: string;
  readonly member: string;
}

/** A former name of a resource, with the range of the `moved` block that declares it. */
interface FormerResourceName {
  readonly name: string;
  readonly range: MovedBlock["range"];
}

/**
 * Returns every name that a resource may have had before its step or the enclosing `circuit` block was renamed. If both
 * were renamed, the result includes all combinations of old and new names.
 */
function listFormerNames(
  { type, member }: CompiledBlockName,
  moves: readonly CircuitMovedBlock[],
  circuit: CircuitDeclaration,
): readonly FormerResourceName[] {
  const circuitRenames = moves.filter((move) => move.of === "circuit");
  // Only consider moves within the same resource type, because a file cannot be renamed to a package, for example.
  const memberRenames = moves.filter(
    (move) => move.of === "member" && move.to.name === member && getResourceType(move.to, circuit) === type,
  );
  const names = (own: string, range: MovedBlock["range"] | undefined): FormerResourceName[] =>
    [...memberRenames, undefined].flatMap((move) => {
      const written = range ?? move?.block.header;
      const name = move?.of === "member" ? move.from.name : member;
      return written === undefined ? [] : [{ name: resourceName(own, name), range: written }];
    });
  return [
    ...circuitRenames.flatMap((move) => names(move.from, move.block.header)),
    ...names(circuit.name, undefined),
  ];
}

function getResourceType(
  { role, name }: StepHandlerOrModuleName,
  { steps, handlers }: CircuitDeclaration,
): string | undefined {
  if (role === "module") return role;
  const members = role === "step" ? steps : handlers;
  return members.find((member) => member.name === name)?.kind?.type;
}

const chainRenames = (
  former: readonly FormerResourceName[],
  { type, name }: CompiledBlockName,
): readonly MovedBlock[] =>
  former.map(({ name: from, range }, at) => ({
    from: toAddress(type, from),
    to: toAddress(type, former[at + 1]?.name ?? name),
    range,
  }));

const toAddress = (type: string, name: string): ResourceOrModuleAddress =>
  type === "module"
    ? { modules: [{ name, key: undefined }], resource: undefined }
    : { modules: [], resource: { type, name, key: undefined } };
