/**
 * @module Simulates CI runners that are killed during an apply and lose their disks. The commands and the handler
 * append to a log on the host, which is the only source for what has run.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { startKillable } from "../../support/killable-run.ts";
import type { LabHost } from "../../support/lab/host.ts";
import type { Lab } from "../../support/lab/lab.ts";
import type { Program } from "../../support/program.ts";
import { renderHostBlocks } from "./interrupted-circuit.ts";

/** The directory that holds every object of the circuit. No step declares it, so it is a created parent. */
const root = "/srv/lost-runner";
const log = "/var/log/lost-runner";
const served = "/run/lost-runner-served";

/** A state that all runners share. */
export interface SharedState {
  /** The content of the `terraform` block. */
  readonly settings: string;
  readonly env: Readonly<Record<string, string>>;
}

/** The moment of a kill: `delay` milliseconds after the `count`-th JSON event whose type matches. */
export interface KillMoment {
  readonly after: RegExp;
  readonly count: number;
  readonly delay: number;
}

export interface KilledApply {
  /** False if the apply finished before the moment of the kill. */
  readonly wasKilled: boolean;
  /** The addresses of the instances whose creation or update was reported as complete. */
  readonly reported: readonly string[];
  /** The milliseconds from the first change to the last event. */
  readonly duration: number;
}

function renderCircuit(lab: Lab, hosts: readonly LabHost[], version: string): string {
  const file = (name: string, more = "") =>
    `step "${name}" {\nfile {\npath = "${root}/files/${name}"\ncontent = "${version}"\n}\n${more}\n}`;
  const command = (name: string) =>
    `step "${name}" {\ncommand {\nrun = "echo ${name} ${version} >>${log}"\n}\n}`;
  return `circuit "web" {
${renderHostBlocks(lab, hosts)}
step "files" {\ndirectory {\npath = "${root}/files"\n}\n}
${command("first")}
${file("a")}
${file("b")}
${command("second")}
${file("config", "notify = [handler.reload]")}
${command("third")}
handler "reload" {\ncommand {\nrun = "cp ${root}/files/config ${served} && echo reload $(cat ${served}) >>${log}"\n}\n}
}
`;
}

/** Returns the operations of a fleet of runners. Only one runner exists at a time. */
export function createRunners(options: {
  readonly program: Program;
  readonly lab: Lab;
  readonly hosts: readonly LabHost[];
  readonly state: SharedState;
  /** The directory in which the runners' working directories are created. */
  readonly parent: string;
}) {
  const { program, lab, hosts, state, parent } = options;
  const env = { PATH: process.env.PATH!, HOME: parent, CHECKPOINT_DISABLE: "1", ...state.env };
  let cwd: string | undefined;
  const run = (...args: readonly string[]) => program.run(args, { cwd: cwd!, env });
  async function succeed(...args: readonly string[]): Promise<string> {
    const { status, stdout, stderr } = await run(...args);
    expect(status, stdout + stderr).toBe(0);
    return stdout;
  }
  const checkOut = (version: string): void =>
    writeFileSync(join(cwd!, "main.circuit.hcl"), renderCircuit(lab, hosts, version));
  return {
    run,
    succeed,
    checkOut,
    /** Deletes the working directory, and initialises a new one that holds only the configuration. */
    async replace(version: string, ...initOptions: readonly string[]): Promise<void> {
      if (cwd !== undefined) rmSync(cwd, { recursive: true });
      cwd = mkdtempSync(join(parent, "runner-"));
      writeFileSync(join(cwd, "backend.tf"), `terraform {\n${state.settings}\n}\n`);
      checkOut(version);
      await succeed("init", ...initOptions);
    },
    /**
     * Runs a command, and follows the advice of its error if the killed run still holds the lock. If the journal was
     * lost, it chooses to run the commands again, which {@link findWrongRuns} then reports.
     */
    async recover(...args: readonly string[]): Promise<void> {
      const { status, stderr } = await run(...args);
      if (status === 0) return;
      const advice = stderr.replace(/[\s│]+/g, " ");
      const id = /conn3x force-unlock ([\w-]+)/.exec(advice)?.[1];
      const replacements = advice.match(/-replace=web\/\w+/g) ?? [];
      expect(id ?? replacements[0], stderr).toBeDefined();
      if (id !== undefined)
        await succeed("force-unlock", "-force", id, ...args.filter((arg) => arg.startsWith("-engine=")));
      await succeed(...args, ...replacements);
    },
    async applyAndKill(moment: KillMoment | undefined): Promise<KilledApply> {
      const reported: string[] = [];
      const lines: string[] = [];
      const times: number[] = [];
      let seen = 0;
      const apply = startKillable(
        program.file,
        ["apply", "-auto-approve", "-json"],
        { cwd: cwd!, env },
        (line) => {
          const { type, hook } = JSON.parse(line);
          if (moment?.after.test(type) && ++seen === moment.count)
            if (moment.delay === 0) apply.killNow();
            else setTimeout(apply.killNow, moment.delay);
          if (type === "apply_complete" && hook.action !== "delete") reported.push(hook.resource.addr);
          if (type === "apply_start" || times.length > 0) times.push(performance.now());
          lines.push(line);
        },
      );
      const status = await apply.exited;
      expect(status ?? 0, lines.join("\n")).toBe(0);
      return { wasKilled: status === null, reported, duration: times.at(-1)! - times[0]! };
    },
  };
}

/** Lists the commands and handlers that a host ran too often or not at all for a version. */
export async function findWrongRuns(
  host: LabHost,
  version: string,
  { reported }: KilledApply,
): Promise<string[]> {
  const [current, ...runs] = (await host.must(`echo "$(cat ${served})"; cat ${log}`)).split("\n");
  const faults = current === version ? [] : [`${host.name} lost the handler of ${version}`];
  for (const name of ["first", "second", "third", "reload"]) {
    const count = runs.filter((line) => line === `${name} ${version}`).length;
    const wasReported = reported.some((address) => address.endsWith(`${name}["${host.name}"]`));
    if (count === 0) faults.push(`${host.name} never ran ${name} of ${version}`);
    if (count > 1 && wasReported) faults.push(`${host.name} repeated ${name} of ${version}`);
  }
  return faults;
}

/** Lists the objects that remain on a host after a destroy, and deletes them. */
export async function findRemainingObjects(host: LabHost): Promise<string[]> {
  const paths = await host.must(`find ${root} 2>/dev/null; rm -rf ${root}`);
  return paths.split("\n").flatMap((path) => (path === "" ? [] : [`${host.name} kept ${path}`]));
}
