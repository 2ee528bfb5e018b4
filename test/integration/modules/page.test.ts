import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { followPage } from "../cli/follow-page.ts";
import { useModuleProject } from "./module-project.ts";
import { publish } from "./module-server.ts";

const project = useModuleProject();

test("the commands of the guide to sharing circuits work as shown", async () => {
  const guide = readFileSync(join(import.meta.dirname, "../../../docs/guides/modules.md"), "utf8");
  const [, site = ""] = /```hcl modules\/site\/site\.circuit\.hcl\n(.*?)```/s.exec(guide) ?? [];
  publish(join(project.served, "ops/circuits.git"), { "site/site.circuit.hcl": site }, "v1.0.0");
  const commands = await followPage("guides/modules.md", {
    section: "Share a module",
    directory: project.directory,
    ours: (text) => text.replaceAll("git.example.org", project.server.host),
    async run(args) {
      const { status, stdout, stderr } = await project.program.run(args, {
        cwd: project.directory,
        env: project.server.env,
      });
      expect(status, stderr).toBe(0);
      return stdout;
    },
  });
  expect(commands).toBe(4);
});
