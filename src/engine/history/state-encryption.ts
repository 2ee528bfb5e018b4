/**
 * @module Reads OpenTofu's state encryption settings, so that the history can be encrypted with the same passphrase.
 * Source: https://opentofu.org/docs/language/state/encryption/
 */
import { providerSchema } from "../../core/index.ts";
import { SourceFile } from "../../diagnostics/source.ts";
import { parseFile } from "../../lang/hcl/parse/parse.ts";
import type { Expression, HclBody } from "../../lang/hcl/syntax-tree.ts";
import type { Project } from "../engine.ts";
import { listSettingsBlocks } from "../state/backend/state-restrictions.ts";
import { createRootEvaluator } from "../static-evaluation.ts";

export interface StateEncryption {
  /** Whether new states are encrypted. It is also true if the settings cannot be interpreted. */
  readonly isEnabled: boolean;
  /** The passphrase of new states, if they use a `pbkdf2` key provider whose passphrase can be evaluated. */
  readonly current?: string | undefined;
  /** The passphrases of all `pbkdf2` key providers, which include those of a `fallback` block. */
  readonly passphrases: readonly string[];
}

/** Reads the `encryption` block and the variable `TF_ENCRYPTION`, whose settings take precedence. */
export function readStateEncryption(
  project: Pick<Project, "configuration" | "variables">,
  { TF_ENCRYPTION: text = "" }: NodeJS.ProcessEnv,
): StateEncryption {
  const bodies = listSettingsBlocks(project.configuration, "encryption").map(({ body }) => body);
  if (bodies.length === 0 && text.trim() === "") return { isEnabled: false, passphrases: [] };
  const parsed = parseFile(new SourceFile("TF_ENCRYPTION", text));
  const settings = new Map([...bodies, parsed.body].flatMap((body) => flattenBody(body, "")));
  const evaluate = createRootEvaluator({ ...project, provider: { schema: providerSchema } }, {});
  const passphrases = new Map(
    [...settings].flatMap(([name, expression]) => {
      const provider = /^(key_provider\.pbkdf2\..+)\.passphrase$/.exec(name)?.[1];
      const data = provider === undefined ? undefined : evaluate(expression).value.data;
      return typeof data === "string" ? [[provider, data] as const] : [];
    }),
  );
  const all = [...passphrases.values()];
  if (parsed.diagnostics.length > 0) return { isEnabled: true, passphrases: all };
  const method = formatReference(settings.get("state.method"));
  const isPlanOnly = !settings.has("state.method") && settings.has("plan.method");
  return {
    isEnabled: !isPlanOnly && !method.startsWith("method.unencrypted."),
    current: passphrases.get(formatReference(settings.get(`${method}.keys`))),
    passphrases: all,
  };
}

/** Returns the attributes of a body and its nested blocks under names such as `method.aes_gcm.main.keys`. */
const flattenBody = ({ items }: HclBody, prefix: string): readonly (readonly [string, Expression])[] =>
  items.flatMap((item) =>
    item.kind === "attribute"
      ? [[`${prefix}${item.name}`, item.expression] as const]
      : flattenBody(
          item.body,
          `${prefix}${[item.type, ...item.labels.map(({ value }) => value)].join(".")}.`,
        ),
  );

/** Formats a reference such as `method.aes_gcm.main`. The result for any other expression matches no setting. */
function formatReference(expression: Expression | undefined): string {
  if (expression?.kind === "variable") return expression.name;
  return expression?.kind === "attributeAccess"
    ? `${formatReference(expression.object)}.${expression.name}`
    : "";
}
