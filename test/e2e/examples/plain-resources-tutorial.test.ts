/**
 * Follows `docs/guides/plain-resources.md` with each engine. The tutorial's own `curl` and `ssh` commands check the
 * host.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { layOutMirror } from "../../../scripts/mirror.mjs";
import { findEngines } from "../../engines/engine.ts";
import { openWorkspace } from "../../engines/workspace.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { run } from "../../support/lab/run.ts";
import { repositoryRoot } from "../circuits/lab-project.ts";

const page = readFileSync(join(repositoryRoot, "docs/guides/plain-resources.md"), "utf8").split(
  "\n## Call a ready-made module\n",
)[0]!;
const engines = findEngines();

describeLab("the tutorial for plain resources", { timeout: 400_000 }, () => {
  const lab = labHosts(engines.length);

  for (const [index, engine] of engines.entries())
    test(`works as written with ${engine.name} ${engine.version}`, async () => {
      const host = lab.hosts[index]!;
      const { keyFile, knownHostsFile } = lab.lab;
      const workspace = openWorkspace({ engine, files: {}, provider: { mirror: "mirror" } });
      onTestFinished(() => workspace.remove());
      await layOutMirror(join(workspace.directory, "mirror"));
      // This file replaces the reader's ~/.ssh.
      const sshConfig = join(workspace.directory, "ssh_config");
      workspace.write("ssh_config", `IdentityFile ${keyFile}\nUserKnownHostsFile ${knownHostsFile}\n`);
      const text = page
        .replaceAll("192.0.2.5", host.address)
        .replace("become = true\n", `$&\n    ssh_config_file = "${sshConfig}"\n`)
        .replaceAll("$ ssh", `$& -F ${sshConfig}`)
        .replaceAll("$ curl", "$& --noproxy *");

      async function expectOutput(command: string, lines: readonly string[]): Promise<void> {
        const [program = "", ...args] = command.split(" ");
        const { status, stdout, stderr } = await (program === "tofu"
          ? workspace.run([...args, "-no-color"])
          : run([program, ...args]));
        const transcript = `$ ${command}\n${stdout}${stderr}`;
        expect(status, transcript).toBe(0);
        for (const line of lines) expect(stdout.split("\n"), transcript).toContain(line);
      }

      for (const [, name, block = ""] of text.matchAll(/^```(?:console|hcl (.+))\n([\s\S]*?)^```$/gm)) {
        if (name !== undefined) workspace.write(name, block);
        else
          for (const entry of block.split(/^\$ /m).slice(1)) {
            const [command = "", ...lines] = entry.split("\n").filter((line) => !["", "…"].includes(line));
            // The old workers of nginx still accept connections for a moment after a reload.
            if (command.startsWith("curl")) await vi.waitFor(() => expectOutput(command, lines), 10_000);
            else await expectOutput(command, lines);
          }
      }
      await expectOutput("tofu fmt -check -diff -recursive", []);
      expect(await host.must("cat /var/log/nginx/access.log")).toContain("curl");
      expect(await host.must("find /etc/nginx /etc/systemd -name hello.conf -o -name limits.conf")).toBe("");
    });
});
