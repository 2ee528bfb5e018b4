/**
 * @module Calls a provider the way OpenTofu does, and checks every response against the rules that OpenTofu Core
 * enforces.
 */
import { expect } from "vitest";
import type { PlanResponse, Provider } from "../../core/index.ts";
import { type Diagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import type { Decision, InstancePlanAction } from "../../revision/plan-decision.ts";
import { jsonText, toJson } from "../../values/json/json.ts";
import { fromPlain, isPlainObject, type PlainObject } from "../../values/plain-data.ts";
import { type BlockSchema, schemaType } from "../../values/schema/schema.ts";
import { isNull, nullValue, type Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { checkPlan, checkResult, checkSecondPlan, checkStoredState } from "./provider-response-assertions.ts";

/** A resource instance as it is stored in the state. */
export interface StoredInstance {
  readonly state: Value;
  readonly private: Uint8Array;
}

/** Simulates OpenTofu's plan, apply and refresh calls for one resource type. */
export interface EngineSimulator {
  /** Plans a change, and fails the test if the plan violates a protocol rule. */
  plan(stored: StoredInstance | undefined, settings: PlainObject | undefined): Promise<PlanResponse>;
  /**
   * Plans and applies a change. A replacement is applied as a destroy followed by a create.
   *
   * @param before the settings for the initial plan, which may contain unknown values. Defaults to `settings`.
   */
  apply(
    stored: StoredInstance | undefined,
    settings: PlainObject | undefined,
    before?: PlainObject,
  ): Promise<AppliedInstance>;
  /**
   * Plans twice, as OpenTofu does during plan and again during apply, and returns the second plan's action. Nothing is
   * applied.
   */
  planTwice(
    stored: StoredInstance | undefined,
    before: PlainObject,
    settings: PlainObject,
  ): Promise<InstancePlanAction>;
  read(stored: StoredInstance): Promise<StoredInstance & { readonly diagnostics: readonly Diagnostic[] }>;
}

export interface AppliedInstance extends StoredInstance {
  readonly decision: Decision;
  readonly diagnostics: readonly Diagnostic[];
}

const noBytes = new Uint8Array();

/** Normalizes settings to the form that OpenTofu Core sends, in which an omitted repeated block is an empty list. */
export function normalizeSettings({ blocks }: BlockSchema, settings: PlainObject): PlainObject {
  const inner = Object.entries(blocks).map(([name, block]) => {
    const value = settings[name] ?? null;
    if (block.repeated) return [name, value ?? []] as const;
    return [name, isPlainObject(value) ? normalizeSettings(block, value) : value] as const;
  });
  return { ...settings, ...Object.fromEntries(inner) };
}

/** The provider under test, which is called either in-process or over gRPC. */
export interface ProviderUnderTest
  extends Pick<
    Provider,
    "schema" | "readResource" | "planResource" | "applyResource" | "confirmApply" | "close"
  > {
  /** Forgets the changes that have been planned so far, as a new run would. */
  startRun?(): void;
  validate(type: string, config: Value): Promise<readonly Diagnostic[]>;
  /**
   * Runs the provider's state upgrade on a JSON-encoded resource instance that is already at the current schema
   * version.
   */
  upgrade(type: string, json: string): Promise<StateUpgradeResult>;
  /**
   * Signals the start of a new plan or apply phase (a graph walk in OpenTofu). Providers that keep no state between
   * plan calls can omit this method.
   */
  begin?(): Promise<void>;
  /**
   * Whether the provider's plans include the reason for each change. Reasons are unavailable over gRPC, because the
   * plugin protocol does not carry them.
   */
  readonly givesReasons: boolean;
}

export type StateUpgradeResult = ReturnType<Provider["upgradeState"]>;

export const toContractProvider = (provider: Provider): ProviderUnderTest => ({
  ...provider,
  validate: async (type, config) => provider.validateResourceConfig(type, config),
  upgrade: async (type, json) =>
    provider.upgradeState(type, provider.schema.resources.get(type)!.version, json),
  givesReasons: true,
});

type ProviderLifecycleMethods = Pick<
  ProviderUnderTest,
  "schema" | "readResource" | "planResource" | "applyResource"
> &
  Partial<Pick<ProviderUnderTest, "validate" | "upgrade" | "begin" | "confirmApply">>;

export function createDriver(provider: ProviderLifecycleMethods, type: string): EngineSimulator {
  const schema = provider.schema.resources.get(type)!;
  const none = nullValue(schemaType(schema));
  const toConfig = (settings: PlainObject | undefined) =>
    settings === undefined ? none : fromPlain(normalizeSettings(schema, settings), schemaType(schema));

  const plan = async (stored: StoredInstance | undefined, config: Value) => {
    const prior = stored?.state ?? none;
    if (!isNull(config)) expectNoErrors((await provider.validate?.(type, config)) ?? []);
    const priorPrivate = stored?.private ?? noBytes;
    const response = await provider.planResource({ type, prior, config, priorPrivate });
    expectNoErrors(response.diagnostics);
    checkPlan(schema, config, prior, response);
    return response;
  };

  /**
   * Simulates the plan phase. For a replacement, OpenTofu Core makes a second call to plan the new object, and passes
   * it the private data from the first call (rule E11).
   */
  const planFirst = async (stored: StoredInstance | undefined, config: Value) => {
    await provider.begin?.();
    const changing = await plan(stored, config);
    const replaces = changing.decision.action === "replace";
    const making = replaces ? await plan({ state: none, private: changing.private }, config) : changing;
    if (replaces) expect(making.decision.action, "E11: a replacement must create an object").toBe("create");
    return { changing, making };
  };

  /**
   * Plans the change again, as OpenTofu does during apply. A replacement is planned as a create, because the old object
   * would already have been destroyed.
   */
  const planAgain = async (
    stored: StoredInstance | undefined,
    first: ChangeAndReplacementPlans,
    config: Value,
  ) => {
    await provider.begin?.();
    const second = await plan(first.changing.decision.action === "replace" ? undefined : stored, config);
    checkSecondPlan(first.making, second);
    return second;
  };

  const applyPlan = async (
    stored: StoredInstance | undefined,
    config: Value,
    planned: Pick<PlanResponse, "planned" | "private">,
  ) => {
    const prior = stored?.state ?? none;
    const response = await provider.applyResource({
      type,
      prior,
      config,
      planned: planned.planned,
      plannedPrivate: planned.private,
    });
    await provider.confirmApply?.();
    if (hasErrors(response.diagnostics)) checkStoredState(schema, response.state);
    else checkResult(schema, planned.planned, response.state);
    // The protocol can only name a copy in a warning, although a copy is no problem of the kind.
    const diagnostics = response.diagnostics.filter(({ code }) => code !== "content-copied");
    return { ...response, diagnostics };
  };

  /**
   * Checks that upgrading an up-to-date state does not change it. OpenTofu runs the upgrade on every instance before
   * each plan.
   */
  const checkUpgrade = async (state: Value) => {
    if (provider.upgrade === undefined) return;
    const json = jsonText(toJson(state, schemaType(schema)));
    const { value, diagnostics } = await provider.upgrade(type, json);
    expect(diagnostics).toEqual([]);
    expect(
      value !== undefined && valuesEqual(value, state),
      "upgrading an object with the current schema version must not change it",
    ).toBe(true);
  };

  return {
    async plan(stored, settings) {
      await provider.begin?.();
      return plan(stored, toConfig(settings));
    },
    async planTwice(stored, before, settings) {
      const first = await planFirst(stored, toConfig(before));
      return (await planAgain(stored, first, toConfig(settings))).decision.action;
    },
    async apply(stored, settings, before = settings) {
      const config = toConfig(settings);
      const first = await planFirst(stored, toConfig(before));
      const { decision } = first.changing;
      if (decision.action === "none") return { ...stored!, decision, diagnostics: [] };
      const second = await planAgain(stored, first, config);
      if (second.decision.action === "none") return { ...stored!, decision, diagnostics: [] };
      if (decision.action !== "replace") return { ...(await applyPlan(stored, config, second)), decision };
      // Pass the private data from the create plan to the destroy call. OpenTofu Core does the same, because it stores
      // a single plan for both halves of a replacement.
      const destroyed = await applyPlan(stored, none, { planned: none, private: first.making.private });
      if (hasErrors(destroyed.diagnostics)) return { ...destroyed, decision };
      return { ...(await applyPlan(undefined, config, await plan(undefined, config))), decision };
    },
    async read(stored) {
      await checkUpgrade(stored.state);
      const response = await provider.readResource({ type, current: stored.state, private: stored.private });
      checkStoredState(schema, response.state);
      return response;
    },
  };
}

interface ChangeAndReplacementPlans {
  readonly changing: PlanResponse;
  /** For a replacement, the plan that creates the new object. For any other change, the same plan as `changing`. */
  readonly making: PlanResponse;
}

const expectNoErrors = (diagnostics: readonly Diagnostic[]): void =>
  expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
