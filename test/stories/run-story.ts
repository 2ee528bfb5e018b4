/** @module Runs one story on a lab host and checks the guarantees after each event. */
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { checkEffect } from "./oracle/check-effect.ts";
import { checkManualFilesSurvive, checkPlanIsComplete, watchEditedFiles } from "./oracle/check-plan.ts";
import { failsAsWarned, losesIdToNewAccount, mayDeclareChangeOfPeer } from "./oracle/exceptions.ts";
import {
  announcesLeftover,
  covers,
  deletesOnRequest,
  explainsLeftover,
  getKind,
  keepsObject,
  modifiesHost,
  type PlannedChange,
} from "./oracle/planned-change.ts";
import { compareSnapshots, type Difference, type Snapshot } from "./oracle/snapshot.ts";
import { Violation } from "./oracle/violation.ts";
import type { Product } from "./product.ts";
import { handlerMarker, renderCircuit } from "./render-circuit.ts";
import type { Stage } from "./stage.ts";
import { applyEvent, type Step, type Story } from "./story.ts";
import { themes } from "./themes/index.ts";

export interface StoryResult {
  /** The violations in the order of their discovery. Only an incomplete plan lets a story continue. */
  readonly violations: readonly Violation[];
  /** The number of configurations that were applied and checked. */
  readonly applied: number;
  /** The error summary of each configuration that a plan rejected. */
  readonly rejections: readonly string[];
  readonly transcript: string;
}

const failingStep: Step = { name: "failing", kind: "command", settings: { run: "exit 1" } };

/** A script that waits for up to five seconds until the processes of a killed run have ended on the host. */
const awaitLogout = "for i in $(seq 100); do pgrep -u deploy >/dev/null || break; sleep 0.05; done";

/** A script that waits for the commands that a killed run started with sudo. They run to their end, even without a login. */
const awaitCommands = `for i in $(seq 300); do
  grep -qsaz '^SUDO_USER=deploy$' /proc/[0-9]*/environ || break; sleep 0.05
done`;

/** Matches the warnings that announce a rollback, or state that the plan cannot rule one out. */
const lockoutWarning =
  /^Warning: (Change removes access|Invalid system configuration|Host has an unconfirmed change)/m;

/** The time within which a host must roll back the lockout of a killed run. The product's timer takes 40 seconds. */
const rollbackMilliseconds = 90_000;

/** No login reads the files in this directory, so changing them needs no new login. */
const isInStoryDirectory = (key: string): boolean => key.startsWith("/srv/story/");

/** The state of one story while it runs. Its methods throw a Violation. */
class StoryRun {
  transcript = "";
  applied = 0;
  readonly rejections: string[] = [];
  readonly violations: Violation[] = [];
  private readonly attempted: PlannedChange[] = [];
  private readonly manualChanges: Record<string, string> = {};
  private steps: readonly Step[] = [];
  private output = "";
  private mayHavePendingHandler = false;
  private latest: Snapshot;
  private readonly first: Snapshot;
  private readonly stage: Stage;
  private readonly product: Product;

  constructor(stage: Stage, product: Product, first: Snapshot) {
    this.stage = stage;
    this.product = product;
    this.first = first;
    this.latest = first;
  }

  async play(story: Story): Promise<void> {
    let { steps } = story;
    await this.converge(steps);
    // Most events would leave a conflict in place, so the story continues without the steps that cause it.
    while (this.applied === 0 && steps.length > 1) {
      steps = steps.slice(0, -1);
      await this.converge(steps);
    }
    for (const event of story.events) {
      this.transcript += `\n# ${JSON.stringify(event)}\n`;
      steps = applyEvent(steps, event);
      if (event.type === "manual") await this.changeByHand(event.script);
      if (event.type === "fail")
        await this.interrupt(steps.toSpliced(event.index % (steps.length + 1), 0, failingStep), false);
      if (event.type === "kill") await this.interrupt(steps, true);
      if (event.type === "destroy" || (event.type === "manual" && event.thenDestroy)) await this.destroy();
      else await this.converge(steps);
      // A rejected event is undone, because it would also make the plans of the remaining events fail.
      steps = this.steps;
    }
    await this.destroy();
  }

  /** Records a Violation, and rethrows any other error. */
  record(error: unknown): void {
    if (!(error instanceof Violation)) throw error;
    this.transcript += `# ${error.message}\n${JSON.stringify(error.evidence ?? null, null, 2)}\n`;
    if (!this.violations.some(({ message }) => message === error.message)) this.violations.push(error);
  }

  private get errorSummary(): string {
    return /^\W*Error: (.*)/m.exec(this.output)?.[1]?.slice(0, 80) ?? "no error message";
  }

  private async run(...args: string[]): Promise<boolean> {
    const { status, output } = await this.product.run(args);
    this.output = output;
    this.transcript += `$ conn3x ${args.join(" ")}\n${output}`;
    return status === 0;
  }

  private configure(steps: readonly Step[]): void {
    const text = renderCircuit(steps, this.stage.host, this.stage.keyFile);
    writeFileSync("main.circuit.hcl", text);
    this.transcript += text;
  }

  private async plan(...args: string[]): Promise<readonly PlannedChange[] | undefined> {
    if (!(await this.run("plan", "-plan-json=plan.json", ...args))) return undefined;
    return JSON.parse(readFileSync("plan.json", "utf8")).resource_changes ?? [];
  }

  /** Returns the differences since the previous call. */
  private async observe(): Promise<readonly Difference[]> {
    const before = this.latest;
    this.latest = await this.stage.snapshot();
    return compareSnapshots(this.stage.inspector, before, this.latest);
  }

  private async changeByHand(script: string): Promise<void> {
    await this.stage.host.exec(`cd /srv/story; ${script}`);
    for (const { key, after } of await this.observe()) this.manualChanges[key] = after;
  }

  private async interrupt(steps: readonly Step[], kills: boolean): Promise<void> {
    this.configure(steps);
    const plan = await this.plan("-out=saved.plan");
    if (plan === undefined) return;
    this.attempted.push(...plan);
    this.mayHavePendingHandler = true;
    if (kills) {
      const { inspector, host } = this.stage;
      const before = await inspector.changes();
      const hasChanged = async () => !isDeepStrictEqual(await inspector.changes(), before);
      await this.product.runAndKill(["apply", "saved.plan"], hasChanged);
      await host.exec(`${awaitLogout}\n${awaitCommands}`);
      if (lockoutWarning.test(this.output)) await this.awaitRollback(plan);
    } else await this.run("apply", "saved.plan");
    await this.observe();
  }

  /** Waits until a login succeeds, because only the host's timer can undo the lockout of a killed run (G5). */
  private async awaitRollback(plan: readonly PlannedChange[]): Promise<void> {
    const deadline = Date.now() + rollbackMilliseconds;
    while (!(await this.stage.canLogIn())) {
      if (Date.now() > deadline)
        throw new Violation(
          "G5 the lockout of a killed run is not rolled back",
          plan.filter(modifiesHost).map(getKind),
        );
      await setTimeout(5000);
    }
  }

  /**
   * Applies the saved plan, and checks G3 and G5. Returns the differences that the apply caused, or undefined if it
   * rolled back a lockout that the plan had warned about, or failed because of a documented exception.
   */
  private async apply(plan: readonly PlannedChange[]): Promise<readonly Difference[] | undefined> {
    const planText = this.output;
    this.attempted.push(...plan);
    const listRewritten = watchEditedFiles(planText, this.stage.host.rootDirectory);
    const hasSucceeded = await this.run("apply", "saved.plan");
    const differences = await this.observe();
    if (differences.some(({ key }) => !isInStoryDirectory(key)) && !(await this.stage.canLogIn())) {
      const rule = /Warning: (?!.*\[security\/)/.test(planText)
        ? "G5 a lockout is not rolled back"
        : "G5 a new login fails without a warning";
      throw new Violation(rule, plan.filter(modifiesHost).map(getKind));
    }
    if (!hasSucceeded) {
      if (lockoutWarning.test(planText) && this.output.includes("rolled back")) return undefined;
      if (failsAsWarned(plan, planText, this.output)) return undefined;
      if (losesIdToNewAccount(this.steps, differences, this.output)) return undefined;
      const name = /with story \/ (\w+)/.exec(this.output)?.[1];
      const kind = this.steps.find((step) => step.name === name)?.kind ?? "a removal";
      throw new Violation("G3 the apply fails after a valid plan", [`${kind} (${this.errorSummary})`]);
    }
    try {
      checkPlanIsComplete(plan, differences, planText, listRewritten());
    } catch (error) {
      this.record(error);
    }
    checkManualFilesSurvive(plan, differences, this.manualChanges);
    return differences;
  }

  private async converge(steps: readonly Step[]): Promise<void> {
    this.configure(steps);
    const plan = await this.plan("-out=saved.plan");
    if (plan === undefined) {
      this.rejections.push(this.errorSummary);
      this.mayHavePendingHandler = true;
      const changed = (await this.observe()).map(({ key }) => key);
      if (changed.length > 0) throw new Violation("G1 a rejected plan changes the host", changed);
      return;
    }
    const isSameHandler = haveSameNotifiers(this.steps, steps) && !mayDeclareChangeOfPeer(this.steps, steps);
    const accepted = this.steps;
    this.steps = steps;
    const differences = await this.apply(plan);
    if (differences === undefined) {
      this.rejections.push(this.errorSummary);
      this.mayHavePendingHandler = true;
      this.steps = accepted;
      return;
    }
    if (steps.some((step) => step.notifies)) {
      const hasRun = (await this.stage.host.exec(`rm ${handlerMarker}`)).status === 0;
      if (hasRun && differences.length === 0 && isSameHandler && !this.mayHavePendingHandler)
        throw new Violation("G3 a handler runs without a change", listNotifiers(steps));
    }
    this.mayHavePendingHandler = false;
    const pending = (await this.plan())?.filter(modifiesHost);
    if (pending === undefined) throw new Violation("G1 the next plan fails", [this.errorSummary]);
    if (pending.length > 0) throw new Violation("G1 the next plan is not empty", pending.map(getKind));
    // G2 allows a plan to name the object that overrides a value.
    if (!/Warning: .*overrid(?!es the alias)/i.test(this.output))
      await checkEffect(this.stage.host, this.stage.inspector, steps);
    this.applied++;
  }

  private async destroy(): Promise<void> {
    // A destroy also validates the configuration, so it gets the last one that was accepted.
    this.configure(this.steps);
    const plan = await this.plan("-out=saved.plan", "-destroy");
    if (plan === undefined) throw new Violation("G4 the destroy plan fails", [this.errorSummary]);
    await this.apply(plan);
    // The first apply of a handler always runs it (docs/concepts.md).
    this.mayHavePendingHandler = true;
    const left = (await compareSnapshots(this.stage.inspector, this.first, this.latest)).filter(
      (difference) => !(difference.key in this.manualChanges) && !this.isExpected(difference),
    );
    if (left.length > 0)
      throw new Violation(
        "G4 the host differs after the destroy",
        left.map(({ key }) => key),
        left,
      );
  }

  /** Returns whether a difference is a kept object, a requested deletion, or the directory of a manually created file. */
  private isExpected(difference: Difference): boolean {
    const containsManualFile = Object.keys(this.manualChanges).some((key) =>
      key.startsWith(`${difference.key}/`),
    );
    return (
      (containsManualFile && difference.before === "absent") ||
      this.attempted.some((change) => announcesLeftover(change, difference)) ||
      this.attempted.filter(keepsObject).some((change) => explainsLeftover(change, difference)) ||
      (difference.after === "absent" &&
        this.attempted.filter(deletesOnRequest).some((change) => covers(change, difference)))
    );
  }
}

const listNotifiers = (steps: readonly Step[]): readonly string[] =>
  steps.filter((step) => step.notifies && step.when !== false).map((step) => `${step.kind} ${step.name}`);

/** A handler runs once if an applied step starts to notify it, even if that step is disabled at the same time. */
function haveSameNotifiers(before: readonly Step[], after: readonly Step[]): boolean {
  const wasSilent = (name: string) =>
    before.some((step) => step.name === name && step.when !== false && !step.notifies);
  return (
    isDeepStrictEqual(listNotifiers(before), listNotifiers(after)) &&
    !after.some(({ name, notifies }) => notifies && wasSilent(name))
  );
}

/** Runs a story in the working directory. */
export async function runStory(story: Story, product: Product, stage: Stage): Promise<StoryResult> {
  const theme = themes.find(({ name }) => name === story.theme);
  if (theme === undefined) throw new Error(`The theme "${story.theme}" does not exist.`);
  await stage.enter(theme);
  await stage.host.must(`set -e; rm -f ${handlerMarker}; cd /srv/story\n${story.setup ?? ""}`);
  for (const file of readdirSync(".")) if (file.includes("terraform")) rmSync(file, { recursive: true });
  const run = new StoryRun(stage, product, await stage.snapshot());
  await run.play(story).catch((error: unknown) => run.record(error));
  return run;
}
