/** Follows the guide to `examples/redundant` while a client writes rows. The responses and the database are the oracle. */
import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { followPage } from "../../integration/cli/follow-page.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import { createLabProject, repositoryRoot } from "../circuits/lab-project.ts";
import { startRestServer } from "../circuits/rest-server.ts";
import { enablePackages } from "../circuits/server-project.ts";
import { reinstall } from "../engines/changing-hosts.ts";
import { startRowWriter, summarizeRequests } from "./row-writer.ts";

const storage = "HUSH-of-the-storage";
const makePasswords = (round: number) => ({
  storage,
  backup: `HUSH-of-the-backups-${round}`,
  replication: `HUSH-of-the-replication-${round}`,
  shop_a: "HUSH-of-the-first-role",
  shop_b: `HUSH-of-the-second-role-${round}`,
});

const sql = (host: LabHost, text: string) =>
  host.must(`cd /; runuser -u postgres -- psql -XAtq shop -c "${text}"`);
const rebuild = (host: LabHost) => reinstall(host).then(() => host.must(enablePackages));

/** What happens around one command of the guide. */
interface Stage {
  readonly status?: number;
  readonly before?: () => Promise<unknown>;
  readonly after?: (output: string) => Promise<unknown>;
}

describeLab("the redundant example", { timeout: 2_400_000 }, () => {
  const lab = labHosts(7);

  test("loses no request in a planned operation, and no acknowledged row", async () => {
    const [lb1, lb2, app1, app2, db1, db2, app3] = lab.hosts as [
      LabHost,
      LabHost,
      LabHost,
      LabHost,
      LabHost,
      LabHost,
      LabHost,
    ];
    await Promise.all(lab.hosts.map((host) => host.must(enablePackages)));
    const controller = lb1.address.replace(/\d+$/, "1");
    const floating = lb1.address.replace(/\d+$/, "5");
    const backups = await startRestServer(controller, `shop:${storage}`);
    onTestFinished(() => void backups.close());

    const directory = mkdtempSync(join(tmpdir(), "conn3x-example-"));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    cpSync(join(repositoryRoot, "examples/redundant"), directory, { recursive: true });
    const project = createLabProject(directory, lab.lab, { passwords: makePasswords(1) });
    const ours = (text: string) =>
      text.replace(/192\.0\.2\.(\d+)/g, (_, number) => lab.hosts[number - 1]?.address ?? floating);
    project.write("login.tf", "");
    project.write(
      "main.circuit.hcl",
      ours(project.read("main.circuit.hcl"))
        .replace(
          "become = true",
          `$&\nprivate_key_file = "${lab.lab.keyFile}"\nknown_hosts_file = "${lab.lab.knownHostsFile}"`,
        )
        .replace(
          "https://backup.example.org",
          `http://${controller}:${(backups.address() as AddressInfo).port}`,
        ),
    );

    let writer: ReturnType<typeof startRowWriter> | undefined;
    onTestFinished(() => writer?.[Symbol.dispose]());
    let primary = db1;
    const acknowledged: number[] = [];
    const figures: Record<string, object> = {};
    onTestFinished(() => console.table(figures));

    /** Waits until the site answers as expected, and returns the failed requests and the lost rows since the last call. */
    async function measure(operation: string, response: string) {
      const outcomes = await writer!.collect();
      const collectMore = async () => {
        await sleep(1000);
        const more = await writer!.collect();
        outcomes.push(...more);
        return [...new Set(more.map(({ body, error }) => body ?? error))];
      };
      await expect
        .poll(collectMore, { timeout: 60_000, message: operation })
        .toEqual([`stored by ${response}\n`]);
      acknowledged.push(...outcomes.filter(({ error }) => error === undefined).map(({ number }) => number));
      const stored = new Set((await sql(primary, "SELECT number FROM orders")).split("\n").map(Number));
      const lost = acknowledged.filter((number) => !stored.has(number));
      figures[operation] = { ...summarizeRequests(outcomes), lost: lost.length };
      const failed = outcomes.filter(({ error }) => error !== undefined);
      return { failed: failed.map(({ number, error }) => `${number}: ${error}`), lost };
    }
    const expectNoFailure = async (operation: string, response: string) =>
      expect.soft(await measure(operation, response), operation).toEqual({ failed: [], lost: [] });
    const expectNoLoss = async (operation: string, response: string) =>
      expect.soft((await measure(operation, response)).lost, operation).toEqual([]);

    async function replaceHost(name: string, host: LabHost): Promise<void> {
      await host.stop();
      await sleep(8000);
      await expectNoLoss(`loss of ${name}`, "4 as shop_b");
      await rebuild(host);
      await project.apply();
      await expectNoFailure(`rebuild of ${name}`, "4 as shop_b");
    }
    const holdsAddress = async (host: LabHost) =>
      (await host.must(`ip -o address show to ${floating}`)) !== "";
    const patched = [lb1, lb2, app1, app2, db2];
    let boots: string[] = [];

    const stages: Stage[] = [
      {
        async after(output) {
          expect(output + project.read("terraform.tfstate")).not.toMatch(/HUSH|Warning:/);
          writer = startRowWriter(floating);
          await project.expectSettled();
          await db2.must("systemctl start restic-backup");
          await expectNoFailure("plan and backup", "1 as shop_a");
        },
      },
      {
        async after() {
          await expectNoFailure("deploy with a migration", "2 as shop_a");
          expect(await sql(db2, "SELECT count(note) FROM orders")).toBe("0\n");
        },
      },
      { status: 1 },
      { after: () => expectNoFailure("bad deploy and rollback", "2 as shop_a") },
      {
        before: async () =>
          project.write("terraform.tfvars.json", JSON.stringify({ passwords: makePasswords(2) })),
      },
      {
        async after() {
          await db2.must("systemctl start restic-backup");
          await expectNoFailure("rotation of the passwords", "2 as shop_b");
        },
      },
      {
        async before() {
          await Promise.all(patched.map((host) => host.must("touch /run/reboot-required")));
          boots = await Promise.all(patched.map((host) => host.bootId()));
        },
        async after() {
          for (const host of patched) expect(boots).not.toContain(await host.bootId());
          await expectNoFailure("patching with five reboots", "2 as shop_b");
        },
      },
      {
        async after() {
          primary = db2;
          await expectNoLoss("switchover", "2 as shop_b");
        },
      },
      {},
      {
        before: () => db1.must("touch /run/reboot-required"),
        after: () => expectNoFailure("apply and patching after the switchover", "2 as shop_b"),
      },
      {
        async after() {
          await expectNoFailure("move of the application", "2 as shop_b");
          expect((await app2.exec("systemctl is-active shop")).stdout).toBe("inactive\n");
          expect(await app3.must("curl -sS localhost:8080/health")).toBe("ok\n");
        },
      },
      {
        async before() {
          if (await holdsAddress(lb2)) await lb2.must("systemctl restart keepalived");
          await expectNoFailure("handover of the address", "2 as shop_b");
          expect(await holdsAddress(lb1)).toBe(true);
          await lb1.stop();
          await sleep(5000);
          await expectNoLoss("loss of lb1", "2 as shop_b");
        },
        after: () => expectNoFailure("deploy without lb1", "4 as shop_b"),
      },
      {
        before: () => rebuild(lb1),
        async after() {
          await expectNoFailure("rebuild of lb1", "4 as shop_b");
          await replaceHost("lb2", lb2);
          await replaceHost("app1", app1);
          await replaceHost("db1", db1);
        },
      },
      {
        before: () => db2.stop(),
        async after() {
          primary = db1;
          await measure("failover", "4 as shop_b");
          // A failover may lose rows, so the later checks start afresh.
          acknowledged.length = 0;
        },
      },
      { before: () => rebuild(db2), after: () => expectNoFailure("rebuild of db2", "4 as shop_b") },
    ];
    await followPage("guides/redundant-site.md", {
      directory,
      ours,
      programs: { tar: async (args) => execFileSync("tar", args, { cwd: directory, encoding: "utf8" }) },
      async run(args) {
        const { status = 0, before, after } = stages.shift()!;
        await before?.();
        const output = await project.run(status, ...args);
        await after?.(output);
        return output;
      },
    });
    expect(stages).toEqual([]);
    expect(await sql(db2, "SELECT status FROM pg_stat_wal_receiver")).toBe("streaming\n");
    await project.expectSettled();
  });
});
