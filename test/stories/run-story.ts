/** @module Runs one story on a lab host and checks the guarantees after each event. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import type { LabHost } from "../support/lab/host.ts";
import { restoreScript } from "./generate.ts";
import type { Product } from "./product.ts";
import { listChangedPaths, takeSnapshot } from "./snapshot.ts";
import { applyEvent, renderStep, type Step, type Story } from "./story.ts";

/** The first violation of a story. Failures with the same signature probably have the same cause. */
export interface Failure {
  readonly signature: string;
  readonly explanation: string;
}

/** The fields of the JSON plan's `resource_changes` that the checks read. */
interface Change {
  readonly type: string;
  readonly change: Record<"before" | "after", { readonly path?: string } | null>;
  readonly conn3x: { readonly effect: string; readonly keeps?: string };
}

const changingEffects = ["new", "taken_over", "updated", "replaced", "removed"];
const listPaths = ({ change }: Change) => [change.before?.path, change.after?.path];
const isChanging = ({ conn3x }: Change): boolean => changingEffects.includes(conn3x.effect);

/** Runs a story in the working directory. `login` contains the circuit's `hosts` argument and `ssh` block. */
export async function runStory(
  story: Story,
  product: Product,
  host: LabHost,
  login: string,
): Promise<Failure | undefined> {
  await host.must(restoreScript);
  for (const file of ["terraform.tfstate", "terraform.tfstate.backup"]) rmSync(file, { force: true });
  const snapshot = () => takeSnapshot(host.rootDirectory, "/srv/story");
  const first = snapshot();
  const kept = new Set<string | undefined>();
  let log = "";
  const run = async (...args: string[]): Promise<boolean> => {
    const { status, output } = await product(...args);
    log += `$ conn3x ${args.join(" ")}\n${output}`;
    return status === 0;
  };
  const plan = async (...args: string[]): Promise<readonly Change[] | undefined> =>
    (await run("plan", "-plan-json=plan.json", ...args))
      ? JSON.parse(readFileSync("plan.json", "utf8")).resource_changes
      : undefined;
  const fail = (cause: string, subjects: readonly string[]): Failure => ({
    signature: `${cause}: ${[...new Set(subjects)].sort().join(" ")}`,
    explanation: `${log}\n${JSON.stringify(Object.fromEntries(snapshot()), null, 2)}\n`,
  });
  const types = (changes: readonly Change[]) => changes.map(({ type }) => type);

  const configurations: (readonly Step[])[] = [story.steps];
  for (const event of story.events) configurations.push(applyEvent(configurations.at(-1)!, event));
  for (const steps of [...configurations, undefined]) {
    const text = `circuit "story" {\n${login}${(steps ?? []).map(renderStep).join("")}}\n`;
    writeFileSync("main.circuit.hcl", text);
    log += `\n${text}`;
    const before = snapshot();
    const changes = await plan("-out=saved.plan", ...(steps === undefined ? ["-destroy"] : []));
    // A configuration may be rejected before any change, but a destroy may not.
    if (changes === undefined && steps !== undefined) continue;
    if (changes === undefined) return fail("G4 the destroy plan fails", []);
    const changing = changes.filter(isChanging);
    for (const change of changes)
      if (change.conn3x.effect === "kept" && change.conn3x.keeps !== "shared")
        kept.add(change.change.before?.path);
    if (!(await run("apply", "saved.plan")))
      return fail("G3 the apply fails after a valid plan", types(changing));
    const listed = changing.flatMap(listPaths);
    const unlisted = listChangedPaths(before, snapshot()).filter((path) => !listed.includes(path));
    if (unlisted.length > 0) return fail("G3 the plan omits a changed file", unlisted);
    if (steps === undefined) break;
    const pending = (await plan())?.filter(isChanging);
    if (pending === undefined) return fail("G1 the next plan fails", types(changes));
    if (pending.length > 0) return fail("G1 the next plan is not empty", types(pending));
  }
  const left = listChangedPaths(first, snapshot()).filter((path) => !kept.has(path));
  return left.length > 0 ? fail("G4 a file differs after the destroy", left) : undefined;
}
