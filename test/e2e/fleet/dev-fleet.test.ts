/** Follows "Try it on one machine" in docs/guides/workers.md as an ordinary user, with a lab host in the zone `dmz`. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import {
  chmodSync,
  cpSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { findTestProgram } from "../../engines/programs.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { builtProgram } from "../../support/program.ts";
import { renderHostBlocks } from "../faults/interrupted-circuit.ts";
import { hasFleetServers, patiently } from "./worker-fixture.ts";

const guide = readFileSync(join(import.meta.dirname, "../../../docs/guides/workers.md"), "utf8");
const section = /^## Try it on one machine\n(.*?)^## /ms.exec(guide)![1]!;
const [startLine, blocks, clientLines] = [...section.matchAll(/^```\w+\n(.*?)^```/gms)].map(
  ([, code]) => code!,
) as [string, string, string];

const user = { uid: 65534, gid: 65534 };
const longTest = { timeout: 400_000 };

let root: string;

/** Starts a shell script as the user. Its home directory has a name that needs quoting. */
function startScript(home: string, script: string, env: NodeJS.ProcessEnv = {}) {
  const child = spawn("/bin/sh", ["-ec", script], {
    ...user,
    cwd: join(home, "site"),
    env: { PATH: `${join(root, "bin")}:/usr/bin:/bin`, HOME: home, ...env },
  });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (output += text));
  const exited = once(child, "close").then(([status]) => ({ status, output: output.replace(/\s+/g, " ") }));
  onTestFinished(async () => {
    child.kill("SIGKILL");
    await exited;
  });
  return { child, exited, readOutput: () => output };
}

function createHome(files: Readonly<Record<string, string>> = {}): string {
  const home = mkdtempSync(join(root, "a 'b', "));
  mkdirSync(join(home, "site"));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(home, name), text, { mode: 0o600 });
  execFileSync("chown", ["-R", `${user.uid}:${user.gid}`, home]);
  return home;
}

async function listenOnFreePort() {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  return { port: (server.address() as AddressInfo).port, close: () => once(server.close(), "close") };
}

/** Runs the guide's command on free ports, and waits for its instructions. */
async function startFleet(home: string) {
  const [frontend, ui] = [await listenOnFreePort(), await listenOnFreePort()];
  await Promise.all([frontend.close(), ui.close()]);
  const fleet = startScript(home, `exec ${startLine.trim()} -port=${frontend.port} -ui-port=${ui.port}`);
  await Promise.race([
    expect.poll(fleet.readOutput, { ...patiently, timeout: 300_000 }).toContain("Press Ctrl-C"),
    fleet.exited.then(({ output }) => Promise.reject(new Error(output))),
  ]);
  return { ...fleet, port: frontend.port };
}

/** Lists the processes whose working directory is in a home directory, which includes those of PostgreSQL. */
const listProcesses = (home: string) =>
  readdirSync("/proc").flatMap((pid) => {
    try {
      const command = readFileSync(`/proc/${pid}/cmdline`, "utf8");
      return readlinkSync(`/proc/${pid}/cwd`).startsWith(home) ? { pid: Number(pid), command } : [];
    } catch {
      return [];
    }
  });

describeLab("conn3x dev-fleet", () => {
  describe.skipIf(!hasFleetServers)("as an ordinary user", () => {
    const lab = labHosts(1);

    // The user may be unable to read the checkout and the directories of root.
    beforeAll(() => {
      root = mkdtempSync(join(tmpdir(), "c3x-"));
      chmodSync(root, 0o755);
      mkdirSync(join(root, "bin"));
      for (const path of ["dist", "node_modules/@temporalio/core-bridge/releases"])
        cpSync(join(dirname(builtProgram.file), "..", path), join(root, path), { recursive: true });
      symlinkSync(join(root, "dist/conn3x.cjs"), join(root, "bin/conn3x"));
      for (const [name, path] of Object.entries({
        node: process.execPath,
        temporal: findTestProgram("temporal")!,
      })) {
        const copy = statSync(path).dev === statSync(root).dev ? linkSync : cpSync;
        copy(realpathSync(path), join(root, "bin", name));
      }
      return () => rmSync(root, { recursive: true, force: true });
    });

    test(
      "applies the guide's configuration, listens only on loopback, and keeps the state",
      longTest,
      async () => {
        const home = createHome({ key: readFileSync(lab.lab.keyFile, "utf8") });
        const fleet = await startFleet(home);
        const expectedBlocks = blocks.replace("7233", String(fleet.port));
        expect(fleet.readOutput().replace(/^ {2}/gm, "")).toContain(expectedBlocks);
        const hosts = renderHostBlocks({ keyFile: join(home, "key") }, lab.hosts).replace(
          "host_key",
          'zone = "dmz", host_key',
        );
        const step = (run: string) => `step "note" {\ncommand {\nrun = "${run}"\n}\n}\n`;
        const configure = (run: string) =>
          writeFileSync(
            join(home, "site/main.circuit.hcl"),
            `${expectedBlocks}circuit "web" {\n${hosts}${step(run)}}\n`,
          );
        const runClient = (script: string) =>
          startScript(home, `${clientLines.split("\n")[0]}\n${script}`).exited;

        configure("echo applied >> /srv/note");
        const client = startScript(home, clientLines);
        client.child.stdin.end("yes\n");
        expect(await client.exited).toMatchObject({
          status: 0,
          output: expect.stringContaining("Apply complete"),
        });
        expect(await lab.hosts[0].must("cat /srv/note")).toBe("applied\n");

        const pids = listProcesses(home).map(({ pid }) => `pid=${pid},`);
        const sockets = execFileSync("ss", ["-Hltunp"], { encoding: "utf8" })
          .split("\n")
          .filter((line) => pids.some((pid) => line.includes(pid)));
        expect(new Set(sockets.map((line) => line.split(/\s+/)[4]!.replace(/:\d+$/, "")))).toEqual(
          new Set(["127.0.0.1"]),
        );
        expect(sockets.join()).not.toContain("postgres");
        const directory = join(home, ".local/state/conn3x/dev-fleet");
        expect(statSync(directory).mode & 0o777).toBe(0o700);
        expect(fleet.readOutput()).not.toContain(readFileSync(join(directory, "passphrase"), "utf8"));
        expect((await fetch(/http:\S+\d/.exec(fleet.readOutput())![0])).status).toBe(200);

        fleet.child.kill("SIGINT");
        expect(await fleet.exited).toMatchObject({ status: 0 });
        expect(listProcesses(home)).toEqual([]);

        const restarted = await startFleet(home);
        expect(await runClient("conn3x plan -detailed-exitcode; conn3x drift")).toMatchObject({ status: 0 });
        configure("false");
        expect(await runClient("conn3x apply -auto-approve")).toMatchObject({ status: 1 });
        expect((await runClient("conn3x destroy -auto-approve >/dev/null; conn3x runs list")).output).toMatch(
          /destroy applied .* apply incomplete .* drift checked - .* plan planned - .* apply applied (\d)\/\1/,
        );
        restarted.child.kill("SIGKILL");
        await expect.poll(() => listProcesses(home), patiently).toEqual([]);
      },
    );

    test(
      "restarts a dead worker, stops after a server dies, and its workers require encryption",
      longTest,
      async () => {
        const home = createHome();
        const fleet = await startFleet(home);
        const startWorker = `${clientLines.split("\n")[0]}; cd ~/.local/state/conn3x/dev-fleet/worker
        TF_ENCRYPTION=$(echo "$TF_ENCRYPTION" | grep -v "$DROP") conn3x worker -allowed-signers=../allowed_signers`;
        for (const [Drop, advice] of [
          [".", 'key_provider "pbkdf2"'],
          ["enforced", 'Add "enforced = true"'],
        ] as const)
          expect(await startScript(home, startWorker, { DROP: Drop }).exited).toMatchObject({
            status: 1,
            output: expect.stringContaining(advice),
          });
        const log = join(home, ".local/state/conn3x/dev-fleet/worker-1.log");
        const listStarts = () => readFileSync(log, "utf8").match(/(?<="identity":")\d+/g)!;
        process.kill(Number(listStarts()[0]), "SIGKILL");
        await expect.poll(listStarts, patiently).toHaveLength(2);
        expect(fleet.readOutput()).toContain("worker-1 has ended with SIGKILL, and is being restarted");
        process.kill(
          listProcesses(home).find(({ command }) => command.includes("start-dev"))!.pid,
          "SIGKILL",
        );
        expect(await fleet.exited).toMatchObject({
          status: 1,
          output: expect.stringContaining("temporal has ended with SIGKILL"),
        });
        expect(listProcesses(home)).toEqual([]);
      },
    );

    test("reports an occupied port, a shared directory, all missing programs, and root", async () => {
      const [occupied, first, second] = [
        await listenOnFreePort(),
        await listenOnFreePort(),
        await listenOnFreePort(),
      ];
      onTestFinished(async () => void (await occupied.close()));
      await Promise.all([first.close(), second.close()]);
      const home = createHome();
      const refuse = async (args: string, env?: NodeJS.ProcessEnv) => {
        const { status, output } = await startScript(
          home,
          `${root}/bin/node ${root}/bin/conn3x dev-fleet ${args}`,
          env,
        ).exited;
        expect(status, output).toBe(1);
        return output;
      };
      expect(await refuse(`-port=${first.port} -ui-port=${occupied.port}`)).toMatch(
        new RegExp(`:${occupied.port}: .* -ui-port`),
      );
      expect(await refuse(`-port=${first.port} -ui-port=${second.port} -dir=${root}`)).toContain("mode 0700");
      const missing = await refuse("", { PATH: "/nonexistent" });
      expect(missing).toMatch(/- temporal, .* - ssh-keygen, /);
      // Debian's directory is not in the PATH.
      expect(missing).not.toContain("initdb");
      const asRoot = await builtProgram.run(["dev-fleet"], { env: { PATH: `${root}/bin:/usr/bin` } });
      expect(asRoot).toMatchObject({ status: 1, stderr: expect.stringContaining("useradd") });
    });
  });
});
