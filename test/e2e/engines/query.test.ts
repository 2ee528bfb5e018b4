/** Generates configuration for the objects of a real host, from `import` blocks and with `terraform query`. */
import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { providerAddress } from "../../../provider/server/handshake.ts";
import { type Engine, findEngines, withTitles } from "../../engines/engine.ts";
import { openWorkspace, type Workspace } from "../../engines/workspace.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";

const provider = { directory: join(import.meta.dirname, "../../../dist/provider") };
const terraform = findEngines().find(({ name }) => name === "terraform");

const createKey = (fill: number) =>
  `ssh-ed25519 ${Buffer.concat([Buffer.from("\0\0\0\vssh-ed25519\0\0\0 "), Buffer.alloc(32, fill)]).toString("base64")}`;
const passwordHash = "$6$tulip4711$fzMMkV0UuqtUtOpZ0cGAfQ";

const readGenerated = ({ directory }: Workspace) => readFileSync(join(directory, "generated.tf"), "utf8");

describeLab("generated configuration", { timeout: 600_000 }, () => {
  const lab = labHosts(1);

  function open(engine: Engine, files: Record<string, string>) {
    const main = `terraform {
        required_providers {
          conn3x = { source = "${providerAddress}" }
        }
      }
      provider "conn3x" {
        ssh {
          user        = "deploy"
          become      = true
          private_key = file("${lab.lab.keyFile}")
          host_key    = "${lab.hosts[0].hostKey}"
        }
      }`;
    const workspace = openWorkspace({ engine, provider, files: { "main.tf": main, ...files } });
    onTestFinished(workspace.remove);
    return workspace;
  }

  const renderList = (kind: string, settings = "", port = 22) => `list "conn3x_${kind}" "all" {
      provider = conn3x
      ${settings}
      config {
        ssh_address = "${lab.hosts[0].address}"
        ssh_port    = ${port}
      }
    }\n`;

  const renderImport = (kind: string, id: string) => `import {
      to       = conn3x_${kind}.${basename(id)}
      id       = "ssh://${lab.hosts[0].address}/${id}"
      provider = conn3x
    }\n`;

  const prepareHost = () =>
    lab.hosts[0].must(`set -e; ! id alice 2>/dev/null || exit 0
groupadd -g 2100 shop
useradd -m -u 2000 -G shop -s /bin/bash -p '${passwordHash}' alice
install -d -o alice -m 700 ~alice/.ssh
printf '%s\\n' '${createKey(1)} "\${laptop}"' 'no-pty ${createKey(2)}' >~alice/.ssh/authorized_keys
echo '${createKey(3)} old' >~alice/.ssh/authorized_keys2
chown alice ~alice/.ssh/*
echo hello >/etc/greeting
apt-get install -y -qq tree nginx-light >/dev/null
systemctl enable -q --now lab-worker`);

  test.each(withTitles(findEngines()))("plans only the imports (%s)", async (_, engine) => {
    await prepareHost();
    const objects = { file: "etc/greeting", user: "alice", package: "tree", service: "lab-worker" };
    const workspace = open(engine, {
      "imports.tf": Object.entries(objects)
        .map(([kind, id]) => renderImport(kind, id))
        .join(""),
    });
    const { stdout, stderr } = await workspace.run([
      "plan",
      "-no-color",
      "-generate-config-out=generated.tf",
    ]);
    expect(stdout, stderr).toContain("4 to import, 0 to add, 0 to change, 0 to destroy");
    const generated = readGenerated(workspace);
    expect(generated).not.toMatch(/tulip|PRIVATE KEY/);
    // OpenTofu does not ask the provider, and writes every setting.
    if (engine.name === "terraform")
      expect(generated).not.toMatch(/step_address|proxy_jump|validate|version/);
  });

  test.runIf(terraform)("has the content of an empty file, but not of a private one", async () => {
    await lab.hosts[0].must(": >/etc/empty; (umask 077; echo tulip-4711 >/etc/private)");
    const workspace = open(terraform!, {
      "imports.tf": renderImport("file", "etc/empty") + renderImport("file", "etc/private"),
    });
    const { stdout, stderr } = await workspace.run([
      "plan",
      "-no-color",
      "-generate-config-out=generated.tf",
    ]);
    const generated = readGenerated(workspace);
    expect(generated).toMatch(/content += ""\n/);
    expect(generated).toContain('"/etc/private"');
    expect(stderr).toContain("Missing content");
    expect(stdout + stderr + generated).not.toContain("tulip");
  });

  test.runIf(terraform).each([
    [70_000, "ssh_port must be a whole number"],
    [1, "refused"],
  ])("fails a query of port %i", async (port, message) => {
    const workspace = open(terraform!, { "all.tfquery.hcl": renderList("user", "", port) });
    const { status, stderr } = await workspace.run(["query", "-no-color"]);
    expect([status, stderr]).toEqual([1, expect.stringContaining(message)]);
  });

  test.runIf(terraform)("imports the objects that a query finds, and then plans no changes", async () => {
    await prepareHost();
    const kinds = ["user", "group", "authorized_key", "package", "service"];
    const workspace = open(terraform!, { "all.tfquery.hcl": kinds.map((kind) => renderList(kind)).join("") });
    const query = await workspace.run(["query", "-no-color", "-generate-config-out=generated.tf"]);
    expect(query.status, query.stderr).toBe(0);
    expect(query.stdout + readGenerated(workspace)).not.toMatch(/tulip|PRIVATE KEY/);

    const applied = await workspace.apply();
    expect(applied.stdout, applied.stderr).toMatch(/\d+ imported, 0 added, 0 changed, 0 destroyed/);
    const {
      resources,
    }: { resources: { type: string; instances: [{ identity: Record<string, string> }] }[] } = JSON.parse(
      readFileSync(join(workspace.directory, "terraform.tfstate"), "utf8"),
    );
    const imported = resources.map(({ type, instances: [{ identity }] }) =>
      [type, identity.name ?? identity.key, identity.path ?? []].flat().join(" "),
    );
    expect(imported).toEqual(
      expect.arrayContaining([
        "conn3x_user alice",
        "conn3x_group shop",
        `conn3x_authorized_key ${createKey(1)} "\${laptop}"`,
        `conn3x_authorized_key no-pty ${createKey(2)}`,
        `conn3x_authorized_key ${createKey(3)} old /home/alice/.ssh/authorized_keys2`,
        "conn3x_package tree",
        "conn3x_service lab-worker",
        "conn3x_service nginx",
      ]),
    );
    expect(imported).not.toContain("conn3x_user daemon");
    expect(imported).not.toContain("conn3x_package bash");
    const planned = await workspace.run(["plan", "-no-color", "-detailed-exitcode"]);
    expect(planned.status, planned.stdout + planned.stderr).toBe(0);
  });

  test.runIf(terraform)("names the objects that it leaves out, and reports a reached limit", async () => {
    await prepareHost();
    await lab.hosts[0].must(`useradd -m bob; install -d -o bob ~bob/.ssh
printf '%s \\033[2Jhidden\\n%s kept\\n' '${createKey(4)}' '${createKey(5)}' >~bob/.ssh/authorized_keys
echo 'environment="API_TOKEN=tulip-4712" ${createKey(6)} token' >>~bob/.ssh/authorized_keys`);
    const lists = renderList("user") + renderList("authorized_key") + renderList("package", "limit = 1");
    const workspace = open(terraform!, { "all.tfquery.hcl": lists });
    const { status, stdout, stderr } = await workspace.run([
      "query",
      "-no-color",
      "-generate-config-out=generated.tf",
    ]);
    expect(status, stderr).toBe(0);
    const generated = readGenerated(workspace);
    expect(stdout + generated).not.toContain("tulip");
    expect(stdout).not.toContain("\x1b");
    expect(generated).toContain(`${createKey(5)} kept`);
    expect(generated.match(/^resource "conn3x_package"/gm)).toHaveLength(1);
    const text = stdout.replace(/\s+/g, " ");
    expect(text).toContain("bob token: A setting seems to contain a secret.");
    expect(text).toContain("bob ␛[2Jhidden: A setting could control a terminal");
    expect(text).toMatch(/only the first 1 of \d+ objects/);
  });
});
