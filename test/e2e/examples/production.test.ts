/** Follows the runbook of `examples/production` on cloud hosts. The site, the database and Prometheus are the oracle. */
import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { generateKeyPair } from "../../../src/host/demo/key-pair.ts";
import { followPage } from "../../integration/cli/follow-page.ts";
import { enableServerPackages } from "../../support/lab/base-files.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import { createLabProject, repositoryRoot } from "../circuits/lab-project.ts";
import { startPebble } from "../circuits/pebble.ts";
import { startRestServer } from "../circuits/rest-server.ts";
import { reinstall } from "../engines/changing-hosts.ts";

const domain = "shop.example.org";
const passwords = {
  backup: "HUSH for the backups",
  storage: "HUSH-storage",
  shop_a: "HUSH-first-role",
  shop_b: "HUSH-second-role",
};
const keys: Readonly<Record<string, string>> = {
  PUBLIC_KEY_OF_ALICE: generateKeyPair().public,
  PUBLIC_KEY_OF_BOB: generateKeyPair().public,
};
const lean = `echo 'APT::Install-Recommends false;' >/etc/apt/apt.conf.d/lean\n${enableServerPackages}`;

describeLab("the production example", { timeout: 1_500_000 }, () => {
  const lab = labHosts(5);
  lab.useProfile("cloud");

  test("serves its site through every procedure of the runbook", async () => {
    const [lb, db, app1, app2, outside] = lab.hosts as [LabHost, LabHost, LabHost, LabHost, LabHost];
    await Promise.all([lb, db, app1, app2].map((host) => host.must(lean)));
    const pebble = await startPebble(outside, lb, [domain]);
    const controller = db.address.replace(/\d+$/, "1");
    const storage = await startRestServer(controller, `shop:${passwords.storage}`);
    onTestFinished(() => void storage.close());

    const directory = mkdtempSync(join(tmpdir(), "conn3x-example-"));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    cpSync(join(repositoryRoot, "examples/production"), directory, { recursive: true });
    const addresses = { lb: lb.address, db: db.address, app1: app1.address, app2: app2.address };
    const project = createLabProject(directory, lab.lab, { addresses, passwords }, [
      "Host has been replaced or reinstalled",
      "Hosts will change without being taken out of service",
      // The runbook stops every server behind HAProxy before it restores the database.
      "Host needs attention",
    ]);
    const repository = `http://${controller}:${(storage.address() as AddressInfo).port}`;
    project.write(
      "main.circuit.hcl",
      project
        .read("main.circuit.hcl")
        .replace('"conn3x//acme"', `$&\nserver = "${pebble.directoryUrl}"`)
        .replace("https://backup.example.org", repository),
    );
    const git = async (args: readonly string[]) =>
      execFileSync("git", args, { cwd: directory, encoding: "utf8", stdio: "pipe" });
    await git(["init"]);
    await git(["add", "alerts.yml"]);

    const visit = `curl -sSLk --max-time 20 http://${domain}/`;
    const expectPage = (text: string) =>
      expect.poll(async () => (await outside.exec(visit)).stdout, { timeout: 60_000 }).toBe(`${text}\n`);
    const prometheus = (path: string) => lb.must(`busybox wget -qO- localhost:9090/api/v1/${path}`);
    const sql = (text: string) => db.must(`cd /; runuser -u postgres -- psql -Atq shop -c "${text}"`);

    /** The exit status of each command of the runbook, and what must be true after it. */
    const stages: (readonly [status: number, check?: (output: string) => Promise<unknown>])[] = [
      [
        0,
        async (output) => {
          expect(output + project.read("terraform.tfstate")).not.toMatch(/HUSH|Warning:/);
          await expectPage("release 1 as shop_a");
          await project.expectSettled();
          const serial = await pebble.readSerial(domain);
          await pebble.renew();
          await expect.poll(() => pebble.readSerial(domain), { timeout: 30_000 }).not.toBe(serial);
          expect((await outside.exec(`curl --max-time 2 ${app1.address}:8080`)).stderr).toMatch(/timed out/i);
          await sql("SET ROLE shop; CREATE TABLE orders AS SELECT 'first order'");
          await app1.must("systemd-run --uid=bob sleep 10000");
          await outside.must(
            `systemd-run --unit=visitor sh -c 'while sleep 0.3; do ${visit} >>/run/visits 2>&1; done'`,
          );
        },
      ],
      [0, () => expectPage("release 2 as shop_a")],
      [0, () => expectPage("release 2 as shop_b")],
      [
        0,
        async () => {
          const login = `PGPASSWORD=${passwords.shop_a} psql -h ${db.address} shop shop_a -c 'SELECT 1'`;
          expect((await app1.exec(login)).stderr).toContain("not permitted to log in");
        },
      ],
      [0, async () => expect(await app1.must("id -u alice; id bob || pgrep -u 2002 || :")).toBe("2001\n")],
      [
        1,
        async () => {
          await lb.must("systemctl restart prometheus");
          await expect.poll(() => prometheus("rules"), { timeout: 60_000 }).toContain("up == 0");
        },
      ],
      [
        0,
        async () => {
          const visits = await outside.must("systemctl stop visitor; sort -u /run/visits");
          expect(visits).toBe("release 1 as shop_a\nrelease 2 as shop_a\nrelease 2 as shop_b\n");
          await app2.stop();
          await expect
            .poll(() => lb.must("haproxy-server status"), { timeout: 60_000 })
            .toMatch(/app2 \d+ DOWN/);
        },
      ],
      [0, () => expectPage("release 3 as shop_b").then(() => app2.start())],
      [0, async () => expect(await app2.must("curl -sS localhost:8080")).toBe("release 3 as shop_b\n")],
      [0, () => reinstall(db).then(() => db.must(lean))],
      [0],
      [0, async () => expect((await db.exec("systemctl start restic-backup")).status).toBe(1)],
      [0],
      [0, () => db.must("systemctl start restic-backup")],
      [0, () => expectPage("release 3 as shop_b")],
      [0],
    ];
    await followPage("../examples/production/README.md", {
      directory,
      ours: (text) => text.replace(/PUBLIC_KEY_OF_\w+/g, (placeholder) => keys[placeholder]!),
      programs: { git },
      async run(args) {
        const [status, check] = stages.shift()!;
        const output = await project.run(status, ...args);
        await check?.(output);
        return output;
      },
    });
    expect(stages).toEqual([]);
    expect(JSON.parse(project.read("copy.tfstate"))).toMatchObject({
      lineage: JSON.parse(project.read("terraform.tfstate")).lineage,
    });
    expect(await sql("TABLE orders")).toBe("first order\n");

    await Promise.all([lb, db, app1, app2].map((host) => host.reboot()));
    await expectPage("release 3 as shop_b");
    const countTargets = async () => (await prometheus("targets")).match(/"health":"up"/g)?.length;
    await expect.poll(countTargets, { timeout: 120_000, interval: 2000 }).toBe(4);

    const guide = readFileSync(join(repositoryRoot, "docs/guides/patching.md"), "utf8");
    const inLab: Record<string, string> = {
      "192.0.2.2": lb.address,
      "192.0.2.5": app1.address,
      "192.0.2.6": app2.address,
    };
    const procedure = /^```hcl patch.circuit.hcl\n(.*?)^```/ms.exec(guide)![1]!;
    project.write(
      "patch.circuit.hcl",
      procedure.replace(/192\.0\.2\.\d/g, (address) => inLab[address]!),
    );
    await app1.must("touch /run/reboot-required");
    expect(await project.run(0, "procedure", "patch", "-auto-approve", "-limit=app1")).toContain(
      "drain on app1: Ran",
    );
    expect(await lb.must("haproxy-server status")).toMatch(/app1 \d+ UP/);

    await project.expectSettled();
    await project.destroy();
  });
});
