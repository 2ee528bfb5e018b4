/**
 * @module Settings of `conn3x_group`.
 */
import {
  bool,
  checkAccountId,
  checkAccountName,
  each,
  isSameSet,
  number,
  onRemoveKeepByDefault,
  presence,
  string,
  stringList,
} from "../../framework/index.ts";

export type GroupSettings = typeof groupSettings;

export const groupSettings = {
  name: string({
    required: true,
    identity: true,
    description: "The name of the group.",
    check: checkAccountName,
  }),
  state: {
    ...presence("the group is deleted. A user's primary group cannot be deleted."),
    inheritsHostValue: true,
  } as const,
  gid: number({
    affectsOtherSteps: true,
    optional: true,
    computed: true,
    observed: true,
    description:
      "The numeric group ID (GID). If omitted, the host assigns one. When the GID changes, existing files keep the old GID.",
    check: checkAccountId,
  }),
  members: stringList({
    optional: true,
    observed: true,
    keepsOnHost: "value",
    description:
      "The complete list of users that have this group as a supplementary group. Any other members are removed. If omitted, membership is not managed, so you can set it with `groups` in `user` steps.",
    check: each(checkAccountName),
    equivalent: isSameSet,
  }),
  system: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether a new group is assigned a GID from the range for system groups. Defaults to `false`.",
  }),
  on_remove: {
    ...onRemoveKeepByDefault("the group is deleted"),
    description:
      "The effect of removing the step. By default, the group stays, and the listed `members` leave it. With `delete`, the group is deleted. With `keep`, the host is not changed.",
  },
};
