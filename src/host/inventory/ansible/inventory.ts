/** @module Models the hosts and groups of an Ansible inventory. The parsers add each file to a shared `Inventory`. */
import { inventoryErrorAt } from "../inventory-error.ts";
import { expandHostPattern } from "./host-pattern.ts";
import { type InventoryValue, Secret, SpelledNumber } from "./inventory-value.ts";

export interface InventoryVariable {
  readonly value: InventoryValue;
  /** The location of the definition, as `FILE:LINE`. */
  readonly location: string;
}

export type InventoryVariablesByName = Map<string, InventoryVariable>;

/** A host or group in an Ansible inventory. */
export interface HostOrGroup {
  readonly name: string;
  /** The location where the name first appears, as `FILE:LINE`. */
  readonly location: string;
  readonly variables: InventoryVariablesByName;
  /** The groups that directly contain this host or group. */
  readonly parents: Set<HostOrGroup>;
  /** The hosts and the groups that a group directly contains, in the order in which they were added. */
  readonly hosts: Set<HostOrGroup>;
  readonly children: Set<HostOrGroup>;
}

export class Inventory {
  readonly hosts = new Map<string, HostOrGroup>();
  readonly groups = new Map<string, HostOrGroup>();
  readonly #all = this.group("all", "");
  readonly #ungrouped = this.group("ungrouped", "");
  readonly #depths = new Map([[this.#all, 0]]);

  /** Returns the group with this name, creating it if necessary. */
  group(name: string, location: string): HostOrGroup {
    return this.groups.get(name) ?? declare(this.groups, name, location);
  }

  /**
   * Makes `child` a subgroup of `parent`.
   *
   * @throws InventoryError if a group would contain itself
   */
  addChild(parent: HostOrGroup, child: HostOrGroup, location: string): void {
    if (child === parent || child === this.#all || ancestors(parent).has(child))
      throw inventoryErrorAt(location, `the group "${child.name}" would contain itself`);
    child.parents.add(parent);
    parent.children.add(child);
  }

  /** Adds the host with this name to a group, creating the host if necessary. */
  addHost(name: string, group: HostOrGroup, location: string): HostOrGroup {
    const host = this.hosts.get(name) ?? declare(this.hosts, name, location);
    if (group !== this.#ungrouped) host.parents.add(group);
    group.hosts.add(host);
    return host;
  }

  /** Adds hosts to a group. `pattern` is a host name with optional ranges and a port, such as `web[01:20]:2222`. */
  addHosts(pattern: string, group: HostOrGroup, variables: InventoryVariablesByName, location: string): void {
    const { names, port } = expandHostPattern(pattern, location);
    for (const name of names) {
      // As in Ansible, a port in `host:port` is ignored unless this is the first time that the host is listed.
      const takesPort = port !== undefined && !this.hosts.has(name);
      const host = this.addHost(name, group, location);
      if (takesPort) host.variables.set("ansible_port", { value: BigInt(port), location });
      for (const [key, variable] of variables) host.variables.set(key, variable);
    }
  }

  /**
   * Returns all groups of a host in order of increasing precedence: by depth, then `ansible_group_priority`, then name.
   * Call it only after all files have been read.
   */
  listGroups(host: HostOrGroup): readonly HostOrGroup[] {
    const groups = ancestors(host).add(this.#all);
    if (groups.size === 1) groups.add(this.#ungrouped);
    return [...groups].sort(
      (a, b) => this.#depth(a) - this.#depth(b) || priority(a) - priority(b) || (a.name < b.name ? -1 : 1),
    );
  }

  /**
   * Returns the value of Ansible's `groups` variable. Each group lists its own hosts first, and then those of its
   * descendants, level by level. Call it only after all files have been read.
   */
  listHostsByGroup(): ReadonlyMap<string, readonly string[]> {
    const groups = [...this.groups.values()];
    const isUngrouped = (host: HostOrGroup) => [...host.parents].every((parent) => parent === this.#all);
    const ungrouped = [...this.#ungrouped.hosts, ...this.hosts.values()].filter(isUngrouped);
    const topLevel = [
      this.#ungrouped,
      ...this.#all.children,
      ...groups.filter(({ parents }) => parents.size === 0),
    ];
    const listHosts = (group: HostOrGroup): readonly string[] => {
      const descendants = new Set([group]);
      for (const one of descendants)
        for (const child of one === this.#all ? topLevel : one.children) descendants.add(child);
      const hosts = [...descendants].flatMap((one) => (one === this.#ungrouped ? ungrouped : [...one.hosts]));
      return [...new Set(hosts)].map(({ name }) => name);
    };
    return new Map(groups.map((group) => [group.name, listHosts(group)]));
  }

  /** Returns how deeply a group is nested below the `all` group. If it has several parents, the deepest one counts. */
  #depth(group: HostOrGroup): number {
    return this.#depths.getOrInsertComputed(
      group,
      () => 1 + Math.max(0, ...[...group.parents].map((parent) => this.#depth(parent))),
    );
  }
}

function priority({ variables }: HostOrGroup): number {
  const value = variables.get("ansible_group_priority")?.value ?? 1;
  const plain = value instanceof Secret ? value.value : value;
  return Number(plain instanceof SpelledNumber ? plain.value : String(plain));
}

function declare(members: Map<string, HostOrGroup>, name: string, location: string): HostOrGroup {
  const member: HostOrGroup = {
    name,
    location,
    variables: new Map(),
    parents: new Set(),
    hosts: new Set(),
    children: new Set(),
  };
  members.set(name, member);
  return member;
}

function ancestors({ parents }: HostOrGroup): Set<HostOrGroup> {
  const found = new Set(parents);
  for (const group of found) for (const parent of group.parents) found.add(parent);
  return found;
}
