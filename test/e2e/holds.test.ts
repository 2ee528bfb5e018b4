/** Tests a hold on a module (rule D1) with the command line, after someone has revoked an account by hand. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { publicKey } from "../contract/public-keys.ts";
import { findEngines } from "../engines/engine.ts";
import { describeLab, labHosts } from "../support/lab/for-tests.ts";
import { createLabProject } from "./circuits/lab-project.ts";

const module = `variable "limit" {}
circuit "ops" {
  step "user" {
    user { name = "ann" }
  }
  step "key" {
    authorized_key {
      user = "ann"
      key  = "${publicKey(7)}"
    }
  }
  step "sudo" {
    sudoers {
      name     = "ann"
      users    = ["ann"]
      commands = ["ALL"]
    }
  }
  step "unit" {
    systemd_unit {
      name    = "job.service"
      content = "[Service]\\nExecStart=/bin/sleep 999\\n"
    }
  }
  step "config" {
    file {
      path    = "/etc/job.conf"
      content = var.limit
    }
    notify = [handler.restart]
  }
  step "timer" {
    timer {
      name        = "tick"
      on_calendar = "2099-01-01"
      command     = "true"
    }
  }
  handler "restart" {
    service {
      name   = "job"
      action = "restart"
    }
  }
}`;

describeLab("holds", { timeout: 300_000 }, () => {
  const lab = labHosts(1);

  test("a hold on a module keeps a revocation, a stopped timer and a deleted unit", async () => {
    const [host] = lab.hosts;
    const directory = mkdtempSync(join(tmpdir(), "conn3x-hold-"));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    const project = createLabProject(directory, lab.lab);
    project.write("ops/ops.circuit.hcl", module);
    const write = (mode: string, limit = "1") =>
      project.write(
        "main.circuit.hcl",
        `circuit "web" {
          hosts = { web1 = "${host.address}" }
          ssh {
            user   = "deploy"
            become = true
          }
          module "ops" {
            source = "./ops"
            limit  = "${limit}"
            drift { mode = "${mode}" }
          }
        }`,
      );
    const listPresent = () =>
      host.must(`ls /etc/sudoers.d/ann ~ann/.ssh/authorized_keys 2>/dev/null | wc -l
        systemctl is-active tick.timer job.service || true`);
    write("enabled");
    await project.apply();
    await host.must(`rm /etc/sudoers.d/ann ~ann/.ssh/authorized_keys; systemctl stop tick.timer job
      rm /etc/systemd/system/job.service; systemctl daemon-reload`);

    write("warn");
    expect(await project.apply()).toContain("0 of 1 host changed");
    await project.apply("-drift-only");
    const engine = `-engine=${findEngines()[0]!.program}`;
    for (const options of [[], [engine]]) {
      expect(await project.expectSettled(...options)).toContain("The hosts differ from the configuration");
      const report = await project.run(2, "drift", ...options);
      expect(report).toContain("deleted outside Conn3x");
      expect(report).toContain("Drift: 4 instances");
    }

    write("warn", "2");
    expect(await project.run(1, "plan", engine)).toContain("Required object is missing and held");
    expect(await project.apply()).toContain("Skipped because of a hold");
    expect(await listPresent()).toBe("0\ninactive\ninactive\n");

    write("enabled", "2");
    await project.apply(engine);
    expect(await listPresent()).toBe("2\nactive\nactive\n");
    await project.expectSettled();
  });

  test("a handler does not start a held service that was stopped, and runs when the hold ends", async () => {
    const [host] = lab.hosts;
    const directory = mkdtempSync(join(tmpdir(), "conn3x-hold-"));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    const project = createLabProject(directory, lab.lab);
    const apply = (mode: string, content: string, ...options: string[]) => {
      project.write(
        "main.circuit.hcl",
        `circuit "web" {
          hosts = { web1 = "${host.address}" }
          ssh {
            user   = "deploy"
            become = true
          }
          step "config" {
            file {
              path    = "/etc/lab-web/config"
              content = "${content}"
            }
            notify = [handler.restart]
          }
          step "service" {
            service {
              name    = "lab-web"
              running = true
            }
            drift { mode = "${mode}" }
          }
          handler "restart" {
            service {
              name   = "lab-web"
              action = "restart"
            }
          }
        }`,
      );
      return project.apply(...options);
    };
    const readState = () => host.must("systemctl is-active lab-web || true");
    await apply("warn", "1");
    await apply("warn", "2");
    expect(await host.must("cat /run/lab-web/served")).toBe("2");
    await host.must("systemctl stop lab-web; echo drift >/etc/lab-web/config");
    expect(await apply("warn", "2", "-drift-only")).toContain("Skipped because of a hold");
    expect(await readState()).toBe("inactive\n");
    await apply("warn", "2", "-drift-only");
    await apply("warn", "3");
    expect(await readState()).toBe("inactive\n");
    await host.must("systemctl start lab-web; : >/run/lab-web/served");
    await apply("enabled", "3");
    expect(await host.must("cat /run/lab-web/served")).toBe("3");
  });
});
