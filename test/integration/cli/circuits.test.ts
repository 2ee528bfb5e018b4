/**
 * Tests `conn3x circuits` and `source = "conn3x//NAME"`. The tests in test/e2e/circuits apply these circuits to real
 * hosts.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { bundleProgram, type Program } from "../../support/program.ts";

const circuits = join(import.meta.dirname, "../../../circuits");
const names = readdirSync(circuits).filter((name) => name !== "README.md");
let program: Program;
let cwd: string;

beforeAll(async () => {
  program = await bundleProgram();
});
beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), "conn3x-ready-made-"));
});
afterEach(() => rmSync(cwd, { recursive: true }));

const conn3x = (...args: string[]) => program.run(args, { cwd });

/** Writes a configuration that calls ready-made circuits. `calls` maps each circuit name to its arguments in HCL. */
const configure = (calls: Readonly<Record<string, string>>) => configureAll(Object.entries(calls));

function configureAll(calls: readonly (readonly [name: string, given: string])[]): void {
  const blocks = calls.map(
    ([name, given], i) => `module "m${i}" {\nsource = "conn3x//${name}"\n${given}\n}\n`,
  );
  writeFileSync(
    join(cwd, "main.circuit.hcl"),
    `circuit "web" {\nhosts = { web1 = "127.0.0.1" }\n${blocks.join("")}}\n`,
  );
}

test("circuits list and the index page include every ready-made circuit", async () => {
  expect((await conn3x("circuits", "list")).stdout.match(/^\w+(?= {2,}[A-Z])/gm)).toEqual(names);
  expect(readFileSync(join(circuits, "README.md"), "utf8").match(/\w+(?=\/README)/g)).toEqual(names);
});

test("ready-made circuits are formatted and contain only circuit files, tests and a README", async () => {
  expect(await conn3x("fmt", "-check", "-recursive", circuits)).toMatchObject({ status: 0, stdout: "" });
  const files = names.flatMap((name) => readdirSync(join(circuits, name)));
  expect(files.filter((file) => !/^(README\.md|tests|.*\.circuit\.hcl)$/.test(file))).toEqual([]);
});

test.each(names)("a copy of %s passes its tests on mock hosts", async (name) => {
  await conn3x("circuits", "copy", name, "copy");
  const { status, stdout, stderr } = await program.run(["test", "-filter", "tests/plan.circuittest.hcl"], {
    cwd: join(cwd, "copy"),
  });
  expect(status, stdout + stderr).toBe(0);
  expect(stdout).toMatch(/Success! [1-9]\d* passed/);
});

test.each(names)("%s has a transcript, an output, and variables with types and descriptions", (name) => {
  const read = (file: string) => readFileSync(join(circuits, name, file), "utf8");
  expect(read("README.md")).toMatch(/^```console\n.*^\$ conn3x (apply|procedure) .*\*\*Removing\*\*/ms);
  expect(read("main.circuit.hcl")).toMatch(/^output "/m);
  const variables = read("variables.circuit.hcl").split(/^(?=variable )/m);
  expect(variables.filter((text) => !/^ {2}description +=.*^ {2}type +=/ms.test(text))).toEqual([]);
});

test("circuits show prints the README, variables and outputs, and omits generated names", async () => {
  const { stdout } = await conn3x("circuits", "show", "nginx");
  expect(stdout).toMatch(
    /"conn3x\/\/nginx".*sites \(required\).*ipv6 \(bool, default true\).*ports \(output\)/s,
  );
  expect(stdout).not.toContain("conn3x_");
});

test("circuits copy does not overwrite an existing directory", async () => {
  expect((await conn3x("circuits", "copy", "redis", "a/b")).stdout).toContain('source = "./a/b"');
  writeFileSync(join(cwd, "a/b/main.circuit.hcl"), "mine");
  expect(await conn3x("circuits", "copy", "redis", "a/b")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("a/b already exists"),
  });
  expect(readFileSync(join(cwd, "a/b/main.circuit.hcl"), "utf8")).toBe("mine");
});

test("rejects unknown circuit names and paths", async () => {
  configure({ ngnix: "", "../examples/fleet/modules/base": "" });
  const { stderr } = await conn3x("validate");
  expect(stderr.match(/Unknown ready-made circuit/g)).toHaveLength(2);
  expect(stderr).toContain('"nginx"?');
  expect((await conn3x("circuits", "copy", "../docs", "x")).stderr).toContain("Unknown ready-made circuit");
});

test("only compile writes the circuits next to the caller, and it removes unused ones", async () => {
  configure({
    sshd: "",
    chrony: "",
    firewall: "",
    kernel: "",
    redis: "",
    container_host: "",
    unattended_upgrades: "",
  });
  expect(await conn3x("validate")).toMatchObject({ status: 0, stderr: "" });
  expect(readdirSync(cwd)).toEqual(["main.circuit.hcl"]);
  expect((await conn3x("compile")).stdout).toContain("Wrote conn3x_circuits/sshd/main.circuit.tf");
  expect(readFileSync(join(cwd, "main.circuit.tf"), "utf8")).toContain('"./conn3x_circuits/sshd"');
  configure({ chrony: "" });
  expect((await conn3x("compile")).stdout).toContain("Removed conn3x_circuits/sshd/main.circuit.tf");
});

test("rejects a misspelt optional attribute instead of using the default", async () => {
  configure({
    firewall: 'allow = { db = { ports = [5432], form = ["10.0.0.0/8"] } }',
    nginx:
      'sites = { for name in ["a"] : name => { root = "/a", tls = { certificate = "c", key = "k", prot = 1 } } }',
    unattended_upgrades: 'reboot_windows = [{ start = "04:00", hosts = ["canary"] }]',
  });
  const { status, stderr } = await conn3x("validate");
  expect(status).toBe(1);
  expect(stderr.match(/(?<=Unknown attribute ")\w+/g)).toEqual(["form", "prot", "hosts"]);
  expect(stderr).toContain('"from"?');
});

test("warns about a misspelt attribute that is not written in the module call", async () => {
  await conn3x("circuits", "copy", "firewall", "copy");
  const rule = (name: string) => `{ db = { ports = [53], from = ["anywhere"], ${name} = "udp" } }`;
  const calls = [
    ["conn3x//firewall", "local.rules"],
    ["conn3x//firewall", `host.name == "a" ? ${rule("protocoll")} : {}`],
    ["./copy", rule("protokol")],
    ["./copy", rule("protocol")],
  ].map(
    ([source, allow], i) =>
      `circuit "c${i}" {\nconcurrent = true\nhosts = { a = "10.0.0.${i}" }\nmodule "m" {\nsource = "${source}"\nallow = ${allow}\n}\n}\n`,
  );
  writeFileSync(join(cwd, "main.circuit.hcl"), `locals {\nrules = ${rule("protocl")}\n}\n${calls.join("")}`);
  for (const command of ["validate", "compile"]) {
    const { status, stdout, stderr } = await conn3x(command);
    expect(status, stderr).toBe(0);
    expect(stdout.match(/(?<=Warning: Unknown attribute ")\w+/g)).toEqual([
      "protocl",
      "protocoll",
      "protokol",
    ]);
    expect(stdout).toContain('"protocol"?');
  }
});

test("the firewall requires the sources of a rule", async () => {
  configure({ firewall: 'allow = true ? { db = { ports = [5432], form = ["10.0.0.0/8"] } } : {}' });
  const { status, stderr } = await conn3x("validate");
  expect([status, stderr]).toEqual([1, expect.stringMatching(/"from"\s+is\s+required/)]);
});

const backup = (url: string) =>
  ["backup", `repository = "${url}"\npaths = ["/"]\npassword = "long enough to pass"`] as const;
const redis = (setting: string) => ["redis", `settings = { ${setting} }`] as const;
const standby = (login: string) =>
  ["postgresql", `major_version = 15\nsettings = { primary_conninfo = "${login}" }`] as const;

test.each([
  backup("rest:https://al:a/b@store"),
  backup("s3:https://al:b@store"),
  redis('MasterAuth = "a"'),
  redis('user = "al on >a"'),
  standby("user=al password=a"),
])("%s refuses the password in %j", async (name, given) => {
  configure({ [name]: given });
  expect((await conn3x("validate")).stderr).toContain("would be stored in the state");
});

test("does not mistake a user name for a password", async () => {
  configureAll([
    backup("sftp://al@store:22/a"),
    backup("sftp:al@store:/a"),
    redis('masteruser = "al"'),
    standby("user=al passfile=/a"),
  ]);
  expect(await conn3x("validate")).toMatchObject({ status: 0, stderr: "" });
});

test("every ready-made circuit rejects invalid values without connecting to a host", async () => {
  const wrong = [
    ["accounts", "people = { al = { keys = [] } }", "must have at least one SSH key"],
    ["acme", 'certificates = { a = { dns_names = ["*.example.org"] } }', "cannot validate wildcards"],
    ["apache", "sites = { a = {} }", "either root or proxy"],
    ["backup", 'repository = "/b"\npaths = ["/"]\npassword = "HUSH"', "at least 12 characters"],
    [
      "certificates",
      'authority_host = "web1"\ncertificates = { ca = {} }',
      "reserved for the CA certificate",
    ],
    ["chrony", 'allow = ["all"]', "entry in allow must be a network"],
    ["container_host", 'containers = { a = { image = "nginx" } }', "must include a registry"],
    ["docker", 'origin = "snap"', "must be distribution or vendor"],
    ["fail2ban", 'jails = { sshd = { ignoreip = "" } }', "could then ban the controller"],
    ["firewall", "ssh_from = []", "ssh_from list must contain"],
    ["haproxy", 'services = { a = { port = 80, servers = { b = "b" } } }', "ADDRESS:PORT"],
    ["keepalived", 'address = "192.0.2.10/24"', "without a prefix length"],
    ["kernel", 'arguments = ["$(reboot)"]', "NAME=VALUE"],
    ["logrotate", 'logs = { a = { paths = ["a.log"] } }', "Each path must be absolute"],
    ["mail_relay", 'relay = "a"\npassword = "HUSH"', "both user and password"],
    ["mariadb", 'passwords = { a = "HUSH" }', "defined in users"],
    ["nginx", "sites = { a = {} }", "at least one of root"],
    ["node_exporter", "port = 80", "does not run as root"],
    [
      "overrides",
      'path = "a"\nrevision = "1"\nsettings = {}\nin_use = "true"\nfiles = "true"',
      "must be absolute",
    ],
    ["patch", 'services = ["a\'; reboot"]', "name of a systemd unit"],
    ["php_fpm", "pools = {}", "at least one pool"],
    ["php_fpm", 'pools = { a = {} }\nsettings = { "session.save_path" = "2;/a" }', "value after a semicolon"],
    ["php_fpm", 'pools = { a = { settings = { "ping.response" = "a;b" } } }', "setting after a semicolon"],
    ["postgresql", 'major_version = 15\npasswords = { a = "HUSH" }', "defined in roles"],
    ["postgresql_switchover", 'primary = ""', "must be the name of a host"],
    ["prometheus", 'targets = {}\nwebhook_url = "HUSH"', "must start with http"],
    ["prometheus", "targets = {}", "Nobody would receive the alerts"],
    ["redis", 'password = "HUSH"', "at least 16 characters"],
    [
      "release",
      'path = "/srv/a"\nrelease = "../1"\nowner = "a"\ngit = { url = "/a" }',
      "contains no slashes or spaces",
    ],
    ["sshd", 'root_login = "yes"', "root_login must be"],
    ["unattended_upgrades", 'origins = ["backports"]', "origin must be a pattern"],
    ["users_baseline", "umask = 027", "three octal digits"],
    ["wireguard", 'address = "10.8.0.1"', "must include a prefix length"],
    [
      "worker",
      'archive = "main.circuit.hcl"\nworker_archive = "main.circuit.hcl"\nsettings = ""\nknown_hosts = ""\nssh_private_key = "HUSH"\nallowed_signers = ["ssh-ed25519 AAAA"]',
      "a principal followed by a public key",
    ],
    [
      "accounts",
      'people = {}\npassword_hashes = { al = "HUSH" }',
      "must be a login name that is defined in people",
    ],
    [
      "nginx",
      'sites = { for name in ["a", "A"] : name => { names = [name], root = "/a" } }',
      "the same server name",
    ],
    [
      "nginx",
      'sites = { a = { names = ["a"], root = "/a", port = 443 }, b = { root = "/b", tls = { certificate = "c", key = "k" } } }',
      "cannot serve both HTTP and HTTPS",
    ],
    ["nginx", 'sites = { a = { root = "/a" }, b = { root = "/b" } }', "or both have no names"],
    ["nginx", 'sites = { a = { root = "srv" } }', "root of a site must be an absolute path"],
    ["nginx", 'sites = { a = { proxy = "127.0.0.1:3000" } }', "proxy of a site must be a URL"],
    [
      "nginx",
      'sites = { a = { root = "/a", tls = { certificate = "c", key = "k", port = 70000 } } }',
      "tls.port of a site must be different numbers between 1",
    ],
    [
      "haproxy",
      'services = { a = { port = 70000, servers = { b = "b:80" } } }',
      "port of each service must be between 1",
    ],
    ["haproxy", 'services = { a = { port = 80, servers = { "b/c" = "b:80" } } }', "Service and server names"],
    ["postgresql", "major_version = 15\nport = 543", "PostgreSQL does not run as root"],
    ["postgresql", `major_version = 15\nlisten = ["a'"]`, "entry in listen must be an IP address"],
    ["redis", 'listen = ["127.0.0.1", host.name]', "Without a password, Redis only accepts"],
    ["redis", "port = 637", "Redis does not run as root"],
    ["node_exporter", `collectors = { "';id;'" = true }`, "Collector names"],
    ["node_exporter", 'labels = { host = "a" }', '"host" is reserved'],
    ["redis", 'settings = { AppendOnly = "yes" }', "Use the variables listen"],
    ["sshd", 'allow_users = [""]', "would allow all users"],
    ["unattended_upgrades", 'exclude = ["*-dev"]', "exclude must be a regular expression"],
  ] as const;
  configureAll(wrong.map(([name, given]) => [name, given]));
  const output = (await conn3x("validate")).stderr.replace(/[\s│]+/g, " ");
  for (const [, , message] of wrong) expect(output).toContain(message);
  expect(output.match(/Validation failed for variable/g)).toHaveLength(wrong.length);
  expect(new Set(wrong.map(([name]) => name))).toEqual(new Set(names));
  expect(output).not.toContain("HUSH");
});
