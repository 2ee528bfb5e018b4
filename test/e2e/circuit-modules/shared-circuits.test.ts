/** Applies a circuit from a Git repository that has no compiled files. A lab host serves the repository over SSH. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { openWorkspace } from "../../engines/workspace.ts";
import { writeFiles } from "../../integration/modules/module-server.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3xWithEnvironment } from "../conn3x.ts";

const site = `variable "role" {
  type = string
}
circuit "site" {
  step "page" {
    file {
      path    = "/srv/page"
      content = var.role
    }
    notify = [handler.reload]
  }
  module "base" {
    source = "../base"
    notify = [handler.reload]
  }
  handler "reload" {
    command {
      run = "echo reload >>/srv/events"
    }
  }
}
`;

const base = `circuit "base" {
  step "version" {
    file {
      path   = "/srv/version"
      source = "\${path.module}/version"
    }
  }
}
`;

describeLab("shared circuits", { timeout: 300_000 }, () => {
  const lab = labHosts(2);

  test("every engine applies the pinned version to the same state", async () => {
    const [server] = lab.hosts;
    const directory = mkdtempSync(join(tmpdir(), "conn3x-shared-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    await server.must("apt-get update -qq && apt-get install -qqy --no-install-recommends git");
    await server.must("mkdir -p /opt/lib/site /opt/lib/base; cat >/opt/lib/site/site.circuit.hcl", site);
    await server.must("cat >/opt/lib/base/base.circuit.hcl", base);
    const release = (version: string) =>
      server.must(`cd /opt/lib; echo ${version} >base/version; git init -q; git add -A
        git -c user.name=test -c user.email=test@example.com commit -qm release; git tag -f stable`);
    const hosts = lab.hosts.map(
      ({ address, hostKey }, index) =>
        `h${index} = { address = "${address}", host_key = "${hostKey}", vars = { role = "r${index}" } }`,
    );
    writeFiles(directory, {
      known_hosts: "",
      "main.circuit.hcl": `circuit "web" {
  hosts = { ${hosts.join(", ")} }
  ssh {
    user             = "root"
    private_key_file = "${lab.lab.keyFile}"
  }
  module "site" {
    source = "git::ssh://root@${server.address}/opt/lib//site?ref=stable"
    role   = host.vars.role
  }
}
`,
    });
    const GitSshCommand = `ssh -F /dev/null -i ${lab.lab.keyFile} -o UserKnownHostsFile=${directory}/known_hosts`;
    const run = async (expected: number, ...args: string[]) => {
      const { status, output } = await conn3xWithEnvironment(directory, args, {
        GIT_SSH_COMMAND: GitSshCommand,
        TF_CLI_CONFIG_FILE: "/dev/null",
      });
      expect(status, output).toBe(expected);
      return output;
    };
    const expectHosts = async (version: string) => {
      const found = await Promise.all(
        lab.hosts.map((host) => host.must("cd /srv; cat page version events; : >events")),
      );
      expect(found).toEqual([`r0${version}\nreload\n`, `r1${version}\nreload\n`]);
    };

    await release("embedded");
    expect(await run(1, "init")).toContain("Host key verification failed");
    writeFiles(directory, { known_hosts: `${server.address} ${server.hostKey}\n` });
    await run(0, "init");
    await run(0, "apply", "-auto-approve");
    await expectHosts("embedded");

    for (const engine of findEngines()) {
      const option = `-engine=${engine.program}`;
      await release(engine.name);
      rmSync(join(directory, ".conn3x/modules"), { recursive: true });
      await run(0, "init", option);
      await run(0, "plan", "-detailed-exitcode", option);
      await run(0, "init", "-upgrade", option);
      await run(0, "apply", "-auto-approve", option);
      await expectHosts(engine.name);
      await run(0, "plan", "-detailed-exitcode");
    }

    // Plain OpenTofu needs only `conn3x init` if the root module's compiled files are up to date.
    const provider = { directory: join(import.meta.dirname, "../../../dist/provider") };
    const plain = openWorkspace({ engine: findEngines()[0]!, directory, files: {}, provider });
    for (const name of [".conn3x/modules", ".terraform"]) rmSync(join(directory, name), { recursive: true });
    await run(0, "init", "-lockfile=readonly");
    await run(0, "compile", "-check");
    expect(await plain.run(["get"])).toMatchObject({ status: 0 });
    expect(await plain.run(["plan", "-detailed-exitcode"])).toMatchObject({ status: 0 });
    const lock = readFileSync(join(directory, "conn3x.lock.json"), "utf8");
    writeFiles(directory, { "conn3x.lock.json": lock.replace(/sha256:\w+/, `sha256:${"0".repeat(64)}`) });
    const stale = await plain.run(["plan", "-no-color"]);
    expect(stale.stderr.replace(/\s+/g, " ")).toContain(
      "in conn3x_circuits/web__site/conn3x_circuits/local/_parent/base does not match conn3x.lock.json",
    );
  });
});
