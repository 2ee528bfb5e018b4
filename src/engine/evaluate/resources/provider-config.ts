/** @module Evaluates the `provider "conn3x"` block before any resource is read. */

import { type Configuration, collectBodyExpressions } from "../../../compiler/index.ts";
import type { Provider } from "../../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { type Block, findAttribute } from "../../../lang/hcl/syntax-tree.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { getPath, setPath } from "../../../values/nested-values.ts";
import { at } from "../../../values/path.ts";
import { schemaType } from "../../../values/schema/schema.ts";
import { markedStrings, registerSensitiveSettings } from "../../../values/secrets/secret-registry.ts";
import { nullValue } from "../../../values/value.ts";
import type { DiagnosticCollector } from "../diagnostic-collector.ts";
import type { EvaluationContext } from "../names/evaluation-context.ts";
import type { ModuleExpressions } from "../names/reference-index.ts";
import { createScopeFactory } from "../names/scope-factory.ts";
import { withoutSecrets } from "../redact-diagnostics.ts";
import { createBodyDecoder } from "./body-decoder.ts";
import { unknownResources } from "./resource-values.ts";
import { settingRange } from "./setting-source-range.ts";
import { toTryCredentialCalls, withTryCredential } from "./try-credential.ts";

/** The engine passes neither the meta-arguments to the provider, nor `circuit_groups`, which `supplyInventory` replaces. */
const omittedArguments = new Set(["alias", "version", "circuit_groups"]);

/** The generated settings whose entries are each needed only by some hosts or steps. */
export const circuitSecretSettings: readonly string[] = ["circuit_logins", "circuit_credentials"];

/**
 * Evaluates and validates the provider block, then configures the provider. Values that depend on resources are passed
 * as unknown. So is a step's credential that cannot be decrypted, whose error is reported when the provider needs it.
 *
 * @param deferred receives the errors in {@link circuitSecretSettings}, whose affected entries are unknown. The errors
 *   are copied to `problems` when the provider needs such an entry.
 */
export function configureProvider(
  { providers }: Configuration,
  evalContext: EvaluationContext,
  provider: Provider,
  problems: DiagnosticCollector,
  deferred?: DiagnosticCollector,
): void {
  const [block, ...others] = providers;
  for (const other of others) problems.report(multipleProvidersError(other));
  if (block?.body.items.some((item) => item.kind === "attribute" && item.name === "alias")) {
    problems.report(multipleProvidersError(block));
  }
  const undecrypted: Diagnostic[] = [];
  const functions =
    block && findAttribute(block.body, "circuit_credentials")
      ? withTryCredential(evalContext.functions, (error) => undecrypted.push(error))
      : evalContext.functions;
  const { value: config, paths: marks } =
    block === undefined
      ? { value: nullValue(schemaType(provider.schema.provider)), paths: [] }
      : evaluateProviderBlock(block, { ...evalContext, functions }, provider, problems, deferred);
  if (problems.failed) return;
  const report = (found: readonly Diagnostic[]): boolean =>
    problems.reportAll(addSettingRanges(withoutSecrets(found, config, marks), block));
  const errors = [...(deferred?.all ?? []), ...undecrypted].filter(({ severity }) => severity === "error");
  const onMissingSecret = (): Diagnostic => {
    problems.reportAll(errors);
    return errors[0]!;
  };
  if (report(provider.validateProviderConfig(config)))
    report(provider.configure(config, errors.length === 0 ? undefined : onMissingSecret));
}

/**
 * Returns the expressions of the provider block.
 *
 * @param includes selects the settings and nested blocks by name. By default, all are included.
 */
export function listProviderExpressions(
  { root }: EvaluationContext,
  includes: (name: string) => boolean = () => true,
): ModuleExpressions {
  const expressions = root.configuration.providers.flatMap(({ body }) => {
    const items = body.items.filter((item) => includes(item.kind === "block" ? item.type : item.name));
    return collectBodyExpressions({ ...body, items });
  });
  return { module: root, expressions };
}

/** Points each diagnostic that lacks a source location at the relevant argument in the `provider` block. */
const addSettingRanges = (
  diagnostics: readonly Diagnostic[],
  block: Block | undefined,
): readonly Diagnostic[] =>
  diagnostics.map((diagnostic) =>
    block === undefined || diagnostic.range !== undefined
      ? diagnostic
      : { range: settingRange(block.body, diagnostic.attribute) ?? block.header, ...diagnostic },
  );

function evaluateProviderBlock(
  block: Block,
  evalContext: EvaluationContext,
  provider: Provider,
  problems: DiagnosticCollector,
  deferred: DiagnosticCollector | undefined,
): ReturnType<typeof unmarkDeep> {
  const items = block.body.items
    .filter((item) => item.kind === "block" || !omittedArguments.has(item.name))
    .map((item) =>
      item.kind === "attribute" && item.name === "circuit_credentials"
        ? { ...item, expression: toTryCredentialCalls(item.expression) }
        : item,
    );
  const secrets = items.filter(
    (item) => item.kind === "attribute" && circuitSecretSettings.includes(item.name),
  );
  if (deferred === undefined || secrets.length === 0)
    return evaluateItems(block, items, evalContext, provider, problems);
  const others = items.filter((item) => !secrets.includes(item));
  const required = evaluateItems(block, others, evalContext, provider, problems);
  // A local value reports its error only once. It must not be cached, because a selected step may use it too.
  const optional = evaluateItems(block, secrets, { ...evalContext, fixed: new Map() }, provider, deferred);
  return {
    value: circuitSecretSettings.reduce(
      (config, name) => setPath(config, at(name), () => getPath(optional.value, at(name))!),
      required.value,
    ),
    paths: [...required.paths, ...optional.paths],
  };
}

function evaluateItems(
  block: Block,
  items: Block["body"]["items"],
  evalContext: EvaluationContext,
  provider: Provider,
  problems: DiagnosticCollector,
): ReturnType<typeof unmarkDeep> {
  const decoder = createBodyDecoder({ ...block.body, items }, provider.schema.provider, block.header, "used");
  problems.reportAll(decoder.problems);
  // Use a separate cache for this evaluation. Locals that depend on resources are still unknown, and the plan must not
  // reuse those results.
  const scopes = createScopeFactory(evalContext, unknownResources, (problem) => problems.report(problem));
  const config = decoder.decode(scopes.scope({}), (problem) => problems.report(problem));
  registerSensitiveSettings(markedStrings(config));
  return unmarkDeep(config);
}

const multipleProvidersError = ({ header }: Block) =>
  errorDiagnostic(
    "multiple-provider-configurations",
    "Multiple provider configurations are not supported",
    "The embedded engine supports one provider configuration and no aliases. To use different connection settings for some hosts, set them in the ssh block of a circuit or step.",
    { range: header },
  );
