/** @module Converts the arguments of `conn3x state mv` to pairs of addresses, if they use step names or `-limit`. */

import { resourceName, splitResourceName } from "../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import {
  formatAddress,
  formatHostKey,
  formatResourceAddress,
  type InstanceKey,
  instanceAddress,
  parseAddress,
  splitResourceAddress,
} from "../../values/address.ts";
import { getInstanceSubject } from "../evaluate/resources/instance-identity.ts";
import { prepareMoves, type StateMove } from "../state/instance-edits.ts";
import type { StoredInstance } from "../state/stored-instances.ts";
import type { ResourceInstanceIdentity } from "./configured-instances.ts";
import { findStoredInstances, type NameResolutionScope, type Resolution } from "./instance-resolver.ts";
import { formatStepPath, type StepPath } from "./step-pattern.ts";
import {
  countPathModules,
  formatStepReference,
  getMemberPath,
  hasWildcard,
  matchesStepReference,
  parseStepReference,
  resolveStepName,
  type StepReference,
} from "./step-reference.ts";

interface ConfiguredStep extends ResourceInstanceIdentity {
  readonly hasForEach: boolean;
}

/** The new place of a stored instance. */
interface InstanceMove {
  readonly from: ResourceInstanceIdentity;
  readonly resource: string;
  readonly key: InstanceKey;
}

/**
 * Returns the moves that rename a step, a module, a `maintenance` block or one `for_each` key. Every instance stays on
 * its host.
 *
 * All moves are validated here, because an external engine performs them one at a time.
 */
export function resolveStateMoves(
  { source, destination }: StateMove,
  stored: readonly StoredInstance[],
  scope: NameResolutionScope,
): Resolution<readonly StateMove[]> {
  const [from, to] = [parseStepReference(source), parseStepReference(destination)];
  if ([from, to].some((reference) => reference !== undefined && hasWildcard(reference)))
    return {
      problem: invalidMoveError(
        "Wildcards are not allowed. Write a key with quotes, as in 'web/site[\"blog\"]'.",
      ),
    };
  const { value: instances, problem } = findStoredInstances([source], stored, scope);
  if (problem !== undefined) return { problem };
  const configured = [...scope.loaded.resources].map(([address, { resource }]) => ({
    ...getInstanceSubject(resource, address, undefined),
    resource: address,
    hasForEach: resource.origin?.ownKeys === true,
  }));
  const moves: InstanceMove[] = [];
  for (const instance of instances) {
    const move =
      to === undefined ? moveToAddress(instance, destination) : moveToStep(instance, from, to, configured);
    if (move.problem !== undefined) return { problem: move.problem };
    moves.push(move.value);
  }
  if (new Set(moves.map(({ resource, key }) => instanceAddress(resource, key))).size < moves.length)
    return { problem: severalSourcesError(source, destination) };
  const pairs = toAddressPairs(moves, stored);
  const invalid = prepareMoves(stored, pairs).problem;
  return invalid === undefined ? { value: pairs } : { problem: invalid };
}

function moveToAddress(from: ResourceInstanceIdentity, destination: string): Resolution<InstanceMove> {
  const target = parseAddress(destination);
  if (target === undefined)
    return {
      problem: invalidMoveError(
        `${destination} is neither a step name such as web/config nor the address of a resource.`,
      ),
    };
  const resource = formatResourceAddress(target);
  return { value: { from, resource, key: target.key ?? parseAddress(from.address)!.key } };
}

/** @param source the step name that selected the instance, or undefined if it was selected by an address */
function moveToStep(
  from: ResourceInstanceIdentity,
  source: StepReference | undefined,
  destination: StepReference,
  configured: readonly ConfiguredStep[],
): Resolution<InstanceMove> {
  const { host } = from;
  if (host === undefined)
    return {
      problem: invalidMoveError(
        `${from.address} does not belong to a host of a circuit. Use an address as the destination.`,
      ),
    };
  const old = getMemberPath(from);
  const depth = source?.path.length ?? old.length;
  // A key that the source does not name is kept, so that renaming a step or module moves all of its instances.
  const keptKey = source?.path.at(-1)?.key ? "" : old[depth - 1]!.key;
  const { name, key } = destination.path.at(-1)!;
  const path = [...destination.path.slice(0, -1), { name, key: key || keptKey }, ...old.slice(depth)];
  const step = path.with(-1, { ...path.at(-1)!, key: "" });
  const text = `${destination.circuit}/${formatStepPath(step)}`;
  const type = (instance: ResourceInstanceIdentity): string => splitResourceAddress(instance.resource).type;
  const exact = configured.filter(
    (one) =>
      matchesStepReference({ ...destination, path: step, qualifier: undefined }, one) &&
      formatStepPath(getMemberPath(one)) === formatStepPath(step),
  );
  const ofType = exact.filter((one) => type(one) === type(from));
  const { instances, problem } = resolveStepName(
    text,
    ofType.length > 0 ? ofType : exact,
    "the configuration",
  );
  const resource = instances?.[0]?.resource ?? renameInAddress(from, depth, destination.circuit, path);
  if (resource === undefined)
    return { problem: exact.length > 0 ? problem! : notConfiguredError(text, from) };
  const given = parseKey(path.at(-1)!)?.toString();
  const hasForEach = instances?.[0]?.hasForEach ?? (from.role === "step" && given !== undefined);
  const own = hasForEach ? (given ?? from.ownKey) : undefined;
  if (hasForEach ? own === undefined : key !== "" && depth === old.length)
    return { problem: keyMismatchError(text, hasForEach) };
  return { value: { from, resource, key: formatHostKey({ host, own }) } };
}

const keyMismatchError = (destination: string, hasForEach: boolean): Diagnostic =>
  invalidMoveError(
    hasForEach
      ? `${destination} has for_each. Add the key to the destination, as in '${destination}["KEY"]'.`
      : `${destination} has no for_each. Remove the key from the destination.`,
  );

/**
 * Derives the new resource address from the old one, for a destination that is not in the configuration. That is
 * possible unless the move enters another module, because an address includes the name of each module's circuit.
 *
 * @param depth the position of the renamed segment in the path, counted from 1
 */
function renameInAddress(
  from: ResourceInstanceIdentity,
  depth: number,
  circuit: string,
  path: StepPath,
): string | undefined {
  const old = getMemberPath(from);
  const parent = (of: StepPath): string => formatStepPath(of.slice(0, depth - 1));
  if (circuit !== from.circuit || path.length !== old.length || parent(path) !== parent(old))
    return undefined;
  const address = parseAddress(from.resource)!;
  const segment = path[depth - 1]!;
  const rename = (name: string, to: StepPath): string =>
    resourceName(splitResourceName(name)!.circuit, to.map((one) => one.name).join("/"));
  const modules = countPathModules(from);
  const position = address.modules.length - modules + depth - 1;
  const call = address.modules[position];
  const renamed = formatAddress(
    call === undefined
      ? { ...address, name: rename(address.name, path.slice(modules)) }
      : {
          ...address,
          modules: address.modules.with(position, {
            name: rename(call.name, [segment]),
            key: parseKey(segment),
          }),
        },
  );
  return parseAddress(renamed) && renamed;
}

const parseKey = ({ key }: StepPath[number]): InstanceKey => parseAddress(`type.name${key}`)?.key;

/** Combines the moves of a whole resource into one, because each move starts an external engine again. */
function toAddressPairs(
  moves: readonly InstanceMove[],
  stored: readonly StoredInstance[],
): readonly StateMove[] {
  const byResource = Map.groupBy(stored, ({ resource }) => resource);
  return [...Map.groupBy(moves, ({ from }) => from.resource)].flatMap(([source, own]) => {
    const destination = own[0]!.resource;
    const isWhole =
      own.length === byResource.get(source)!.length &&
      !byResource.has(destination) &&
      own.every(
        ({ from, resource, key }) =>
          resource === destination && instanceAddress(source, key) === from.address,
      );
    return isWhole
      ? [{ source, destination }]
      : own.map(({ from, resource, key }) => ({
          source: from.address,
          destination: instanceAddress(resource, key),
        }));
  });
}

const invalidMoveError = (detail: string): Diagnostic =>
  errorDiagnostic("invalid-state-move", "Invalid source or destination", detail);

const notConfiguredError = (destination: string, from: ResourceInstanceIdentity): Diagnostic =>
  errorDiagnostic(
    "step-not-found",
    "Step not found",
    `${formatStepReference(from)} cannot be moved to ${destination}, which is not in the configuration. Check the name, or edit the configuration first.`,
  );

const severalSourcesError = (source: string, destination: string): Diagnostic =>
  errorDiagnostic(
    "multiple-instances-matched",
    "Source address matches multiple instances",
    `Several instances of ${source} would move to ${destination}. Name one key as the source, select one host with -limit, or use a destination without a key.`,
  );
