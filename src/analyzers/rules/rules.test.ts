import { describe, expect, test } from "vitest";
import { builtInAnalyzers } from "../loaders/built-in-analyzers.ts";
import { buildCircuitText, lintText, step, summarizeAnalysis } from "../testing/lint-text.ts";

const settings =
  'analyzer "reliability" {\npinned_packages = ["nginx", "postgresql-*"]\nforeign_paths = { "/etc/dd" = "Puppet" }\n}';
const lintMembers = async (members: string, rest = "") =>
  summarizeAnalysis(await lintText(buildCircuitText(members, `${settings}\n${rest}`)));

test.each([...builtInAnalyzers.values()].flat().filter(({ needsPlan }) => !needsPlan))(
  "$id reports its incorrect example and accepts the corrected one",
  async ({ id, example }) => {
    expect(await lintMembers(example!.wrong + step("timezone", 'name = "UTC"'))).toEqual([id]);
    expect(await lintMembers(example!.right + step("timezone", 'name = "UTC"'))).toEqual([]);
  },
);

const run = (script: string) => step("command", `run = ${JSON.stringify(script)};;creates = "/x"`);
const file = (path: string, content = "x", stepArguments = "") =>
  step("file", `path = "${path}";;content = ${JSON.stringify(content)}`, stepArguments);
const text = (content: string) =>
  step("file", `path = "/srv/x";;content = ${JSON.stringify(content)};;mode = "0600"`);
const sudo = (content: string) => file("/etc/sudoers.d/x", `${content}\n`);
const directory = (more: string) => step("directory", `path = "/srv/x";;${more}`);
const service = (name: string, more = "running = true") => step("service", `name = "${name}";;${more}`);
const firewall = (...rules: string[]) =>
  rules.map((rule, i) => step("firewall_rule", rule, "", `r${i}`)).join("");
const cron = (more: string) => step("cron", `name = "a";;schedule = "@daily";;command = "a";;${more}`);
const command = (more: string) => step("command", `run = "a";;${more}`);
const authorizedKey = (key: string) => step("authorized_key", `user = "a";;key = ${JSON.stringify(key)}`);
const loop = (kind: string, settings: string, ...values: string[]) =>
  step(kind, settings, `for_each = toset(${JSON.stringify(values)})`);
const lines = (path: string, ...texts: string[]) =>
  loop("line", `path = "${path}";;line = each.key`, ...texts);
const hba = (...records: string[]) => lines("/etc/postgresql/15/main/pg_hba.conf", ...records);
const ports = (...rules: string[]) =>
  loop("firewall_rule", 'action = split(" ", each.key)[0];;port = split(" ", each.key)[1]', ...rules);
const sudoRules = (...names: string[]) =>
  loop(
    "sudoers",
    'name = each.key;;users = ["a"];;commands = ["/bin/ls"];;nopasswd = endswith(each.key, "x")',
    ...names,
  );
const sshUsers = (...hosts: string[]) =>
  loop("ssh_config_option", 'host = each.key;;name = "User";;value = md5(each.key)', ...hosts);
const ofApp = (members: string) => directory('owner = "app"') + members;
const runAs = (script: string, settings = "", login = 'ssh { user = "root" }') =>
  step("command", `run = ${JSON.stringify(script)};;creates = "/x";;${settings}`, login);
const job = (stepArguments: string) =>
  step(
    "cron",
    'name = "a";;schedule = "@daily";;command = "/srv/x/a";;environment = { MAILTO = "" }',
    stepArguments,
  );
const serviceUnit = (line: string, settings = "", name = "unit") =>
  step("systemd_unit", `name = "a.service";;content = "[Service]\\n${line}\\n";;${settings}`, "", name);
const deny = 'action = "deny"';

const cases: Record<string, { readonly wrong: readonly string[]; readonly right: readonly string[] }> = {
  "root-runs-user-file": {
    wrong: [
      runAs("true && A=b /usr/bin/php /srv/x/artisan migrate"),
      runAs("cd /srv/x && ./run"),
      runAs("flock -w 5 /run/l /srv/x/run"),
      runAs("./install", 'cwd = "/srv/x"'),
      runAs("/srv/x/a", "", 'ssh = { user = "deploy", become = true }'),
      job('trusted_users = ["other"]'),
      serviceUnit("ExecStart=-/srv/x/a --serve"),
    ].map(ofApp),
    right: [
      runAs("/srv/xy/a /srv/x/a; sudo -u app \\\n /srv/x/a"),
      runAs("su app -c 'true; /srv/x/a -v'; cat <<E\n/srv/x/a\nE"),
      runAs("flock -n /srv/x/lock true"),
      runAs("cd /opt; ./install", 'cwd = "/srv/x"'),
      runAs("/srv/x/a", "user = var.open"),
      runAs("/srv/x/a", "", ""),
      step("cron", 'name = "a";;schedule = "@daily";;command = "/srv/x/a";;crontab = "app"'),
      ...[
        'trusted_users = ["app"]',
        "trusted_users = [var.open]",
        'trusted_groups = ["staff"]',
        'ssh = { user = "app", become = true }',
        "ssh { become = true }",
      ].map((argument) => job(argument)),
      serviceUnit("ExecStart=/srv/x/a") + serviceUnit("User=app", 'drop_in = "user"', "user"),
      serviceUnit("ExecStart=/srv/x/a", 'drop_in = "start"'),
    ].map(ofApp),
  },
  "plain-secret": {
    wrong: [
      ...[
        "password: hunter2",
        '{"api_key":"abcd1234"}',
        "url=postgres://app:hunter2@db/x",
        "requirepass hunter2",
        "masterauth hunter2",
        "bindpw\thunter2",
        "authentication {\n  auth_pass hunter2\n}",
        'network={\n  psk="hunter2"\n}',
        "machine a\n  login b\n  password hunter2",
        `PrivateKey = ${"A".repeat(43)}=`,
        "<password>hunter2</password>",
        "define( 'DB_PASSWORD', 'hunter2' );",
        "RABBITMQ_DEFAULT_PASS=hunter2",
        "SECRET_KEY_BASE=hunter2",
        "a=${var.open}\nTOKEN=hunter2",
        "a=${var.password}\nTOKEN=hunter2",
      ].map(text),
      text(`-----BEGIN OPENSSH ${"PRIVATE"} KEY-----\n${"A".repeat(64)}`),
      ...[
        "mysql -phunter2",
        "curl -u me:hunter2 x",
        "curl -H 'Authorization: Bearer hunter2' x",
        "a --token=hunter2",
      ].map(run),
      command('creates = "/x";;environment = { PGPASSWORD = "hunter2" }'),
      step("ini", 'path = "/x";;key = "db_password";;value = "hunter2"'),
      step("mysql_user", 'name = "a";;password = "hunter2"'),
      `ssh {\npassword = "hunter2"\n}\n${text("x")}`,
    ],
    right: [
      text("passphrase = var.passphrase"),
      ...[
        "password=${var.password}",
        "password=${var.open}",
        "password_file=/etc/x",
        "password: $PASSWORD",
        "PasswordAuthentication no",
        "passwd: files systemd",
        "passwd: ldap files",
        "use_token = never",
        "token: vault:secret/shop",
        "Your login and password expire soon.",
        `PublicKey = ${"A".repeat(43)}=`,
        "<password>${var.password}</password>",
        "define('DB_PASSWORD', getenv('P'));",
        "# password = example",
        "password=\nuser=admin",
        "token: true",
        "password_lock: locked",
        'password = ""',
        "ssh://git@host:22/x",
        "password = os.getenv('X')",
        "server_tokens off;",
        "ci ALL=NOPASSWD: RESTART",
        "password: {{ vault }}",
      ].map(text),
      ...[
        'mysql -p"$P"',
        "mysql -p shop",
        "mkdir -pv /x",
        "TOKEN=$(cat /x) a",
        "docker login --password-stdin x",
      ].map(run),
      step("mysql_user", 'name = "a";;password = var.password'),
      step("line", 'path = "/x";;line = "password=hunter2";;state = "absent"'),
    ],
  },
  "world-writable": {
    wrong: [
      ...['mode = "777"', 'mode = "1777";;recurse = true', 'mode = host.name == "b" ? "0757" : "0755"'].map(
        directory,
      ),
      step("permissions", 'path = "/x";;mode = "a+rw"'),
    ],
    right: [
      ...["a+w,o-w", "1777"].map((mode) => step("permissions", `path = "/x";;mode = "${mode}"`)),
      ...['mode = "1777"', 'mode = "2775"', "mode = null"].map(directory),
      step("directory", 'path = "/x";;mode = "0777"', "when = false"),
    ],
  },
  "open-sudoers": {
    wrong: [
      "%ci ALL=(ALL:ALL) NOPASSWD:ALL",
      "ci ALL=(a, b) NOPASSWD: /bin/ls, \\\n /bin/bash",
      "ALL ALL=(ALL) ALL",
      "ci ALL=/tmp/x",
      "Defaults env_reset, !authenticate",
    ].map(sudo),
    right: [
      "%sudo ALL=(ALL) ALL",
      "Defaults!/bin/ls !authenticate",
      "# ci ALL=NOPASSWD: ALL",
      "ci ALL=NOPASSWD: /bin/ls, PASSWD: ALL",
      "ci ALL=NOPASSWD: /bin/sh /opt/x",
    ].map(sudo),
  },
  "key-options-prefix": {
    wrong: [
      'restrict,command="rrsync -ro /srv" ${var.open}',
      'from="${var.open}" ${var.open} backup',
      '${var.open}\ncommand="echo \\" a" ${var.open}',
    ].map(authorizedKey),
    right: [
      "${var.open}\n${var.open}",
      "${var.open} ${var.open}",
      "ssh-ed25519 ${var.open}",
      "# keys of ${var.open}\n# ${var.open}\n${var.open}",
      'command="echo ${var.open}" ssh-ed25519 ${var.open}',
    ].map(authorizedKey),
  },
  "pipe-to-shell": {
    wrong: [
      "wget -qO- x|sudo -E bash -",
      "curl x \\\n | sh -s -- -y",
      'sh -c "$(curl x)"',
      "bash <(curl x)",
      "echo 'a # b'; curl x | sh",
      "curl ${var.open} | sh",
      "curl -H ${var.password} x | V=1 /bin/sh",
      "curl 'x?a&b' | gunzip | python3 -",
      'curl x | EXEC="server --flag" sh -',
      "curl x |& bash -l",
      "curl x | bash -euo pipefail",
      "curl x | bash /dev/stdin a",
      "curl x | busybox sh",
      "curl x | python3.11",
    ]
      .map(run)
      .concat(
        text("#!/bin/sh\ncurl ${var.open} | sh\n"),
        step("systemd_unit", `name = "a.service";;content = "[Service]\\nExecStart=sh -c 'curl x | sh'\\n"`),
      ),
    right: [
      "curl x | sha256sum",
      "curl x || sh",
      "a ## not curl x | sh",
      "curl x | python3 -m json.tool",
      "# curl x | sh\na",
      "curl x | sh /opt/parse",
      "curl -O x && echo a | sh",
      "echo 'never curl x | sh'",
      "curl x | ssh a",
      "curl x | bash -o pipefail /opt/parse",
    ]
      .map(run)
      .concat(["Install it with curl x | sh", "#!/bin/sh\n# curl x | sh\n"].map(text)),
  },
  "host-key-checking-off": {
    wrong: [
      run("ssh -oStrictHostKeyChecking=no a"),
      step("ssh_config_option", 'host = "*";;name = "StrictHostKeyChecking";;value = "no"'),
      file("/x", "x", 'ssh {\nbastion {\naddress = "j"\nhost_key_checking = "off"\n}\n}'),
    ],
    right: [
      run("ssh -o StrictHostKeyChecking=accept-new a"),
      file("/x", "x", "ssh {\nhost_key_checking = var.open\n}"),
    ],
  },
  "missing-handler": {
    wrong: [
      file("/etc/redis/redis.conf") + service("redis-server"),
      file("/etc/ssh/sshd_config.d/a.conf") + service("ssh.service"),
      file("/etc/default/app") + service("app@1"),
      step("systemd_unit", 'name = "app.service";;content = "[Service]\\nUser=a";;running = true'),
      step("systemd_unit", 'name = "app.service";;content = var.open;;running = true'),
    ],
    right: [
      step("systemd_unit", 'name = "a.service";;drop_in = "b";;content = "[Service]\\nExecStartPre=a"') +
        service("a"),
      file("/etc/systemd/system/a.service.d/b.conf", "[Service]\\nExecReload=a") + service("a"),
      file("/etc/nginx/a.conf"),
      step("systemd_unit", 'name = "a.service";;drop_in = "b";;content = "[Unit]\\n"') + service("a"),
      file("/etc/nginx-old/a.conf") + service("nginx"),
      file("/etc/nginx/a.conf") + service("nginx", "running = false"),
      file("/etc/ssh/ssh_config") + service("ssh"),
      file("/etc/cron.daily/a") + service("cron"),
      file("/etc/nginx/a.conf") + service("nginx") + command("triggers = { a = step.file.revision }"),
      `${file("/etc/nginx/${each.key}", "x", 'for_each = toset(["a"])\nnotify = [handler.h]')}${service("nginx")}handler "h" {\ncommand {\nrun = "a"\n}\n}`,
    ],
  },
  "unguarded-command": {
    wrong: ["creates = null", "triggers = {}"].map(command),
    right: ['unless = "a"', "creates = var.open", "unless = var.password", "triggers = { a = var.open }"].map(
      command,
    ),
  },
  "unpinned-package": {
    wrong: ['names = ["git", "postgresql-16"]', 'name = "nginx";;version = null'].map((more) =>
      step("package", more),
    ),
    right: [
      'name = "nginx-doc"',
      'name = "nginx";;version = var.open',
      'name = "nginx";;state = "absent"',
      "name = var.open",
    ].map((more) => step("package", more)),
  },
  "foreign-file": {
    wrong: [file("/etc/resolv.conf"), file("/etc/dd/a")],
    right: [file("/etc/ddclient.conf"), file("/etc/hosts")],
  },
  "firewall-shuts-ssh": {
    wrong: [
      firewall(`port = "1-1024";;${deny}`),
      firewall('port = "22";;protocol = "udp"', deny),
      `ssh {\nport = 2222\n}\n${firewall('port = "22"', deny)}`,
      step("sshd", 'name = "a";;settings = { Port = "2222" }') + firewall('port = "22"', deny),
    ],
    right: [
      firewall(deny, 'port = "22"'),
      firewall("port = var.open", deny),
      firewall(`port = "22";;source = "1.2.3.4";;${deny}`),
      firewall('source = "fd00::/8"', deny),
      `ssh {\nport = var.open\n}\n${firewall('port = "2222"', deny)}`,
    ],
  },
  "unordered-loop": {
    wrong: [
      hba("host all all 10.0.0.0/8 scram-sha-256", "host shop app 10.1.2.3/32 reject"),
      hba("local all postgres peer", "local all all scram-sha-256"),
      lines("/etc/pam.d/su", "auth sufficient pam_rootok.so", "auth required pam_wheel.so"),
      lines("/etc/security/access.conf", "+:admin:ALL", "-:ALL:ALL"),
      loop(
        "block",
        'path = "/etc/nginx/acl";;name = md5(each.key);;content = each.key',
        "allow 10.0.0.0/8;",
        "deny all;",
      ),
      ports("allow 8080", "deny 8000-9000"),
      sudoRules("a", "x"),
      sshUsers("web*", "*.prod"),
    ],
    right: [
      hba("host a a 10.0.0.0/8 scram-sha-256", "host all all 10.0.0.0/8 scram-sha-256"),
      hba("host a a 10.0.0.0/8 md5", "host b a 10.0.0.0/8 reject"),
      hba("host all all 10.0.0.0/8 md5", "host all all 192.0.2.0/24 reject"),
      hba("local all all peer", "host all all 10.0.0.0/8 reject"),
      hba("host all all 10.0.0.0/8 reject"),
      lines("/etc/environment", "A=allow", "B=deny"),
      lines("/etc/security/access.conf", "+:a:ALL", "+:b:ALL"),
      ports("allow 8080", "allow 8000-9000"),
      ports("allow 8080", "deny 9090"),
      sudoRules("10-a", "20-x"),
      sudoRules("a", "b"),
      sshUsers("web*", "db*", "*"),
    ],
  },
  "cron-without-mailto": {
    wrong: [
      cron('environment = { A = "b" }'),
      ...["/etc/cron.d/a", "/etc/crontab"].map((path) => file(path, "@daily root a\n")),
    ],
    right: [
      ...[
        'environment = { MAILTO = "" }',
        "environment = { MAILTO = var.open }",
        "environment = var.open",
        "enabled = false",
        'crontab = "a"',
      ].map(cron),
      file("/etc/cron.d/a", "MAILTO=a\n@daily root a\n"),
    ],
  },
};

/** The cases above pass secrets in stored settings, which is accepted only if the state is encrypted. */
const encrypted = "terraform {\nencryption {\nstate { enforced = true }\n}\n}";

describe.each(Object.entries(cases))("%s", (id, { wrong, right }) => {
  test.each(wrong)("reports %j", async (members) =>
    expect(await lintMembers(members, encrypted)).toEqual([id]),
  );
  test.each(right)("accepts %j", async (members) =>
    expect(await lintMembers(members, encrypted)).toEqual([]),
  );
});

test("missing-handler accepts a step that notifies the handler of a later module", async () => {
  const module = 'circuit "m" {\nhandler "h" {\nexpose = true\ncommand {\nrun = "a"\n}\n}\n}';
  const members = `${file("/etc/default/a", "x", "notify = [module.m.handler.h]")}module "m" {\nsource = "./m"\n}\n${service("a")}`;
  expect(summarizeAnalysis(await lintText(buildCircuitText(members, settings), module))).toEqual([]);
});

describe("unencrypted-state", () => {
  const stored = step("file", 'path = "/srv/x";;content = "a=${var.password}";;mode = "0600"');
  const encryption = (state: string) =>
    `terraform {\nencryption {\nmethod "unencrypted" "a" {}\nmethod "aes_gcm" "a" {}\n${state}\n}\n}`;

  test.each([
    [stored, ""],
    [text("x") + step("line", 'path = "/srv/x";;line = var.password'), ""],
    [stored, encryption("state { method = method.unencrypted.a }")],
    [stored, encryption("plan { method = method.aes_gcm.a }")],
    [command('creates = "/x";;environment = { A = var.password }'), ""],
    [
      step("file", 'path = "/srv/x";;content = var.unset;;mode = "0600"'),
      'variable "unset" { sensitive = true }',
    ],
    [text("x"), 'output "a" {\nvalue = var.password\nsensitive = true\n}'],
  ])("reports %j with %j", async (members, rest) =>
    expect(await lintMembers(members, rest)).toEqual(["unencrypted-state"]),
  );

  test.each([
    [stored, encryption("state { method = method.aes_gcm.a }")],
    [stored, encryption("state { enforced = true }")],
    [file("/srv/x", "x", 'when = var.password != ""'), ""],
    [step("assert", "condition = length(var.password) > 8"), ""],
    [step("file", 'path = "/srv/x";;secret_content = var.unset'), 'variable "unset" { sensitive = true }'],
    [`ssh {\nbecome_password = var.password\n}\n${text("x")}`, ""],
  ])("accepts %j with %j", async (members, rest) => expect(await lintMembers(members, rest)).toEqual([]));
});

test("uses the provider's login settings when the circuit does not override them", async () => {
  const provider = 'provider "conn3x" {\nssh {\nhost_key_checking = "off"\n}\n}';
  expect(await lintMembers(text("x"), provider)).toEqual(["host-key-checking-off"]);
  expect(await lintMembers(`ssh {\nhost_key_checking = "strict"\n}\n${text("x")}`, provider)).toEqual([]);
});

test("root-runs-user-file accepts a user whom the provider trusts", async () => {
  const provider = 'provider "conn3x" {\nssh { trusted_users = ["app"] }\n}';
  expect(await lintMembers(ofApp(job("")), provider)).toEqual([]);
});
