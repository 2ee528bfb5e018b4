/**
 * @module The names and groups of the circuits' hosts, as far as they are known before anything is read.
 */
import { hostsLocalName } from "../../../compiler/index.ts";
import { evaluate } from "../../../lang/eval/evaluate.ts";
import { containsHidden } from "../../../values/marks.ts";
import type { Value } from "../../../values/value.ts";
import { isElements, isEntries, isWhollyKnown } from "../../../values/walk.ts";
import type { Loaded } from "../load.ts";
import { createWorld } from "../names/world.ts";
import { nothingKnown } from "../resources/resource-values.ts";
import { circuitNames } from "../resources/subject.ts";

/** The groups of a circuit's hosts, by host. Undefined where the hosts, or the groups of one, are not known. */
export type HostGroups = ReadonlyMap<string, readonly string[] | undefined> | undefined;

/** A name stands for one host in all circuits: it is in every group that one of them puts it in. */
export class Inventory {
  readonly circuits: ReadonlyMap<string, HostGroups>;
  readonly hosts: readonly string[];
  /** The circuits of which hosts or groups are not known. */
  readonly incomplete: readonly string[];
  readonly #groups = new Map<string, readonly string[]>();

  constructor(circuits: ReadonlyMap<string, HostGroups>) {
    for (const hosts of circuits.values())
      for (const [host, groups = []] of hosts ?? [])
        this.#groups.set(host, [...new Set([...this.groupsOf(host), ...groups])]);
    this.circuits = circuits;
    this.hosts = [...this.#groups.keys()];
    this.incomplete = [...circuits].flatMap(([circuit, hosts]) =>
      hosts === undefined || [...hosts.values()].includes(undefined) ? [circuit] : [],
    );
  }

  groupsOf(host: string): readonly string[] {
    return this.#groups.get(host) ?? [];
  }

  has(circuit: string | undefined, host: string): boolean {
    return circuit !== undefined && this.circuits.get(circuit)?.has(host) === true;
  }

  /** The inventory narrowed to the hosts and groups of one circuit. */
  of(circuit: string): Inventory {
    return new Inventory(new Map([[circuit, this.circuits.get(circuit)]]));
  }
}

const inventories = new WeakMap<Loaded, Inventory>();

/** Reports nothing: what is wrong with hosts is reported where they are checked. */
export function inventoryOf(loaded: Loaded): Inventory {
  const inventory = inventories.get(loaded) ?? evaluated(loaded);
  inventories.set(loaded, inventory);
  return inventory;
}

function evaluated({ surroundings, circuits }: Loaded): Inventory {
  const world = createWorld({ ...surroundings, fixed: new Map() }, nothingKnown, () => undefined);
  const all = [...circuits].map(([name, { module }]): [string, HostGroups] => {
    const local = module.configuration.locals.get(hostsLocalName(circuitNames(name)[1]));
    if (local === undefined) return [name, new Map()];
    const { data } = evaluate(local.expression, world.scope({}, undefined, module)).value;
    return [
      name,
      isEntries(data) ? new Map([...data].map(([key, host]) => [key, groupsIn(host)])) : undefined,
    ];
  });
  return new Inventory(new Map(all));
}

/** Sensitive groups count as unknown: messages list the names of groups. */
function groupsIn({ data }: Value): readonly string[] | undefined {
  if (!isEntries(data)) return undefined;
  const groups = data.get("groups");
  if (groups === undefined) return [];
  if (!isWhollyKnown(groups) || containsHidden(groups)) return undefined;
  const names = isElements(groups.data) ? groups.data.map((group) => group.data) : [];
  return names.filter((name) => typeof name === "string");
}
