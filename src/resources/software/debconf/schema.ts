/**
 * @module Settings of `conn3x_debconf`.
 */
import { bool, hasLineBreak, matching, oneOf, onRemove, string } from "../../framework/index.ts";

/** debconf trims answers, and its database reads a backslash and an n as a line break. */
const checkAnswer = (answer: string): string | undefined =>
  hasLineBreak(answer) || /\\n|^\s|\s$/.test(answer)
    ? String.raw`must be one line, without white space at its ends and without \n: debconf cannot store that`
    : undefined;

export type DebconfSettings = typeof debconfSettings;

export const debconfSettings = {
  question: string({
    required: true,
    identity: true,
    description: "Name of the question, as `debconf-show PACKAGE` lists it: `postfix/mailname`.",
    check: matching(/^\w[\w+.-]*\/[\w+./:@-]+$/, 'a name such as "postfix/mailname"'),
  }),
  package: string({
    optional: true,
    hostEffect: false,
    description: "The package that asks it. Default: the part of `question` before the first slash.",
    check: matching(/^[a-z0-9][a-z0-9+.:-]+$/, "the name of a package"),
  }),
  type: oneOf(["string", "boolean", "select", "multiselect"], {
    optional: true,
    hostEffect: false,
    description:
      "Type of `value`: `string` (default), `boolean`, `select`, or `multiselect`, whose choices are separated by commas and may be in any order.",
  }),
  value: string({
    optional: true,
    observed: true,
    oneOf: "answer",
    description: "The answer. One of `value` and `password` is needed.",
    check: checkAnswer,
  }),
  password: string({
    optional: true,
    sensitive: true,
    writeOnly: "password_set",
    oneOf: "answer",
    description:
      "The answer to a question of type password; it is in no plan or state. Packages erase it once they have used it, so it is set when it changes here, and never drifts.",
    check: checkAnswer,
  }),
  password_set: bool({ computed: true, description: "True if `password` is set, else null." }),
  reconfigure: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether `dpkg-reconfigure` runs after the answer has changed, if the package is installed. Default false.",
  }),
  on_remove: onRemove,
};
