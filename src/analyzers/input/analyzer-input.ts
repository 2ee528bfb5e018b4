/** @module Builds the input for analyzers, which is the plan in `show -json` format with secrets masked. */

import { isDeepStrictEqual } from "node:util";
import { type Configuration, getProviderName } from "../../compiler/index.ts";
import { providerSchema } from "../../core/index.ts";
import { listSecretEncodings } from "../../diagnostics/secret-encodings.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import { maskExcerpt } from "../../diagnostics/source-masking.ts";
import { createStringMasker, type StringMasker } from "../../diagnostics/string-masker.ts";
import {
  createRootEvaluator,
  type Plan,
  type PlannedChange,
  planHasChanges,
  type StreamedResourceChanges,
  type VariableInput,
} from "../../engine/index.ts";
import {
  type ConfigurationDeclarations,
  changeData,
  collectDeclarations,
  exactJson,
  getProviderLogin,
  outputChangesJson,
  planJson,
  runData,
  sortInstances,
} from "../../engine/json/index.ts";
import { isSameData } from "../../values/caching/same-data.ts";
import { once } from "../../values/memoize.ts";
import { createUrnResolver, type UrnResolver } from "../../values/urn.ts";
import type { ResourceChange, Snapshot } from "../analyzer.ts";
import { findSecrets } from "../find-secrets.ts";
import { maskConstants } from "./mask-configuration-secrets.ts";
import { SecretRedactor, sensitiveValue } from "./redact.ts";

/** The configuration and variables from which a plan is created. */
export interface AnalyzedConfiguration {
  readonly configuration: Configuration;
  readonly variables: readonly VariableInput[];
  readonly urnOf?: UrnResolver;
  /** The value that analyzers see in `conn3x.mode`. Defaults to the planning mode, such as `normal` or `destroy`. */
  readonly mode?: Snapshot["conn3x"]["mode"];
}

/** A complete plan, prepared for analysis. */
export interface AnalyzablePlan {
  /**
   * A reduced version of the plan JSON that is cheap to build. It contains only the `resource_changes` and `conn3x`
   * fields.
   */
  readonly snapshot: Snapshot;
  /** Returns the full plan in `show -json` format. */
  document(): Snapshot;
  /** All instances keyed by address, including those that are excluded from this run. */
  readonly instances: ReadonlyMap<string, ResourceChange>;
  readonly declarations: ConfigurationDeclarations;
  /** Masks sensitive values in a message, as well as any setting values that look like secrets. */
  hide(text: string): string;
}

/**
 * Converts a plan to the JSON that analyzers receive. Resource changes can be converted while planning is still in
 * progress.
 */
export class AnalyzerInputBuilder {
  readonly mode: Snapshot["conn3x"]["mode"];
  /**
   * Evaluates an expression in the root module, and records sensitive parts of the result so that they are masked in
   * messages.
   */
  readonly evaluate: ReturnType<typeof createRootEvaluator>;
  readonly #configuration: Configuration;
  readonly #context: Parameters<typeof changeData>[1];
  readonly #redactor = new SecretRedactor();
  /** The cache of converted changes, keyed by instance address. */
  readonly #converted = new Map<string, { readonly change: PlannedChange; readonly json: ResourceChange }>();

  /**
   * @param masksLogins whether to evaluate the login secrets in order to mask them. Pass false only if neither the
   *   plan's variables nor source lines are shown, to avoid decrypting secrets that the run does not need.
   */
  constructor(
    { configuration, variables, urnOf = createUrnResolver(), mode }: AnalyzedConfiguration,
    first: StreamedResourceChanges,
    { masksLogins = true } = {},
  ) {
    // Creating an evaluator loads all hosts again, and most analyses never evaluate an expression.
    const getEvaluator = once(() =>
      createRootEvaluator({ configuration, variables, provider: { schema: providerSchema } }, first),
    );
    const evaluate: typeof this.evaluate = (expression) => getEvaluator()(expression);
    this.mode = mode ?? first.mode;
    this.evaluate = (expression) => {
      const result = evaluate(expression);
      this.#redactor.redactMarked(result.value);
      return result;
    };
    this.#configuration = configuration;
    this.#context = {
      naming: { urnOf, providerName: getProviderName(configuration) },
      declarations: collectDeclarations(configuration),
    };
    if (!masksLogins) return;
    // Record the secrets in the SSH connection settings so that they are masked. Resources do not store them, but they
    // could still appear in the plan's variables.
    const logins = configuration.providerSettings.find(({ name }) => name === "circuit_logins");
    if (logins !== undefined) this.#redactor.redactByName("", evaluate(logins.expression).value);
    for (const [name, written] of getProviderLogin(configuration))
      this.#redactor.redactByName(name, evaluate(written).value);
  }

  /**
   * Converts planned changes to `resource_changes` entries. Results are cached, so converting an equal change again
   * returns the same object.
   */
  convertChanges(changes: readonly PlannedChange[]): readonly ResourceChange[] {
    let previous: ResourceChange | undefined;
    return sortInstances(changes).map((change) => {
      const earlier = this.#converted.get(change.address);
      if (earlier !== undefined && isSameChange(earlier.change, change)) return earlier.json;
      const json = changeData(change, this.#context, this.#redactor.redactChange(change));
      for (const part of ["change", "conn3x"] as const) shareEqualValues(json[part], previous?.[part]);
      previous = json;
      if (earlier === undefined) this.#converted.set(change.address, { change, json });
      return json;
    });
  }

  buildDeployment({ listBypassed, ...partial }: Plan): AnalyzablePlan {
    const plan = { ...partial, leftOut: [...(partial.leftOut ?? []), ...(listBypassed?.() ?? [])] };
    const [changes, leftOut] = [this.convertChanges(plan.changes), this.convertChanges(plan.leftOut)];
    const all = [...changes, ...leftOut];
    const named = this.#redactor.redactVariablesAndOutputs(plan);
    const snapshot = {
      resource_changes: changes,
      conn3x: { ...runData(plan, this.#configuration), mode: this.mode, left_out: leftOut },
    };
    let document: Snapshot | undefined;
    let hidden: StringMasker | undefined;
    return {
      snapshot,
      instances: new Map(all.map((one) => [one.address, one])),
      declarations: this.#context.declarations,
      document: () => {
        document ??= { ...this.#documentOf(plan, named), ...snapshot };
        return document;
      },
      hide: (text) => {
        hidden ??= createSecretMasker(this.#redactor.secrets, all);
        return hidden.hide(text);
      },
    };
  }

  #documentOf(plan: Plan, named: ReturnType<SecretRedactor["redactVariablesAndOutputs"]>): object {
    const masked = (changes: readonly PlannedChange[]) =>
      changes.map((one) => this.#redactor.redactChange(one));
    const shown = {
      ...plan,
      ...named,
      changes: masked(plan.changes),
      leftOut: masked(plan.leftOut ?? []),
    };
    const document = JSON.parse(planJson(shown, this.#configuration, this.#context.naming.urnOf));
    return {
      ...document,
      configuration: maskConstants(document.configuration, this.#redactor.secrets),
      // Compute the actions from the unmasked outputs, because different secrets compare as equal after masking.
      output_changes: JSON.parse(outputChangesJson(plan.outputs, named.outputs)),
      applyable: planHasChanges(plan),
    };
  }
}

/** Replaces the values of an object with the equal ones of another. Instances of a step differ little, so this saves memory. */
function shareEqualValues(object: object, other: object = {}): void {
  for (const [name, value] of Object.entries(other))
    if (typeof value === "object" && isSameData(Reflect.get(object, name), value))
      Reflect.set(object, name, value);
}

/**
 * Checks whether two planned changes are equal. It also compares the JSON, because numbers store their digits in
 * private fields that `isDeepStrictEqual` ignores.
 */
const isSameChange = (a: PlannedChange, b: PlannedChange): boolean =>
  isDeepStrictEqual(a, b) && (a.after === b.after || exactJson(a.after) === exactJson(b.after));

/** Checks whether the source lines in a range are free of known or suspected secrets and therefore safe to display. */
export function isQuotable({ file, start, end }: SourceRange, { hide }: AnalyzablePlan): boolean {
  const to = file.text.indexOf("\n", end);
  const lines = maskExcerpt(file, file.text.lastIndexOf("\n", start) + 1, to === -1 ? file.text.length : to);
  return hide(lines) === lines && findSecrets(lines).length === 0;
}

function createSecretMasker(
  sensitive: ReadonlySet<string>,
  instances: readonly ResourceChange[],
): StringMasker {
  const plain = instances.flatMap(({ change, conn3x }) =>
    [change.before, change.after, conn3x.existing].flatMap((object) =>
      findSecrets(object).map(({ text }) => text),
    ),
  );
  const hidden = createStringMasker(sensitiveValue);
  for (const secret of new Set([...sensitive, ...plain]))
    for (const form of listSecretEncodings(secret)) hidden.add(form);
  return hidden;
}
