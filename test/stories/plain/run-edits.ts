/** @module Applies generated edits with plain OpenTofu or Terraform, and compares the hosts with the configuration. */
import type { Workspace } from "../../engines/workspace.ts";
import type { LabHost } from "../../support/lab/host.ts";
import type { Lab } from "../../support/lab/lab.ts";
import { createRandom } from "../edits/random.ts";
import { renderConfiguration } from "./configuration.ts";
import { type Editor, listDeclared, objectKey, prepareHost, removeInstances } from "./edits.ts";
import { getObjectType, listObjects } from "./objects.ts";

/** The result of one apply. */
export interface Outcome {
  readonly edit: string;
  readonly problems: readonly string[];
  /** The number of objects that the apply has left on a host with a warning. */
  readonly warnedObjects: number;
  /** The summary and the detail of each warning. */
  readonly warnings: readonly string[];
}

/** The clean hosts of a run, and a workspace that has the published modules in `modules/`. */
export interface Stage {
  readonly lab: Lab;
  readonly hosts: readonly LabHost[];
  readonly workspace: Workspace;
}

/** Changes the configuration before an apply, and describes the change. */
export type PlannedEdit = (editor: Editor) => string | Promise<string>;

/**
 * Applies each edit, and then destroys the configuration. The first host is kept as a replacement.
 *
 * @param seed selects the number of machines, those that have `host_id`, and the random edits
 */
export async function runEdits(
  stage: Stage,
  seed: number,
  edits: readonly PlannedEdit[],
): Promise<readonly Outcome[]> {
  const random = createRandom(seed);
  await Promise.all(stage.hosts.map(prepareHost));
  const machines = stage.hosts.slice(1, 3 + random.below(2)).map((host, index) => ({
    name: `m${index + 1}`,
    host,
    hostId: random.chance(75) ? random.name("i-") : undefined,
  }));
  const editor: Editor = {
    configuration: { machines, blocks: [] },
    random,
    spareHosts: [stage.hosts[0]!],
    foreign: new Set(),
    kept: new Set(),
    movedBlocks: [],
    options: [],
  };
  const outcomes: Outcome[] = [];
  for (const makeEdit of [...edits, undefined]) {
    const before = listDeclared(editor.configuration);
    const isDestroy = makeEdit === undefined;
    const edit = isDestroy ? "destroy" : await makeEdit(editor);
    const { errors, warnings } = await apply(stage, editor, isDestroy);
    if (isDestroy) for (const one of editor.configuration.blocks) removeInstances(editor, one, one.instances);
    const { problems, warnedObjects } = await judge(stage.hosts, editor, before, warnings);
    outcomes.push({ edit, problems: [...errors, ...problems], warnedObjects, warnings });
    if (errors.length > 0) break;
  }
  return outcomes;
}

async function apply({ workspace, lab }: Stage, editor: Editor, isDestroy: boolean) {
  const moves = editor.movedBlocks.splice(0).join("");
  workspace.write("main.tf", renderConfiguration(editor.configuration, lab) + moves);
  await workspace.run(["get"]);
  const command = [isDestroy ? "destroy" : "apply", "-auto-approve", "-json", ...editor.options.splice(0)];
  const { status, stdout, stderr } = await workspace.run(command);
  const diagnostics: { severity: string; summary: string; detail: string }[] = stdout
    .split("\n")
    .flatMap((line) => (line.startsWith("{") && JSON.parse(line).diagnostic) || []);
  const select = (wanted: string) =>
    diagnostics
      .filter(({ severity, summary }) => severity === wanted && !summary.includes("development overrides"))
      .map(({ summary, detail }) => `${summary}. ${detail}`);
  return { errors: status === 0 ? [] : [stderr, ...select("error")], warnings: select("warning") };
}

/**
 * Checks that each host has exactly the declared objects and those that it must keep. A kept object needs a warning that names
 * it and its host, unless it is a file that Conn3x did not create. A leftover counts as foreign from then on.
 */
async function judge(
  hosts: readonly LabHost[],
  { configuration, foreign, kept }: Editor,
  declaredBefore: readonly string[],
  warnings: readonly string[],
): Promise<Pick<Outcome, "problems" | "warnedObjects">> {
  const declared = listDeclared(configuration);
  const problems: string[] = [];
  const present = new Set<string>();
  let warnedObjects = 0;
  for (const host of hosts)
    for (const name of await listObjects(host)) {
      const key = objectKey(host, name);
      present.add(key);
      if (declared.includes(key) || !declaredBefore.includes(key)) continue;
      const isWarned = warnings.some((text) => text.includes(host.address) && namesObject(text, name));
      if (isWarned) warnedObjects++;
      if (!kept.has(key) && !mayStay(foreign, key, name)) problems.push(`${key} was not deleted`);
      else if (!isWarned && (kept.has(key) || getObjectType(name) !== "file"))
        problems.push(`${key} stays without a warning`);
      foreign.add(key);
    }
  const required = [...declared, ...kept, ...[...foreign].filter((key) => /story-/.test(key))];
  problems.push(...required.filter((key) => !present.has(key)).map((key) => `${key} is missing`));
  for (const key of foreign) if (!present.has(key)) foreign.delete(key);
  kept.clear();
  return { problems, warnedObjects };
}

/** The users and the rules of the modules have `on_remove = "delete"`, which also covers foreign objects. */
const mayStay = (foreign: ReadonlySet<string>, key: string, name: string): boolean =>
  foreign.has(key) && !["user", "accounts", "firewall"].includes(getObjectType(name));

/** The ID of a list of keys has the file's name instead of the keys. */
const namesObject = (text: string, name: string): boolean =>
  text.includes(name) ||
  (getObjectType(name) === "authorized_key" && text.includes("~plain/.ssh/authorized_keys"));
