/**
 * @module Records which instances of a run declare each member of a list, and which members Conn3x added: see `StepKind.members`.
 */

/** The members of one kind on one host. An owner is any string that identifies an instance. */
export interface MemberRegistry {
  /** Replaces the members that the owner declares. */
  declare(owner: string, members: readonly string[]): void;
  isDeclaredByAnother(owner: string, member: string): boolean;
  /** The members that Conn3x added, in this run or according to the state of an instance that this run has seen. */
  readonly added: Set<string>;
  /**
   * Whether this process refreshed the instances, and so planned the whole run. If it only applies a saved plan, it does not
   * know an instance before that instance's turn.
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
    isDeclaredByAnother: (owner, member) => [...(owners.get(member) ?? [])].some((one) => one !== owner),
    added: new Set(),
    hasWholePlan: false,
  };
}
