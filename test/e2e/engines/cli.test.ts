/** Tests features that require an external engine, and how `conn3x -engine` handles an interrupt. */
import { spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { findEngines, withTitles } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import { until } from "../../support/lab/run.ts";
import { cliFile, conn3x } from "../conn3x.ts";

/** A configuration without circuits must declare the provider explicitly. */
const required = `
terraform {
  required_providers {
    conn3x = { source = "registry.opentofu.org/conn3x/conn3x" }
  }
}
`;
let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "conn3x-engines-"));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));
const write = (name: string, text: string): void => writeFileSync(join(directory, name), text);

describeLab("conn3x -engine", () => {
  const lab = labHosts(2);
  const login = (user = "deploy") => `
    user             = "${user}"
    private_key_file = "${lab.lab.keyFile}"
    known_hosts_file = "${lab.lab.knownHostsFile}"
    agent            = false
`;

  describe.each(withTitles(findEngines()))("%s", (_, { program: engine }) => {
    test("uses a host address from another resource in the same plan, and handles replacement of the machine", async () => {
      const [one, two] = lab.hosts;
      const text = (machine: LabHost) =>
        `
resource "terraform_data" "machine" {
  input            = "${machine.address}"
  triggers_replace = "${machine.address}"
}

circuit "web" {
  hosts = { one = terraform_data.machine.output }
  ssh {${login()}    become = true
  }
  step "note" {
    file {
      path    = "/srv/note"
      content = "hello"
    }
    notify = [handler.reload]
  }
  step "name" {
    command {
      run = "echo ran >>/srv/ran; hostname"
    }
  }
  handler "reload" {
    service {
      name   = "lab-web"
      action = "restart"
    }
  }
}

output "address" {
  value = terraform_data.machine.output
}
output "name" {
  value = trimspace(conn3x_command.web__name["one"].stdout)
}
`;
      write("main.circuit.hcl", text(one!));
      const refused = await conn3x(directory, "plan");
      expect(refused.status).toBe(1);
      expect(refused.output).toContain("-engine=tofu");

      const planned = await conn3x(directory, "plan", "-detailed-exitcode", `-engine=${engine}`);
      expect(planned.status, planned.output).toBe(2);
      expect(planned.output).toContain("# terraform_data.machine will be created");
      expect(planned.output).toMatch(/^ {2}\+ note +file \S+ +one +will be created$/m);
      const applied = await conn3x(directory, "apply", "-auto-approve", `-engine=${engine}`);
      expect(applied.status, applied.output).toBe(0);
      expect(applied.output).toContain(
        "Apply complete! 1 of 1 host changed. 2 created; 1 command and 1 handler ran.",
      );
      expect(applied.output).toContain(`address = "${one!.address}"`);
      expect(await one!.must("cat /srv/note")).toBe("hello");
      const again = await conn3x(directory, "plan", "-detailed-exitcode", `-engine=${engine}`);
      expect(again.status, again.output).toBe(0);

      // The new address belongs to a different machine, which the plan could not read.
      write("main.circuit.hcl", text(two!));
      const replaced = await conn3x(directory, "apply", "-auto-approve", `-engine=${engine}`);
      expect(replaced.status, replaced.output).toBe(0);
      expect(replaced.output).toContain(`name = "${two!.name}"`);
      expect(await two!.must("cat /srv/note /srv/ran; grep -c started /run/lab-web/log")).toBe(
        "helloran\n1\n",
      );
      expect(await one!.must("cat /srv/note /srv/ran")).toBe("helloran\n");
      const settled = await conn3x(directory, "plan", "-detailed-exitcode", `-engine=${engine}`);
      expect(settled.status, settled.output).toBe(0);
      await one!.must("rm -r /srv/note /srv/ran");
      expect((await conn3x(directory, "destroy", "-auto-approve", `-engine=${engine}`)).status).toBe(0);
      expect((await two!.exec("test -e /srv/note")).status).toBe(1);
      await two!.must("rm -rf /srv/ran /run/lab-web/log; systemctl stop lab-web");
    });

    test("finishes the other hosts when one fails", async () => {
      const [one, two] = lab.hosts;
      write(
        "main.circuit.hcl",
        `
circuit "web" {
  hosts = { one = "${one!.address}", two = "${two!.address}" }
  ssh {${login()}    become = true
  }
  step "check" {
    command {
      run = "test ! -e /srv/refuse"
    }
  }
  step "note" {
    file {
      path    = "/srv/note"
      content = "hello"
    }
  }
}
`,
      );
      await one!.must("touch /srv/refuse");
      const stopped = await conn3x(directory, "apply", "-auto-approve", `-engine=${engine}`);
      expect(stopped.status, stopped.output).toBe(1);
      expect(stopped.output).toContain(
        "Apply incomplete: 1 failed, 1 not applied. 1 of 2 hosts changed. 1 created; 1 command ran.",
      );
      expect(await two!.must("cat /srv/note")).toBe("hello");
      expect((await one!.exec("test -e /srv/note")).status).toBe(1);
      await one!.must("rm /srv/refuse");
      expect((await conn3x(directory, "destroy", "-auto-approve", `-engine=${engine}`)).status).toBe(0);
    });

    test("read-only commands find a state at a custom backend path", async () => {
      const [one] = lab.hosts;
      write(
        "main.circuit.hcl",
        `
terraform {
  backend "local" {
    path = "elsewhere/state"
  }
}

circuit "web" {
  hosts = { one = "${one!.address}" }
  ssh {${login()}    become = true
  }
  step "note" {
    file {
      path    = "/srv/note"
      content = "hello"
    }
  }
}

output "greeting" {
  value = "hello"
}
`,
      );
      const applied = await conn3x(directory, "apply", "-auto-approve", `-engine=${engine}`);
      expect(applied.status, applied.output).toBe(0);
      expect(readdirSync(join(directory, "elsewhere"))).toContain("state");
      const address = 'conn3x_file.web__note["one"]';
      const listed = await conn3x(directory, "state", "list", `-engine=${engine}`);
      expect(listed).toEqual({ status: 0, output: `${address}\n` });
      expect((await conn3x(directory, "show", `-engine=${engine}`)).output).toContain(`# ${address}:`);
      expect(await conn3x(directory, "output", "-raw", `-engine=${engine}`, "greeting")).toEqual({
        status: 0,
        output: "hello",
      });
      const again = await conn3x(directory, "plan", "-detailed-exitcode", `-engine=${engine}`);
      expect(again.status, again.output).toBe(0);
      expect((await conn3x(directory, "destroy", "-auto-approve", `-engine=${engine}`)).status).toBe(0);
    });

    test("uses a separate login for each provider alias", async () => {
      const [one] = lab.hosts;
      const file = (name: string) => `
resource "conn3x_file" "${name}" {
  provider = conn3x.${name}
  path     = "/tmp/of-${name}"
  content  = "${name}"
  ssh = {
    address = "${one!.address}"
  }
}
provider "conn3x" {
  alias = "${name}"
  ssh {${login(name)}  }
}
`;
      write("main.tf", required + file("deploy") + file("plain"));
      const applied = await conn3x(directory, "apply", "-auto-approve", `-engine=${engine}`);
      expect(applied.status, applied.output).toBe(0);
      expect(await one!.must("stat -c '%n %U' /tmp/of-deploy /tmp/of-plain")).toBe(
        "/tmp/of-deploy deploy\n/tmp/of-plain plain\n",
      );
      const again = await conn3x(directory, "plan", "-detailed-exitcode", `-engine=${engine}`);
      expect(again.status, again.output).toBe(0);
      expect((await conn3x(directory, "destroy", "-auto-approve", `-engine=${engine}`)).status).toBe(0);
    });

    test("on Ctrl-C, finishes the running operation, saves the state and removes temporary files", async () => {
      const [one] = lab.hosts;
      write(
        "main.circuit.hcl",
        `
circuit "web" {
  hosts = { one = "${one!.address}" }
  ssh {${login()}    become = true
  }
  step "slow" {
    command {
      run = "touch /run/began; sleep 3; touch /run/ended"
    }
  }
  step "next" {
    file {
      path    = "/srv/next"
      content = "not reached"
    }
  }
}
`,
      );
      await one!.must("rm -f /run/began /run/ended");
      const temporary = join(directory, "tmp");
      const { output, status } = await runInterruptedApply(engine, temporary, async () =>
        until("the command runs", 30, async () => (await one!.exec("test -e /run/began")).status === 0),
      );
      expect(status, output).toBe(1);
      expect(output).toContain("Stopping after the running operations finish");
      expect(output).toContain("Apply stopped: 1 not applied. 1 of 1 host changed. 1 command ran.");
      expect((await one!.exec("test -e /run/ended")).status).toBe(0);
      expect((await one!.exec("test -e /srv/next")).status).toBe(1);
      const state = JSON.parse(readFileSync(join(directory, "terraform.tfstate"), "utf8"));
      expect(state.resources.map(({ name }: { name: string }) => name)).toEqual(["web__slow"]);
      expect(readdirSync(temporary)).toEqual([]);
      const rest = await conn3x(directory, "apply", "-auto-approve", `-engine=${engine}`);
      expect(rest.status, rest.output).toBe(0);
    });
  });
});

/** Starts an apply and sends it SIGINT once `ready` resolves. */
async function runInterruptedApply(engine: string, temporary: string, ready: () => Promise<unknown>) {
  mkdirSync(temporary);
  const child = spawn(process.execPath, [cliFile, "apply", "-auto-approve", `-engine=${engine}`], {
    cwd: directory,
    env: { ...process.env, TMPDIR: temporary },
    stdio: ["ignore", "pipe", "pipe"],
  });
  let output = "";
  for (const stream of [child.stdout, child.stderr])
    stream.on("data", (chunk) => {
      output += chunk;
    });
  const ended = new Promise<number>((resolve) => child.on("close", (status) => resolve(status ?? 128)));
  await Promise.race([ready(), ended]);
  child.kill("SIGINT");
  return { status: await ended, output };
}
