/** Checks that the commands of a ready-made module need no `moved` block when its call is renamed (rule C26). */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { reusedProgram as program } from "../support/program.ts";
import { applyWith } from "./apply-with.ts";
import { findEngines } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";

const open = providerWorkspaces();

describe.each(findEngines())("$name", { timeout: 300_000 }, (engine) => {
  test.each(["embedded", "driven", "saved"] as const)(
    "%s: renames a call of conn3x//release",
    async (runner) => {
      const workspace = open(engine, { "index.html": "1" });
      const { directory } = workspace;
      execFileSync("tar", ["-czf", "shop.tar.gz", "index.html"], { cwd: directory });
      const render = (name: string): string => `circuit "web" {
      hosts = { a = "m1" }
      ssh { transport = "local" }
      module "${name}" {
        source  = "conn3x//release"
        path    = "${directory}/shop"
        release = "1"
        owner   = "${userInfo().username}"
        archive = { source = "${directory}/shop.tar.gz" }
        migrate = "echo migrated >>${directory}/log"
      }
    }`;
      const apply = applyWith(program, engine, workspace, runner);
      await apply(render("old"));
      const output = await apply(render("new"));
      const read = (name: string): string => readFileSync(join(directory, name), "utf8");
      expect([read("log"), read("shop/current/index.html")]).toEqual(["migrated\n", "1"]);
      if (runner === "embedded") expect(output).not.toMatch(/moved \{|will run/);
    },
  );
});
