/** Tests `verify` in handlers. A local directory acts as the host. */
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { reusedProgram as program } from "../support/program.ts";
import { applyWith, type Runner } from "./apply-with.ts";
import { findEngines, withTitles } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";

const open = providerWorkspaces();

const circuit = (handler: string, content = "1") => `circuit "web" {
  hosts = { web1 = "a" }
  ssh {
    transport = "local"
  }
  step "config" {
    for_each = toset(${JSON.stringify([...content])})
    file {
      path    = "\${path.cwd}/config-\${each.key}"
      content = "x"
    }
    notify = [handler.reload]
  }
  handler "reload" {
    command {
      run = "echo reload >>\${path.cwd}/log"
    }
    ${handler}
  }
}`;

const verification = (paths: readonly string[]) => `verify {
  command {
    run                = "echo check >>\${path.cwd}/log; echo $TOKEN; test -e \${path.cwd}/healthy"
    secret_environment = { TOKEN = "hush-hush" }
  }
}
dynamic "verify" {
  for_each = ${JSON.stringify(paths)}
  content {
    wait_for {
      path    = "\${path.cwd}/\${verify.value}"
      timeout = 0.2
    }
  }
}`;

describe.each(withTitles(findEngines()))("%s", { timeout: 600_000 }, (_, engine) => {
  function setUp(runner: Runner) {
    const workspace = open(engine, {});
    const log = join(workspace.directory, "log");
    const takeLog = (): readonly string[] => {
      const lines = existsSync(log) ? readFileSync(log, "utf8").trim().split("\n") : [];
      rmSync(log, { force: true });
      return lines;
    };
    return { workspace, takeLog, apply: applyWith(program, engine, workspace, runner) };
  }

  test("repeats the action until every check succeeds, but not when only a check changes", async () => {
    const { workspace, takeLog, apply } = setUp("embedded");
    const text = circuit(verification(["config-1", "second"]));
    const output = await apply(text, 1);
    expect(output.replace(/[\s│]+/g, " ")).toContain("The handler stays pending");
    expect(output).not.toContain("hush-hush");
    workspace.write("healthy", "");
    expect(await apply(text, 1)).toContain("Timed out");
    workspace.write("second", "");
    await apply(text);
    expect(takeLog()).toEqual(["reload", "check", "reload", "check", "reload", "check"]);
    await apply(circuit(verification(["missing"])));
    await apply(circuit(""));
    expect(takeLog()).toEqual([]);
  });

  test.each(["embedded", "plain"] as const)(
    "%s: runs a block with only_if_before only if its script succeeded before the action",
    async (runner) => {
      const { takeLog, apply } = setUp(runner);
      // The action creates the log.
      const blocks = ["test -e", "test ! -e"].map(
        (condition) => `verify {
          only_if_before = "${condition} \${path.cwd}/log"
          command { run = "echo '${condition}' >>\${path.cwd}/log" }
        }`,
      );
      await apply(circuit(blocks.join("\n")));
      expect(takeLog()).toEqual(["reload", "test ! -e"]);
    },
  );

  test("remembers that only_if_before succeeded until the handler is verified", async () => {
    const { takeLog, apply } = setUp("embedded");
    // The action creates the log, and thereby breaks the service.
    const works = "test ! -e ${path.cwd}/log";
    const block = (check: string) => `verify {\nonly_if_before = "${works}"\ncommand { run = "${check}" }\n}`;
    await apply(circuit(block(works)), 1);
    await apply(circuit(block(works)), 1);
    await apply(circuit(block("true")));
    await apply(circuit(block(works), "12"));
    expect(takeLog()).toEqual(["reload", "reload", "reload", "reload"]);
  });

  test("fails before the action if only_if_before calls a missing program", async () => {
    const { takeLog, apply } = setUp("embedded");
    const block = 'verify {\nonly_if_before = "grpe ok"\ncommand { run = "true" }\n}';
    expect(await apply(circuit(block), 1)).toMatch(/grpe.*not found/);
    expect(takeLog()).toEqual([]);
  });
});
