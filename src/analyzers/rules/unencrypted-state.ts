/** @module The `unencrypted-state` rule reports sensitive values that would be stored in a state that is not encrypted. */
import { providerSchema } from "../../core/index.ts";
import { formatNameList } from "../../diagnostics/name-list.ts";
import { asObject } from "../../values/json/json-tree.ts";
import type { ResourceChange } from "../analyzer.ts";
import { isSet } from "./instance-helpers.ts";
import { type BuiltInRule, exampleStep } from "./rule.ts";

const encryptionAdvice = "encrypt the state with an encryption block";

export const unencryptedState: BuiltInRule = {
  id: "unencrypted-state",
  description: "Secret in an unencrypted state",
  severity: "warning",
  help:
    "Marking a value as sensitive hides it in plans, but the state still stores it in clear text. " +
    "Use a [write-only setting](../../guides/secrets.md) such as `secret_content`, which is never stored, or [encrypt the state](../../guides/encrypt-state.md). " +
    "The rule checks the settings of steps and the outputs of the root module. It accepts an `encryption` block or `TF_ENCRYPTION` that encrypts the state. " +
    "Server-side encryption of a bucket does not count, because it does not hide the state from anyone who can read the bucket. " +
    "To list the secrets that an existing state contains, run `conn3x state list -secrets`.",
  example: {
    wrong: exampleStep("token", "file", {
      path: '"/etc/shop.token"',
      content: "var.password",
      mode: '"0600"',
    }),
    right: exampleStep("token", "file", {
      path: '"/etc/shop.token"',
      secret_content: "var.password",
      mode: '"0600"',
    }),
  },
  *analyze({ resource_changes, conn3x }) {
    if (conn3x.state_encrypted) return;
    for (const resource of resource_changes) {
      const attributes = providerSchema.resources.get(resource.type)?.attributes ?? {};
      for (const name of listSensitiveSettings(resource)) {
        if (attributes[name]?.writeOnly !== undefined) continue;
        const alternative =
          `secret_${name}` in attributes ? `Use "secret_${name}" instead, or` : "To protect it,";
        yield {
          address: resource.address,
          path: [name],
          message: `The state would store the sensitive value of "${name}" in clear text. ${alternative} ${encryptionAdvice}.`,
        };
      }
    }
    if (conn3x.sensitive_outputs.length > 0)
      yield {
        message: `The state would store these sensitive outputs in clear text: ${formatNameList(conn3x.sensitive_outputs)}. Remove them, or ${encryptionAdvice}.`,
      };
  },
};

function listSensitiveSettings(resource: ResourceChange): readonly string[] {
  const { after, after_sensitive: mask } = resource.change;
  if (after === null) return [];
  return Object.entries(asObject(mask))
    .filter(([name, inner]) => isSet(resource, name) && holdsSensitiveValue(inner, after[name]))
    .map(([name]) => name);
}

/** Checks a value against its mask from `after_sensitive`. An unknown value is absent, and an unset one is null. */
function holdsSensitiveValue(mask: unknown, value: unknown): boolean {
  if (typeof mask !== "object" || mask === null) return mask === true && value !== null;
  const values = (value ?? {}) as Readonly<Record<string, unknown>>;
  return Object.entries(mask).some(([key, inner]) => holdsSensitiveValue(inner, values[key]));
}
