/**
 * Checks that the next apply recovers after a kill at a random moment, a full disk on the controller, or an intervening
 * run of another engine. `CONN3X_KILLS` sets the number of rounds.
 */
import { execFileSync, spawn } from "node:child_process";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { readState } from "../../../src/engine/state/read-state.ts";
import { peekState } from "../../../src/engine/state/read-without-lock.ts";
import { journalPath } from "../../../src/platform/files/state-paths.ts";
import { findEngines } from "../../engines/engine.ts";
import { openWorkspace } from "../../engines/workspace.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import type { Lab } from "../../support/lab/lab.ts";
import { cliFile, conn3x, providerFile } from "../conn3x.ts";
import { drawFraction } from "./draw-fraction.ts";
import {
  findLeftoverFiles,
  type HostSnapshot,
  interruptedCircuit,
  managedPaths,
  snapshotHost,
} from "./interrupted-circuit.ts";

const kills = Number(process.env.CONN3X_KILLS ?? 4);
/** The moments of the kills as fractions of an apply. Each falls into its own part of the apply. */
const moments = Array.from({ length: kills }, (_, round) => (round + drawFraction(round)) / kills);
/** The timeout in milliseconds grows with the number of rounds and allows for a busy machine. */
vi.setConfig({ testTimeout: 300_000 + kills * 60_000 });

interface Fleet {
  readonly lab: Lab;
  readonly hosts: readonly LabHost[];
}

/** Returns helpers for a configuration directory whose circuit is rewritten in each round. */
function createRounds(directory: string, fleet: () => Fleet) {
  let round = 0;
  const state = join(directory, "terraform.tfstate");
  const run = async (...args: readonly string[]) => {
    const { status, output } = await conn3x(directory, ...args);
    return { status, output };
  };
  return {
    directory,
    state,
    run,
    /** Writes the circuit for the next round and returns the new file content. */
    next(): string {
      round++;
      writeFileSync(
        join(directory, "main.circuit.hcl"),
        interruptedCircuit(fleet().lab, fleet().hosts, `round ${round}`),
      );
      return `round ${round}`;
    },
    seen: (): Promise<readonly HostSnapshot[]> => Promise.all(fleet().hosts.map(snapshotHost)),
    async done(...args: readonly string[]): Promise<string> {
      const { status, output } = await run(...args);
      expect(status, output).toBe(0);
      return output;
    },
    /** Asserts that every host is up to date, serves the new configuration, and has no temporary files. */
    async expectRight(text: string): Promise<void> {
      for (const host of fleet().hosts) {
        const seen = await snapshotHost(host);
        expect(seen.config).toBe(`${text}\n`);
        expect(seen.served, `the handler of ${host.name} was lost`).toBe(`${text}\n`);
        expect(seen.notes).toEqual(Array(seen.notes.length).fill(`${text} on ${host.name}\n`));
        expect(await findLeftoverFiles(host)).toBe("");
      }
      const { status, output } = await run("plan", "-detailed-exitcode");
      expect(status, output).toBe(0);
      // No journal, lock or partially written state file may remain.
      expect(readdirSync(directory).filter((name) => name.startsWith(".terraform.tfstate"))).toEqual([]);
    },
    async expectNothing(): Promise<void> {
      for (const host of fleet().hosts) {
        expect(await host.must(`ls -d ${managedPaths} 2>/dev/null || true`)).toBe("");
        expect(await findLeftoverFiles(host)).toBe("");
      }
    },
  };
}

type Rounds = ReturnType<typeof createRounds>;

/** Starts an apply and kills it after `after` milliseconds. Asserts that the state stays readable throughout. */
async function runKilledApply({ directory, state }: Rounds, after: number): Promise<void> {
  const child = spawn(process.execPath, [cliFile, "apply", "-auto-approve"], {
    cwd: directory,
    stdio: "ignore",
  });
  const ended = new Promise<void>((resolve) => child.on("close", () => resolve()));
  const timer = setTimeout(() => child.kill("SIGKILL"), after);
  const reading = setInterval(() => expectReadable(state), 5);
  await ended;
  clearTimeout(timer);
  clearInterval(reading);
  expectReadable(state);
  expect((await peekState(state)).problem).toBe(undefined);
}

function expectReadable(state: string): void {
  if (!existsSync(state)) return;
  expect(readState(readFileSync(state, "utf8"), state).problem).toBe(undefined);
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const start = performance.now();
  await work();
  return performance.now() - start;
}

describeLab("apply killed at any moment", () => {
  const lab = labHosts(2);
  const directory = mkdtempSync(join(tmpdir(), "conn3x-killed-"));
  afterAll(() => rmSync(directory, { recursive: true, force: true }));
  const rounds = createRounds(directory, () => lab);

  test("the next apply completes a killed update", async () => {
    rounds.next();
    await rounds.done("apply", "-auto-approve");
    rounds.next();
    const whole = await timed(() => rounds.done("apply", "-auto-approve"));
    for (const moment of moments) {
      const text = rounds.next();
      await runKilledApply(rounds, moment * whole);
      await rounds.done("apply", "-auto-approve");
      await rounds.expectRight(text);
    }
    await rounds.done("destroy", "-auto-approve");
    await rounds.expectNothing();
  });

  test("destroy removes the objects that a killed first apply created", async () => {
    rounds.next();
    const whole = await timed(() => rounds.done("apply", "-auto-approve"));
    await rounds.done("destroy", "-auto-approve");
    for (const [i, moment] of moments.entries()) {
      const text = rounds.next();
      await runKilledApply(rounds, moment * whole);
      if (i % 2 === 0) {
        await rounds.done("apply", "-auto-approve");
        await rounds.expectRight(text);
      }
      await rounds.done("destroy", "-auto-approve");
      await rounds.expectNothing();
    }
  });
});

describeLab("another engine runs after a killed apply", () => {
  const lab = labHosts(1);
  const engine = findEngines().find(({ name }) => name === "tofu");
  const provider = mkdtempSync(join(tmpdir(), "conn3x-provider-"));
  const directory = mkdtempSync(join(tmpdir(), "conn3x-between-"));
  const rounds = createRounds(directory, () => lab);
  beforeAll(() => {
    copyFileSync(providerFile, join(provider, "terraform-provider-conn3x"));
  });
  afterAll(() => {
    for (const path of [provider, directory]) rmSync(path, { recursive: true, force: true });
  });

  test.skipIf(engine === undefined)(
    "loses no handler, and rejects a journal that no longer matches the state",
    async () => {
      rounds.next();
      await rounds.done("apply", "-auto-approve");
      rounds.next();
      const whole = await timed(() => rounds.done("apply", "-auto-approve"));
      for (const moment of moments) {
        const text = rounds.next();
        await runKilledApply(rounds, moment * whole);
        await rounds.done("compile");
        const workspace = openWorkspace({
          engine: engine!,
          directory,
          files: {},
          provider: { directory: provider },
        });
        // Skip locking, because the killed run may have left a stale lock file.
        let applied = await workspace.apply("-lock=false");
        if (applied.status !== 0) {
          // The journal has unsaved changes. The error advises a plan, which saves them.
          expect(applied.stderr).toContain("State is missing the changes of an interrupted run");
          await rounds.done("plan");
          applied = await workspace.apply();
        }
        expect(applied.status, applied.stdout + applied.stderr).toBe(0);
        const next = await rounds.run("apply", "-auto-approve");
        if (next.status !== 0) {
          expect(next.output).toContain("State journal does not match the state");
          rmSync(journalPath(rounds.state));
          await rounds.done("apply", "-auto-approve");
        }
        await rounds.expectRight(text);
      }
      await rounds.done("destroy", "-auto-approve");
      await rounds.expectNothing();
    },
  );
});

describeLab("a full disk on the controller", () => {
  const lab = labHosts(2);
  const disk = mkdtempSync(join(tmpdir(), "conn3x-disk-"));
  const rounds = createRounds(join(disk, "fleet"), () => lab);
  const filler = join(disk, "filler");
  beforeAll(() => {
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=400k", "tmpfs", disk]);
    mkdirSync(rounds.directory);
  });
  afterAll(() => {
    execFileSync("umount", [disk]);
    rmSync(disk, { recursive: true, force: true });
  });
  /** The number of free pages that a run needs to complete. */
  const enough = 20;
  /** Fills the disk until `pages` pages of 4 KiB are free. */
  const fill = (pages: number) => {
    rmSync(filler, { force: true });
    const free = Number(execFileSync("stat", ["-f", "-c", "%a", disk], { encoding: "utf8" }));
    execFileSync("dd", ["if=/dev/zero", `of=${filler}`, "bs=4096", `count=${Math.max(0, free - pages)}`], {
      stdio: "ignore",
    });
  };

  test("stops the run, and the next run completes once space is available", async () => {
    rounds.next();
    await rounds.done("apply", "-auto-approve");
    let stopped = 0;
    for (let round = 0; round < 4 + kills; round++) {
      const text = rounds.next();
      // Wrap around so that the disk stays full. Repeated sizes still differ in how far each host has progressed.
      fill(round % enough);
      const { status, output } = await rounds.run("apply", "-auto-approve");
      if (status !== 0) {
        stopped++;
        expect(output).toMatch(/Failed to (save|lock|read) state/);
        expect(output).not.toContain("a bug in Conn3x");
      }
      expectReadable(rounds.state);
      rmSync(filler, { force: true });
      await rounds.done("apply", "-auto-approve");
      await rounds.expectRight(text);
    }
    expect(stopped).toBeGreaterThan(0);
    await rounds.done("destroy", "-auto-approve");
    await rounds.expectNothing();
  });
});
