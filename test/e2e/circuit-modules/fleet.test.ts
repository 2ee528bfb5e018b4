/**
 * Runs `examples/fleet` and a rollout with a canary on real hosts. The hosts share this machine's clock,
 * so their timestamps are comparable.
 */
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { followPage } from "../../integration/cli/follow-page.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3x } from "../conn3x.ts";

describeLab("a fleet with modules", { timeout: 600_000 }, () => {
  const lab = labHosts(4);
  let root: string;
  let example: string;

  /**
   * Creates a configuration directory whose provider block supplies the SSH settings that a user would have in
   * `~/.ssh`.
   */
  function createConfigDirectory(name: string): string {
    const directory = join(root, name);
    mkdirSync(directory);
    const ssh = `private_key_file = "${lab.lab.keyFile}"\nknown_hosts_file = "${lab.lab.knownHostsFile}"`;
    writeFileSync(join(directory, "login.tf"), `provider "conn3x" {\nssh {\n${ssh}\n}\n}\n`);
    return directory;
  }

  beforeAll(() => {
    root = mkdtempSync(join(tmpdir(), "conn3x-fleet-"));
    example = createConfigDirectory("example");
    cpSync(join(import.meta.dirname, "../../../examples/fleet"), example, { recursive: true });
    const hosts = lab.hosts.map(({ address }, i) => [
      `web${i + 1}`,
      { address, groups: i === 2 ? ["canary"] : [] },
    ]);
    writeFileSync(
      join(example, "terraform.tfvars.json"),
      JSON.stringify({ hosts: Object.fromEntries(hosts) }),
    );
  });
  afterAll(() => rmSync(root, { recursive: true, force: true }));

  const run = async (status: number, ...args: string[]): Promise<string> => {
    const outcome = await conn3x(example, ...args);
    expect(outcome.status, outcome.output).toBe(status);
    return outcome.output;
  };
  const onHosts = (script: string) =>
    Promise.all(lab.hosts.map(async (host) => (await host.must(script)).trim()));
  const firstStep = () => onHosts("stat -c %.9Y /etc/motd");

  test("a health check that fails after the reload stops the rollout on the canary", async () => {
    await run(1, "apply", "-auto-approve", '-var=sites={ blog = { port = 8081, index = "missing.html" } }');
    expect(await onHosts("grep -c Conn3x /etc/motd; ls -d /etc/nginx /srv/blog 2>/dev/null; true")).toEqual([
      "0",
      "0",
      "1\n/etc/nginx\n/srv/blog",
      "0",
    ]);
    // Only a reloaded nginx listens on that port.
    expect(await lab.hosts[2]!.must("cat /var/log/nginx/access.log")).toContain('"GET / HTTP/1.1" 403');
  });

  test("the next run resumes on the canary and completes each host before it starts the next", async () => {
    const before = await firstStep();
    await run(0, "apply", "-auto-approve");
    const [begun, checked] = [await firstStep(), await onHosts("stat -c %.9Y /var/log/nginx/access.log")];
    expect(begun[2]).toBe(before[2]);
    const times = [2, 0, 1, 3].flatMap((i) => [Number(begun[i]), Number(checked[i])]);
    expect(times).toEqual(times.toSorted((a, b) => a - b));
    const pages = lab.hosts.map(async ({ address }) => (await fetch(`http://${address}:8080/`)).text());
    expect(await Promise.all(pages)).toEqual([1, 2, 3, 4].map((n) => `<h1>blog on web${n}</h1>\n`));
    await run(0, "plan", "-detailed-exitcode");
  });

  test("selects a step in a module by its path, and a module by its tag", async () => {
    const edited = "/etc/motd /etc/nginx/sites-enabled/blog /srv/blog/index.html";
    const canary = lab.hosts[2]!;
    const left = () => canary.must(`grep -l edited ${edited}`);
    await canary.must(`echo '# edited' | tee -a ${edited}`);
    await run(0, "apply", "-auto-approve", "-limit=canary", "-step=web/nginx/site");
    expect(await left()).toBe("/etc/motd\n/srv/blog/index.html\n");
    await run(0, "apply", "-auto-approve", "-limit=canary", "-tags=nginx");
    expect(await left()).toBe("/etc/motd\n");
  });

  test("stops a bad change at the canary, and returns that host to service in the next apply", async () => {
    const expected = [0, 0, 1, 0, 0];
    const directory = createConfigDirectory("tutorial");
    const statuses: number[] = [];
    await followPage("../test/fixtures/canary-rollout.md", {
      directory,
      ours: (text) => text.replace(/192\.0\.2\.([5-7])/g, (_, last) => lab.hosts[Number(last) - 5]!.address),
      async run(args) {
        const { status, output } = await conn3x(directory, ...args);
        expect(status, output).toBe(expected[statuses.push(status) - 1]);
        return output;
      },
    });
    expect(statuses).toEqual(expected);
  });
});
