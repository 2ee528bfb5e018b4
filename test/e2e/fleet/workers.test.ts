/** Runs applies through Temporal on real workers, with the state in PostgreSQL and two lab hosts in two shards. */
import { existsSync, readdirSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { renderHostBlocks, snapshotHost } from "../faults/interrupted-circuit.ts";
import {
  createWorkerFixture,
  hasFleetServers,
  patiently,
  type TestWorker,
  useFleetServers,
} from "./worker-fixture.ts";

const secret = "correct-horse-battery";
const apply = `apply -auto-approve -var=token=${secret}`;
const longTest = { timeout: 240_000 };

const renderCommand = (name: string, more = ""): string => `
  step "${name}" {
    command {
      run = "echo ${name} >> /srv/commands${more}"
    }
  }`;

/** Each command records its start on the host. The command `gate` then waits until the test opens it. */
const steps = `
  step "config" {
    file {
      path    = "/etc/lab-web/config"
      mode    = "0600"
      content = "\${var.token}\\n"
    }
    notify = [handler.restart]
  }
${renderCommand("first")}
${renderCommand("gate", "; until [ -e /srv/open ]; do sleep 0.1; done")}
${renderCommand("last")}
  handler "restart" {
    service {
      name   = "lab-web"
      action = "restart"
    }
  }
`;

const listProcessIds = ({ log }: TestWorker) =>
  log.filter(({ message }) => message === "Process started").map(({ pid }) => pid);

describeLab("workers", () => {
  describe.skipIf(!hasFleetServers)("with two shards", () => {
    const lab = labHosts(2);
    const servers = useFleetServers();
    const onHosts = (command: string) => Promise.all(lab.hosts.map((host) => host.must(command)));
    const readCommands = () => onHosts("xargs < /srv/commands | tr -d '\\n'");
    const waitForGates = () => expect.poll(readCommands, patiently).toEqual(["first gate", "first gate"]);
    const openGates = () => onHosts("touch /srv/open");
    const readServed = () =>
      Promise.all(lab.hosts.map(async (host) => (await snapshotHost(host)).served.trim()));

    async function prepare(rollout = "") {
      await onHosts(
        "rm -f /srv/open; : > /srv/commands; echo old > /etc/lab-web/config; systemctl restart lab-web",
      );
      const variable = 'variable "token" {\n  sensitive = true\n}\n';
      return createWorkerFixture(
        servers,
        `${variable}circuit "web" {\n${renderHostBlocks(lab.lab, lab.hosts)}${rollout}${steps}}\n`,
      );
    }

    test(
      "continue the apply of a killed worker without repeating a command or losing a handler",
      longTest,
      async () => {
        const { run, startWorker } = await prepare();
        const [killed, survivor] = await Promise.all([startWorker(), startWorker()]);
        const applied = run(apply, 1);
        await Promise.race([applied, waitForGates()]);
        killed.process.kill("SIGKILL");
        await expect.poll(() => readdirSync(killed.temporaryDirectory), patiently).toEqual([]);
        await expect
          .poll(() => listProcessIds(killed).filter((pid) => existsSync(`/proc/${pid}/cwd`)), patiently)
          .toEqual([]);
        await openGates();
        const output = await applied;

        const commands = await readCommands();
        expect(commands.toSorted()).toEqual(["first gate", "first gate last"]);
        const interrupted = commands.indexOf("first gate");
        expect(output).toContain(
          `${lab.hosts[interrupted]!.name} gate Interrupted, so its outcome is unknown last and restart`,
        );
        expect(output).toContain(
          "Apply incomplete: 1 failed, 2 not applied. 2 of 2 hosts changed. 2 adopted and updated; 4 commands and 1 handler ran.",
        );
        expect(survivor.log).toContainEqual(expect.objectContaining({ activity: "applyStage", attempt: 2 }));

        await run(apply);
        expect(await readCommands()).toEqual(commands.with(interrupted, "first gate gate last"));
        expect(await readServed()).toEqual([secret, secret]);
        await run(`plan -detailed-exitcode -var=token=${secret}`);
      },
    );

    test(
      "wait for a second person, and let another client pause, resume and follow the run",
      longTest,
      async () => {
        const { run, startWorker, listRuns, getKey } = await prepare();
        await startWorker(["-require-second-approver", "-concurrency=2"]);
        expect(await run(apply, 1, { env: { CONN3X_SIGNING_KEY: getKey("stranger") } })).toContain(
          "Bundle is not trusted",
        );
        const refusal = await run(apply, 1);
        expect(refusal).toContain("Run must be approved by a second person");
        const id = /conn3x runs approve (\w+)/.exec(refusal)![1];
        const approve = (person: "stranger" | "reviewer") =>
          `runs approve -signing-key=${getKey(person)} ${id}`;
        expect(await run(approve("stranger"), 1, { input: "yes\n" })).toContain("Approval is not trusted");
        expect(await run(approve("reviewer"), 1, { input: "no\n" })).toMatch(/gate.*Approval cancelled/);
        expect(await run("runs list")).toMatch(new RegExp(`${id} .* apply awaiting approval`));

        expect(await run(apply, 1)).toMatch(new RegExp(`runs attach ${id}.*runs cancel ${id}.*force-unlock`));
        expect(await run(`runs resume ${id}`)).toContain("still waits for approval");
        expect(await run(`runs approve ${id}`, 1)).toContain("Run requires approval");
        await run(`runs pause ${id}`);
        const approved = run(approve("reviewer"), 0, { input: "yes\n" });
        await expect
          .poll(async () => (await listRuns())[0], patiently)
          .toMatchObject({ id, status: "paused" });
        expect(await readCommands()).toEqual(["", ""]);
        await run(`runs resume ${id}`);
        await Promise.race([approved, waitForGates()]);
        const attached = run(`runs attach ${id}`);
        await openGates();
        for (const output of [await approved, await attached, await run(`runs attach ${id}`)])
          expect(output).toContain("Apply complete");
        expect(await readServed()).toEqual([secret, secret]);
        expect(await run(`runs cancel ${id}`, 1)).toContain("Run has already ended");
        expect(await run(apply)).toContain("No changes");
        expect(await run("runs attach 000000000000", 1)).toContain("Run not found");
      },
    );

    test("finish their activities after SIGTERM, and the run outlives its client", longTest, async () => {
      const { run, startWorker, listRuns } = await prepare();
      const worker = await startWorker(["-concurrency=2", "-no-exec"]);
      expect((await worker.request("/healthz")).status).toBe(200);
      const killed = run(`${apply} -expand`, -1, {
        watch: (output) => (/gate on \w+: Running/.test(output) ? "SIGKILL" : undefined),
      });
      await waitForGates();
      await killed;
      expect(await (await worker.request("/metrics")).text()).toMatch(
        /^conn3x_worker_running_activities\{zone="default"\} 2$.*^# EOF\n$/ms,
      );
      worker.process.kill("SIGTERM");
      await expect.poll(async () => (await worker.request("/healthz")).status, patiently).toBe(503);
      await openGates();
      expect(await worker.exited).toBe(0);
      expect(readdirSync(worker.temporaryDirectory)).toEqual([]);
      await startWorker();
      expect(await run(`runs attach ${(await listRuns())[0]!.id}`)).toContain("Apply complete");
      expect(await readCommands()).toEqual(["first gate last", "first gate last"]);
    });

    test(
      "let running commands finish when a run is cancelled, and release its shards",
      longTest,
      async () => {
        const { run, startWorker, listRuns } = await prepare();
        const worker = await startWorker(["-concurrency=2"]);
        const applied = run(apply, 1);
        await Promise.race([applied, waitForGates()]);
        await run(`runs cancel ${(await listRuns())[0]!.id}`);
        await expect
          .poll(() => worker.log.filter(({ message }) => message === "Activity is stopping"), patiently)
          .toHaveLength(2);
        await openGates();
        await applied;
        expect(await readCommands()).toEqual(["first gate", "first gate"]);
        await run(apply);
        expect(await readCommands()).toEqual(["first gate last", "first gate last"]);
        expect(await readServed()).toEqual([secret, secret]);
      },
    );

    test("wait for a further approval after the canary batch", longTest, async () => {
      const { run, startWorker, listRuns, getKey } = await prepare("rollout {\n batch = 1\n}\n");
      await Promise.all([startWorker(), openGates()]);
      expect(await run(`${apply} -confirm-canary -local`, 1)).toContain("needs workers");
      const outputs: string[] = [];
      const applied = run(`${apply} -confirm-canary`, 0, { watch: (text) => void outputs.push(text) });
      await Promise.race([
        applied,
        expect.poll(() => outputs.at(-1), patiently).toContain("Run is waiting for approval"),
      ]);
      const { id } = (await listRuns())[0]!;
      await run(`runs resume ${id}`);
      expect(await run(`runs approve -auto-approve -signing-key=${getKey("stranger")} ${id}`, 1)).toContain(
        "not trusted",
      );
      expect(await readCommands()).toEqual(["first gate last", ""]);
      expect(await run(`runs approve -auto-approve ${id}`)).toMatch(
        /Canary batch has been applied.*Apply complete/,
      );
      expect(await applied).toContain("Apply complete");
      expect(await readServed()).toEqual([secret, secret]);
    });
  });
});
