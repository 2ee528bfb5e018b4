/**
 * @module Tracks the individual items of list resources, such as the keys of an `authorized_key` step. It records
 * which instances declare each item, and which items Conn3x added. See `occupies.members`.
 */

/**
 * Records which instances of one resource type declare which list items, such as SSH keys, on one host. `owner` is
 * a string that identifies the instance.
 */
export interface ListItemRegistry {
  /** Sets the list items, such as SSH keys, that the instance `owner` declares. */
  declare(owner: string, members: readonly string[]): void;
  /** Finds the other instances that also declare the given list item, and returns the full list of each. */
  otherLists(owner: string, member: string): readonly (readonly string[])[];
  /**
   * The list items, such as SSH keys, that Conn3x added in this run or an earlier one, as opposed to those that already
   * existed.
   */
  readonly added: Set<string>;
  /**
   * Whether this process has planned every instance in the run. It is false if the process only applies a plan from
   * OpenTofu or Terraform, because it then sees the instances one at a time.
   */
  hasWholePlan: boolean;
}

export function createMemberRegistry(): ListItemRegistry {
  const owners = new Map<string, Set<string>>();
  const declared = new Map<string, readonly string[]>();
  return {
    declare(owner, members) {
      for (const member of declared.get(owner) ?? []) owners.get(member)?.delete(owner);
      for (const member of members) owners.set(member, (owners.get(member) ?? new Set()).add(owner));
      declared.set(owner, members);
    },
    otherLists: (owner, member) =>
      [...(owners.get(member) ?? [])].filter((one) => one !== owner).map((one) => declared.get(one)!),
    added: new Set(),
    hasWholePlan: false,
  };
}
