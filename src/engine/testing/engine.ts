/**
 * @module A test harness that runs the engine on an HCL string, with a fake provider and a state file in a temporary
 * directory.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ApplyOutcome } from "../apply-outcome.ts";
import { type RunAwaitingApply, startRun } from "../embedded/run.ts";
import type { Event } from "../event.ts";
import type { Plan } from "../plan.ts";
import type { RunOptions } from "../run-options.ts";
import { parseTestConfiguration } from "./configuration.ts";
import { type FakeHosts, fakeHosts, fakeProvider } from "./fake-provider.ts";

export interface TestEngine {
  readonly statePath: string;
  readonly hosts: FakeHosts;
  /** The events of the last plan or apply. */
  readonly events: Event[];
  start(text: string, more?: Partial<RunOptions>): Promise<RunAwaitingApply>;
  /** Creates a plan. Throws an error with all diagnostics if planning fails. */
  plan(text: string, more?: Partial<RunOptions>): Promise<Plan>;
  /** Runs a plan that is expected to fail, and returns its diagnostics as `summary: detail` strings. */
  problems(text: string, more?: Partial<RunOptions>): Promise<readonly string[]>;
  /** Creates and applies a plan. Afterwards, the host log and the events cover only the apply. */
  apply(text: string, more?: Partial<RunOptions>): Promise<ApplyOutcome>;
  /** Reads and parses the state file. */
  state(): StoredState;
  remove(): void;
}

export interface StoredState {
  readonly serial: number;
  readonly check_results: unknown;
  readonly outputs: Readonly<Record<string, { readonly value: unknown; readonly sensitive?: boolean }>>;
  readonly resources: readonly {
    readonly module?: string;
    readonly type: string;
    readonly name: string;
    readonly instances: readonly {
      readonly index_key?: string | number;
      readonly status?: string;
      readonly deposed?: string;
      readonly create_before_destroy?: boolean;
      readonly attributes: Readonly<Record<string, unknown>>;
      readonly sensitive_attributes: readonly unknown[];
      readonly dependencies?: readonly string[];
    }[];
  }[];
}

export function testEngine(): TestEngine {
  const folder = mkdtempSync(join(tmpdir(), "conn3x-run-"));
  const statePath = join(folder, "terraform.tfstate");
  const hosts = fakeHosts();
  const events: Event[] = [];
  const start = (text: string, more: Partial<RunOptions> = {}): Promise<RunAwaitingApply> => {
    events.length = 0;
    return startRun({
      configuration: parseTestConfiguration(text),
      provider: fakeProvider(hosts),
      variables: [],
      statePath,
      mode: "normal",
      refresh: true,
      lockTimeout: 0,
      events: (event) => events.push(event),
      parallelism: 10,
      ...more,
    });
  };
  const requirePlan = (run: RunAwaitingApply): Plan => {
    if (run.plan === undefined) throw new Error(formatDiagnostics(run).join("\n"));
    return run.plan;
  };
  return {
    statePath,
    hosts,
    events,
    start,
    async plan(text, more) {
      const run = await start(text, more);
      await run.close();
      return requirePlan(run);
    },
    async problems(text, more) {
      const run = await start(text, more);
      await run.close();
      if (run.plan !== undefined) throw new Error("there was a plan");
      return formatDiagnostics(run);
    },
    async apply(text, more) {
      const run = await start(text, more);
      requirePlan(run);
      hosts.log.length = 0;
      events.length = 0;
      const outcome = await run.apply();
      await run.close();
      return outcome;
    },
    state: () => JSON.parse(readFileSync(statePath, "utf8")) as StoredState,
    remove: () => rmSync(folder, { recursive: true }),
  };
}

const formatDiagnostics = ({ diagnostics }: RunAwaitingApply): readonly string[] =>
  diagnostics.map(({ summary, detail }) => `${summary}: ${detail}`);

/** Returns the action and reasons of each planned instance as a string, keyed by address. */
export const summarizeActions = ({ changes }: Plan): Record<string, string> =>
  Object.fromEntries(
    changes.map(({ address, decision: { action, reasons } }) => [
      address,
      [action, ...reasons.map(({ kind }) => kind)].join(" "),
    ]),
  );
