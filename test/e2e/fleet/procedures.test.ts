/** Runs a procedure through Temporal on real workers, with two lab hosts in two shards. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { renderHostBlocks } from "../faults/interrupted-circuit.ts";
import { startWebhook } from "./start-webhook.ts";
import { createWorkerFixture, hasFleetServers, patiently, useFleetServers } from "./worker-fixture.ts";

const secret = "correct-horse-battery";
const patch = "procedure patch -auto-approve";
const options = { timeout: 600_000 };

/** Each command records its start on the host. */
const renderCommand = (type: string, name: string, more = ""): string => `
  ${type} "${name}" {
    command {
      run = "echo ${name} >> /srv/commands${more}"
    }
  }`;

const circuitStep = `
  step "token" {
    file {
      path    = "/srv/token"
      mode    = "0600"
      content = sensitive("${secret}")
    }
  }`;

/** The command `gate` waits until the test opens it. */
const procedure = `
procedure "patch" {
  hosts = circuit.web.hosts
  rollout {
    batch = 1
  }
  maintenance "balancer" {${renderCommand("before", "drain")}${renderCommand("after", "ready")}
  }
${renderCommand("step", "gate", "; until [ -e /srv/open ]; do sleep 0.1; done")}
  module "upgrade" {
    source = "./upgrade"
  }
${renderCommand("on_error", "alert", "; cat /srv/token >&2; false")}
${renderCommand("finally", "tidy")}
}
`;

describeLab("procedures on workers", () => {
  describe.skipIf(!hasFleetServers)("with two shards", () => {
    const lab = labHosts(2);
    const servers = useFleetServers();
    const onHosts = (command: string) => Promise.all(lab.hosts.map((host) => host.must(command)));
    const readCommands = () => onHosts("xargs < /srv/commands | tr -d '\\n'");
    const waitForGate = () => expect.poll(readCommands, patiently).toEqual(["drain gate", ""]);
    const openGates = () => onHosts("touch /srv/open");
    const complete = "drain gate upgrade ready tidy";

    async function prepare() {
      await onHosts(`rm -f /srv/open; : > /srv/commands; echo token ${secret} > /srv/token`);
      const circuit = `circuit "web" {\n${renderHostBlocks(lab.lab, lab.hosts)}${circuitStep}\n}\n`;
      const fixture = await createWorkerFixture(servers, circuit + procedure);
      const module = join(fixture.root, "client", "upgrade");
      mkdirSync(module);
      writeFileSync(
        join(module, "main.circuit.hcl"),
        `circuit "upgrade" {${renderCommand("step", "upgrade")}\n}\n`,
      );
      return fixture;
    }

    test("report the drained host of a killed worker, and repeat no command", options, async () => {
      const { run, startWorker } = await prepare();
      const [first, second] = lab.hosts.map(({ name }) => name);
      const killed = await startWorker();
      const patched = run(patch, 1);
      await Promise.race([patched, waitForGate()]);
      killed.process.kill("SIGKILL");
      // The start of the next worker gives the child process of the first one time to end.
      await killed.exited;
      await startWorker(["-concurrency=3"]);
      await openGates();
      const output = await patched;

      expect(await readCommands(), output).toEqual(["drain gate alert tidy", ""]);
      expect(output).toContain(`${first} gate Interrupted, so its outcome is unknown`);
      const warning = `maintenance "balancer" in procedure "patch" have not succeeded on ${first},`;
      expect(output).toContain(warning);
      expect(output).toContain("token (sensitive");
      expect(output).not.toContain(secret);
      expect(await run("plan")).toContain(warning);
      expect(await run("history")).toMatch(/procedure patch .*failed/);

      await onHosts(": > /srv/commands");
      expect(await run(`${patch} -limit=${first}`)).toContain("Procedure complete! 1 of 1 host");
      await run(`${patch} -local -limit=${second}`);
      expect(await readCommands()).toEqual([complete, complete]);
      expect(await run("state pull")).not.toContain("patch");
    });

    test(
      "run on a schedule, and report a locked state, a waiting approval and a failure",
      options,
      async () => {
        const [{ root, run, startWorker, getKey }, webhook] = await Promise.all([prepare(), startWebhook()]);
        const env = { CONN3X_WEBHOOK_URL: webhook.url };
        const readMessages = () => [...new Set(webhook.requests)].map((text) => JSON.parse(text));
        const worker = await startWorker(["-concurrency=3"], env);
        await run("schedules set weekly -procedure=patch -cron=@yearly");
        expect(await run("status")).toContain('weekly: The procedure "patch" has not run yet.');
        writeFileSync(
          join(root, "client/upgrade/main.circuit.hcl"),
          `circuit "upgrade" {${renderCommand("step", "broken", "; false")}\n}\n`,
        );
        await run("schedules set broken -procedure=patch -cron=@yearly");
        await run("schedules trigger weekly");
        await waitForGate();
        await run("schedules trigger broken");
        await expect
          .poll(readMessages, patiently)
          .toMatchObject([{ event: "run_failed", schedule: "broken" }]);
        await openGates();
        await expect
          .poll(() => worker.log, patiently)
          .toContainEqual(
            expect.objectContaining({ message: "Activity completed", activity: "finishCheck" }),
          );
        expect(await readCommands()).toEqual([complete, complete]);
        expect(await run("status")).toMatch(
          /broken: .* was skipped.* locked the state.* weekly: .* has succeeded/,
        );
        expect(await run("history")).toMatch(/procedure patch succeeded 2/);

        worker.process.kill("SIGTERM");
        await worker.exited;
        await startWorker(["-require-second-approver", "-concurrency=3"], env);
        await run("schedules trigger broken");
        await expect.poll(() => readMessages()[1], patiently).toMatchObject({ event: "approval_waiting" });
        expect(await readCommands()).toEqual([complete, complete]);
        const { id } = readMessages()[1];
        await run(`runs approve -auto-approve -signing-key=${getKey("reviewer")} ${id}`, 1);
        await expect
          .poll(() => readMessages()[2], patiently)
          .toMatchObject({ event: "run_failed", id, operation: "procedure patch" });
        expect(await readCommands()).toEqual([`${complete} drain gate broken alert tidy`, complete]);
        expect(webhook.requests.join()).not.toContain(secret);
      },
    );
  });
});
