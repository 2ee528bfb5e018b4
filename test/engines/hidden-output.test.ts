/**
 * Checks that `conn3x -engine` masks host output for objects with sensitive values. The engine's plan identifies those
 * values.
 */
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { openSite, type Site } from "../integration/cli/site.ts";
import { bundleProgram, type Program } from "../support/program.ts";
import { findEngines, withTitles } from "./engine.ts";

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

let program: Program;
let site: Site;
beforeAll(async () => {
  [program, site] = await Promise.all([bundleProgram(), openSite()]);
});
afterAll(async () => {
  await site?.remove();
});

describe.each(withTitles(findEngines()))("%s", (_, engine) => {
  const apply = async (step: string) => {
    site.write(site.circuit.replace('handler "restart"', `${step}\n  handler "restart"`));
    const { status, stdout, stderr } = await program.run(
      ["apply", `-engine=${engine.program}`, "-auto-approve"],
      { cwd: site.directory, env: { TF_CLI_CONFIG_FILE: "/dev/null" } },
    );
    expect(status).toBe(1);
    return (stdout + stderr).replace(/\s+/g, " ");
  };
  const command = (text: string) => `step "fails" {
    command {
      run         = "echo answer-$TOKEN; exit 3"
      environment = { TOKEN = ${text} }
    }
  }`;

  test("masks a sensitive value in the output of a command", async () => {
    expect(await apply(command('"plain"'))).toContain("answer-plain");
    const output = await apply(command("var.secret"));
    expect(output).not.toContain("s3cret");
    expect(output).toMatch(/answer-\(sensitive value\).* run the command on the host/);
  });

  test("masks sensitive content in the output of its validation", async () => {
    const output = await apply(`step "checked" {
    file {
      path     = "${site.host.root}/srv/checked"
      content  = "token = \${var.secret}"
      validate = "cat %s && exit 1 #"
    }
  }`);
    expect(output).not.toContain("s3cret");
    expect(output).toContain("Validation output: (sensitive value)");
  });
});
