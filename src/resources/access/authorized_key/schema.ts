/**
 * @module Settings of `conn3x_authorized_key`.
 */

import {
  badAccountName,
  bool,
  type Desired,
  fileUnlessAbsent,
  onRemove,
  type Planned,
  partPresence,
  printablePath,
  sameSet,
  string,
} from "../../framework/index.ts";
import { badKeys, formatKeyLine, hasControlCharacter, parseKeyLines } from "../shared/openssh/public-key.ts";

/** `NAME` or `NAME="VALUE"`, with commas between them. sshd ignores a line with anything else. `\"` never ends a value. */
const optionList = /^(?:[\w-]+(?:="(?:\\"|\\(?!")|[^"\\])*")?(?:,(?!$)|$))*$/;

const optionSyntax =
  'joined by commas, without spaces and with values in double quotes: restrict,from="10.0.0.0/8"';

const badKeyOptions = (text: string): string | undefined =>
  parseKeyLines(text).every(({ before }) => optionList.test(before.join(" ")))
    ? undefined
    : `must have its options ${optionSyntax}`;

export type AuthorizedKeySettings = typeof authorizedKeySettings;

/** The settings in any phase. `exclusive` may be externally managed, so it is compared with `true`. */
export type AuthorizedKey = Planned<AuthorizedKeySettings> | Desired<AuthorizedKeySettings>;

export const authorizedKeySettings = {
  user: string({
    required: true,
    identity: true,
    description: "The user. A missing `~/.ssh` is created with mode `0700`, the file with `0600`.",
    check: badAccountName,
  }),
  key: string({
    required: true,
    observed: true,
    inheritsHostValue: true,
    description:
      'One key or several, each on a line as in `authorized_keys`: options if any, type, key, comment. `restrict,from="10.0.0.0/8" ssh-ed25519 AAAA… backup`. A key that is edited out is removed from the host, unless another step declares it.',
    check: (text) => badKeys(text) ?? badKeyOptions(text),
    equivalent: (a, b) => sameSet(parseKeyLines(a).map(formatKeyLine), parseKeyLines(b).map(formatKeyLine)),
  }),
  options: string({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    description:
      'Options of sshd(8) for every key in `key`, such as `restrict,command="/usr/bin/rrsync -ro /srv"`. A key that has options of its own is then an error, also with `options = ""`. Use it whenever the keys come from a file, a variable or another host.',
    check: (text) =>
      optionList.test(text) && !hasControlCharacter(text)
        ? undefined
        : `must be one line of options ${optionSyntax}`,
  }),
  replace_existing_options: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether `options` also replaces the options of a key that was authorized before this step declared it. Default false: such a key is an error unless `exclusive` is set, so that a value from another host cannot restrict an administrator's key.",
  }),
  exclusive: bool({
    optional: true,
    observed: true,
    default: false,
    description:
      'Whether all other keys are removed, also those of other steps; a plan names them. It covers the same files as `state = "absent"`, except files that users share. Default false.',
  }),
  state: partPresence(
    "these keys are removed, whatever their options and comments are, from every file that sshd reads for the user, such as `authorized_keys2`.",
  ),
  path: string({
    optional: true,
    identity: true,
    description:
      "Absolute path of the file, where sshd's `AuthorizedKeysFile` is not `~/.ssh/authorized_keys`. The step then reads and changes only this file.",
    check: printablePath,
    occupies: fileUnlessAbsent(),
  }),
  on_remove: onRemove,
};
