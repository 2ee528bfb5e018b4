/**
 * @module Settings of `conn3x_group`.
 */
import { bool, number, string, stringList } from "../../../values/schema/schema.ts";
import { badAccountId, badAccountName } from "../../framework/accounts/settings.ts";
import { each } from "../../framework/checks.ts";
import { onRemoveUnused, presence } from "../../framework/settings.ts";
import { sameSet } from "../../framework/string-sets.ts";

export type GroupSettings = typeof groupSettings;

export const groupSettings = {
  name: string({ required: true, identity: true, describe: "Name of the group.", check: badAccountName }),
  state: {
    ...presence("the group is deleted. A user's primary group cannot be."),
    inheritsHostValue: true,
  } as const,
  gid: number({
    optional: true,
    computed: true,
    observed: true,
    describe: "Its number. Unset: the host picks one. When it changes, files keep the old number.",
    check: badAccountId,
  }),
  members: stringList({
    optional: true,
    observed: true,
    describe:
      "All users that have it as a supplementary group: others are removed from it. Unset: members are left alone, for `groups` of `user` to set.",
    check: each(badAccountName),
    equivalent: sameSet,
  }),
  system: bool({
    optional: true,
    hostEffect: false,
    describe: "Whether a new group gets a number from the system's range. Default false.",
  }),
  on_remove: onRemoveUnused("the group is deleted"),
};
