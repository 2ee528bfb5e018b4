/** Checks that neither a mount nor an unmount makes a step destroy a file that the plan has not shown (rule L5). */
import { beforeEach, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";

const steps = (condition: string, fileCondition = condition) => `
  step "probe" {
    command { run = "printf \${var.enabled}" }
  }
  step "volume" {
    when = ${condition}
    mount {
      path    = "/srv/data"
      source  = "/srv/volume"
      type    = "none"
      options = ["bind"]
    }
  }
  step "config" {
    when = ${fileCondition}
    file {
      path    = "/srv/data/config"
      content = "managed"
    }
  }`;
const variable = 'variable "enabled" { default = true }';

describeLab("steps below a mount point", () => {
  const lab = labHosts(1);
  const readBoth = () => lab.hosts[0].must("grep -r . /srv/data /srv/volume");
  beforeEach(async () => {
    await lab.hosts[0].must(`umount /srv/data; sed -i /srv.data/d /etc/fstab; rm -rf /srv/data /srv/volume
      mkdir /srv/data /srv/volume; echo hidden >/srv/data/config`);
  });

  test("neither overwrites nor deletes a file on the volume before a plan has shown it", async () => {
    await lab.hosts[0].must("echo precious >/srv/volume/config");
    const { run } = createCircuitFixture(lab, steps("var.enabled"), variable);
    expect(await run("apply -auto-approve", 1)).toContain("cannot be read until the mount at /srv/data");
    expect(await readBoth()).toBe("/srv/data/config:precious\n/srv/volume/config:precious\n");
    expect(await run("apply -auto-approve")).toContain("precious");
    await run("apply -auto-approve -var=enabled=false");
    expect(await readBoth()).toBe("/srv/data/config:hidden\n/srv/volume/config:managed\n");
  });

  test("does not unmount below an unselected file, and otherwise restores the file in the same apply", async () => {
    await lab.hosts[0].must("rm /srv/data/config");
    const { run } = createCircuitFixture(lab, steps("var.enabled", "true"), variable);
    await run("apply -auto-approve");
    expect(await run("plan -var=enabled=false -step volume", 1)).toContain("Select that step as well");
    await run("apply -auto-approve -var=enabled=false");
    expect(await readBoth()).toBe("/srv/data/config:managed\n/srv/volume/config:managed\n");
  });

  test("refuses to unmount for an unknown condition, and removes the file first in the next apply", async () => {
    const { run } = createCircuitFixture(lab, steps('step.probe.stdout == "true"'), variable);
    await run("apply -auto-approve");
    expect(await run("apply -auto-approve -var=enabled=false", 1)).toContain("the unmount would come before");
    await run("apply -auto-approve -var=enabled=false");
    expect(await readBoth()).toBe("/srv/data/config:hidden\n");
  });
});
