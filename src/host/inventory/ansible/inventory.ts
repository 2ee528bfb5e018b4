/**
 * @module Hosts and groups as inventory files declare them. Parsers add to one `Inventory`, file after file.
 */
import type { Plain } from "../../../values/plain.ts";
import { errorAt } from "../inventory-error.ts";
import { expandHostPattern } from "./host-pattern.ts";

export interface Variable {
  readonly value: Plain;
  /** `FILE:LINE`. */
  readonly location: string;
  /** Why the value, or a part of it, is not what a playbook would see. It only matters where no other value overrides it. */
  readonly unresolved?: "jinja" | "vault" | undefined;
}

export type Variables = Map<string, Variable>;

/** A host or a group. */
export interface Member {
  readonly name: string;
  /** `FILE:LINE` of its first mention. */
  readonly location: string;
  readonly variables: Variables;
  /** The groups that it is directly in. */
  readonly parents: Set<Member>;
}

export const hasJinja = (text: string): boolean => /\{\{|\{%/.test(text);

export class Inventory {
  readonly hosts = new Map<string, Member>();
  readonly groups = new Map<string, Member>();
  readonly #all = this.group("all", "");
  readonly #ungrouped = this.group("ungrouped", "");
  readonly #depths = new Map([[this.#all, 0]]);

  /** Finds or declares a group. */
  group(name: string, location: string): Member {
    return this.groups.get(name) ?? declare(this.groups, name, location);
  }

  /** @throws InventoryError when a group would contain itself */
  addChild(parent: Member, child: Member, location: string): void {
    if (child === parent || child === this.#all || ancestors(parent).has(child))
      throw errorAt(location, `the group "${child.name}" would contain itself`);
    child.parents.add(parent);
  }

  /** @param pattern a name, with ranges and a port: `web[01:20]:2222` */
  addHosts(pattern: string, group: Member, variables: Variables, location: string): void {
    const { names, port } = expandHostPattern(pattern, location);
    for (const name of names) {
      const known = this.hosts.get(name);
      const host = known ?? declare(this.hosts, name, location);
      // Ansible reads a port only where a host is first mentioned.
      if (known === undefined && port !== undefined)
        host.variables.set("ansible_port", { value: port, location });
      if (group !== this.#ungrouped) host.parents.add(group);
      for (const [key, variable] of variables) host.variables.set(key, variable);
    }
  }

  /** All groups of a host, once every file is read, lowest precedence first: by depth, `ansible_group_priority` and name. */
  groupsOf(host: Member): readonly Member[] {
    const groups = ancestors(host).add(this.#all);
    if (groups.size === 1) groups.add(this.#ungrouped);
    return [...groups].sort(
      (a, b) => this.#depth(a) - this.#depth(b) || priority(a) - priority(b) || (a.name < b.name ? -1 : 1),
    );
  }

  /** The length of the longest path from `all`. */
  #depth(group: Member): number {
    const depth =
      this.#depths.get(group) ?? 1 + Math.max(0, ...[...group.parents].map((parent) => this.#depth(parent)));
    this.#depths.set(group, depth);
    return depth;
  }
}

const priority = ({ variables }: Member): number =>
  Number(variables.get("ansible_group_priority")?.value ?? 1);

function declare(members: Map<string, Member>, name: string, location: string): Member {
  const member: Member = { name, location, variables: new Map(), parents: new Set() };
  members.set(name, member);
  return member;
}

function ancestors({ parents }: Member): Set<Member> {
  const found = new Set(parents);
  for (const group of found) for (const parent of group.parents) found.add(parent);
  return found;
}
