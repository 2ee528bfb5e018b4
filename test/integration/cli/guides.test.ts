/**
 * Checks the how-to guides. Guides with named files are executed against an in-process host, and standalone HCL
 * examples are validated.
 */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { type DemoHost, startDemoHost } from "../../../src/host/demo/demo-host.ts";
import { formatText } from "../../../src/lang/hcl/format/format.ts";
import { bundleProgram, type Program } from "../../support/program.ts";
import { followPage } from "./follow-page.ts";

vi.setConfig({ testTimeout: 180_000 });

const root = join(import.meta.dirname, "../../..");
const sopsFixture = join(root, "test/fixtures/sops");
const secrets = {
  TF_VAR_api_key: "example-api-key",
  TF_VAR_db_password: "example-db-password",
  TF_VAR_vault_password: "fixture",
  SOPS_AGE_KEY_FILE: join(sopsFixture, "test-key.txt"),
};

let program: Program;
let host: DemoHost;
let workspace: string;

beforeAll(async () => {
  program = await bundleProgram();
  host = await startDemoHost({ units: ["nginx.service", "shop.service"] });
  workspace = mkdtempSync(join(tmpdir(), "conn3x-guides-"));
}, 180_000);

afterAll(async () => {
  await host?.close();
  if (workspace !== undefined) rmSync(workspace, { recursive: true, force: true });
});

function write(path: string, content: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content, { mode: 0o644 });
}

/** Returns the code blocks of a guide that have exactly the given info string. */
function readBlocks(guide: string, info: string): readonly string[] {
  const text = readFileSync(join(root, "docs/guides", `${guide}.md`), "utf8");
  const blocks = [...text.matchAll(/^```(.+)\n([\s\S]*?)^```$/gm)];
  return blocks.filter((block) => block[1] === info).map((block) => block[2]!);
}

interface Guide {
  readonly name: string;
  /** The page and the heading, if the guide is only one section of a page. */
  readonly part?: { readonly page: string; readonly section: string };
  /** The heading of the first section that needs a lab host, and that another test follows. */
  readonly until?: string;
  readonly except?: string;
  /** The expected exit status of each command. */
  readonly statuses: readonly number[];
  /** Creates the files that the guide assumes, in the configuration directory and under the host's root. */
  readonly prepare?: (directory: string, hostRoot: string) => void;
}

const guides: readonly Guide[] = [
  {
    name: "inventory",
    statuses: [0],
    prepare(directory) {
      const [inventory] = readBlocks("inventory", "ini inventory/hosts.ini");
      write(join(directory, "inventory/hosts.ini"), inventory!.replace("192.0.2.5", host.address));
    },
  },
  { name: "secret-file", part: { page: "secrets", section: "Write a secret to a file" }, statuses: [0] },
  {
    name: "secret-edit",
    part: { page: "secrets", section: "Put a secret into part of a file" },
    statuses: [0],
    prepare: (_, hostRoot) => write(join(hostRoot, "etc/grafana/grafana.ini"), "[database]\n"),
  },
  {
    name: "sops",
    part: { page: "secrets", section: "Read secrets from a sops file" },
    statuses: [0, 0],
    prepare: (directory) => cpSync(join(sopsFixture, "secrets.yaml"), join(directory, "secrets.yaml")),
  },
  {
    name: "ansible-vault",
    part: { page: "secrets", section: "Read secrets from Ansible Vault" },
    statuses: [0],
    prepare(directory) {
      const variables = join(root, "test/fixtures/inventories/vault/group_vars");
      cpSync(variables, join(directory, "inventory/group_vars"), { recursive: true });
      write(join(directory, "inventory/hosts"), `web1 ansible_host=${host.address}\n`);
    },
  },
  {
    name: "existing-hosts",
    until: "Move from a scan to modules",
    // test/engines/cli/copies.test.ts runs this section, whose commands need the ID of the copy.
    except: "Get back a file that an apply replaced",
    statuses: [0, 0, 0, 0],
    prepare(_, hostRoot) {
      write(join(hostRoot, "etc/shop/app.conf"), "workers = 2\n");
      write(join(hostRoot, "etc/shop/shop.conf"), "port = 8080\n");
    },
  },
  {
    name: "lost-state",
    part: { page: "state", section: "Back up and recover the state" },
    statuses: [0, 0, 0, 0, 0, 0, 0],
    prepare: (_, hostRoot) => mkdirSync(join(hostRoot, "etc/shop"), { recursive: true }),
  },
  { name: "rollout", part: { page: "deploy", section: "Roll out in batches" }, statuses: [0, 1, 0] },
  {
    name: "commands",
    statuses: [1, 0, 0],
    prepare(_, hostRoot) {
      write(join(hostRoot, "srv/shop/log/error.log"), "out of memory\n");
      write(join(hostRoot, "srv/shop/log/access.log"), "GET /index\n");
    },
  },
  {
    name: "jinja-templates",
    part: { page: "files", section: "Render a Jinja template" },
    statuses: [0, 0],
    prepare(directory, hostRoot) {
      mkdirSync(join(hostRoot, "etc"), { recursive: true });
      for (const name of ["templates/shop.conf.j2", "templates/backends.j2"])
        write(join(directory, name), readBlocks("files", `jinja ${name}`)[0]!);
    },
  },
  { name: "workspaces", part: { page: "state", section: "Use workspaces" }, statuses: [0, 0, 0, 0, 0, 0] },
  { name: "modules", part: { page: "modules", section: "Write and call a module" }, statuses: [0] },
  { name: "ready-made", part: { page: "modules", section: "Use a ready-made circuit" }, statuses: [0, 0, 0] },
];

test.each(guides)("the commands in the guide $name print the documented output", async (guide) => {
  const directory = join(workspace, guide.name);
  const hostRoot = join(host.root, guide.name);
  write(
    join(directory, "login.tf"),
    `provider "conn3x" {
      ssh {
        port        = ${host.port}
        user        = "${host.user}"
        host_key    = "${host.hostKey}"
        private_key = ${JSON.stringify(host.privateKey)}
        agent       = false
      }
    }\n`,
  );
  guide.prepare?.(directory, hostRoot);
  const statuses: number[] = [];
  await followPage(`guides/${guide.part?.page ?? guide.name}.md`, {
    section: guide.part?.section,
    until: guide.until,
    except: guide.except,
    directory,
    ours: (text) =>
      text
        .replace(/192\.0\.2\.\d/g, host.address)
        // All hosts of the rollout share one file system, and only release 1.4 is healthy.
        .replace("/opt/shop/healthcheck", "grep -q 1.4 /srv/shop/release")
        .replaceAll("/srv/shop/release", `/srv/shop/\${host.name}`)
        .replace(/\/(etc|srv)\//g, `${hostRoot}/$1/`),
    programs: {
      // The guide for a lost state deletes the state, and assumes a manual edit after the restore.
      async rm([name]) {
        rmSync(join(directory, name!));
        if (statuses.length > 2) write(join(hostRoot, "etc/shop/banner"), "Closed\n");
        return "";
      },
    },
    async run(args) {
      const { status, stdout, stderr } = await program.run(args, { cwd: directory, env: secrets });
      expect(status, stdout + stderr).toBe(guide.statuses[statuses.push(status!) - 1]);
      return stdout;
    },
  });
  expect(statuses).toEqual(guide.statuses);
});

const examples = [
  "commands",
  "connections",
  "inventory",
  "files",
  "modules",
  "network-changes",
  "offboarding",
  "patching",
  "secrets",
].flatMap((name) => readBlocks(name, "hcl").map((example, index) => ({ name, index, example })));
// The first example of this guide needs another provider.
examples.push({ name: "replace-hosts", index: 1, example: readBlocks("replace-hosts", "hcl")[1]! });
// The later examples of this guide are excerpts of the output of `conn3x migrate`.
examples.push({
  name: "migrate-from-ansible",
  index: 0,
  example: readBlocks("migrate-from-ansible", "hcl")[0]!,
});

test.each(examples)(
  "example $index of the page $name is valid and formatted",
  async ({ name, index, example }) => {
    const directory = join(workspace, `${basename(name)}-${index}`);
    const configuration = /^(step|handler|module "firewall")/.test(example)
      ? `circuit "web" {\nhosts = { web1 = "192.0.2.5" }\n${example}}\n`
      : example.replace("~/.ssh/config", "ssh_config");
    write(join(directory, "main.circuit.hcl"), configuration);
    write(join(directory, "inventory"), "web1\n");
    cpSync(join(sopsFixture, "secrets.yaml"), join(directory, "secrets.yaml"));
    write(join(directory, "templates/haproxy.cfg.j2"), "{{ groups.all }}\n");
    write(join(directory, "ssh_config"), "Host web1\n");
    write(join(directory, "keys/backup.pub"), `${host.hostKey}\n`);
    const { status, stdout, stderr } = await program.run(["validate"], { cwd: directory });
    expect(status, stdout + stderr).toBe(0);
    expect(formatText(example)).toBe(example);
  },
);
