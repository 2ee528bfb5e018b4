/** @module Applies a bad commit to a working service, reverts or fixes it, and judges the host after both applies. */
import { setTimeout } from "node:timers/promises";
import type { Engine } from "../edits/engines.ts";
import { isRefused } from "../edits/judge.ts";
import { renderLogin } from "../edits/render.ts";
import { openWorkspace } from "../edits/workspace.ts";
import { compareSnapshots } from "../oracle/snapshot.ts";
import type { Stage } from "../stage.ts";
import { type Deployment, describePages, findService } from "./deployment.ts";
import type { Commit } from "./generate.ts";
import { renderFiles } from "./render.ts";
import { badCommitsTheme, interruptMarker, readTlsFiles, requestPages, restartService } from "./services.ts";

/** The verdicts, in the order of their checks. The first one that applies is the verdict of the commit. */
export const verdicts = [
  "failed setup",
  "not rejected",
  "down",
  "cannot restart",
  "down after restart",
  "failed repair",
  "wrong pages",
  "non-empty next plan",
  "wrong files",
  "refused",
  "ok",
] as const;

export type Verdict = (typeof verdicts)[number];

export interface Finding {
  readonly verdict: Verdict;
  readonly detail: string;
}

const summarize = ({ status, output }: Awaited<ReturnType<Engine["run"]>>): string =>
  /Error: (.*)/.exec(output)?.[1] ?? `exit status ${status}`;

/** Plays a commit on a clean host. The findings are in the order of the checks, and empty if the commit passes. */
export async function playCommit(
  { before, after, fixed, isInterrupted }: Commit,
  stage: Stage,
  engine: Engine,
): Promise<{ readonly findings: readonly Finding[]; readonly transcript: string }> {
  await stage.enter(badCommitsTheme);
  const { host } = stage;
  const workspace = openWorkspace(engine);
  const tlsFiles = await readTlsFiles(host);
  const service = findService(before).name;
  const findings: Finding[] = [];
  const finish = () => ({ findings, transcript: workspace.transcript() });

  function report(verdict: Verdict, detail: string): void {
    findings.push({ verdict, detail });
    workspace.log(`!!! ${verdict}: ${detail}`);
  }

  function apply(title: string, deployment: Deployment, interrupt?: AbortSignal) {
    workspace.log(`\n=== ${title}`);
    workspace.write(renderFiles(deployment, tlsFiles, renderLogin(stage)));
    return workspace.run(["apply", "-auto-approve"], interrupt);
  }

  async function applyAndInterrupt() {
    const controller = new AbortController();
    const result = apply("bad commit", after, controller.signal);
    while (!(await Promise.race([result, setTimeout(100)])))
      if (!controller.signal.aborted && (await host.exec(`test -e ${interruptMarker}`)).status === 0)
        controller.abort();
    workspace.log(controller.signal.aborted ? "Pressed Ctrl-C." : "The apply ended before Ctrl-C.");
    return result;
  }

  /** Checks that each page is as in one of the deployments. A page may be missing if one of them lacks it. */
  async function checkPages(verdict: Verdict, ...deployments: readonly Deployment[]): Promise<void> {
    const allowed = deployments.map(describePages);
    // nginx finishes a reload after the command has returned, so a wrong answer gets a second to go away.
    for (let attempt = 1; ; attempt++) {
      const pages = await requestPages(host, service);
      workspace.log(`Pages: ${Object.values(pages).join(" ")}`);
      const wrong = Object.keys(Object.assign({}, pages, ...allowed))
        .filter((name) => allowed.every((expected) => expected[name] !== pages[name]))
        .map((name) => (name in pages ? `${name} answers ${pages[name]}` : `${name} is missing`));
      if (wrong.length === 0) return;
      if (attempt === 3) return report(verdict, wrong.join(", "));
      await setTimeout(500);
    }
  }

  async function applyToFreshHost(deployment: Deployment) {
    await stage.enter(badCommitsTheme);
    const fresh = openWorkspace(engine);
    fresh.write(renderFiles(deployment, await readTlsFiles(host), renderLogin(stage)));
    const result = await fresh.run(["apply", "-auto-approve"]);
    if (result.status !== 0) report("failed setup", `on a fresh host: ${summarize(result)}`);
    return stage.snapshot();
  }

  const setup = await apply("first apply", before);
  if (setup.status === 0) await checkPages("failed setup", before);
  else report("failed setup", summarize(setup));
  if (findings.length > 0) return finish();
  const oldFiles = await stage.snapshot();

  const bad = await (isInterrupted ? applyAndInterrupt() : apply("bad commit", after));
  if (bad.status === 0) {
    report("not rejected", "the apply succeeded");
    return finish();
  }
  // The good edits may stay, for example if their handler has already succeeded.
  await checkPages("down", before, after);
  const failure = await restartService(host, service);
  workspace.log(`$ systemctl restart ${service}`);
  if (failure === undefined) await checkPages("down after restart", before, after);
  else report("cannot restart", failure);

  const repair = await apply(fixed ? "fix" : "revert", fixed ?? before);
  if (isRefused(repair.output)) {
    report("refused", summarize(repair));
    return finish();
  }
  if (repair.status !== 0) report("failed repair", summarize(repair));
  const newFiles = await stage.snapshot();
  await checkPages("wrong pages", fixed ?? before);
  const plan = await workspace.run(["plan", "-detailed-exitcode"]);
  if (plan.status !== 0) report("non-empty next plan", summarize(plan));
  const expected = fixed ? await applyToFreshHost(fixed) : oldFiles;
  const differences = await compareSnapshots(stage.inspector, expected, newFiles);
  if (differences.length > 0) report("wrong files", differences.map(({ key }) => key).join(", "));
  return finish();
}
