/** @module Declares the settings of `conn3x_debconf`. */
import { bool, hasLineBreak, matching, oneOf, onRemove, string } from "../../framework/index.ts";

/**
 * Rejects values that debconf cannot store. debconf trims whitespace, and its database interprets the sequence `\n` as
 * a line break.
 */
const checkAnswer = (answer: string): string | undefined =>
  hasLineBreak(answer) || /\\n|^\s|\s$/.test(answer)
    ? String.raw`must be a single line without leading or trailing whitespace and without the sequence \n, because debconf cannot store such a value`
    : undefined;

export type DebconfSettings = typeof debconfSettings;

export const debconfSettings = {
  question: string({
    required: true,
    identity: true,
    description: "The name of the question as listed by `debconf-show PACKAGE`, such as `postfix/mailname`.",
    check: matching(/^\w[\w+.-]*\/[\w+./:@-]+$/, 'a name such as "postfix/mailname"'),
  }),
  package: string({
    optional: true,
    hostEffect: false,
    description:
      "The package that owns the question. Defaults to the part of `question` before the first slash.",
    check: matching(/^[a-z0-9][a-z0-9+.:-]+$/, "the name of a package"),
  }),
  type: oneOf(["string", "boolean", "select", "multiselect"], {
    optional: true,
    hostEffect: false,
    description:
      "The type of `value`: `string` (the default), `boolean`, `select` or `multiselect`. The choices of a `multiselect` value are separated by commas and may be in any order.",
  }),
  value: string({
    optional: true,
    observed: true,
    oneOf: "answer",
    description: "The answer to the question. Exactly one of `value` and `password` is required.",
    check: checkAnswer,
  }),
  password: string({
    optional: true,
    sensitive: true,
    writeOnly: "password_set",
    oneOf: "answer",
    description:
      "The answer to a question of type password. It is never stored in the state. Packages erase a password after they use it, so the step sets it only when the configured value changes and never reports drift for it.",
    check: checkAnswer,
  }),
  password_set: bool({ computed: true, description: "True if `password` is set, and null otherwise." }),
  reconfigure: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether to run `dpkg-reconfigure` after the answer changes, if the package is installed. A package that reads the setting from its configuration files, such as `locales` or `tzdata`, is reconfigured up to three times, so that it writes the answer to those files. Defaults to `false`.",
  }),
  on_remove: onRemove,
};
