/** @module The `plain-secret` rule reports secrets that are hard-coded or not marked as sensitive. */
import { isRevision } from "../../revision/revision.ts";
import { at, formatPath } from "../../values/path.ts";
import { findSecrets } from "../find-secrets.ts";
import {
  getKindName,
  getUncommentedText,
  isCopiedSetting,
  isPresentResource,
  isSet,
} from "./instance-helpers.ts";
import { type BuiltInRule, exampleStep } from "./rule.ts";

/**
 * Matches the names of settings that hold credentials. Their values are masked in plans, but a hard-coded value is
 * still exposed in the repository.
 */
const credential = /^(?:ssh\.)?(?:\w*password|passphrase|private_key|authorization)$/;

/**
 * The settings that are not scanned for secrets. They hold search patterns (`regexp`) or values that come from outside
 * the step, such as the inherited `ssh` settings.
 */
const excludedSettings = [
  "regexp",
  "insert_after",
  "insert_before",
  "changed_when",
  "after",
  "before",
  "ssh",
];

export const plainSecret: BuiltInRule = {
  id: "plain-secret",
  description: "Unprotected secret in a setting",
  severity: "error",
  help:
    "A value that is not marked as sensitive appears in plans and logs, and a hard-coded secret stays in the repository's history. " +
    "The rule detects private keys, access tokens, passwords in URLs and on command lines, values with names such as `password` and `token`, " +
    "and hard-coded login and database passwords. Pass the value in a variable with `sensitive = true`, " +
    "and prefer `secret_content` and `secret_environment`. The rule does not search files that are referenced by `source`.",
  example: {
    wrong: exampleStep("env", "file", { path: '"/etc/shop.env"', content: '"DB_PASSWORD=tr0ub4dor"' }),
    right: exampleStep("env", "file", {
      path: '"/etc/shop.env"',
      secret_content: '"DB_PASSWORD=${var.password}"',
      mode: '"0600"',
    }),
  },
  *analyzeResource(resource) {
    if (!isPresentResource(resource) || getKindName(resource) === "assert") return;
    const advice = "Pass the secret in a variable with sensitive = true, and rotate it if it was committed.";
    const { after } = resource.change;
    const written = resource.conn3x.written ?? {};
    for (const [name, { literal }] of Object.entries(written))
      if (literal && credential.test(name))
        yield { path: name.split("."), message: `The setting "${name}" is hard-coded. ${advice}` };
    const searched = Object.keys(after ?? {})
      .concat(Object.keys(written).filter((name) => after?.[name] === undefined))
      .filter((name) => after?.[name] !== null && isSet(resource, name))
      .filter((name) => !excludedSettings.includes(name) && !isCopiedSetting(resource, name))
      .map((name) => [
        name,
        typeof after?.[name] === "object" ? after[name] : getUncommentedText(resource, name),
      ]);
    const found = findSecrets(Object.fromEntries(searched))
      .filter(({ path, text }) => path[0] !== "triggers" || !isRevision(text))
      .map((one) => [formatPath(at(...one.path)), one] as const);
    for (const [name, { path, description }] of new Map(found.reverse()))
      yield { path, message: `The setting "${name}" contains ${description}. ${advice}` };
  },
};
