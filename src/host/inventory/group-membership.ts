/** @module Indexes the hosts and groups of all inventories of a configuration. */

import { getStringAt } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { Value } from "../../values/value.ts";
import { getEndpoint } from "../login/index.ts";

/** A host of an inventory. Its address and port are undefined or empty if they are not set or not known yet. */
export interface GroupMember {
  readonly name: string;
  readonly address: string | undefined;
  readonly port: string | undefined;
  readonly groups: readonly string[];
}

/** The groups of each host, merged over all inventories that list it. */
export class GroupMembership {
  /** All groups, including those that are declared without hosts. */
  readonly groups = new Set<string>();
  readonly #groupsByHost = new Map<string, readonly string[]>();
  readonly #hostsByEndpoint = new Map<string, string>();

  addHost({ name, address, port, groups }: GroupMember): void {
    const known = this.#groupsByHost.get(name) ?? [];
    // Ansible's implicit group vanishes whenever its last host joins another one.
    const added = groups.filter((group) => group !== "ungrouped" && !known.includes(group));
    this.#groupsByHost.set(name, added.length === 0 ? known : [...new Set([...known, ...added])].sort());
    this.declareGroups(added);
    if (address) this.#hostsByEndpoint.getOrInsert(port ? `${address}:${port}` : address, name);
  }

  declareGroups(groups: readonly string[]): void {
    for (const group of groups) this.groups.add(group);
  }

  /** Returns the sorted groups of a host, or undefined if no inventory lists it. */
  getGroups(host: string | undefined): readonly string[] | undefined {
    return host === undefined ? undefined : this.#groupsByHost.get(host);
  }

  /** Returns the name of the first host with the endpoint of an `ssh` block. A host without a port matches any port. */
  findHost(ssh: Value | undefined): string | undefined {
    const byEndpoint = this.#hostsByEndpoint.get(getEndpoint(ssh) ?? "");
    return byEndpoint ?? this.#hostsByEndpoint.get(getStringAt(ssh, at("address")) ?? "");
  }
}
