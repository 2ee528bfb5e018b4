/**
 * @module Settings of `conn3x_ssh_config_option`.
 */

import { hasLineBreak, onRemove, partPresence, string } from "../../framework/index.ts";
import { splitOptionValues, validateKeyword, validateOptionValue } from "../shared/openssh/config-line.ts";
import { locationSettings } from "../shared/openssh/ssh-file.ts";

export const systemFile = "/etc/ssh/ssh_config";

export type SshConfigOptionSettings = typeof sshConfigOptionSettings;

export const sshConfigOptionSettings = {
  host: string({
    required: true,
    identity: true,
    description:
      "The host names or patterns of the `Host` block, or `*` for all hosts. A new block is inserted before any blocks with patterns, because `ssh` uses the first value that it finds.",
    check: (host) =>
      /^[^\s#"']+( [^\s#"']+)*$/.test(host) && !hasLineBreak(host)
        ? undefined
        : "must be host names or patterns without quotes, separated by single spaces",
  }),
  name: string({
    required: true,
    identity: true,
    description: "The keyword of the option, such as `IdentityFile`. It is case-insensitive.",
    check: validateKeyword,
    equivalent: (a, b) => a.toLowerCase() === b.toLowerCase(),
  }),
  value: string({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    description:
      "The value of the option. To repeat the keyword, put each value on its own line. Required unless `state` is `absent`.",
    check: validateOptionValue,
    equivalent: (a, b) => splitOptionValues(a).join("\n") === splitOptionValues(b).join("\n"),
  }),
  state: partPresence(
    "the option is removed from the block. The block is also removed if it has no other options.",
  ),
  ...locationSettings("config", systemFile),
  on_remove: onRemove,
};
