/**
 * Hands each type of file to the controller in the forms in which editors save it. Every form must give the result of
 * the clean file, or an error that names the file and its encoding.
 */
import { createCipheriv, createHmac, pbkdf2Sync } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { generateIdentity, identityToRecipient } from "age-encryption";
import { afterAll, describe, expect, test, vi } from "vitest";
import { startDemoHost } from "../../../src/host/demo/demo-host.ts";
import { encryptAge } from "../../../src/secrets/age/age-thread.ts";
import { createSopsKey, encryptSops, type SopsKey } from "../../../src/secrets/sops/encrypt-sops.ts";
import { listFilesBelow } from "../../support/list-files.ts";
import { bundleReusedProgram } from "../../support/program.ts";

vi.setConfig({ testTimeout: 60_000 });

const [program, host, ageKey] = await Promise.all([
  bundleReusedProgram(),
  startDemoHost({}),
  generateIdentity(),
]);
const recipient = await identityToRecipient(ageKey);
const folder = mkdtempSync(join(tmpdir(), "conn3x-saved-files-"));
const backend = createServer((_, response) => response.writeHead(404).end()).listen(0, "127.0.0.1");
await once(backend, "listening");
afterAll(async () => {
  backend.close();
  await host.close();
  rmSync(folder, { recursive: true, force: true });
});

const forms: Readonly<Record<string, (text: string) => string | Buffer>> = {
  "a byte order mark": (text) => `\ufeff${text}`,
  CRLF: (text) => text.replaceAll("\n", "\r\n"),
  "no final newline": (text) => text.trimEnd(),
  "UTF-16": (text) => Buffer.from(`\ufeff${text}`, "utf16le"),
  "Latin-1": (text) => Buffer.from(text, "latin1"),
};

/** Encrypts data in Ansible Vault's format 1.1. */
function encryptVault(data: Buffer, password: string): string {
  const salt = Buffer.alloc(32, 1);
  const keys = pbkdf2Sync(password, salt, 10_000, 80, "sha256");
  const padding = 16 - (data.length % 16);
  const cipher = createCipheriv("aes-256-ctr", keys.subarray(0, 32), keys.subarray(64));
  const encrypted = cipher.update(Buffer.concat([data, Buffer.alloc(padding, padding)]));
  const mac = createHmac("sha256", keys.subarray(32, 64)).update(encrypted).digest();
  const body = [salt, mac, encrypted].map((part) => part.toString("hex")).join("\n");
  return `$ANSIBLE_VAULT;1.1;AES256\n${Buffer.from(body).toString("hex")}\n`;
}

interface Sample {
  /** The clean files. The first one is saved in each form. */
  readonly files: Readonly<Record<string, string>>;
  readonly args?: readonly string[];
  /** Text that the command prints or writes if it has read the file correctly. */
  readonly result?: string;
  /** Whether OpenSSH or age reads the file as bytes, so that a Latin-1 comment must work. */
  readonly isBytes?: boolean;
  /** Converts the saved form to the content of the file. */
  readonly wrap?: (saved: Buffer) => string;
}

const apply = ["apply", "-auto-approve"];
const output = (value: string): string =>
  `output "x" {\n  value = nonsensitive(sensitive("<\${${value}}>"))\n}\n`;
const variable = { "main.tf": `variable "x" {}\n${output("var.x")}` };
const inventory = (path = "hosts", options = "{}") => ({
  "main.tf": output(`provider::conn3x::ansible_inventory("${path}", ${options}).a.vars.x`),
});
const vaulted = { hosts: "a\n", ...inventory("hosts", '{ vault_password = file("password") }') };
const jinja = { "main.tf": output('regex("caf.", provider::conn3x::jinja("a.j2", {}))') };
const sshHosts = { "main.tf": output('one(keys(provider::conn3x::ssh_config_hosts("config", "*")))') };
const login = (settings: string) => ({
  "main.circuit.hcl": `circuit "a" {
  hosts = { a = { address = "${host.address}", port = ${host.port} } }
  ssh {
    user             = "${host.user}"
    private_key_file = "key"
    agent            = false
    retries          = 0
    ${settings}
  }
  step "a" {
    directory { path = "${host.root}/a" }
  }
}
`,
});
const knownHosts = `[${host.address}]:${host.port} ${host.hostKey} café\n`;
const connects = { result: "Apply complete", isBytes: true };
const sops = encryptSops(new Map([["x", "café"]]), createSopsKey([recipient]) as SopsKey);
const sopsOutput = { "main.tf": output('provider::conn3x::sops("secrets.json").x == "café"') };
const playbook = "- hosts: all\n  tasks:\n    - copy:\n        dest: /etc/a\n        content: <café>\n";
const migrate = ["migrate", "ansible", "site.yml"];

const samples: Readonly<Record<string, Sample>> = {
  "a circuit": { files: { "main.circuit.hcl": output('"café"') } },
  "a .tf file": { files: { "main.tf": output('"café"') } },
  "a .tf.json file": { files: { "main.tf.json": '{\n"output": {"x": {"value": "<café>"}}}\n' } },
  "a .tfvars file": { files: { "terraform.tfvars": 'x = "café"\n', ...variable } },
  "a .tfvars.json file": { files: { "terraform.tfvars.json": '{\n"x": "café"}\n', ...variable } },
  "a template": {
    files: { "a.tftpl": "café\n", "main.tf": output('trimspace(templatefile("a.tftpl", {}))') },
  },
  "a Jinja template": { files: { "a.j2": "{% if true %}\ncafé\n{% endif %}\n", ...jinja } },
  "a Jinja include": { files: { "part.j2": "café\n", "a.j2": '{% include "part.j2" %}', ...jinja } },
  "an INI inventory": { files: { hosts: "[web]\na x=café\n", ...inventory() } },
  "a YAML inventory": {
    files: { "a.yml": "all:\n  hosts:\n    a:\n      x: café\n", ...inventory("a.yml") },
  },
  group_vars: { files: { "group_vars/all.yml": "x: café\n", hosts: "a\n", ...inventory() } },
  host_vars: { files: { "host_vars/a": "x: café\n", hosts: "a\n", ...inventory() } },
  "the plaintext of a vault": {
    files: { "host_vars/a": 'x: "café"\ny: 1\n', password: "pw", ...vaulted },
    wrap: (saved) => encryptVault(saved, "pw"),
  },
  "a vault": {
    files: {
      "a.vault": encryptVault(Buffer.from("café"), "pw"),
      "main.tf": output('provider::conn3x::ansible_vault("a.vault", "pw") == "café"'),
    },
    result: "<true>",
  },
  "a vault password file": {
    files: {
      password: "sésame\n",
      "host_vars/a": encryptVault(Buffer.from("x: café"), "sésame"),
      ...vaulted,
    },
  },
  "a sops file": { files: { "secrets.json": sops, ...sopsOutput }, result: "<true>" },
  "an armored age file": {
    files: {
      "a.age": encryptAge(Buffer.from("café"), recipient)!,
      "main.tf": output('provider::conn3x::age("a.age") == "café"'),
    },
    result: "<true>",
  },
  "an age key file": {
    files: { "keys.txt": `# café\n${ageKey}\n`, "secrets.json": sops, ...sopsOutput },
    result: "<true>",
    isBytes: true,
  },
  "an SSH configuration": {
    files: { config: "Host a\n# café\n", ...sshHosts },
    result: "<a>",
    isBytes: true,
  },
  "an included SSH configuration": {
    files: {
      included: "UserKnownHostsFile DIRECTORY/known_hosts\n# café\n",
      config: "Include DIRECTORY/included\n",
      known_hosts: knownHosts,
      key: host.privateKey,
      ...login('ssh_config_file = "config"'),
    },
    ...connects,
  },
  known_hosts: {
    files: { known_hosts: knownHosts, key: host.privateKey, ...login('known_hosts_file = "known_hosts"') },
    ...connects,
  },
  "a private key": {
    files: { key: host.privateKey, known_hosts: knownHosts, ...login('known_hosts_file = "known_hosts"') },
    ...connects,
  },
  "a public key": {
    files: {
      "host.pub": `${host.hostKey} café\n`,
      key: host.privateKey,
      ...login('host_key = file("host.pub")'),
    },
    ...connects,
    isBytes: false,
  },
  "a backend configuration": {
    files: {
      "a.tfbackend": `address = "http://127.0.0.1:${(backend.address() as AddressInfo).port}/"\nusername = "<café>"\n`,
      "main.tf": 'terraform {\n  backend "http" {}\n}\n',
    },
    args: ["init", "-backend-config=a.tfbackend"],
  },
  "a test file": {
    files: {
      "a.circuittest.hcl":
        'run "a" {\n  assert {\n    condition = length("café") == 4\n    error_message = "a"\n  }\n}\n',
      "main.circuit.hcl": 'circuit "a" {\n  step "a" {\n    directory { path = "/srv/a" }\n  }\n}\n',
    },
    args: ["test"],
    result: "1 passed",
  },
  "conn3x.json": { files: { "conn3x.json": "{\n}\n", "main.tf": output('"café"') } },
  "a playbook": { files: { "site.yml": playbook }, args: migrate },
  "ansible.cfg": {
    files: {
      "ansible.cfg": "[defaults]\nroles_path = café\n",
      "café/a/tasks/main.yml": "- copy: dest=/etc/a content=<café>\n",
      "site.yml": "- hosts: all\n  roles: [a]\n",
    },
    args: migrate,
  },
  "the vault password file of a migration": {
    files: {
      password: "sésame\n",
      "vault.yml": encryptVault(Buffer.from("x: 1"), "sésame"),
      "site.yml": `${playbook}  vars_files: [vault.yml]\n`,
    },
    args: [...migrate, "-vault-password-file=password"],
  },
};

describe.each(Object.entries(samples))("%s", (_, sample) => {
  const { files, args = apply, result = "<café>", isBytes = false, wrap = (saved) => saved } = sample;
  const [name, clean] = Object.entries(files)[0]!;
  const applicable = Object.entries(forms).filter(([form]) => form !== "Latin-1" || clean.includes("é"));

  test.each(applicable)(
    "with %s is read like the clean file, or refused for its encoding",
    async (form, save) => {
      const cwd = mkdtempSync(join(folder, "c-"));
      for (const [path, template] of Object.entries(files)) {
        const text = template.replaceAll("DIRECTORY", cwd);
        mkdirSync(dirname(join(cwd, path)), { recursive: true });
        writeFileSync(join(cwd, path), path === name ? wrap(Buffer.from(save(text))) : text, { mode: 0o600 });
      }
      const inputs = new Set(listFilesBelow(cwd));
      const keys =
        "keys.txt" in files ? { SOPS_AGE_KEY_FILE: join(cwd, "keys.txt") } : { SOPS_AGE_KEY: ageKey };
      const { status, stdout, stderr } = await program.run(args, { cwd, env: { HOME: folder, ...keys } });
      const printed = (stdout + stderr).replace(/[\s│]+/g, " ");
      if (form === "UTF-16" || (form === "Latin-1" && !isBytes)) {
        // The diagnostic may also quote the configuration, so the name must be close to the cause.
        const shown = name === "keys.txt" ? "SOPS_AGE_KEY_FILE" : basename(name);
        expect(printed).toMatch(new RegExp(`${shown}.{0,120}not valid UTF-8`));
        expect(status).toBe(1);
      } else {
        const written = listFilesBelow(cwd).filter((path) => !inputs.has(path));
        expect(status, printed).toBe(0);
        expect(printed + written.map((path) => readFileSync(join(cwd, path), "utf8"))).toContain(result);
      }
    },
  );
});
