/** Tests how drift checks and plans report the work that an earlier apply has left unfinished. */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { renderDrift } from "../../../src/cli/render/drift.ts";
import { plainStyle } from "../../../src/cli/render/report.ts";
import { countHosts, summarizeDrift } from "../../../src/engine/history/check-summary.ts";
import { planHasChanges } from "../../../src/engine/index.ts";
import { createLocalCircuit } from "./local-circuit.ts";
import { step } from "./step-text.ts";

const notify = "notify = [handler.reload]";
const handler = (more = "") =>
  `handler "reload" {\ncommand {\nrun = "echo reload >>ROOT/log"\n}\n${more}\n}\n`;
const config = (content: string, more = notify) =>
  step("config", "file", ['path = "ROOT/config"', `content = "${content}"`], more);
const migrate = (trigger: string, more = "") =>
  step(
    "migrate",
    "command",
    ['run = "echo migrate >>ROOT/log"', `triggers = { v = ${trigger} }`, more],
    notify,
  );

function createCircuit() {
  let onApplied = (_type: string): void => {};
  const circuit = createLocalCircuit(["h1"], (provider) => ({
    ...provider,
    applyResource: (request) => provider.applyResource(request).finally(() => onApplied(request.type)),
  }));
  const paths = ["terraform.tfstate", ".terraform.tfstate.journal", "log"].map(circuit.path);
  return {
    ...circuit,
    /** Applies the steps, and restores the files that a kill at the end of a step's operation would have left. */
    async killDuring(kind: string, steps: string): Promise<void> {
      let saved: readonly (Buffer | false)[] = [];
      onApplied = (type) => {
        if (type === `conn3x_${kind}`) saved = paths.map((path) => existsSync(path) && readFileSync(path));
      };
      await circuit.apply(steps);
      for (const [i, content] of saved.entries())
        if (content) writeFileSync(paths[i]!, content);
        else rmSync(paths[i]!, { force: true });
    },
    listFindings: async (steps: string) =>
      summarizeDrift(await circuit.drift(steps), []).findings.map((one) => `${one.step} ${one.state}`),
    readLog: () => readFileSync(circuit.path("log"), "utf8").trim().split("\n"),
  };
}

test("reports the command and the handler of a killed apply as pending until the next apply", async () => {
  const circuit = createCircuit();
  const steps = (content: string) => config(content) + migrate("step.config.revision") + handler();
  await circuit.apply(steps("a"));
  await circuit.killDuring("command", steps("b"));
  expect(await circuit.listFindings(steps("b"))).toEqual(["c/migrate pending", "c/reload pending"]);
  const plan = await circuit.drift(steps("b"));
  expect(countHosts(summarizeDrift(plan, []))).toMatchObject({ ok: 0, drifted: 0, pending: 1 });
  expect(renderDrift(plan, plainStyle)).toContain("\nPending: 2 instances on 1 of 1 host.\n");
  await circuit.apply(steps("b"));
  expect(await circuit.listFindings(steps("b"))).toEqual([]);
});

test("reports an interrupted repair although the host matches the state", async () => {
  const circuit = createCircuit();
  await circuit.apply(config("a", ""));
  writeFileSync(circuit.path("config"), "edited");
  await circuit.killDuring("file", config("a", ""));
  expect(await circuit.listFindings(config("a", ""))).toEqual(["c/config pending"]);
});

test("reports a failed command, and a triggered command that the apply did not reach", async () => {
  const circuit = createCircuit();
  const steps = (run: string) =>
    config(run, "") +
    step("gate", "command", [`run = "${run}"`]) +
    migrate("step.config.revision") +
    handler();
  await circuit.apply(steps("true"));
  await circuit.apply(steps("false"));
  expect(await circuit.listFindings(steps("false"))).toEqual(["c/gate pending", "c/migrate pending"]);
});

test("reports neither a suppressed handler nor an edit that no apply has started", async () => {
  const circuit = createCircuit();
  await circuit.apply(config("a", ""));
  expect(await circuit.listFindings(config("a") + handler("when = false"))).toEqual([]);
  await circuit.apply(config("a") + migrate("1") + handler());
  for (const edited of [config("b") + migrate("2"), migrate("1"), migrate("1") + config("a")])
    expect(await circuit.listFindings(edited + handler())).toEqual([]);
});

test.each(["first", "later"])(
  "accepts the interrupted %s run of a command with a temporary guard",
  async (run) => {
    const circuit = createCircuit();
    if (run === "later") await circuit.apply(migrate("1") + handler());
    writeFileSync(circuit.path("log"), "");
    const steps = migrate("2") + handler();
    await circuit.killDuring("command", steps);
    const shown = (await circuit.shown(steps)).replace(/\s+/g, " ");
    expect.soft(shown).toContain("may already have run");
    expect.soft(shown).not.toContain("failed");
    await circuit.apply(migrate("2", 'unless = "true"') + handler());
    expect(await circuit.shown(steps)).not.toContain("will run");
    await circuit.apply(steps);
    expect(planHasChanges(await circuit.plan(steps))).toBe(false);
    expect(circuit.readLog()).toEqual(["migrate", "reload"]);
    await circuit.apply(migrate("3") + handler());
    expect(circuit.readLog()).toEqual(["migrate", "reload", "migrate", "reload"]);
  },
);

test("attributes a postponed run to the run condition instead of a deletion", async () => {
  const circuit = createLocalCircuit();
  const steps = (trigger: string) => migrate(trigger, 'only_if = "test ! -e ROOT/blocked"') + handler();
  await circuit.apply(steps("1"));
  writeFileSync(circuit.path("blocked"), "");
  await circuit.apply(steps("2"));
  rmSync(circuit.path("blocked"));
  const drift = renderDrift(await circuit.drift(steps("2")), plainStyle);
  for (const text of [await circuit.shown(steps("2")), drift]) {
    expect(text.replace(/\s+/g, " ")).toContain("is no longer skipped by its run condition");
    expect(text).not.toContain("outside Conn3x");
  }
});
