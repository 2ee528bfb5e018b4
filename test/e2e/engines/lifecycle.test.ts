/**
 * Tests `lifecycle` blocks on a real host with each engine. The replaced file models an SSH server configuration, which
 * must exist at all times.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import type { Lab } from "../../support/lab/lab.ts";
import { conn3x } from "../conn3x.ts";
import { extractPlan } from "./long-scenario.ts";

interface CircuitParameters {
  readonly version?: string;
  /** `a` and `b` are environment variables of the step `job`. */
  readonly a?: string;
  readonly b?: string;
  readonly guarded?: string;
}

const circuit = (
  lab: Lab,
  host: LabHost,
  { version = "1", a = "1", b = "1", guarded = "g" }: CircuitParameters,
): string => `
circuit "web" {
  hosts = {
    web1 = { address = "${host.address}", host_key = "${host.hostKey}" }
  }
  ssh {
    user             = "deploy"
    private_key_file = "${lab.keyFile}"
    agent            = false
    become           = true
  }

  step "place" {
    directory {
      path = "/srv/life"
    }
  }

  step "config" {
    file {
      path    = "/srv/life/sshd_config.${version}"
      content = "PermitRootLogin no\\n"
    }
    lifecycle {
      create_before_destroy = true
    }
  }

  step "witness" {
    command {
      run      = "{ cd /srv/life && echo sshd_config.*; } >>/srv/seen"
      triggers = { config = step.config.path }
    }
  }

  step "job" {
    command {
      run         = "echo $A $B >>/srv/jobs"
      environment = { A = "${a}", B = "${b}" }
    }
    lifecycle {
      ignore_changes       = [environment["B"]]
      replace_triggered_by = [step.config]
    }
  }

  step "guarded" {
    file {
      path    = "/srv/${guarded}"
      content = "x"
    }
    lifecycle {
      prevent_destroy = true
    }
  }
}
`;

const config = 'conn3x_file.web__config["web1"]';
const witness = 'conn3x_command.web__witness["web1"]';

interface Phase {
  readonly name: string;
  readonly parameters: CircuitParameters;
  readonly options?: readonly string[];
}

const moved: CircuitParameters = { version: "2" };
const phases: readonly Phase[] = [
  { name: "create", parameters: {} },
  { name: "another path", parameters: moved },
  { name: "an ignored element changes", parameters: { ...moved, b: "2" } },
  { name: "another element changes", parameters: { ...moved, a: "2", b: "2" } },
  {
    name: "-replace is given twice",
    parameters: moved,
    options: [`-replace=${config}`, `-replace=${witness}`],
  },
  { name: "a protected file is replaced", parameters: { ...moved, guarded: "other" } },
];

interface PhaseResult {
  readonly plan: readonly string[];
  readonly statuses: readonly number[];
  readonly host: string;
}

/**
 * Removes the note that the old object is kept. The embedded engine detects this during the plan, other engines only
 * during the apply.
 */
const stripKeepNote = (line: string): string =>
  line.replace(/; the old object stays on the host \(.*\)$/, "");

async function runPhases(
  lab: Lab,
  host: LabHost,
  engine: readonly string[],
): Promise<ReadonlyMap<string, PhaseResult>> {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-lifecycle-"));
  const records = new Map<string, PhaseResult>();
  try {
    for (const { name, parameters: wishes, options = [] } of phases) {
      writeFileSync(join(directory, "main.circuit.hcl"), circuit(lab, host, wishes));
      const applied = await conn3x(
        directory,
        "apply",
        "-auto-approve",
        "-format=resources",
        "-expand",
        ...options,
        ...engine,
      );
      const { plan, planStatus } = extractPlan(applied.output);
      records.set(name, {
        plan: plan.map(stripKeepNote),
        statuses: [planStatus, applied.status],
        host: await host.must(
          "ls /srv/life; cat /srv/seen /srv/jobs; ls /srv/g* /srv/other 2>/dev/null || true",
        ),
      });
    }
    return records;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

describeLab("lifecycle", () => {
  const lab = labHosts(1);
  const engines = [{ name: "embedded", options: [] as readonly string[] }].concat(
    findEngines().map(({ name, program }) => ({ name, options: [`-engine=${program}`] })),
  );
  const records = new Map<string, ReadonlyMap<string, PhaseResult>>();
  beforeAll(async () => {
    const [host] = lab.hosts;
    for (const { name, options } of engines) {
      records.set(name, await runPhases(lab.lab, host!, options));
      await host!.reset();
    }
  }, 600_000);

  describe.each(engines.map(({ name }) => name))("%s", (name) => {
    const of = (chapter: string) => records.get(name)!.get(chapter)!;

    test("U2: creates the new object, applies its dependents, and then deletes the old object", () => {
      const { plan, host, statuses } = of("another path");
      expect(statuses).toEqual([2, 0]);
      expect(plan).toContain('+/- resource "conn3x_file" "web__config" {');
      // Both files existed while the dependent command ran.
      expect(host.split("\n").slice(0, 3)).toEqual([
        "sshd_config.2",
        "sshd_config.1",
        "sshd_config.1 sshd_config.2",
      ]);
    });

    test("does not delete a replacement that has the same path as the old object", () => {
      const { statuses, host } = of("-replace is given twice");
      expect(statuses).toEqual([2, 0]);
      expect(host.split("\n")[0]).toBe("sshd_config.2");
    });

    test("ignore_changes ignores only the listed element", () => {
      expect(of("an ignored element changes").statuses).toEqual([0, 0]);
      expect(of("another element changes").statuses).toEqual([2, 0]);
    });

    test("replace_triggered_by runs a command again", () => {
      expect(of("another path").host.match(/^1 1$/gm)).toHaveLength(2);
    });

    test("prevent_destroy stops the run", () => {
      expect(of("a protected file is replaced").statuses).toEqual([1, 1]);
      expect(of("a protected file is replaced").host).toContain("/srv/g\n");
    });

    test("produces the same plans and host contents as the embedded engine", () => {
      for (const [chapter, record] of records.get("embedded")!)
        expect([chapter, of(chapter)]).toEqual([chapter, record]);
    });
  });
});
