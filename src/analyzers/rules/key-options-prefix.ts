/**
 * @module The rule `key-options-prefix`.
 */
import { isWanted } from "./instance.ts";
import { exampleStep, type ShippedRule } from "./rule.ts";

/** A quoted option value. sshd(8) treats `\"` in it as a quotation mark. */
const quotedValue = /"(?:\\"|[^"\n])*"/g;

/**
 * Options, white space, and then an interpolation (`…`) in place of the key. The first field is not a key type, a comment, or
 * only an interpolation, which may be a key that is followed by its comment.
 */
const prefixedInterpolation = /^[ \t]*(?!#|(?:ssh|ecdsa|sk)-)\S*[^\s…]\S*[ \t]+…/m;

export const keyOptionsPrefix: ShippedRule = {
  id: "key-options-prefix",
  description: "Options in front of an interpolated SSH key restrict only its first line",
  severity: "warning",
  help:
    "Each line of `authorized_keys` has its own options. If the interpolated value has a second line, the key on that line can log in without restrictions. " +
    "Anyone who controls the value, such as a user of another host, can add that line. " +
    "Move the options to the `options` setting, which applies to every key. The rule checks the string template of `key` itself, not locals or function calls.",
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
    if (!isWanted(resource, "authorized_key")) return;
    const template = resource.conn3x.written?.key?.template ?? "";
    if (prefixedInterpolation.test(template.replace(quotedValue, '""')))
      yield {
        path: ["key"],
        message:
          'The options in "key" apply only to the first key of the interpolated value. Move them to the "options" setting.',
      };
  },
};
