/** Follows `docs/tutorial.md` on a host with a real nginx, from which the tutorial's own `curl` command fetches the page. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { followPage } from "../../integration/cli/follow-page.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { run } from "../../support/lab/run.ts";
import { builtProgram } from "../../support/program.ts";
import { createLabProject } from "../circuits/lab-project.ts";

describeLab("the tutorial", { timeout: 300_000 }, () => {
  const lab = labHosts(1);

  test("serves its page, and removes its files at the end", async () => {
    const [host] = lab.hosts;
    await host.must("apt-get install -y --no-install-recommends nginx-light && systemctl start nginx");
    const directory = mkdtempSync(join(tmpdir(), "conn3x-tutorial-"));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    createLabProject(directory, lab.lab);
    const env: Record<string, string> = {};

    async function fetchPage(args: readonly string[]): Promise<string> {
      const { status, stdout, stderr } = await run(["curl", "--noproxy", "*", ...args]);
      expect(status, stderr).toBe(0);
      return stdout;
    }

    await followPage("tutorial.md", {
      directory,
      ours: (text) => text.replaceAll("192.0.2.5", host.address),
      async run(args) {
        const options = { cwd: directory, env, input: "yes\n" };
        const { status, stdout, stderr } = await builtProgram.run(args, options);
        expect(status, stdout + stderr).toBe(args[0] === "drift" ? 2 : 0);
        return stdout;
      },
      programs: {
        // nginx opens the new port a moment after the reload has returned.
        curl: (args) => vi.waitFor(() => fetchPage(args), 10_000),
        async export([assignment = ""]) {
          const [name = "", value = ""] = assignment.split("=");
          env[name] = value;
          return "";
        },
      },
    });
    expect(await host.must("cat /var/log/nginx/access.log")).toContain("curl");
    await host.must(
      "test ! -e /srv/site && test ! -e /etc/site.key && test ! -e /etc/nginx/conf.d/site.conf",
    );
  });
});
