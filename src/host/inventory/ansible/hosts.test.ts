import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { type PlainObject, toPlain } from "../../../values/plain-data.ts";
import {
  capturedInventories,
  inventoriesFolder,
  withoutReservedVariables,
} from "../testing/captured-inventories.ts";
import { type InventoryConversionOptions, readAnsibleHosts } from "./hosts.ts";

const root = mkdtempSync(join(tmpdir(), "conn3x-inventory-"));
afterAll(() => rmSync(root, { recursive: true }));

/** Writes the files to a new directory and reads the first one as the inventory. */
function read(files: Readonly<Record<string, string>>, options?: InventoryConversionOptions) {
  const directory = join(root, String(readdirSync(root).length));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  return toPlain(readAnsibleHosts(Object.keys(files)[0]!, directory, options)) as PlainObject;
}

test.each(capturedInventories())(
  "reads $name in the same way as ansible-inventory",
  ({ path, playbookDirectory, hosts }) => {
    const found = readAnsibleHosts(path, root, { playbookDirectory, vaultPassword: "fixture\n" });
    expect(withoutReservedVariables(toPlain(found))).toEqual(hosts);
  },
);

// The expected values are those of PyYAML. Without its patch, the `yaml` library rejects all of these files.
test.each([
  ['x: "one\ntwo"\nz: 1', { x: "one two", z: 1 }],
  ["x:\n  a: 'one\n\n'\n  b: [\"c\nd\", e]\n", { x: { a: "one\n", b: ["c d", "e"] } }],
  [`x:\n${'- "a\nb"\n'.repeat(150)}`, { x: Array(150).fill("a b") }],
])("accepts any indentation inside a quoted string (%#)", (text, variables) => {
  expect(read({ hosts: "a", "host_vars/a": text }).a).toHaveProperty("vars", variables);
});

test("uses the configuration directory as the default playbook directory", () => {
  const files = { "production/hosts": "a", "group_vars/all": "x: 1", "plays/group_vars/all": "x: 2" };
  expect(read(files).a).toHaveProperty("vars", { x: 1 });
  expect(read(files, { playbookDirectory: "plays" }).a).toHaveProperty("vars", { x: 2 });
  expect(() => read(files, { playbookDirectory: "play" })).toThrow("play: playbook_dir must be a directory");
});

test.each(["0400", "02750", "027", "000", "1.10", "8.0", "22:22"])(
  "keeps %s as a string, because converting it to a number would change its digits",
  (text) => {
    const inventories = [
      { "h.yml": `all:\n  hosts:\n    a:\n      x: ${text}` },
      { hosts: "a", "group_vars/all.yml": `x: ${text}` },
      { hosts: `a x=${text}` },
      { hosts: `a\n[all:vars]\nx=${text}` },
    ];
    for (const files of inventories) expect(read(files).a).toHaveProperty("vars.x", text);
  },
);

test("converts a value with an explicit !!int or !!float tag to a number", () => {
  const files = { hosts: "a", "host_vars/a": "x: [!!int 0400, !!float 1.10, !!int 1:30]" };
  expect(read(files).a).toHaveProperty("vars", { x: [256, 1.1, 90] });
});

test("reads a file with a byte order mark and CRLF line endings", () => {
  expect(read({ hosts: "\uFEFF[web]\r\na x=1\r\n" })).toEqual({
    a: { address: "a", groups: ["web"], vars: { x: 1 } },
  });
});

test.each([
  ["ansible_ssh_host=new ansible_host=old", { address: "new" }],
  [
    "ansible_become=yes ansible_become_user=app ansible_become_method=community.general.doas",
    { become: true, become_user: "app", become_method: "doas" },
  ],
  ["conn3x_zone=dmz", { zone: "dmz" }],
  ["ansible_connection=local", { transport: "local" }],
  [
    "ansible_connection=winrm ansible_host=w ansible_become_method=runas ansible_password=x",
    { address: "w", transport: expect.stringMatching(/^unavailable: .*"winrm"/) },
  ],
  ["ansible_connection=ssh ansible_user=None", {}],
  [
    "ansible_ssh_private_key_file=~/.ssh/k ansible_host_key_checking=False",
    { private_key_file: "~/.ssh/k", host_key_checking: "off" },
  ],
  [
    "ansible_ssh_common_args='-C -J me@gate -oStrictHostKeyChecking=accept-new -o ControlPersist=60s'",
    { proxy_jump: "me@gate", host_key_checking: "accept-new" },
  ],
  [
    `ansible_ssh_common_args='-o ProxyCommand="ssh -W %h:%p -q gate"'`,
    { proxy_command: "ssh -W %h:%p -q gate" },
  ],
])("converts %s to login settings", (variables, login) => {
  expect(read({ hosts: `a ${variables}` }).a).toEqual({
    address: "a",
    groups: ["ungrouped"],
    vars: {},
    ...login,
  });
});

test.each<[Record<string, string>, string]>([
  [{ hosts: "# none" }, "hosts: the inventory has no hosts"],
  [{ hosts: "a\nb hunter2" }, "hosts:2: a variable must be written as NAME=VALUE"],
  [{ hosts: "a x='hunter2" }, "hosts:1: a closing quote is missing"],
  [{ hosts: "a\n[web:var]" }, "hosts:2: a section header must be"],
  [{ hosts: "a\n[wbe:vars]\nx=1" }, 'hosts:2: the group "wbe" is not declared'],
  [{ hosts: "[a:children]\nb\n[b:children]\na" }, 'hosts:4: the group "a" would contain itself'],
  [{ hosts: "a[3:1]" }, "its end is lower than its start"],
  [{ hosts: "a[01:100]" }, "the same number of digits"],
  [{ hosts: "a[1-3]" }, "must have the form [BEGIN:END]"],
  [{ hosts: "a[1:999][1:999]" }, "more than 100000 hosts"],
  [{ hosts: "../../etc/passwd" }, "hosts:1: host and group names"],
  [{ hosts: "a ansible_become_pass=hunter2" }, "hosts:1: ansible_become_pass is a secret"],
  [{ hosts: "a ansible_port=hunter2" }, "ansible_port must be a whole number"],
  [{ hosts: "a ansible_ssh_extra_args='-o SetEnv=hunter2'" }, "contains the unsupported option SetEnv"],
  [{ hosts: "a", "host_vars/a": "x=hunter2" }, "host_vars/a: expected a mapping"],
  [{ hosts: "a", "host_vars/a": "x: 1\ny: hunter2: z" }, "host_vars/a:2: invalid YAML"],
  [{ hosts: "a", "host_vars/a": "x: 1\n---\ny: 2" }, "host_vars/a:2: invalid YAML (multiple docs)"],
  [{ hosts: "a", "host_vars/a": 'x: "hunter2\n---\n"' }, "invalid YAML"],
  [{ hosts: "a", "host_vars/a": "x: &x [*x]" }, "aliases are recursive"],
  [{ hosts: "a", "host_vars/a": "x: *hunter2" }, "refers to an undefined anchor"],
  [
    { "aws.yml": "---\nplugin: amazon.aws.aws_ec2" },
    "aws.yml:2: this function does not run inventory plug-ins",
  ],
  [{ "cloud.py": "#!/usr/bin/python3" }, "cloud.py:1: this function does not run inventory scripts"],
  [{ "h.yml": "web:\n  host:\n    a:" }, 'h.yml:2: unsupported key "host"'],
  [{ "h.yml": "web:\n  hosts: [a]" }, "h.yml:2: expected a mapping"],
])("rejects %j with an error that does not reveal variable values", (files, message) => {
  expect(() => read(files)).toThrow(message);
  expect(() => read(files)).not.toThrow("hunter2");
});

test("skips ignored variables even if they cannot be converted", () => {
  const hosts = read(
    { hosts: "a ansible_password=x url_a={{b}} kept=1" },
    { ignore: ["ansible_password", "url_*"] },
  );
  expect(hosts.a).toEqual({ address: "a", groups: ["ungrouped"], vars: { kept: 1 } });
});

describe.each(["vault/group_vars/all/vault.yml", "vaulted-value.yml"])(
  "%s, encrypted with ansible-vault",
  (name) => {
    const files = { hosts: "a", "host_vars/a": readFileSync(join(inventoriesFolder, name), "utf8") };

    test("is decrypted only with the correct password", () => {
      expect(() => read(files)).toThrow(/host_vars\/a:1: .* is encrypted with Ansible Vault/);
      expect(() => read(files, { vaultPassword: "wrong" })).toThrow("Either vault_password is wrong");
      expect(read(files, { vaultPassword: "fixture" }).a).toHaveProperty(
        "vars.token",
        expect.stringMatching(/^from-a-(file|value)$/),
      );
    });

    test("is skipped if skip_vaulted is set", () =>
      expect(read(files, { skipVaulted: true }).a).toHaveProperty("vars", {}));
  },
);

test("evaluates the Jinja in the JSON of an inventory script only if it is trusted", () => {
  const json = {
    _meta: {
      hostvars: { a: { ansible_host: { __ansible_unsafe: "10.0.0.1" }, tag: "{{ 6 * 7 }}" }, unlisted: {} },
    },
    site: {
      children: ["web"],
      vars: { tag: "overridden", sizes: [1, 1.5, { __ansible_unsafe: "{{ x }}" }] },
    },
    web: ["a"],
  };
  const files = { "hosts.json": JSON.stringify(json), "group_vars/web.yml": 'label: "<{{ tag }}>"' };
  expect(read(files).a).toMatchObject({
    vars: {
      tag: { conn3x_unevaluated: { template: null } },
      label: { conn3x_unevaluated: { error: expect.stringMatching(/^"label" uses "tag" .* not trusted/) } },
    },
  });
  expect(read(files, { isTrusted: true })).toEqual({
    a: {
      address: "10.0.0.1",
      groups: ["site", "web"],
      vars: { tag: 42, sizes: [1, 1.5, "{{ x }}"], label: "<42>" },
    },
  });
});

test.each([
  ["containers.podman.podman ansible_user=app", "podman exec -i --user=app %h"],
  ["docker ansible_docker_extra_args='-H tcp://d' ansible_docker_host=50%", "docker -H tcp://d exec -i 50%%"],
  ["buildah", "buildah run -- %h"],
  ["community.general.incus ansible_incus_project=p", "incus --project=p exec -T local:%h --"],
  ["lxd ansible_lxd_remote=r ansible_ssh_common_args='-J gate'", "lxc exec -T r:%h --"],
  [
    "kubernetes.core.kubectl ansible_kubectl_namespace=n ansible_kubectl_pod=p ansible_kubectl_container=c",
    "kubectl --namespace=n exec -i p --container=c --",
  ],
  ["chroot ansible_host=/srv/root", "chroot %h"],
])("converts ansible_connection=%s to exec_command", (variables, command) => {
  const { a } = read({ hosts: `a ansible_connection=${variables}` });
  expect(a).toHaveProperty("exec_command", command.split(" "));
  expect(a).not.toHaveProperty("proxy_jump");
});

test("does not connect to a container if it cannot convert all variables of the plug-in", () => {
  expect(
    read({ hosts: "a ansible_connection=kubectl ansible_kubectl_server=https://other" }).a,
  ).toHaveProperty("transport", expect.stringMatching(/^unavailable: .*ansible_kubectl_server/));
});
