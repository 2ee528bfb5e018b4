/**
 * P4: the plan reports problems that would fail the apply, names the setting, and changes nothing. A missing
 * requirement is not an error if an earlier step may create it.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { describeLab, labHosts } from "../support/lab/for-tests.ts";
import { conn3x } from "./conn3x.ts";

describeLab("P4: plan checks", () => {
  const lab = labHosts(1);
  let directory: string;
  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-preflights-"));
  });
  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  const write = (steps: readonly string[], user = "deploy") => {
    const [host] = lab.hosts;
    const blocks = steps.map((step, i) => `  step "s${i}" {\n    ${step}\n  }\n`);
    writeFileSync(
      join(directory, "main.circuit.hcl"),
      `circuit "web" {
  hosts = { web1 = { address = "${host.address}", host_key = "${host.hostKey}" } }
  ssh {
    user             = "${user}"
    private_key_file = "${lab.lab.keyFile}"
    agent            = false
    become           = true
  }
${blocks.join("")}}
`,
    );
  };
  const plan = async () => {
    const { status, output } = await conn3x(directory, "plan");
    return { status, text: output.replace(/\s+/g, " ") };
  };
  /** Lists the path, size and change time of the host's files, to detect any modification. */
  const snapshotHost = () =>
    lab.hosts[0].must("find /etc /srv /root /home /var/lib -xdev -printf '%p %s %C@\\n' | sort");

  const file = (more: string) => `file {\n      path = "/srv/x"\n      ${more}\n    }`;
  const unrelated = 'file {\n      path    = "/srv/other"\n      content = "x"\n    }';
  const command = 'command {\n      run = "true"\n    }';

  let before: string;
  beforeEach(async () => {
    before = await snapshotHost();
  });

  test.each([
    [
      "owner",
      file('content = "x"\n      owner = "nobodyatall"'),
      "The user nobodyatall does not exist on the host.",
    ],
    [
      "group",
      'directory {\n      path  = "/srv/d"\n      group = "nogroupatall"\n    }',
      "The group nogroupatall does not exist on the host.",
    ],
    [
      "name",
      'package {\n      name = "no-such-package"\n      update_cache = false\n    }',
      "do not contain no-such-package",
    ],
    [
      "version",
      'package {\n      name = "conn3x-demo"\n      version = "9.9"\n      update_cache = false\n    }',
      "do not contain version 9.9 of conn3x-demo",
    ],
    ["name", 'service {\n      name    = "no-such-unit"\n      running = true\n    }', "no-such-unit"],
  ])("report a value of %s that does not exist on the host", async (attribute, step, expectedText) => {
    write([step]);
    const alone = await plan();
    expect([alone.status, alone.text]).toEqual([1, expect.stringContaining(expectedText)]);
    expect(alone.text).toContain(attribute);
    // In a first plan, the earlier step may create the missing object.
    write([command, step]);
    const first = await plan();
    expect([first.status, first.text]).toEqual([0, expect.stringContaining(" 1 to create;")]);
    expect(await snapshotHost()).toBe(before);
  });

  test("accept existing users and numeric group IDs", async () => {
    write([file('content = "x"\n      owner = "www-data"\n      group = "12345"')]);
    expect((await plan()).status).toBe(0);
  });

  test("report insufficient disk space", async () => {
    const [host] = lab.hosts;
    await host.must("mkdir -p /srv/small && mount -t tmpfs -o size=2m tmpfs /srv/small");
    const large = (path: string) =>
      `file {\n      path    = "${path}"\n      content = join("", [for i in range(1024) : format("%04096d", i)])\n    }`;
    try {
      write([large("/srv/small/a/b")]);
      const { status, text } = await plan();
      expect(status).toBe(1);
      expect(text).toContain(
        "/srv/small/a/b requires 4.0 MiB, but its file system on the host has only 2.0 MiB free.",
      );
      write([unrelated, large("/srv/small/a/b")]);
      const first = await plan();
      expect([first.status, first.text]).toEqual([
        0,
        expect.stringContaining("Warning: Not enough disk space"),
      ]);
      write([large("/srv/elsewhere")]);
      expect((await plan()).status).toBe(0);
    } finally {
      await host.must("umount /srv/small && rmdir /srv/small");
    }
  });

  test("report failed privilege escalation, even if no step reads the host", async () => {
    for (const step of [unrelated, command]) {
      write([step], "plain");
      const { status, text } = await plan();
      // As with any refused login, the plan continues with the stored state.
      expect([status, text]).toEqual([0, expect.stringContaining("Warning: Privilege escalation failed")]);
    }
    write([command]);
    expect((await plan()).status).toBe(0);
    expect(await snapshotHost()).toBe(before);
  });
});
