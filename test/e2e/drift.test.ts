/**
 * Tests rules D1 to D6 through `conn3x drift`. Also checks that the command is read-only: it must not change any file
 * or timestamp on the hosts or in the configuration directory.
 */

import { hash } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { describeLab, labHosts } from "../support/lab/for-tests.ts";
import { listFilesBelow } from "../support/list-files.ts";
import { conn3x } from "./conn3x.ts";

describeLab("drift", () => {
  const lab = labHosts(2);
  let directory: string;
  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-drift-"));
  });
  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  const hostsText = () =>
    lab.hosts
      .map(
        ({ name, address, hostKey }) => `    ${name} = { address = "${address}", host_key = "${hostKey}" }`,
      )
      .join("\n");
  const write = () =>
    writeFileSync(
      join(directory, "main.circuit.hcl"),
      `circuit "web" {
  hosts = {
${hostsText()}
  }
  ssh {
    user             = "deploy"
    private_key_file = "${lab.lab.keyFile}"
    agent            = false
    become           = true
    connect_timeout  = 3
  }
  step "dir" {
    directory {
      path = "/srv/drift"
      mode = "0750"
    }
  }
  step "file" {
    file {
      path    = "/srv/drift/file"
      content = "as wanted\\n"
      owner   = "www-data"
      mode    = "0640"
    }
    drift {
      ignore = ["owner"]
    }
  }
  step "warned" {
    file {
      path    = "/srv/drift/warned"
      content = "warned\\n"
    }
    drift {
      mode = "warn"
    }
  }
  step "left" {
    file {
      path    = "/srv/drift/left"
      content = "left\\n"
    }
    drift {
      mode = "disabled"
    }
  }
  step "token" {
    file {
      path    = "/srv/drift/token"
      content = sensitive("t0ken\\n")
    }
  }
  step "link" {
    link {
      path   = "/srv/drift/link"
      target = "file"
    }
  }
  step "line" {
    line {
      path   = "/srv/drift/lines"
      line   = "a = 1"
      create = true
    }
  }
  step "package" {
    package {
      name = "conn3x-demo"
    }
  }
  step "service" {
    service {
      name    = "lab-worker"
      running = true
    }
  }
}
`,
    );

  /** Lists all files on each host with their timestamps, except in directories that a login writes to. */
  const snapshotHosts = () =>
    Promise.all(
      lab.hosts.map((host) =>
        host.must(
          "find / -xdev \\\\( -path /proc -o -path /sys -o -path /dev -o -path /run -o -path /var/log -o -path /tmp/systemd-* \\\\) -prune -o -printf '%p %y %s %m %U %G %T@ %C@\\\\n' | sort; ls -A /tmp".replaceAll(
            "\\\\",
            "\\",
          ),
        ),
      ),
    );
  const snapshotDirectory = () =>
    listFilesBelow(directory)
      .filter((name) => !name.startsWith("terraform.tfstate.history/"))
      .map((name) => {
        const path = join(directory, name);
        const { mtimeMs, ctimeMs, size } = statSync(path);
        return [name, size, mtimeMs, ctimeMs, hash("sha256", readFileSync(path))];
      });

  async function drift(...args: string[]) {
    const [hosts, here] = [await snapshotHosts(), snapshotDirectory()];
    const result = await conn3x(directory, "drift", ...args);
    expect(snapshotDirectory()).toEqual(here);
    const after = await snapshotHosts();
    for (const [i, text] of after.entries()) expect(changedLines(hosts[i]!, text)).toEqual([]);
    return result;
  }

  const changedLines = (before: string, after: string): readonly string[] => {
    const old = new Set(before.split("\n"));
    return after.split("\n").filter((line) => !old.has(line));
  };

  test("exits with 0 and writes nothing when there is no drift", async () => {
    write();
    const applied = await conn3x(directory, "apply", "-auto-approve");
    expect(applied.status, applied.output).toBe(0);
    // Only an apply removes the temporary file of a killed write. A read must leave it in place.
    const family = hash("sha256", "/srv/drift/file").slice(0, 12);
    const leftover = `/srv/drift/.conn3x-${family}-00000000-00000000-999999`;
    await lab.hosts[0].must(`echo partial > ${leftover}`);
    const { status, output } = await drift();
    expect([status, output]).toEqual([0, expect.stringContaining("No drift found in")]);
    const planned = await conn3x(directory, "plan", "-detailed-exitcode");
    expect(planned.status, planned.output).toBe(0);
    await lab.hosts[0].must(`test -e ${leftover} && rm ${leftover}`);
  });

  test("reports drift by host, step and owner, exits with 2 and writes nothing", async () => {
    const [web1, web2] = lab.hosts;
    await web1.must(
      "echo other > /srv/drift/file; chmod 600 /srv/drift/file; chown root /srv/drift/file; echo x > /srv/drift/warned; echo x > /srv/drift/left; echo s3cret-found > /srv/drift/token",
    );
    await web2.must("rm /srv/drift/link; systemctl stop lab-worker");
    const { status, output } = await drift();
    expect(status, output).toBe(2);
    expect(output).not.toMatch(/t0ken|s3cret-found/);
    expect(output).toContain("Drift: 5 instances on 2 of 2 hosts.");
    const json = await drift("-json");
    expect(json.status).toBe(2);
    expect(json.output).not.toMatch(/t0ken|s3cret-found/);
    const read = JSON.parse(json.output);
    expect(read).toMatchObject({ format_version: "1.0", unread_hosts: [], diagnostics: [] });
    const of = (host: string, step: string) =>
      read.drift.find((one: { host: string; step: string }) => one.host === host && one.step === step);
    expect(of("web1", "file")).toMatchObject({
      circuit: "web",
      address: 'conn3x_file.web__file["web1"]',
      urn: "urn:conn3x:default::.::conn3x_file::web__file@web1",
      mode: "enabled",
      gone: false,
      changes: [
        {
          path: "content",
          owner: "configuration",
          expected: "as wanted\n",
          found: "(other content, 6 bytes, 1 line)",
        },
        { path: "mode", owner: "configuration", expected: "0640", found: "0600" },
        { path: "sha256", owner: "configuration" },
      ],
    });
    expect(of("web1", "warned")).toMatchObject({
      mode: "warn",
      changes: [
        { path: "content", owner: "host", expected: "warned\n", found: "x\n" },
        { path: "sha256", owner: "host" },
      ],
    });
    expect(of("web1", "left")).toBeUndefined();
    const hidden = {
      owner: "configuration",
      expected: "(sensitive value)",
      found: "(sensitive value)",
    };
    expect(of("web1", "token").changes).toEqual([
      { path: "content", ...hidden },
      { path: "sha256", ...hidden },
    ]);
    expect(of("web2", "link")).toMatchObject({ gone: true, changes: [] });
    expect(of("web2", "service").changes).toEqual([
      { path: "running", owner: "configuration", expected: true, found: false },
    ]);
  });

  test("exits with 3 when a host is unreachable and the others have no drift", async () => {
    const [web1, web2] = lab.hosts;
    expect((await conn3x(directory, "apply", "-auto-approve")).status).toBe(0);
    await web1.must("echo warned > /srv/drift/warned");
    await web2.cut();
    try {
      const here = snapshotDirectory();
      const { status, output } = await conn3x(directory, "drift", "-json");
      expect([status, JSON.parse(output).unread_hosts]).toEqual([3, ["web2"]]);
      expect(snapshotDirectory()).toEqual(here);
    } finally {
      await web2.mend();
    }
  }, 60_000);
});
