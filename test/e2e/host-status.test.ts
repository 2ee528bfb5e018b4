/**
 * Tests the output and exit codes of commands (docs/reference/lifecycle.md) for real hosts that were configured manually,
 * changed manually, or cannot be read.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { findEngines } from "../engines/engine.ts";
import { step } from "../integration/plan/step-text.ts";
import { describeLab, labHosts } from "../support/lab/for-tests.ts";
import { conn3x } from "./conn3x.ts";

vi.setConfig({ testTimeout: 400_000 });

/** Conn3x renders the output for both external engines, so testing one of them is enough. */
const engines = [
  "embedded",
  ...findEngines()
    .slice(0, 1)
    .map(({ program }) => program),
];

describeLab("reported host status", () => {
  const lab = labHosts(5);
  let directory: string;
  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-truth-"));
  });
  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  function write(
    count: number,
    body: string,
    become = 'become = true\nbecome_password = "not-the-one"',
  ): void {
    const hosts = lab.hosts
      .slice(0, count)
      .map(({ address, hostKey }, i) => `h${i + 1} = { address = "${address}", host_key = "${hostKey}" }`);
    const ssh = `user = "deploy"\nprivate_key_file = "${lab.lab.keyFile}"\nagent = false\n${become}`;
    writeFileSync(
      join(directory, "main.circuit.hcl"),
      `circuit "web" {\nhosts = { ${hosts.join(", ")} }\nssh {\n${ssh}\n}\n${body}}\n`,
    );
  }

  async function runExpectingStatus(status: number, ...args: readonly string[]): Promise<string> {
    const ran = await conn3x(directory, ...args);
    expect(ran.status, `${args.join(" ")}\n${ran.output}`).toBe(status);
    return ran.output;
  }

  const note = (content: string) => step("note", "file", ['path = "/etc/note"', `content = "${content}"`]);

  test("a denied permission suggests become", async () => {
    write(1, note("a"), "");
    expect((await runExpectingStatus(1, "apply", "-auto-approve")).replace(/\s+/g, " ")).toMatch(
      /Permission denied.*set become = true/,
    );
  });

  test("adopts existing objects and shows their differences, and unconfigured settings do not drift", async () => {
    const host = lab.hosts[0]!;
    await host.must("apt-get install -qy conn3x-lib=2.0; systemctl enable lab-worker");
    write(
      1,
      [
        step("lib", "package", ['name = "conn3x-lib"', 'version = "1.0"']),
        step("tools", "package", ['names = ["cron", "tree"]']),
        step("worker", "service", ['name = "lab-worker"', "enabled = true"]),
        step("data", "directory", ['path = "/srv/data"']),
        note("a"),
      ].join(""),
    );
    for (const engine of engines) {
      const shown = await runExpectingStatus(0, "plan", `-engine=${engine}`);
      expect(shown).toMatch(/~ version 2\.0 -> 1\.0\n.*~ names \[cron\] -> \[cron, tree\]\n/s);
      expect(shown).toContain("2 to create, 2 to adopt and update, 1 to adopt.");
    }
    expect(await runExpectingStatus(0, "apply", "-auto-approve")).toContain(
      "changed. 2 created, 2 adopted and updated, 1 adopted.",
    );
    await host.must(
      "mount -t tmpfs none /srv/data; chmod 600 /etc/note; echo '#' >>/etc/default/cron; systemctl start lab-worker",
    );
    for (const engine of engines) await runExpectingStatus(0, "drift", `-engine=${engine}`);
    await runExpectingStatus(0, "plan", "-detailed-exitcode");
  });

  describe("a stopped sshd, a refused login, a wrong become password, a changed key", () => {
    beforeAll(async () => {
      rmSync(join(directory, "terraform.tfstate"), { force: true });
      write(5, note("a"));
      await runExpectingStatus(0, "apply", "-auto-approve");
      const troubles = [
        "systemctl stop ssh",
        "echo 'DenyUsers deploy' >/etc/ssh/sshd_config.d/deny.conf && systemctl restart ssh",
        "echo 'deploy ALL=(ALL) ALL' >/etc/sudoers.d/deploy",
        "yes | ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key && systemctl restart ssh",
      ];
      await Promise.all(troubles.map((command, i) => lab.hosts[i + 1]!.must(command)));
    });

    test.each(engines)("are named in the summary (%s)", async (engine) => {
      write(5, note("a"));
      for (const [status, ...args] of [
        [3, "plan", "-detailed-exitcode"],
        [3, "drift"],
        [1, "apply", "-auto-approve"],
      ] as const)
        expect(await runExpectingStatus(status, ...args, `-engine=${engine}`)).toMatch(
          args[0] === "plan"
            ? /^(?:Plan: )?h2, h3, h4 and h5 were not read\./m
            : /4 of 5 hosts were not read: h2, h3, h4 and h5\..*\n$/,
        );
    });

    const skipping = (content: string) => write(5, `on_unreachable = "skip"\n${note(content)}`);
    const skipped = "Skipped 1 unreachable host: h2.";

    test("on_unreachable skips only the host whose sshd is stopped", async () => {
      skipping("a");
      const shown = await runExpectingStatus(3, "drift");
      expect(shown).toContain("not read: h3, h4 and h5.");
      expect(shown).toContain(skipped);
      expect(await runExpectingStatus(0, "run", "-limit=h1,h2", "--", "true")).toContain(
        "h2: unreachable, skipped",
      );
    });

    test.each(engines)(
      "a skipped host does not fail the run (ansible/ansible#76895), even with a saved plan (%s)",
      async (engine) => {
        skipping(engine);
        expect(
          await runExpectingStatus(0, "plan", "-limit=h1,h2", "-out=saved", `-engine=${engine}`),
        ).toContain(skipped);
        expect(await runExpectingStatus(0, "apply", `-engine=${engine}`, "saved")).toContain(
          `1 updated. ${skipped}`,
        );
        expect(await lab.hosts[0]!.must("cat /etc/note")).toBe(engine);
      },
    );

    test("a skipped host is updated once it is reachable again", async () => {
      skipping("last");
      await lab.hosts[1]!.must("systemctl start ssh");
      expect(await runExpectingStatus(0, "apply", "-auto-approve", "-limit=h1,h2")).toMatch(
        /2 of 2 hosts changed\. 2 updated\.\n$/,
      );
    });
  });
});
