/** Tests rule C19 with plain OpenTofu or Terraform. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createProject, listRunners, renderCircuit } from "../engines/changing-hosts.ts";
import { defineLostStateTests, file, killRun } from "./lost-state-suite.ts";

describeLab("a plain engine whose state is lost", () => {
  const lab = labHosts(1);

  defineLostStateTests(lab, "plain");

  test.for(listRunners("plain"))("$title reboots after a kill that follows a repair", async (runner) => {
    const host = lab.hosts[0]!;
    await host.must("mkdir -p /srv/app; rm -f /srv/app/boot /srv/hold /srv/held");
    const project = createProject(runner);
    const triggers = "triggers = { file = step.boot.revision }";
    await project.configure(renderCircuit(lab.lab, { web: host }), {
      steps: `step "boot" {
${file("boot", 1)}
}
step "slow" {
command {
run = "while [ -e /srv/hold ]; do touch /srv/held; sleep 0.1; done"
${triggers}
}
}
step "reboot" {
reboot { ${triggers} }
}
`,
    });
    await project.converge();
    const statePath = join(project.directory, "terraform.tfstate");
    const state = readFileSync(statePath);
    await host.must("echo 0 >/srv/app/boot; touch /srv/hold /run/not-rebooted");
    const applying = project.run(["apply", "-auto-approve"]);
    await host.must("until [ -e /srv/held ]; do sleep 0.1; done");
    killRun(project);
    await applying;
    writeFileSync(statePath, state);
    await host.must("rm /srv/hold");
    await project.converge();
    await host.must("test ! -e /run/not-rebooted");
  });
});
