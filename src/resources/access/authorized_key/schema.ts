/**
 * @module Settings of `conn3x_authorized_key`.
 */

import {
  bool,
  checkAccountName,
  type Desired,
  isSameSet,
  onRemove,
  type Planned,
  partPresence,
  printablePath,
  string,
} from "../../framework/index.ts";
import {
  formatKeyLine,
  hasControlCharacter,
  parseKeyLines,
  validatePublicKeys,
} from "../shared/openssh/public-key.ts";

/**
 * Matches comma-separated key options of the form `NAME` or `NAME="VALUE"`, in which `\"` is an escaped quote. sshd
 * ignores a line whose options have any other form.
 */
const optionListPattern = /^(?:[\w-]+(?:="(?:\\"|\\(?!")|[^"\\])*")?(?:,(?!$)|$))*$/;

const optionSyntax =
  'separated by commas, with no spaces and with values in double quotes, such as restrict,from="10.0.0.0/8"';

const validateKeyOptions = (text: string): string | undefined =>
  parseKeyLines(text).every(({ before }) => optionListPattern.test(before.join(" ")))
    ? undefined
    : `must have its options ${optionSyntax}`;

export type AuthorizedKeySettings = typeof authorizedKeySettings;

/**
 * The settings of an `authorized_key` step during plan or apply. Always compare `exclusive` with `=== true`, because it
 * may be unknown or null instead of a boolean.
 */
export type AuthorizedKeyStepValues = Planned<AuthorizedKeySettings> | Desired<AuthorizedKeySettings>;

export const authorizedKeySettings = {
  user: string({
    required: true,
    identity: true,
    description:
      "The name of the user account that the keys grant access to. If `~/.ssh` is missing, it is created with mode `0700`. A new `authorized_keys` file is created with mode `0600`.",
    check: checkAccountName,
  }),
  key: string({
    required: true,
    observed: true,
    inheritsHostValue: true,
    description:
      'One or more public keys, one per line, in `authorized_keys` format: any options, then the key type, the key and a comment. An example is `restrict,from="10.0.0.0/8" ssh-ed25519 AAAA… backup`. If you remove a key from this setting, it is removed from the host unless another step declares it.',
    check: (text) => validatePublicKeys(text) ?? validateKeyOptions(text),
    equivalent: (a, b) => isSameSet(parseKeyLines(a).map(formatKeyLine), parseKeyLines(b).map(formatKeyLine)),
  }),
  options: string({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    description:
      'The sshd(8) options to apply to every key in `key`, such as `restrict,command="/usr/bin/rrsync -ro /srv"`. If set, even to an empty string, the keys in `key` must not have options of their own. Set it whenever the keys come from a file, a variable or another host.',
    check: (text) =>
      optionListPattern.test(text) && !hasControlCharacter(text)
        ? undefined
        : `must be one line of options ${optionSyntax}`,
  }),
  replace_existing_options: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether to apply `options` to a key that is already authorized on the host and was not added by this step. Defaults to `false`, so the step fails instead of changing such a key, unless `exclusive` is set. The default keeps a `key` from an untrusted source, such as another host, from locking out an administrator.",
  }),
  exclusive: bool({
    optional: true,
    observed: true,
    default: false,
    description:
      "Whether to remove all other keys of the user, including keys that other steps manage. The plan lists the keys that will be removed. Keys are removed from every file that sshd reads for the user, or only from `path` if that is set. Other files that several users share are not changed. Defaults to `false`.",
  }),
  state: partPresence(
    "the keys are removed from every file that sshd reads for the user, such as `authorized_keys2`, regardless of their options and comments.",
  ),
  path: string({
    optional: true,
    identity: true,
    description:
      "The absolute path of the authorized keys file. Set this if sshd's `AuthorizedKeysFile` is not `~/.ssh/authorized_keys`. The step then reads and changes only this file.",
    check: printablePath,
    hostPath: { role: "managed", guarded: true, user: "user" },
  }),
  ignore_removal_errors: bool({
    optional: true,
    internal: true,
    hostEffect: false,
    description:
      "Whether removing the step succeeds with a warning if the keys cannot be removed from the user's home directory. Set it if the account is deleted together with the step, so that the user cannot prevent the deletion. It has no effect with `path`, for root or for the login user. Defaults to `false`.",
  }),
  on_remove: onRemove,
};
