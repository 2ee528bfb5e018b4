/**
 * @module Runs a circuit in a local directory with the real kinds and the embedded engine, and renders its
 * human-readable output.
 */
import { chmodSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { renderOutcome } from "../../../src/cli/render/apply-outcome.ts";
import { renderPlan } from "../../../src/cli/render/plan.ts";
import { applyReport, plainStyle } from "../../../src/cli/render/report.ts";
import { compileFiles } from "../../../src/compiler/testing/compile-files.ts";
import { createProvider, type Provider } from "../../../src/core/index.ts";
import { SourceFile } from "../../../src/diagnostics/source.ts";
import { detectDrift } from "../../../src/engine/embedded/detect-drift.ts";
import { startDriftOnlyRun } from "../../../src/engine/embedded/drift-only.ts";
import { startRun } from "../../../src/engine/embedded/run.ts";
import { type Plan, type RunAwaitingApply, revealPrivateFiles } from "../../../src/engine/index.ts";
import { ApplyEventRecorder } from "../../../src/engine/json/index.ts";
import type { RunOptions } from "../../../src/engine/run-options.ts";
import { createSessionPool, HostError, type SessionPool } from "../../../src/host/ssh/index.ts";
import { kinds } from "../../../src/resources/index.ts";

/**
 * Creates a circuit fixture, and must be called inside a test. `ROOT` stands for its directory in both steps and
 * rendered plans. Source that starts with a `resource`, `import` or `circuit` block is used as the whole configuration.
 */
export function createLocalCircuit(
  hosts: readonly string[] = ["h1"],
  wrap = (provider: Provider) => provider,
) {
  const root = mkdtempSync(join(tmpdir(), "conn3x-plan-"));
  // A plan does not show the content of files below a private directory.
  chmodSync(root, 0o710);
  const down = new Set<string>();
  const reachable = createSessionPool();
  const unreachable = createSessionPool({
    transport: {
      connect: ({ address }) => Promise.reject(new HostError("unreachable", address, "no answer")),
    },
  });
  const sessions: SessionPool = {
    ...reachable,
    session: (login) => (down.has(login.address) ? unreachable : reachable).session(login),
  };
  onTestFinished(async () => {
    await Promise.all([reachable.close(), unreachable.close()]);
    rmSync(root, { recursive: true });
  });
  const options = (steps: string) => {
    const text = `circuit "c" {\nhosts = { ${hosts.map((host) => `${host} = "${host}"`).join(", ")} }\nssh {\ntransport = "local"\n}\n${steps}}\n`;
    const whole = /^(?:resource|import|circuit) /.test(steps) ? steps : text;
    const file = new SourceFile("main.circuit.hcl", whole.replaceAll("ROOT", root));
    return {
      configuration: compileFiles([file], { directory: root, kinds }),
      provider: wrap(createProvider({ sessions })),
      variables: [],
      statePath: join(root, "terraform.tfstate"),
      events: () => {},
    };
  };
  async function withRun<T>(
    steps: string,
    mode: Plan["mode"],
    use: (run: RunAwaitingApply, record: ApplyEventRecorder) => T,
  ) {
    const record = new ApplyEventRecorder();
    const run = await startRun({
      ...options(steps),
      mode,
      refresh: true,
      lockTimeout: 0,
      parallelism: 4,
      events: (event) => record.event(event),
    });
    try {
      return await use(run, record);
    } finally {
      await run.close();
    }
  }
  const plan = (steps: string, mode: Plan["mode"] = "normal") => withRun(steps, mode, requirePlan);
  return {
    path: (name: string) => join(root, name),
    /** The hosts that cannot be reached. */
    down,
    plan,
    shown: async (steps: string, mode?: Plan["mode"]) =>
      renderPlan(await plan(steps, mode), { ...plainStyle, format: "circuits" }).replaceAll(root, "ROOT"),
    diagnostics: (steps: string) => withRun(steps, "normal", ({ diagnostics }) => diagnostics),
    drift: async (steps: string) => requirePlan(await detectDrift(options(steps))),
    /** Applies with `-drift-only`. Returns the plan and the warning about the hosts that need a review, if there is one. */
    async repair(steps: string, selection: Partial<RunOptions> = {}) {
      const run = await startDriftOnlyRun(
        { ...options(steps), mode: "normal", refresh: true, lockTimeout: 0, parallelism: 4, ...selection },
        (attempt) => startRun({ ...attempt, provider: wrap(createProvider({ sessions })) }),
      );
      try {
        const planned = requirePlan(run);
        const review = run.diagnostics.find(({ code }) => code === "hosts-need-review")?.detail;
        return { plan: planned, review, outcome: await run.apply() };
      } finally {
        await run.close();
      }
    },
    /** Returns the plan that `-show-private` or `-show-sensitive` displays. */
    async reveal(steps: string, hidden: Plan, showsSensitive = false) {
      const project = options(steps);
      return (await revealPrivateFiles(hidden, project, project.provider, showsSensitive)).plan;
    },
    apply: (steps: string, mode: Plan["mode"] = "normal") =>
      withRun(steps, mode, async (run, record) => {
        const [planned, outcome] = [requirePlan(run), await run.apply()];
        const results = record.results(planned, outcome);
        const text = renderOutcome(planned, outcome, { ...plainStyle, results });
        return { outcome, text, report: applyReport(planned, outcome, results) };
      }),
  };
}

function requirePlan({ plan, diagnostics }: Pick<RunAwaitingApply, "plan" | "diagnostics">): Plan {
  if (plan === undefined)
    throw new Error(diagnostics.map(({ summary, detail }) => `${summary}: ${detail}`).join("\n"));
  return plan;
}
