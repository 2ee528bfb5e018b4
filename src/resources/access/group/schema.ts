/**
 * @module Settings of `conn3x_group`.
 */
import {
  badAccountId,
  badAccountName,
  bool,
  each,
  number,
  onRemoveUnused,
  presence,
  sameSet,
  string,
  stringList,
} from "../../framework/index.ts";

export type GroupSettings = typeof groupSettings;

export const groupSettings = {
  name: string({ required: true, identity: true, description: "Name of the group.", check: badAccountName }),
  state: {
    ...presence("the group is deleted. A user's primary group cannot be."),
    inheritsHostValue: true,
  } as const,
  gid: number({
    optional: true,
    computed: true,
    observed: true,
    description: "Its number. Unset: the host picks one. When it changes, files keep the old number.",
    check: badAccountId,
  }),
  members: stringList({
    optional: true,
    observed: true,
    description:
      "All users that have it as a supplementary group: others are removed from it. Unset: members are left alone, for `groups` of `user` to set.",
    check: each(badAccountName),
    equivalent: sameSet,
  }),
  system: bool({
    optional: true,
    hostEffect: false,
    description: "Whether a new group gets a number from the system's range. Default false.",
  }),
  on_remove: onRemoveUnused("the group is deleted"),
};
