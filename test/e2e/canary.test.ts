/**
 * Tests canary rollouts, health checks that wait for a handler, and selection by group and tag, with every engine on
 * real hosts.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { findEngines } from "../engines/engine.ts";
import { describeLab, labHosts } from "../support/lab/for-tests.ts";
import { conn3x } from "./conn3x.ts";

const engines: readonly (readonly [string, readonly string[]])[] = [
  ["embedded", []],
  ...findEngines().map(({ name, program }): [string, string[]] => [name, [`-engine=${program}`]]),
];

describeLab("canary rollouts and step selection", () => {
  const lab = labHosts(2);
  const hosts = (groups: string) => `{
    web1 = { address = "${lab.hosts[0]!.address}", groups = [] }
    web2 = { address = "${lab.hosts[1]!.address}", groups = ${groups} }
  }`;
  const circuit = (inCheck: string, groups = '["canary"]') => `variable "v" {}
circuit "web" {
  hosts = ${hosts(groups)}
  ssh {
    user             = "deploy"
    private_key_file = "${lab.lab.keyFile}"
    known_hosts_file = "${lab.lab.knownHostsFile}"
    agent            = false
    become           = true
  }
  rollout {
    first = ["canary"]
  }
  step "base" {
    command {
      run      = "echo base >>/srv/log"
      triggers = { v = var.v }
    }
  }
  step "migrate" {
    run_once = true
    command {
      run = "echo migrate >>/srv/log"
    }
  }
  step "keyed" {
    for_each = toset(host.name == "web1" ? ["a"] : [])
    notify   = [handler.reload]
    command {
      run      = "echo keyed >>/srv/log"
      triggers = { v = var.v }
    }
  }
  step "config" {
    tags   = ["app"]
    notify = [handler.reload]
    file {
      path    = "/srv/config"
      content = var.v
    }
  }
  step "check" {
    ${inCheck}
    command {
      run      = "cmp /srv/config /srv/loaded && test ! -e /srv/sick && echo check >>/srv/log"
      triggers = { config = step.config.revision }
    }
  }
  handler "reload" {
    command {
      run = "cp /srv/config /srv/loaded; echo reload >>/srv/log"
    }
  }
}
`;
  const waits = "depends_on = [handler.reload]";
  /** Returns and clears the log of commands that ran on web1 and web2. */
  const logs = () =>
    Promise.all(
      lab.hosts.map((host) => host.must('touch /srv/log; printf %s "$(xargs </srv/log)"; rm /srv/log')),
    );

  describe.each(engines)("%s", { timeout: 240_000 }, (_, engine) => {
    let directory: string;
    const write = (text: string) => writeFileSync(join(directory, "main.circuit.hcl"), text);
    const apply = async (expected: number, v: string, ...args: readonly string[]): Promise<string> => {
      const { status, output } = await conn3x(
        directory,
        "apply",
        "-auto-approve",
        `-var=v=${v}`,
        ...args,
        ...engine,
      );
      expect(status, output).toBe(expected);
      return output.replace(/[\s│]+/g, " ");
    };
    beforeAll(() => {
      directory = mkdtempSync(join(tmpdir(), "conn3x-canary-"));
    });
    afterAll(async () => {
      rmSync(directory, { recursive: true });
      await Promise.all(lab.hosts.map((host) => host.must("cd /srv; rm -f config loaded sick log")));
    });

    test("stops at the canary and suggests depends_on when a check fails before its handler has run", async () => {
      write(circuit(""));
      const output = await apply(1, "one");
      expect(await logs()).toEqual(["", "base migrate"]);
      expect(output).toContain("Rollout order for web: web2, then web1.");
      expect(output).toContain("HOSTS RESULT web2 1 created; 2 commands ran; then failed web1 not started");
      expect(output).toContain(
        'Step "check" failed before handler "reload" had run. If the step needs the handler, add depends_on = [handler.reload] to the step.',
      );
    });

    test("resumes with the check when the previous run ended after the handler", async () => {
      write(circuit(waits));
      await lab.hosts[1]!.must("touch /srv/sick");
      expect(await apply(1, "one")).not.toContain("failed before handler");
      expect(await logs()).toEqual(["", "reload"]);
      await lab.hosts[1]!.must("rm /srv/sick");
      await apply(0, "one");
      expect(await logs()).toEqual(["base keyed reload check", "check"]);
    });

    test("applies only the tagged step and its handler to a group, or reports the extra steps that are required", async () => {
      const chosen = ["-tags=app", "-limit=canary"];
      if (engine.length === 0) {
        const output = await apply(0, "two", ...chosen);
        expect(output).toContain("Selected 1 of 5 steps on 1 of 2 hosts.");
        expect(output).not.toMatch(/not read|partly read/);
        expect(await logs()).toEqual(["", "reload"]);
        return;
      }
      expect(await apply(1, "two", ...chosen)).toContain("also change: base on web2. Add -with-earlier");
      expect(await apply(0, "two", ...chosen, "-with-earlier")).toContain("Selected 3 of 5 steps");
      expect(await logs()).toEqual(["", "base reload"]);
    });

    if (engine.length === 0) return;
    test("groups may come from a resource of another provider", async () => {
      const resource = `resource "terraform_data" "groups" {\n  input = ["canary"]\n}\n`;
      write(resource + circuit(waits));
      await apply(0, "two", "-target=terraform_data.groups");
      write(resource + circuit(waits, "terraform_data.groups.output"));
      await apply(0, "two", "-exclude=canary");
      expect(await logs()).toEqual(["base keyed reload check", ""]);
    });
  });
});
