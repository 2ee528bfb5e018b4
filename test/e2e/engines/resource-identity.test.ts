/** Imports an object by its identity, and then changes the parts of that identity. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createProject, labHostsPerTest, listRunners, renderHost, renderLogin } from "./changing-hosts.ts";

const renderStep = (path: string) => `step "data" {\ndirectory { path = "${path}" }\n}\n`;

describeLab("resource identity", { timeout: 600_000 }, () => {
  const lab = labHostsPerTest(2);

  test.each(listRunners("embedded", "plain"))("imports an object and follows it ($title)", async (runner) => {
    const [first, second] = lab.hosts;
    const project = createProject(runner);
    const login = renderLogin(lab.lab);
    await first.must("mkdir /srv/old");
    await project.configure(renderHost(first) + login, {
      steps: renderStep("/srv/old"),
      resources: `${runner.isPlain ? `provider "conn3x" {${login}\n}` : ""}
        import {
          to       = conn3x_directory.web__data["web"]
          identity = { ssh_address = "${first.address}", path = "/srv/old" }
        }`,
    });
    expect((await project.converge()).output).toContain("1 imported");
    if (!runner.isPlain) return;

    // The first change is an update whose address is unknown in the plan, and the second is a replacement.
    for (const path of ["/srv/old", "/srv/new"]) {
      await project.configure(`hosts = { web = terraform_data.machine.output }${login}`, {
        steps: renderStep(path),
        resources: `resource "terraform_data" "machine" { input = "${second.address}" }`,
      });
      await project.converge();
      const { resources } = JSON.parse(readFileSync(join(project.directory, "terraform.tfstate"), "utf8"));
      expect(resources[0].instances[0].identity).toEqual({
        ssh_address: second.address,
        ssh_port: null,
        path,
      });
    }
  });
});
