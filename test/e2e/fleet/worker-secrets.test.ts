/** Runs one apply through Temporal on a real worker, with two lab hosts in two shards. */
import { describe, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { decodeHistory } from "../../support/temporal.ts";
import { renderHostBlocks } from "../faults/interrupted-circuit.ts";
import { createWorkerFixture, hasFleetServers, useFleetServers } from "./worker-fixture.ts";

const secret = "correct-horse-battery";

const steps = `
  step "token" {
    file {
      path    = "/srv/token"
      mode    = "0600"
      content = var.token
    }
    notify = [handler.load]
  }
  handler "load" {
    command { run = "cp /srv/token /srv/loaded" }
  }
`;

describeLab("workers", () => {
  describe.skipIf(!hasFleetServers)("with two shards", () => {
    const lab = labHosts(2);
    const servers = useFleetServers();

    test("apply a secret that appears neither in Temporal's history nor in any log", {
      timeout: 240_000,
    }, async () => {
      const { run, startWorker } = await createWorkerFixture(
        servers,
        `variable "token" {\n  sensitive = true\n}\ncircuit "web" {\n${renderHostBlocks(lab.lab, lab.hosts)}${steps}}\n`,
      );
      const worker = await startWorker(["-concurrency=2"]);
      const output = await run(`apply -auto-approve -var=token=${secret}`);
      for (const host of lab.hosts) expect(await host.must("cat /srv/loaded")).toBe(secret);
      const id = /runs attach (\w+)/.exec(output)![1];
      const history = decodeHistory(
        await servers.temporal.run("workflow", "show", `--workflow-id=conn3x-${id}`, "--output=json"),
      );
      expect(history).toContain('"shard":"default-2"');
      for (const text of [secret, "/srv/loaded", ...lab.hosts.map(({ address }) => address)])
        expect(history).not.toContain(text);
      expect(JSON.stringify([worker.log, output])).not.toContain(secret);
    });
  });
});
