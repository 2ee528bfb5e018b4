/**
 * @module Records the groups of each host in the state, and detects a stored group that has vanished from the inventory.
 *
 * The groups are in the private data, because that is the only part of the state that every engine saves without
 * planning a change.
 */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { didYouMean } from "../../diagnostics/suggestions.ts";
import { GroupMembership } from "../../host/inventory/group-membership.ts";
import { getSshBlock } from "../../host/login/index.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { isSameData } from "../../values/caching/same-data.ts";
import { once } from "../../values/memoize.ts";
import { getFields } from "../../values/nested-values.ts";
import { isPlainObject, toPlain } from "../../values/plain-data.ts";
import { isNull, type Value } from "../../values/value.ts";
import { listStrings } from "../provider-settings.ts";
import { updatePrivate } from "../stored/planned-private-data.ts";
import { decodeHostGroups } from "../stored/private-data.ts";

/** The stored groups that one provider has seen, and the inventory that it compares them with. */
export class StoredGroups {
  #getConfigured: () => GroupMembership = once(() => new GroupMembership());
  #getSupplied: (() => GroupMembership) | undefined;
  #forgotten: readonly string[] = [];
  #isPaused = false;
  /** The stored groups of each compared host, while they are held. */
  #held: Map<string, readonly string[]> | undefined;
  /** A former member of each vanished group. */
  readonly #vanished = new Map<string, string>();
  /** Whether all compared instances of a host have its current groups. */
  readonly #unchanged = new Map<string, boolean>();

  /** Reads `circuit_groups` and `forget_groups` from the provider's configuration. */
  configure(config: Value): void {
    const fields = getFields(config);
    this.#getConfigured = once(() => parseCircuitGroups(fields?.get("circuit_groups")));
    this.#forgotten = listStrings(fields?.get("forget_groups"));
  }

  /** Replaces `circuit_groups`, which lacks the hosts of child modules and those that depend on a resource. */
  useInventory(getInventory: () => GroupMembership): void {
    this.#getSupplied = once(getInventory);
  }

  /** Leaves the stored groups alone. A run that only refreshes would otherwise erase a vanished group unchecked. */
  pause(): void {
    this.#isPaused = true;
  }

  /** Records the groups only of hosts that have none yet. An unattended repair must not accept an edit of the inventory. */
  hold(): void {
    this.#held = new Map();
  }

  get #inventory(): GroupMembership {
    return (this.#getSupplied ?? this.#getConfigured)();
  }

  /**
   * Compares the stored groups of an instance with the inventory. A host that has left the inventory takes its groups along.
   *
   * @param ssh the login of the instance, which identifies a renamed host
   * @param host the name of the host, if the engine reveals it
   */
  compare(bytes: Uint8Array, ssh: Value | undefined, host?: string): void {
    const stored = decodeHostGroups(bytes);
    if (stored === undefined || this.#isPaused) return;
    this.#held?.getOrInsert(stored.host, stored.names);
    const inventory = this.#inventory;
    if (this.#unchanged.get(stored.host) !== false)
      this.#unchanged.set(stored.host, isSameData(inventory.getGroups(stored.host), stored.names));
    for (const group of stored.names) {
      if (inventory.groups.has(group) || this.#forgotten.includes(group)) continue;
      const member = [host, stored.host, inventory.findHost(ssh)].find((name) => inventory.getGroups(name));
      if (member !== undefined) this.#vanished.getOrInsert(group, member);
    }
  }

  /** Checks whether a compared host is still in the inventory, with exactly its stored groups. */
  isUnchanged(host: string): boolean {
    return this.#unchanged.get(host) === true;
  }

  /** Returns the response of a read or an apply, with the current groups of the host in its private data. */
  record<R extends { readonly state: Value; readonly private: Uint8Array }>(
    kind: Kind,
    response: R,
    knownHost: string | undefined,
  ): R {
    const { state, private: bytes } = response;
    if (this.#isPaused || kind.role !== "step" || isNull(state)) return response;
    const inventory = this.#inventory;
    const stored = decodeHostGroups(bytes);
    const host = knownHost ?? inventory.findHost(getSshBlock(state)) ?? stored?.host;
    // A step with private data counts as applied. See `plan-disabling.ts`.
    const held = this.#held && (stored?.names ?? this.#held.get(host ?? ""));
    const names = wasSkipped(getFields(state)) ? undefined : (held ?? inventory.getGroups(host));
    const groups = host !== undefined && names?.length ? { host, names } : undefined;
    if (isSameData(groups, stored)) return response;
    return { ...response, private: updatePrivate(kind.schema, bytes, { groups }) };
  }

  /** Returns the errors for a plan that removes objects, one for each vanished group among the compared instances. */
  listErrors(): readonly Diagnostic[] {
    return [...this.#vanished].map(([group, host]) =>
      errorDiagnostic(
        "inventory-group-missing",
        `Group "${group}" is not in the inventory`,
        `The host ${host} was in this group at the last apply, and the plan would remove objects.${didYouMean(group, [...this.#inventory.groups])} If the group was renamed by mistake, restore its name. If you intend the removals, declare the group without hosts in the Ansible inventory, or set forget_groups = [${JSON.stringify(group)}] in the provider "conn3x" block for one apply.`,
      ),
    );
  }
}

/** Reads the setting that `buildCircuitGroups` compiles. */
function parseCircuitGroups(setting: Value | undefined): GroupMembership {
  const membership = new GroupMembership();
  const inventories = setting && toPlain(setting);
  for (const hosts of isPlainObject(inventories) ? Object.values(inventories) : []) {
    for (const [name, fields] of isPlainObject(hosts) ? Object.entries(hosts) : []) {
      if (!Array.isArray(fields)) continue;
      const [address, port, ...rest] = fields.map((field) => (typeof field === "string" ? field : undefined));
      const groups = rest.filter((group) => group !== undefined);
      if (name === "") membership.declareGroups(groups);
      else membership.addHost({ name, address, port, groups });
    }
  }
  return membership;
}
