/**
 * Tests the intentional differences between engines that no other test covers (docs/reference/engines.md, "Differences
 * between the engines"), and state locking. "Standalone" means that the engine runs the built provider without the
 * `conn3x` CLI.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { findEngines, withTitles } from "../../engines/engine.ts";
import { openWorkspace } from "../../engines/workspace.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { until } from "../../support/lab/run.ts";
import { conn3x } from "../conn3x.ts";

const provider = { directory: join(import.meta.dirname, "../../../dist/provider") };

describeLab("differences between the engines", () => {
  const lab = labHosts(2);
  let directory: string;
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-engines-"));
  });
  afterEach(() => rmSync(directory, { recursive: true, force: true }));
  const write = (steps: string, second = "web2"): void =>
    writeFileSync(
      join(directory, "main.circuit.hcl"),
      `
circuit "web" {
  hosts = { web1 = "${lab.hosts[0]!.address}", ${second} = "${lab.hosts[1]!.address}" }
  ssh {
    user             = "deploy"
    private_key_file = "${lab.lab.keyFile}"
    known_hosts_file = "${lab.lab.knownHostsFile}"
    agent            = false
    become           = true
    connect_timeout  = 3
  }
${steps}
}
`,
    );
  const file = (step: string, path = step) => `
  step "${step}" {
    file {
      path    = "/srv/${path}"
      content = "x"
    }
  }
`;

  describe.each(withTitles(findEngines()))("%s", (_, engine) => {
    /** Compiles the steps and returns a workspace for the standalone engine. */
    const compiled = async (steps: string) => {
      write(steps);
      expect((await conn3x(directory, "compile")).status).toBe(0);
      return openWorkspace({ engine, directory, files: {}, provider });
    };
    const succeed = async (command: "apply" | "destroy", ...words: readonly string[]): Promise<void> => {
      const { status, output } = await conn3x(directory, command, "-auto-approve", ...words);
      expect(status, output).toBe(0);
    };

    test("standalone, reports an unreachable host once", async () => {
      const { apply, run } = await compiled(file("first") + file("second"));
      expect((await apply()).status).toBe(0);
      await lab.hosts[1]!.cut();
      try {
        const { stdout } = await run(["plan", "-json", "-input=false"]);
        expect(stdout.match(/"summary":"Host is unreachable"/g)).toHaveLength(1);
        const planned = await conn3x(directory, "plan", `-engine=${engine.program}`);
        expect(planned.output.match(/Host is unreachable/g)).toHaveLength(1);
      } finally {
        await lab.hosts[1]!.mend();
      }
      await succeed("destroy");
    });

    test("a saved plan of conn3x -engine keeps an object that another address now manages", async () => {
      write(file("old", "shared"));
      const made = await conn3x(directory, "apply", "-auto-approve", `-engine=${engine.program}`);
      expect(made.status, made.output).toBe(0);
      write(file("young", "shared"));
      const planned = await conn3x(
        directory,
        "plan",
        "-format=resources",
        "-out=saved",
        `-engine=${engine.program}`,
      );
      expect(planned.output).toContain("2 to leave on the host");
      const before = await lab.hosts[0]!.must("stat -c %i /srv/shared");
      const shown = await conn3x(
        directory,
        "show",
        "-format=resources",
        `-engine=${engine.program}`,
        "saved",
      );
      expect(shown.output).toContain("2 to leave on the host");
      const applied = await conn3x(directory, "apply", "saved", `-engine=${engine.program}`);
      expect(applied.status, applied.output).toBe(0);
      expect(applied.output).toMatch(/Apply complete! .* 2 left on the host/);
      expect(await lab.hosts[0]!.must("stat -c %i /srv/shared")).toBe(before);
      await Promise.all(lab.hosts.map((host) => host.must("rm -f /srv/shared")));
      expect((await conn3x(directory, "destroy", "-auto-approve")).status).toBe(0);
    });

    test("refuses an incomplete move of a renamed host, and the removal of a single instance", async () => {
      const keyed = `
  step "keyed" {
    for_each = toset([for key in ["k"] : key])
    file {
      path    = "/srv/keyed"
      content = "x"
    }
  }
`;
      write(keyed);
      const made = await conn3x(directory, "apply", "-auto-approve");
      expect(made.status, made.output).toBe(0);
      const moved = "  moved {\n    from = host.web2\n    to   = host.web3\n  }\n";
      write(keyed + moved, "web3");
      await conn3x(directory, "compile");
      const ours = await conn3x(directory, "plan", "-format=resources", `-engine=${engine.program}`);
      expect(ours.output).toContain("0 to create, 0 to update, 0 to replace");
      expect((await conn3x(directory, "plan", "-format=resources")).output).toContain(
        "0 to create, 0 to update, 0 to replace",
      );
      const { plan } = openWorkspace({ engine, directory, files: {}, provider });
      expect((await plan()).stderr).toContain("Cannot move all instances of a renamed host");

      write(`${keyed}}\nremoved {\n  from = conn3x_file.web__gone["web2"]\n`);
      const embedded = await conn3x(directory, "plan");
      expect(embedded.status, embedded.output).toBe(0);
      const refused = await conn3x(directory, "plan", `-engine=${engine.program}`);
      expect(refused.status).toBe(1);
      expect(refused.output).toMatch(/instance/);
      write(keyed);
      expect((await conn3x(directory, "destroy", "-auto-approve")).status).toBe(0);
    });

    test("reports a failed precondition once, while the embedded engine names the hosts", async () => {
      const limited = `
  step "limited" {
    file {
      path    = "/srv/limited"
      content = "x"
    }
    lifecycle {
      precondition {
        condition     = host.name == "web0"
        error_message = "This is not web0."
      }
    }
  }
`;
      write(limited);
      const embedded = await conn3x(directory, "plan");
      expect(embedded.output).toContain("with web / limited on web1");
      const other = await conn3x(directory, "plan", `-engine=${engine.program}`);
      expect([embedded.status, other.status]).toEqual([1, 1]);
      expect(other.output.match(/This is not web0\./g)).toHaveLength(1);
      expect(other.output).not.toMatch(/web__limited|web \/ limited/);
    });

    test("an engine cannot lock the state while another engine is applying", async () => {
      const slow = `
  step "slow" {
    command {
      run = "touch /run/began; until [ -e /run/open ]; do sleep 0.1; done"
    }
  }
`;
      write(slow);
      for (const [works, looks] of [
        [[], [`-engine=${engine.program}`]],
        [[`-engine=${engine.program}`], []],
      ] as const) {
        await Promise.all(lab.hosts.map((host) => host.must("rm -f /run/began /run/open")));
        const working = conn3x(directory, "apply", "-auto-approve", ...works);
        await until(
          "the command runs",
          30,
          async () => (await lab.hosts[0]!.exec("test -e /run/began")).status === 0,
        );
        const locked = await conn3x(directory, "plan", ...looks);
        await Promise.all(lab.hosts.map((host) => host.must("touch /run/open")));
        expect(locked.status).toBe(1);
        expect(locked.output).toMatch(/lock/i);
        expect((await working).status).toBe(0);
        expect((await conn3x(directory, "destroy", "-auto-approve")).status).toBe(0);
      }
    });
  });
});
