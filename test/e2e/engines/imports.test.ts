/**
 * Imports existing objects with `import` blocks and with the `import` command. Every engine must produce the same
 * state.
 */
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3x } from "../conn3x.ts";
import { renderHostBlocks } from "../faults/interrupted-circuit.ts";
import { readComparableState } from "./comparable-state.ts";

describeLab("imports", () => {
  const lab = labHosts(1);
  let directory: string;

  const write = (blocks: string, more = "") => {
    const [web1] = lab.hosts;
    writeFileSync(
      join(directory, "main.circuit.hcl"),
      `provider "conn3x" {
  ssh {
    private_key_file = "${lab.lab.keyFile}"
    host_key         = "${web1.hostKey}"
    agent            = false
    become           = true
  }
}

circuit "web" {
  hosts = { web1 = "${web1.address}" }

  ssh {
    user = "deploy"
  }

  step "same" {
    file {
      path    = "/srv/same"
      content = "as it is\\n"
    }
  }

  step "other" {
    file {
      path    = "/srv/other"
      content = "as it should be\\n"
    }
  }
${more}}
${blocks}`,
    );
  };
  const block = (step: string) => `
import {
  to = conn3x_file.web__${step}["web1"]
  id = "ssh://deploy@${lab.hosts[0].address}/srv/${step}"
}
`;
  const run = (...args: readonly string[]) => conn3x(directory, ...args);
  const stored = () => readComparableState(directory);

  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-imports-"));
    await lab.hosts[0].must("echo as it is >/srv/same; echo as it was >/srv/other");
  });
  afterEach(() => rmSync(directory, { recursive: true, force: true }));

  const look = () => lab.hosts[0].must("stat -c '%i %z' /srv/same; cat /srv/other");
  let embedded: unknown;

  /** The engines to test. The empty string stands for the embedded engine. */
  const engines = ["", ...findEngines().map((one) => one.program)];
  const nameOf = (engine: string) => (engine === "" ? "embedded" : engine.split("/").at(-1));
  let byCommand: unknown;

  for (const engine of engines) {
    const options = engine === "" ? [] : [`-engine=${engine}`];
    test(`imports objects with import blocks (${nameOf(engine)})`, {
      timeout: 60_000,
    }, async () => {
      write(block("same") + block("other"));
      const before = await look();
      const planned = await run("plan", "-detailed-exitcode", ...options);
      expect(planned).toMatchObject({ status: 2 });
      expect(planned.output).toContain("2 to import, 1 to adopt and update, 1 to adopt");
      const applied = await run("apply", "-auto-approve", ...options);
      expect(applied.output).toMatch(/Apply complete! .* 2 imported, (?!\d+ created)/);
      expect(await look()).toBe(before.replace("as it was", "as it should be"));
      expect(await run("plan", "-detailed-exitcode")).toMatchObject({ status: 0 });
      embedded ??= stored();
      expect(stored()).toEqual(embedded);
    });
  }

  for (const engine of engines)
    test(`uses the login of the step (${nameOf(engine)})`, {
      timeout: 120_000,
    }, async () => {
      const options = engine === "" ? [] : [`-engine=${engine}`];
      const [web1] = lab.hosts;
      const address = 'conn3x_file.web__other["web1"]';
      writeFileSync(
        join(directory, "main.circuit.hcl"),
        `circuit "web" {
${renderHostBlocks(lab.lab, lab.hosts)}
  step "other" {
    file {
      path    = "/srv/other"
      content = "as it should be\\n"
    }
  }
}
`,
      );
      const withPassword = await run(
        "import",
        ...options,
        address,
        `ssh://deploy:secret@${web1.address}/srv/other`,
      );
      expect(withPassword.output).toContain("The import ID must not contain a password");
      const id = `ssh://${web1.address}/srv/other`;
      const { status, output } = await run("import", ...options, address, id);
      expect(status, output).toBe(0);
      const planned = await run("plan");
      expect(planned.output).toContain("its content differs from the imported object");
      // An import block also uses the step's login.
      await run("state", "rm", address);
      appendFileSync(join(directory, "main.circuit.hcl"), `import {\n  to = ${address}\n  id = "${id}"\n}\n`);
      expect((await run("plan", ...options)).output).toContain("1 to import");
    });

  for (const engine of engines)
    test(`imports objects with the import command (${nameOf(engine)})`, {
      timeout: 120_000,
    }, async () => {
      write("");
      const options = engine === "" ? [] : [`-engine=${engine}`];
      const id = `ssh://deploy@${lab.hosts[0].address}/srv/other`;
      const address = 'conn3x_file.web__other["web1"]';
      const importing = (...args: readonly string[]) => run("import", ...options, ...args);
      expect(await importing(address, id)).toMatchObject({
        status: 0,
        output: expect.stringContaining("Import successful!"),
      });
      expect(await importing('conn3x_file.web__same["web1"]', "web/web1:/srv/same")).toMatchObject({
        status: 0,
      });
      // External engines do not record dependencies until the next apply.
      const taken = JSON.parse(
        JSON.stringify(stored(), (name, value) => (name === "dependencies" ? [] : value)),
      );
      for (const { instances } of taken.resources) for (const one of instances) one.dependencies = [];
      byCommand ??= taken;
      expect(taken).toEqual(byCommand);
      expect(await look()).toContain("as it was");
      const { output } = await run("plan");
      expect(output).toContain("its content differs from the imported object");
      expect(output).toContain("will change. 1 to update.");
      write("", 'step "more" {\n  file {\n    path = "/srv/more"\n  }\n}\n');
      for (const [what, to, from, problem] of [
        ["again", address, id, engine === "" ? "Address already in use" : "Resource already managed"],
        ["elsewhere", 'conn3x_file.web__other["web2"]', id, "Import target is not in the configuration"],
        ["nothing", 'conn3x_file.web__more["web1"]', `${id}.not`, "Cannot import non-existent object"],
        ["no host", 'conn3x_file.web__more["web1"]', "web/web7:/srv/other", "Invalid import ID"],
      ] as const) {
        const refused = await importing(to, from);
        expect(refused, what).toMatchObject({ status: 1, output: expect.stringContaining(problem) });
      }
    });
});
