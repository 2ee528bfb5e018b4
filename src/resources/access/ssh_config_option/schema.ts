/**
 * @module Settings of `conn3x_ssh_config_option`.
 */

import { hasLineBreak, onRemove, partPresence, string } from "../../framework/index.ts";
import { badKeyword, badValue, valuesOf } from "../shared/openssh/config-line.ts";
import { locationSettings } from "../shared/openssh/ssh-file.ts";

export const systemFile = "/etc/ssh/ssh_config";

export type SshConfigOptionSettings = typeof sshConfigOptionSettings;

export const sshConfigOptionSettings = {
  host: string({
    required: true,
    identity: true,
    description:
      "What follows `Host`: names or patterns, `*` for all. A new block goes before the blocks with patterns, since the first value counts.",
    check: (host) =>
      /^[^\s#"']+( [^\s#"']+)*$/.test(host) && !hasLineBreak(host)
        ? undefined
        : "must be names or patterns without quotes, with one space between them",
  }),
  name: string({
    required: true,
    identity: true,
    description: "The keyword, in any letter case: `IdentityFile`.",
    check: badKeyword,
    equivalent: (a, b) => a.toLowerCase() === b.toLowerCase(),
  }),
  value: string({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    description:
      "Its arguments; a line for each where the keyword is repeated. Needed unless `state` is `absent`.",
    check: badValue,
    equivalent: (a, b) => valuesOf(a).join("\n") === valuesOf(b).join("\n"),
  }),
  state: partPresence("the option is removed from the block, and the block if nothing is left."),
  ...locationSettings("config", systemFile),
  on_remove: onRemove,
};
