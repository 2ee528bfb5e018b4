/** @module Plans and applies generated root modules against a state that exists only in memory. */
import type { Configuration } from "../compiler/index.ts";
import { createProvider } from "../core/index.ts";
import { type Diagnostic, hasErrors } from "../diagnostics/diagnostic.ts";
import {
  createMemoryStore,
  decodeStoredInstance,
  listStoredInstances,
  type Plan,
  startRunInStore,
  subjectFromAddress,
} from "../engine/index.ts";
import { ApplyEventRecorder, type ChangeEffect, classifyEffect } from "../engine/json/index.ts";
import type { SessionPool } from "../host/ssh/index.ts";
import { dynamicType } from "../values/type.ts";
import { isNull, nullValue, type Value } from "../values/value.ts";
import type { GeneratedRoot } from "./generated-root.ts";
import type { TestHost } from "./hosts/test-hosts.ts";
import { createTestProvider } from "./hosts/test-provider.ts";

/** The hosts of a test file, and the connections to them. */
export interface TestConnections {
  readonly hosts: readonly TestHost[];
  readonly sessions: SessionPool;
  /** Stops a run after its running operations. */
  readonly signal: AbortSignal;
}

/** An instance of a step or handler after a plan or an apply. */
export interface InstanceResult {
  /** The name with its modules, such as `nginx/config`. */
  readonly member: string;
  readonly role: "step" | "handler";
  readonly host: string | undefined;
  /** The key of the step's own `for_each`. */
  readonly ownKey: string | undefined;
  readonly effect: ChangeEffect;
  /** The planned or stored object. It is undefined if the instance is removed or has failed. */
  readonly object: Value | undefined;
}

export interface Execution {
  /** Undefined if planning has failed. */
  readonly plan: Plan | undefined;
  readonly instances: readonly InstanceResult[];
  readonly outputs: ReadonlyMap<string, Value>;
  readonly diagnostics: readonly Diagnostic[];
}

export class TestState {
  readonly #store = createMemoryStore();

  /** Plans a configuration for some of its hosts, and applies the plan unless the command is `plan`. */
  async execute(
    command: "plan" | "apply" | "destroy",
    { configuration, relocate }: GeneratedRoot,
    { hosts, sessions, signal }: TestConnections,
    limit: readonly string[] = [],
  ): Promise<Execution> {
    // With `run_on`, an apply could otherwise try to connect to a mock host.
    const usable = hosts.filter(({ type }) => command === "plan" || type !== "mock");
    // A provider remembers the changes of one plan, whereas the connections last for the whole file.
    const provider = createTestProvider(createProvider({ sessions }), usable, command === "plan");
    const recorder = new ApplyEventRecorder();
    const mode = command === "destroy" ? "destroy" : "normal";
    try {
      const run = await startRunInStore(
        {
          configuration,
          provider,
          variables: [],
          mode,
          refresh: true,
          limit,
          signal,
          events: (event) => recorder.event(event),
        },
        this.#store,
      );
      const { plan } = run;
      const diagnostics = [...configuration.diagnostics, ...run.diagnostics];
      if (plan === undefined || command === "plan")
        return {
          plan,
          instances: (plan?.changes ?? []).flatMap((change) =>
            toResult(change, classifyEffect(change), change.after),
          ),
          outputs: withNullOutputs(
            plan?.outputs.flatMap(({ name, after }) => (after ? [[name, after] as const] : [])) ?? [],
            configuration,
            diagnostics,
          ),
          diagnostics: relocate(diagnostics),
        };
      const outcome = await run.apply();
      const objects = this.#listObjects();
      return {
        plan,
        instances: recorder
          .results(plan, outcome)
          .flatMap(({ change, effect }) => toResult(change, effect, objects.get(change.address))),
        outputs: withNullOutputs(outcome.outputs, configuration, outcome.diagnostics),
        // The apply evaluates the checks again, so only its own results count.
        diagnostics: relocate([
          ...diagnostics.filter(({ code }) => code !== failedCheckCode),
          ...outcome.diagnostics,
        ]),
      };
    } finally {
      await provider.ephemeral?.closeAll();
    }
  }

  /** Returns the names of the hosts that have instances. */
  listHosts(): readonly string[] {
    return listStoredInstances(this.#store.state).flatMap(
      ({ address }) => subjectFromAddress(address).host ?? [],
    );
  }

  #listObjects(): ReadonlyMap<string, Value> {
    return new Map(
      listStoredInstances(this.#store.state).flatMap((instance) => {
        const object = decodeStoredInstance(instance);
        return "severity" in object ? [] : [[instance.address, object] as const];
      }),
    );
  }
}

/** The code of the warning about a `check` block whose assertion is false. */
export const failedCheckCode = "check-assertion-failed";

/** Adds the null outputs, which plans and states omit. After an error, a missing output may not have been evaluated. */
function withNullOutputs(
  outputs: Iterable<readonly [string, Value]>,
  configuration: Configuration,
  diagnostics: readonly Diagnostic[],
): ReadonlyMap<string, Value> {
  const declared = hasErrors(diagnostics) ? [] : [...configuration.outputs.values()];
  const nulls = declared
    .filter(({ isGenerated }) => !isGenerated)
    .map(({ name }) => [name, nullValue(dynamicType)] as const);
  return new Map([...nulls, ...outputs]);
}

const toResult = (
  { member, role, host, ownKey }: Plan["changes"][number],
  effect: ChangeEffect,
  object: Value | undefined,
): InstanceResult[] =>
  member === undefined || role === undefined
    ? []
    : [{ member, role, host, ownKey, effect, object: object && !isNull(object) ? object : undefined }];
