/**
 * Checks with each engine that renaming a step, circuit or host, or moving it into a module, changes nothing on the
 * host.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3x } from "../conn3x.ts";

interface Names {
  readonly circuit: string;
  readonly step: string;
  readonly host: string;
}

const old: Names = { circuit: "web", step: "config", host: "web1" };

describeLab("moved blocks leave the host unchanged", () => {
  const lab = labHosts(1);

  function circuit({ circuit, step, host }: Names, moved: string): string {
    const [web1] = lab.hosts;
    return `
circuit "${circuit}" {
  hosts = { "${host}" = { address = "${web1.address}", host_key = "${web1.hostKey}" } }

  ssh {
    user             = "deploy"
    private_key_file = "${lab.lab.keyFile}"
    agent            = false
    become           = true
  }

  step "pages" {
    for_each = toset(["a", "b"])
    directory {
      path = "/srv/moves-\${each.key}"
    }
    notify = [handler.restart]
  }

  step "${step}" {
    file {
      path    = "/etc/lab-web/config"
      content = "moved\\n"
    }
    notify = [handler.restart]
  }

  handler "restart" {
    service {
      name   = "lab-web"
      action = "restart"
    }
  }

  ${moved === "" ? "" : `moved {\n    ${moved}\n  }`}
}
`;
  }

  /** Returns the inodes and timestamps of the managed files, and the length of the service's log. */
  const snapshotHost = () =>
    lab.hosts[0].must(
      "stat -c '%n %i %z %y' /etc/lab-web/config /srv/moves-a /srv/moves-b; wc -l </run/lab-web/log",
    );

  const module = 'module "site" {\n  source = "./modules/site"\n}\n';
  const resources = (names: Names) =>
    [`conn3x_directory.${names.circuit}__pages`, `conn3x_file.${names.circuit}__${names.step}`].concat(
      `conn3x_service_action.${names.circuit}__restart`,
    );
  const intoModule = resources(old).map(
    (from) => `moved {\n  from = ${from}\n  to = module.site.${from}\n}\n`,
  );

  const cases: readonly (readonly [string, () => Readonly<Record<string, string>>])[] = [
    [
      "renaming a step",
      () => ({
        "main.circuit.hcl": circuit(
          { ...old, step: "settings" },
          "from = step.config\n    to = step.settings",
        ),
      }),
    ],
    [
      "renaming a circuit",
      () => ({
        "main.circuit.hcl": circuit({ ...old, circuit: "site" }, "from = circuit.web\n    to = circuit.site"),
      }),
    ],
    [
      "renaming a host",
      () => ({
        "main.circuit.hcl": circuit(
          { ...old, host: "www.one" },
          'from = host.web1\n    to = host["www.one"]',
        ),
      }),
    ],
    [
      "moving everything into a module",
      () => ({
        "main.circuit.hcl": module + intoModule.join(""),
        "modules/site/site.circuit.hcl": circuit(old, ""),
      }),
    ],
  ];

  for (const engine of ["", ...findEngines().map((one) => one.program)]) {
    const options = engine === "" ? [] : [`-engine=${engine}`];
    test.each(cases)(
      `%s (${engine === "" ? "embedded" : engine.split("/").at(-1)})`,
      { timeout: 120_000 },
      async (_, files) => {
        const directory = mkdtempSync(join(tmpdir(), "conn3x-moves-"));
        const write = (all: Readonly<Record<string, string>>): void => {
          for (const [path, text] of Object.entries(all)) {
            mkdirSync(dirname(join(directory, path)), { recursive: true });
            writeFileSync(join(directory, path), text);
          }
        };
        try {
          write({ "main.circuit.hcl": circuit(old, "") });
          const made = await conn3x(directory, "apply", "-auto-approve", "-format=resources");
          expect(made.output).toContain("Apply complete! 4 created");
          const before = await snapshotHost();
          write(files());
          const planned = await conn3x(
            directory,
            "plan",
            "-format=resources",
            "-detailed-exitcode",
            ...options,
          );
          expect(planned).toMatchObject({ status: 2, output: expect.stringContaining("0 to create") });
          expect(planned.output).toMatch(/0 to replace, 0 to delete/);
          const applied = await conn3x(directory, "apply", "-auto-approve", ...options);
          expect(applied).toMatchObject({
            status: 0,
            output: expect.stringContaining("Apply complete! 0 of 1 host changed."),
          });
          expect(await snapshotHost()).toBe(before);
          expect(await conn3x(directory, "plan", "-detailed-exitcode")).toMatchObject({ status: 0 });
          await conn3x(directory, "destroy", "-auto-approve");
        } finally {
          rmSync(directory, { recursive: true, force: true });
        }
      },
    );
  }
});
