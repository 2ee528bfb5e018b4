/**
 * @module The `key-options-prefix` rule reports `authorized_keys` lines that put options in front of an interpolated
 * key, as in `restrict ${var.key}`.
 */
import { isPresentResource } from "./instance-helpers.ts";
import { type BuiltInRule, exampleStep } from "./rule.ts";

/** Matches a quoted option value, in which sshd(8) treats `\"` as a literal quotation mark. */
const quotedValue = /"(?:\\"|[^"\n])*"/g;

/**
 * Matches an `authorized_keys` line in which options precede an interpolated key, such as `restrict …` (the `…` stands
 * for the interpolation). Lines that start with a key type, a comment or the interpolation itself do not have options
 * and do not match.
 */
const prefixedInterpolation = /^[ \t]*(?!#|(?:ssh|ecdsa|sk)-)\S*[^\s\u2026]\S*[ \t]+\u2026/m;

export const keyOptionsPrefix: BuiltInRule = {
  id: "key-options-prefix",
  description: "Options in front of an interpolated SSH key restrict only its first line",
  severity: "warning",
  help:
    "Each line of `authorized_keys` has its own options. If the interpolated value has a second line, the key on that line can log in without restrictions. " +
    "Anyone who controls the value, such as a user of another host, can add that line. " +
    "Move the options to the `options` setting, which applies to every key. The rule checks only a string template that is written directly in `key`. It does not follow local values or function calls.",
  example: {
    wrong: exampleStep("backup", "authorized_key", {
      user: '"backup"',
      key: '"restrict ${var.backup_key}"',
    }),
    right: exampleStep("backup", "authorized_key", {
      user: '"backup"',
      key: "var.backup_key",
      options: '"restrict"',
    }),
  },
  *analyzeResource(resource) {
    if (!isPresentResource(resource, "authorized_key")) return;
    const template = resource.conn3x.written?.key?.template ?? "";
    if (prefixedInterpolation.test(template.replace(quotedValue, '""')))
      yield {
        path: ["key"],
        message:
          'If the interpolated value contains several SSH keys, the options in "key" apply only to the first one. Move them to the "options" setting.',
      };
  },
};
