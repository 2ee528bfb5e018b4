/** Runs scheduled drift checks through Temporal on real workers, with the state in PostgreSQL and two lab hosts. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { decodeHistory } from "../../support/temporal.ts";
import { renderHostBlocks } from "../faults/interrupted-circuit.ts";
import { startWebhook } from "./start-webhook.ts";
import { createWorkerFixture, hasFleetServers, useFleetServers } from "./worker-fixture.ts";

const secret = "correct-horse-battery";
const longTest = { timeout: 900_000 };
/** Each attempt starts the CLI, so attempts are rare. */
const slowly = { timeout: 200_000, interval: 2000 };

const renderFile = (name: string): string =>
  `step "${name}" {\nfile {\npath = "/srv/${name}"\ncontent = "${secret}"\n}\n}\n`;

describeLab("scheduled drift checks", () => {
  describe.skipIf(!hasFleetServers)("with two shards", () => {
    const lab = labHosts(2);
    const servers = useFleetServers();

    async function prepare(edit = (circuit: string) => circuit) {
      await Promise.all(lab.hosts.map((host) => host.must("rm -f /srv/one /srv/two /srv/open /srv/waiting")));
      const circuit = `circuit "web" {\n${renderHostBlocks(lab.lab, lab.hosts)}${renderFile("one")}}\n`;
      const fixture = await createWorkerFixture(servers, edit(circuit));
      const file = join(fixture.root, "client/main.circuit.hcl");
      const readCheck = async () => JSON.parse(await fixture.run("status -json")).checks[0];
      return {
        ...fixture,
        readCheck,
        replace: (old: string, text: string) =>
          writeFileSync(file, readFileSync(file, "utf8").replace(old, text)),
        /** Runs a command that starts a check, and returns the status once that check has ended. */
        async check(command: string) {
          const previous = (await readCheck())?.result?.id;
          await fixture.run(command);
          await expect
            .poll(async () => (await readCheck()).result?.id ?? previous, slowly)
            .not.toBe(previous);
          return readCheck();
        },
      };
    }

    test("report drift in the status, the history, the metrics and the webhook, without values", {
      timeout: 400_000,
    }, async () => {
      const [{ run, startWorker, readCheck }, webhook] = await Promise.all([prepare(), startWebhook()]);
      const [worker] = await Promise.all([
        startWorker(["-concurrency=2"], { CONN3X_WEBHOOK_URL: webhook.url }),
        run("apply -auto-approve -local"),
      ]);
      const { name } = lab.hosts[1]!;
      await lab.hosts[1]!.must("echo tampered > /srv/one");
      await run("schedules set daily -every=24h");
      const finished = expect.objectContaining({ message: "Activity completed", activity: "finishCheck" });
      await expect.poll(() => worker.log, { ...slowly, interval: 100 }).toContainEqual(finished);

      const { result, diagnostics } = await readCheck();
      expect(diagnostics).toEqual([]);
      expect(result).toMatchObject({
        counts: { hosts: 2, ok: 1, drifted: 1, unreachable: 0, failed: 0 },
        findings: [{ state: "drifted", step: "web/one", hosts: [name] }],
      });
      const record = await run(`history show ${result.id}`);
      expect(record).toMatch(new RegExp(`drift daily Status: succeeded .* web/one ${name} - check drifted`));
      const metrics = await (await worker.request("/metrics")).text();
      expect(metrics).toContain(
        'conn3x_drift_drifted_hosts{workspace="default",schedule="daily",circuit="web"} 1\n',
      );
      expect(metrics).toMatch(/^conn3x_drift_last_success_age_seconds\{.*\} \d\d?$/m);
      expect(webhook.requests).toHaveLength(2);
      expect(JSON.parse(webhook.requests[1]!).changes.drifted).toEqual({ added: [name], removed: [] });
      const [{ execution }] = JSON.parse(
        await servers.temporal.run("workflow", "list", '--query=WorkflowType="conn3xCheck"', "--output=json"),
      );
      const history = decodeHistory(
        await servers.temporal.run(
          "workflow",
          "show",
          `--workflow-id=${execution.workflowId}`,
          "--output=json",
        ),
      );
      expect(history).toContain('"shard":"default-2"');
      expect(JSON.stringify([result, record, metrics, webhook.requests, history, worker.log])).not.toMatch(
        /correct-horse|tampered|hook-token/,
      );
    });

    test("report the unmanaged objects that the signed baseline does not accept", longTest, async () => {
      const { run, startWorker, check } = await prepare();
      await Promise.all([startWorker(["-concurrency=2"]), run("apply -auto-approve -local")]);
      expect(await run("drift -unmanaged -accept -include-path=/srv -local")).not.toContain("/srv/one");
      const { name } = lab.hosts[1]!;
      await lab.hosts[1]!.must("touch /srv/two");
      expect(await run("drift -unmanaged", 2)).toContain(
        `+ file /srv/two on ${name}: new No drift found in 2 instances on 2 hosts. Unmanaged: 1 object on 1 of 2 hosts.`,
      );
      expect(await check("schedules set survey -every=24h -unmanaged")).toMatchObject({
        schedule: { unmanaged: true },
        result: { findings: [{ state: "drifted", step: "web/(unmanaged)", hosts: [name] }] },
      });
    });

    test(
      "follow applies and moves, and report a schedule that an apply has not renewed",
      longTest,
      async () => {
        const { run, startWorker, check, replace } = await prepare();
        await Promise.all([startWorker(), run("apply -auto-approve -local")]);
        expect(await run("schedules set renewed -cron=never", 1)).toContain("Invalid schedule");
        await lab.hosts[0]!.must("rm /srv/one");
        expect((await check("schedules set renewed -cron=@yearly")).result.counts.drifted).toBe(1);

        // The old configuration would report the removed step as missing. The new one reads another shard.
        const [first, second] = lab.hosts.map(({ name }) => name);
        const reader = `content = conn3x_file.web__two["${first}"].path`;
        replace(
          renderFile("one"),
          `${renderFile("two")}step "reader" {\nfile {\npath = "/srv/reader"\n${reader}\n}\n}\n`,
        );
        await run("apply -auto-approve");
        expect(await run("status")).toContain("1 drifted of 2 hosts, before the last apply");
        expect(await check("schedules trigger renewed")).toMatchObject({
          diagnostics: [],
          result: { counts: { hosts: 2, ok: 2 } },
        });
        await run(`shards move ${second} new`);
        await lab.hosts[1]!.must("rm /srv/two");
        expect((await check("schedules trigger renewed")).result.findings).toMatchObject([
          { step: "web/two", reason: "deleted", hosts: [second] },
        ]);

        const unsigned = { env: { CONN3X_SIGNING_KEY: "" } };
        expect(await run("apply -auto-approve -local", 0, unsigned)).toContain("Failed to renew a schedule");
        await run("drift -local");
        expect(JSON.parse(await run("status -json"))).toMatchObject({
          checks: [{ outdated: true, result: { findings: [{ reason: "deleted" }] } }],
          hosts: [{ state: "ok" }, { state: "ok" }],
          recent_checks: [{ drifted: 1 }, { ok: 2 }, { drifted: 1 }, { ok: 2 }].map((counts) => ({ counts })),
        });
        expect(await run("shards merge", 1)).toContain('Run "conn3x schedules delete renewed"');
        expect(await run("schedules list")).toContain('renewed at "@yearly" outdated');
        await run("schedules delete renewed");
        expect(await servers.temporal.run("schedule", "list")).not.toContain("renewed");
        expect(await run("schedules trigger renewed", 1)).toContain("Schedule not found");
      },
    );

    test("free their worker if they are abandoned while a guard hangs", longTest, async () => {
      const guard =
        "if [ -e /srv/open ]; then touch /srv/waiting; while [ -e /srv/open ]; do sleep 1; done; fi";
      const { run, startWorker } = await prepare((circuit) =>
        circuit.replace(/}\n$/, `step "guarded" {\ncommand {\nrun = "true"\nunless = "${guard}"\n}\n}\n}\n`),
      );
      const [worker] = await Promise.all([startWorker(), run("apply -auto-approve -local")]);
      const host = lab.hosts[0]!;
      await host.must("touch /srv/open");
      onTestFinished(async () => void (await host.must("rm -f /srv/open")));
      await run("schedules set stalled -every=24h");
      await expect.poll(() => host.must("ls /srv"), slowly).toContain("waiting");
      const query = '--query=WorkflowType = "conn3xCheck" AND ExecutionStatus = "Running"';
      await servers.temporal.run("workflow", "terminate", query, "--reason=test", "--yes");
      await expect
        .poll(() => worker.log, slowly)
        .toContainEqual(expect.objectContaining({ message: "Activity is stopping", activity: "checkShard" }));
      await run(`plan -limit=${lab.hosts[1]!.name}`);
    });

    test("work in an encrypted workspace, where a second person approves the apply", longTest, async () => {
      const { run: runWith, startWorker, getKey } = await prepare();
      const encryption = `key_provider "pbkdf2" "main" {\npassphrase = "${secret}"\niterations = 200000\n}
        method "aes_gcm" "main" {\nkeys = key_provider.pbkdf2.main\n}
        state {\nmethod = method.aes_gcm.main\nenforced = true\n}`;
      const env = { TF_ENCRYPTION: encryption };
      const run = (command: string, status = 0) => runWith(command, status, { env });
      await run("workspace new staging");
      const worker = await startWorker(["-require-second-approver"], env);
      await run("schedules set staged -every=24h");
      const readMetrics = async () => (await worker.request("/metrics")).text();
      const formatSample = (name: string, value: number, labels = "") =>
        `conn3x_drift_${name}{workspace="staging",schedule="staged"${labels}} ${value}\n`;
      await expect.poll(readMetrics, slowly).toContain(formatSample("drifted_hosts", 2, ',circuit="web"'));

      const id = /conn3x runs approve (\w+)/.exec(await run("apply -auto-approve", 1))![1];
      await run(`runs approve -auto-approve -signing-key=${getKey("reviewer")} ${id}`);
      const finished = expect.objectContaining({ message: "Activity completed", activity: "finishRun" });
      await expect.poll(() => worker.log, slowly).toContainEqual(finished);
      expect(JSON.parse(await run("history list -json")).runs).toMatchObject([
        { id, status: "succeeded", errors: [], results: { succeeded: 2 } },
        { operation: "drift staged", results: { drifted: 2 } },
      ]);
      await expect.poll(readMetrics, slowly).toContain(formatSample("older_than_apply", 1));
      expect(await readMetrics()).toContain(formatSample("schedule_outdated", 0));
    });
  });
});
