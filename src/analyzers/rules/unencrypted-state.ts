/** @module The `unencrypted-state` rule reports sensitive values that would be stored in a state that is not encrypted. */

import { providerSchema } from "../../core/index.ts";
import { formatNameList } from "../../diagnostics/name-list.ts";
import type { ResourceChange } from "../analyzer.ts";
import { getKindName, isCopiedSetting, listSensitiveSettings } from "./instance-helpers.ts";
import { type BuiltInRule, exampleStep } from "./rule.ts";

const encryptionAdvice = "encrypt the state with an encryption block";

export const unencryptedState: BuiltInRule = {
  id: "unencrypted-state",
  description: "Secret in an unencrypted state",
  severity: "warning",
  help:
    "Marking a value as sensitive hides it in plans, but the state still stores it in clear text. " +
    "Use a [write-only setting](../guides/secrets.md) such as `secret_content`, which is never stored, or [encrypt the state](../guides/state.md#encrypt-the-state). " +
    "The rule checks the settings of steps and the outputs of the root module. It accepts an `encryption` block or `TF_ENCRYPTION` that encrypts the state. " +
    "Server-side encryption of a bucket does not count, because it does not hide the state from anyone who can read the bucket. " +
    "To list the secrets that an existing state contains, run `conn3x state list -secrets`. Backups of the state, such as `terraform.tfstate.backup`, keep a secret after you remove it.",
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
    // A procedure has no state.
    for (const resource of resource_changes.filter((one) => one.conn3x.procedure === undefined)) {
      const attributes = providerSchema.resources.get(resource.type)?.attributes ?? {};
      for (const name of listSensitiveSettings(resource)) {
        const { writeOnly, type, computed, optional } = attributes[name] ?? {};
        // A condition reveals no secret, and a copy of a setting is reported at the setting itself.
        const isCopy = isCopiedSetting(resource, name) || (computed && !optional);
        if (writeOnly !== undefined || type?.kind === "bool" || isCopy) continue;
        const alternative = adviseOnSetting(resource, name, attributes);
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

/** Returns the start of the advice. A `template` step compiles to a `file`, but has `secret` instead of `secret_content`. */
function adviseOnSetting(resource: ResourceChange, name: string, attributes: object): string {
  if (!(`secret_${name}` in attributes)) return "To protect it,";
  const mayBeTemplate = getKindName(resource) === "file" && resource.conn3x.circuit !== null;
  return `Use "secret_${name}" instead${mayBeTemplate ? " (in a template step, set secret = true)" : ""}, or`;
}
