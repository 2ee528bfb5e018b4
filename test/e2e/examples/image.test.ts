/** Builds images, boots them and adopts the machines. The hosts' own tools show what was started or changed. */
import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findTestProgram } from "../../engines/programs.ts";
import { podman, startContainer } from "../../support/lab/container.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { must, run } from "../../support/lab/run.ts";
import { ensureTestImage } from "../../support/lab/test-image.ts";
import { createLabProject, repositoryRoot } from "../circuits/lab-project.ts";
import { cliFile } from "../conn3x.ts";

const packer = findTestProgram("packer");

/** Adds a step of each kind that would otherwise change the kernel or start a unit. */
const systemCircuit = String.raw`circuit "system" {
  hosts = var.hosts
  step "nftables" {
    package { name = "nftables" }
  }
  step "name" {
    hostname { name = "baked" }
  }
  step "backlog" {
    sysctl {
      name  = "net.core.somaxconn"
      value = "1234"
    }
  }
  step "cache" {
    mount {
      path   = "/var/cache/web"
      source = "tmpfs"
      type   = "tmpfs"
    }
  }
  step "unit" {
    systemd_unit {
      name    = "idle.service"
      content = "[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n"
      enabled = true
      running = true
    }
  }
  step "backup" {
    timer {
      name        = "backup"
      on_calendar = "02:30"
      command     = "true"
    }
  }
  step "telnet" {
    firewall_rule {
      port   = "23"
      action = "deny"
    }
  }
  step "boot" {
    reboot {}
  }
}`;

describeLab("images", { timeout: 600_000 }, () => {
  const lab = labHosts(1);

  /** Copies the example, and returns it with an environment in which `conn3x` is the built CLI. */
  function copyExample(hosts?: object) {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-image-"));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    cpSync(join(repositoryRoot, "examples/image"), directory, { recursive: true });
    const launcher = `#!/bin/sh\nexec "${process.execPath}" "${cliFile}" "$@"\n`;
    writeFileSync(join(directory, "conn3x"), launcher, { mode: 0o755 });
    const env = { PATH: `${directory}:${process.env.PATH}`, HOME: directory, CHECKPOINT_DISABLE: "1" };
    return { project: createLabProject(directory, lab.lab, { hosts }, []), env };
  }

  test("adopts a container from the Buildah example without changing it", async () => {
    const { project, env } = copyExample();
    const image = `localhost/conn3x-lab-web-${process.pid}`;
    onTestFinished(async () => void (await run([podman, "rmi", "--force", image])));
    const built = await must([join(project.directory, "build.sh"), (await ensureTestImage()).image, image], {
      env,
    });
    expect(built).toContain("will be skipped because the host is an image");

    const machine = await startContainer(image);
    onTestFinished(() => machine.remove());
    const inspect = () =>
      machine.must("busybox wget -qO- http://127.0.0.1/ && cat /run/nginx.pid && pgrep -x nginx");
    const before = await inspect();
    expect(before).toContain("Hello from an image");
    const web1 = { address: machine.name, exec_command: [podman, "exec", "-i", "%h"], connect_timeout: 60 };
    project.write("terraform.tfvars.json", JSON.stringify({ hosts: { web1 } }));
    expect(await project.apply("-adopt")).toMatch(/^Apply complete! (?:No|0 of 1) hosts? (?:was )?changed/m);
    expect(await inspect()).toBe(before);
    await project.expectSettled();
  });

  test.skipIf(!packer)("leaves Packer's running machine alone, and adopts it after a boot", async () => {
    const [host] = lab.hosts;
    const { project, env } = copyExample({ web1: { address: host.address, user: "deploy", become: true } });
    project.write("system.circuit.hcl", systemCircuit);
    const inspect = () =>
      host.must(`hostname; cat /proc/sys/net/core/somaxconn; findmnt -no FSTYPE /var/cache/web
systemctl is-active nginx idle backup.timer; nft list ruleset 2>/dev/null | grep -o 'dport 23 drop'; true`);
    const [before, bootId] = [await inspect(), await host.bootId()];
    const variables = [`-var=address=${host.address}`, `-var=private_key_file=${lab.lab.keyFile}`];
    await must([packer!, "build", ...variables, join(project.directory, "web.pkr.hcl")], { env });
    expect([await inspect(), await host.bootId()]).toEqual([before, bootId]);
    await host.must("[ ! -e /usr/sbin/policy-rc.d ]");

    await host.reboot();
    await host.must("systemctl is-system-running --wait || true");
    expect(await inspect()).toBe("baked\n1234\ntmpfs\nactive\nactive\nactive\ndport 23 drop\n");
    expect(await project.apply("-adopt")).toMatch(/^Apply complete! (?:No|0 of 1) hosts? (?:was )?changed/m);
    await project.expectSettled();
  });

  test("refuses a step that needs a running system", async () => {
    const login = { address: lab.hosts[0].address, user: "deploy", become: true };
    const { project } = copyExample({ web1: { ...login, image: true } });
    project.write(
      "data.circuit.hcl",
      'circuit "data" {\nhosts = var.hosts\nstep "shop" {\npostgresql_database { name = "shop" }\n}\n}\n',
    );
    expect(await project.run(1, "plan")).toContain("A postgresql_database step needs a running system");
  });
});
