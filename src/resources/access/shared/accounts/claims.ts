/** @module Declares the claims of `user` and `group` steps, which can both manage a group's members. */
import {
  type Claim,
  isDesiredAbsent,
  knownStrings,
  type MaybeUnknown,
  mayBeDesiredAbsent,
} from "../../../framework/index.ts";

interface AccountMemberships {
  readonly name: string;
  readonly state: MaybeUnknown<"present" | "absent">;
  /** The UID or GID. Null means that the host assigns it. */
  readonly number: MaybeUnknown<number> | null;
  /** The groups of a user, or the members of a group. Null means that the step does not manage them. */
  readonly listed: MaybeUnknown<readonly MaybeUnknown<string>[]> | null;
  /** Whether the step removes all other memberships. */
  readonly isComplete: boolean;
  /** The groups that a user has on the host, if it has been read. */
  readonly existing?: readonly string[] | undefined;
}

/** A membership has a key below the user and a key below the group, because either one can list all its memberships. */
const claimMembership = (
  user: string,
  group: string,
  setting: string,
  exists?: boolean,
): readonly Claim[] => [
  { key: [`group:${group}`, `member:${user}`], role: "sets", value: "member", setting },
  { key: [`user:${user}`, `group:${group}`], role: "sets", value: "member", setting, exists },
];

/** Returns the claims of a step that manages a user or a group. */
export function claimAccount(type: "user" | "group", account: AccountMemberships): readonly Claim[] {
  const { name, listed, isComplete } = account;
  const key = [`${type}:${name}`];
  if (isDesiredAbsent(account)) return [{ key, role: "forbids", setting: "state" }];
  if (mayBeDesiredAbsent(account)) return [];
  const id = type === "user" ? "uid" : "gid";
  const numbered: readonly Claim[] =
    typeof account.number === "number"
      ? [{ key: [`${id}:${account.number}`], role: "sets", value: name, setting: id }]
      : [];
  if (!Array.isArray(listed)) return numbered;
  const setting = type === "user" ? "groups" : "members";
  const known = knownStrings(listed);
  return [
    ...numbered,
    ...(isComplete && known.length === listed.length
      ? [{ key, role: "sets", scope: "exclusive", setting } as const]
      : []),
    ...known.flatMap((other) =>
      type === "user"
        ? claimMembership(name, other, setting, account.existing?.includes(other))
        : claimMembership(other, name, setting),
    ),
  ];
}
