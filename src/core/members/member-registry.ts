/**
 * @module Records which instances of a run declare each member of a list, and which members Conn3x added: see `StepKind.members`.
 */

/**
 * The list members that the instances of one kind declare on one host. An owner is any string that identifies an
 * instance.
 */
export interface MemberRegistry {
  /** Replaces the members that the owner declares. */
  declare(owner: string, members: readonly string[]): void;
  /** Returns the complete member list of each other owner that declares the member. */
  otherLists(owner: string, member: string): readonly (readonly string[])[];
  /** The members that Conn3x added, in this run or according to the state of an instance that this run has seen. */
  readonly added: Set<string>;
  /**
   * Whether this process refreshed the instances, and therefore planned the whole run. A process that only applies an
   * external engine's plan learns about each instance when that instance is applied.
   */
  hasWholePlan: boolean;
}

export function createMemberRegistry(): MemberRegistry {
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
