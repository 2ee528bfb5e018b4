/**
 * @module Finds series: steps of one family that follow each other in a circuit, with nothing between them that could tell
 * whether the hosts wait for each other.
 */
import { instanceAddress } from "../../../values/address.ts";
import { groupBy } from "../../../values/group-by.ts";
import { unpack } from "../../../values/packed.ts";
import { isWhollyKnown } from "../../../values/walk.ts";
import type { LoadedResource } from "../../evaluate/load.ts";
import type { PlannedInstance } from "../../plan/planned-instance.ts";
import type { SeriesWork, WorkToOrder } from "../work.ts";

interface Series {
  readonly family: string;
  /** Address of its first resource. */
  readonly head: string;
  /** Addresses of its resources, and of all that is done when it begins. */
  readonly covered: Set<string>;
  /** Addresses of its resources that have work. */
  readonly changing: Set<string>;
  /** Hosts of their instances, by address. */
  readonly hosts: Map<string, string | undefined>;
}

/**
 * @param withWork instances that have work, by resource
 * @returns for the first resource of each series all its instances in order, for its other resources none
 */
export function findSeries(
  work: WorkToOrder,
  withWork: ReadonlyMap<string, readonly PlannedInstance[]>,
): ReadonlyMap<string, readonly PlannedInstance[]> {
  if (work.series === undefined) return new Map();
  const open = new Map<string, Series>();
  const all = new Set<Series>();
  for (const [address, loaded] of work.loaded.resources) {
    const circuit = loaded.resource.origin?.circuit;
    if (circuit === undefined || work.fleets.get(circuit)?.onFailure === "stop") continue;
    const instances = withWork.get(address) ?? [];
    const last = open.get(circuit);
    open.delete(circuit);
    const family = instances.length === 0 ? last?.family : familyOf(work, loaded, instances);
    if (family === undefined) continue;
    const series = last?.family === family && follows(last, loaded, instances) ? last : begin(family, loaded);
    open.set(circuit, series);
    all.add(series);
    series.covered.add(address);
    if (instances.length > 0) series.changing.add(address);
    for (const { subject } of instances) series.hosts.set(subject.address, subject.host);
  }
  const found = new Map<string, readonly PlannedInstance[]>();
  for (const { head, changing } of all) {
    for (const address of changing) found.set(address, []);
    found.set(
      head,
      [...changing].flatMap((address) => withWork.get(address)!),
    );
  }
  return found;
}

/** One task for each host. */
export function seriesTasks(all: readonly PlannedInstance[]): readonly SeriesWork[] {
  const byHost = [...groupBy(all, ({ subject }) => subject.host).values()];
  return byHost.map((instances) => ({
    does: "series",
    instance: instances[0]!,
    instances,
    hosts: byHost.length,
  }));
}

const begin = (family: string, { resource, allAfter }: LoadedResource): Series => ({
  family,
  head: resource.address,
  covered: new Set(allAfter),
  changing: new Set(),
  hosts: new Map(),
});

/** Undefined unless all instances have the same, and the engine has nothing to decide between one step and the next. */
function familyOf(
  { series }: WorkToOrder,
  { resource, lifecycle }: LoadedResource,
  instances: readonly PlannedInstance[],
): string | undefined {
  const { role, runOnce, runOn, retries, ignoreErrors } = resource.origin!;
  if (role !== "step" || runOnce || runOn || retries || ignoreErrors) return undefined;
  if (lifecycle.preconditions.length + lifecycle.postconditions.length > 0) return undefined;
  const of = ({ type, config, planned, decision }: PlannedInstance) =>
    isWhollyKnown(unpack(config)) && !decision.createFirst ? series!.familyOf(type.name, planned) : undefined;
  const family = of(instances[0]!);
  return family !== undefined && instances.every((one) => of(one) === family) ? family : undefined;
}

/** Whether it waits for nothing else than the series does, and refers to none of its work on another host. */
function follows(
  { head, covered, changing, hosts }: Series,
  { after, allAfter }: LoadedResource,
  instances: readonly PlannedInstance[],
): boolean {
  const staysOnHost = ({ accesses, subject }: PlannedInstance) =>
    accesses.every(
      ({ resource, of, key, host }) =>
        !changing.has(resource) ||
        (of === "all" ? host : (hosts.get(instanceAddress(resource, key)) ?? subject.host)) === subject.host,
    );
  return (
    allAfter.includes(head) && after.every((other) => covered.has(other)) && instances.every(staysOnHost)
  );
}
