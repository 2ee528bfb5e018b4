/**
 * Checks with each engine that stored objects are read and removed with the new login after a circuit's login changes.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, beforeEach, expect, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import { conn3x } from "../conn3x.ts";

const engines: readonly (readonly [string, readonly string[]])[] = [
  ["embedded", []],
  ...findEngines().map(({ name, program }): [string, string[]] => [name, [`-engine=${program}`]]),
];

const lab = labHosts(2);

describeLab.each(engines)("edited logins, %s", (_, engine) => {
  let directory: string;
  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-logins-"));
    return () => rmSync(directory, { recursive: true, force: true });
  });

  const file = (path: string) =>
    `  step "${path}" {\n    file {\n      path = "/srv/${path}"\n      content = "x"\n    }\n  }\n`;
  /** Writes a circuit with a single host, which is always named "one". */
  const write = (host: LabHost, ssh: string, ...paths: readonly string[]): void =>
    writeFileSync(
      join(directory, "main.circuit.hcl"),
      `circuit "web" {\n  hosts = {\n    one = { address = "${host.address}", host_key = "${host.hostKey}" }\n  }\n  ssh {\n    private_key_file = "${lab.lab.keyFile}"\n    agent = false\n    connect_timeout = 5\n    ${ssh}\n  }\n${paths.map(file).join("")}}\n`,
    );
  const run = (command: string, ...words: readonly string[]) =>
    conn3x(directory, command, ...engine, ...words);
  const done = async (command: string, ...words: readonly string[]): Promise<string> => {
    const { status, output } = await run(command, ...words);
    expect(status, output).toBe(0);
    return output.replace(/\s+/g, " ");
  };
  const deploy = 'user = "deploy"\n    become = true';
  const root = 'user = "root"';
  /** Disables SSH logins for the user `deploy`. */
  const shutOut = (host: LabHost) => host.must("mv /home/deploy/.ssh /home/deploy/was-ssh");

  beforeEach(async () => {
    rmSync(join(directory, "terraform.tfstate"), { force: true });
    for (const host of lab.hosts)
      await host.must(
        "rm -rf /srv/*; [ ! -d /home/deploy/was-ssh ] || mv /home/deploy/was-ssh /home/deploy/.ssh",
      );
    write(lab.hosts[0]!, deploy, "kept", "goes", "later");
    await done("apply", "-auto-approve");
  });

  test("uses the new user to read, update and remove objects, including those of deleted steps", {
    timeout: 180_000,
  }, async () => {
    const [host] = lab.hosts;
    await shutOut(host!);
    write(host!, root, "kept", "later");
    await host!.must("echo other >/srv/kept");
    const drift = await run("drift");
    expect([drift.status, drift.output]).toEqual([2, expect.stringContaining("content")]);
    expect(await done("plan")).toContain(" 1 to update, 1 to remove, 1 to update in the state only.");
    await done("plan", "-out=tfplan");
    await done("apply", "tfplan");
    expect(await host!.must("ls /srv; cat /srv/kept")).toBe("kept\nlater\nx");
    expect((await run("plan", "-detailed-exitcode")).status).toBe(0);
    // Removal must also work when the plan has not read the host.
    write(host!, root, "kept");
    await done("apply", "-refresh=false", "-auto-approve");
    expect(await host!.must("ls /srv")).toBe("kept\n");
  });

  test("refresh reads with the new login without storing it", { timeout: 120_000 }, async () => {
    const [host] = lab.hosts;
    await shutOut(host!);
    write(host!, root, "kept", "goes", "later");
    await done("apply", "-refresh-only", "-auto-approve");
    expect(await done("plan")).toContain(" 3 to update in the state only.");
    await done("destroy", "-auto-approve");
    expect(await host!.must("ls /srv")).toBe("");
  });

  test("creates the objects at a new address and leaves the old host unchanged", {
    timeout: 120_000,
  }, async () => {
    const [host, other] = lab.hosts;
    write(other!, deploy, "kept");
    const planned = await done("plan");
    expect(planned).toContain("Host address changed");
    expect(planned).not.toContain("Host has been replaced or reinstalled");
    expect(planned.replace(/\s+/g, " ")).toContain(
      "kept file /srv/kept one will be created because its ssh.address changed in the configuration",
    );
    await done("apply", "-auto-approve");
    expect(await other!.must("ls /srv")).toBe("kept\n");
    expect(await host!.must("ls /srv")).toContain("kept");
    expect((await run("plan", "-detailed-exitcode")).status).toBe(0);
  });
});
