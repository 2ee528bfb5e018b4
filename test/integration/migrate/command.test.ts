/** Tests the report of `conn3x migrate ansible`, its manual tasks and its handling of hostile projects. */
import { spawnSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { moduleDifferences } from "../../../src/migrate/modules/module-differences.ts";
import { differences } from "../../../src/migrate/report/differences.ts";
import { bundleProgram, type Program } from "../../support/program.ts";

const workspace = mkdtempSync(join(tmpdir(), "conn3x-migrate-"));
afterAll(() => rmSync(workspace, { recursive: true }));

let program: Program;
beforeAll(async () => {
  program = await bundleProgram();
}, 180_000);

function createProject(files: Readonly<Record<string, string>>) {
  const cwd = mkdtempSync(join(workspace, "project-"));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), text);
  }
  const read = (name: string) => readFileSync(join(cwd, "conn3x", name), "utf8");
  const listResults = () =>
    Object.fromEntries(
      [...read("MIGRATION.md").matchAll(/^\| \S+:\d+ \| (.*?) \| (.*?) \|/gm)].map(([, name, result]) => [
        name,
        result,
      ]),
    );
  return { cwd, read, listResults, run: (...args: string[]) => program.run(args, { cwd }) };
}

test("classifies every task, and fails validation for the manual ones", async () => {
  const { run, read, listResults } = createProject({
    "shop/defaults/main.yml": "# The port.\nshop_port: 80\n",
    "shop/tasks/main.yml": `
- { name: plain, copy: { dest: /etc/shop, content: "{{ shop_port }}" } }
- { name: command, command: /bin/true }
- { name: other family, yum: { name: httpd }, when: ansible_os_family == 'RedHat' }
- { name: unknown module, acme.tools.copy: { dest: /x } }
- { name: unknown parameter, copy: { dest: /x, content: x, colour: red } }
- { name: unknown filter, copy: { dest: /y, content: "{{ shop_port | acme }}" } }
- { name: invalid step, user: { name: "{{ 'a b' ~ shop_port }}" } }
`,
  });
  expect((await run("migrate", "ansible", "shop", "-os", "Debian")).status).toBe(2);
  expect(listResults()).toEqual({
    plain: "translated",
    command: "different",
    "other family": "left out",
    "unknown module": "manual",
    "unknown parameter": "manual",
    "unknown filter": "placeholder",
    "invalid step": "manual",
  });
  const module = read("modules/shop/shop.circuit.hcl");
  expect(module).toContain("# - { name: unknown module, acme.tools.copy: { dest: /x } }");
  expect(module).toMatch(/description = "The port."\s+type += number\s+default += 80/);
  const { diagnostics } = JSON.parse((await run("-chdir=conn3x", "validate", "-json")).stdout);
  expect(diagnostics.map(({ code }: { code: string }) => code)).toEqual(Array(4).fill("manual-task"));
});

test("gives each unknown value one placeholder, and ranks the causes by their tasks", async () => {
  const { run, read, listResults } = createProject({
    hosts: "web\n",
    "group_vars/all.yml": `{ subnet: 10.0.0.0/24, gateway: "{{ subnet | nthhost(1) }}" }`,
    "roles/one/tasks/main.yml": `
- { name: gateway 1, copy: { dest: /a, content: "via {{ gateway }}" } }
- { name: fact 1, copy: { dest: /b, content: "{{ ansible_date_time.date }}" } }
`,
    "roles/two/tasks/main.yml": `
- { name: gateway 2, user: { name: router }, when: "gateway == '10.0.0.1'" }
- { name: gateway 3, copy: { dest: "/c/{{ item }}", content: x }, loop: "{{ gateway.split('.') }}" }
- { name: fact 2, copy: { dest: /d, content: "{{ ansible_facts.date_time.year }}" } }
`,
    "site.yml": `
- hosts: all
  become: true
  roles: [one, two]
  tasks:
    - { name: secret, copy: { dest: /e, content: "key={{ lookup('acme.vault.read', 'key') }}" } }
    - { name: manual item, copy: { dest: /f, content: "{{ item | nthhost }}" }, loop: [1, 2] }
    - { name: manual login, set_fact: { ansible_host: other } }
    - { name: password, set_fact: { ansible_become_pass: "{{ subnet }}" } }
    - { name: later, copy: { dest: /g, content: x } }
`,
  });
  const { status, stdout } = await run("migrate", "ansible", "site.yml", "-inventory=hosts");
  expect(status).toBe(2);
  const manual = Object.entries(listResults()).filter(([, result]) => result === "manual");
  expect(manual.map(([name]) => name)).toEqual(["manual item", "manual login"]);
  expect(stdout.match(/\d tasks, fill in \S+/g)).toEqual([
    "3 tasks, fill in local.manual_gateway",
    "2 tasks, fill in local.manual_date_time",
  ]);
  expect(stdout).toMatch(/Different +Placeholder +Manual.*\nTotal +10 +2 +0 +6 +2 /s);
  expect(stdout).toMatch(/Routine differences.*\n {2}no-password \(1\)\n/);
  expect(read("main.circuit.hcl")).toMatch(/become += true\s+become_password = var.login_become_password/);
  expect(read("main.circuit.hcl")).toMatch(/sensitive\(\s*manual\(.*secret_content/s);
  const { diagnostics } = JSON.parse((await run("-chdir=conn3x", "validate", "-json")).stdout);
  expect(diagnostics.map(({ code }: { code: string }) => code)).toEqual(Array(5).fill("manual-task"));
});

test("requires a variable that the project lacks, instead of making its tasks manual", async () => {
  const { run, read } = createProject({
    hosts: "web\n",
    "roles/shop/templates/a.j2": "{{ token }} {{ colour | default('red') }} {{ zone }}",
    "roles/shop/tasks/main.yml": "- template: { src: a.j2, dest: /a }",
    "site.yml": `
- hosts: all
  roles: [shop]
  tasks: [{ copy: { dest: /b, content: x }, when: "'b' in extras" }]
`,
  });
  expect((await run("migrate", "ansible", "site.yml", "-inventory=hosts")).status).toBe(0);
  expect(read("main.circuit.hcl").match(/(?<=^variable ")\w+(?=" \{\s*\})/gm)).toEqual([
    "token",
    "zone",
    "extras",
  ]);
});

test("finds a conflict in a module that also has a placeholder", async () => {
  const { run, listResults } = createProject({
    hosts: "web key=a.pub\n",
    "roles/shop/tasks/main.yml": `
- { name: directories, file: { path: "/srv/{{ item }}", state: directory }, loop: [a, b] }
- { name: conflict, copy: { dest: /srv/a, content: x } }
- { name: placeholder, copy: { dest: /b, content: "{{ key | acme }}" } }
`,
    "site.yml": "- { hosts: all, roles: [shop] }",
  });
  const { stdout } = await run("migrate", "ansible", "site.yml", "-inventory=hosts");
  expect(stdout).not.toContain("validate reports an error");
  expect(listResults()).toMatchObject({ conflict: "manual", placeholder: "placeholder" });
});

test("removes a path that a later task links, unless it is already a link", async () => {
  const { run, read } = createProject({
    hosts: "web\n",
    "site.yml": `
- hosts: all
  tasks:
    - file: { path: /srv/log, state: absent }
    - file: { path: "/srv/{{ item }}", src: /tmp, state: link }
      loop: [log, tmp]
    - file: { path: /opt/data, state: absent }
    - file: { path: /opt/data, src: /tmp, state: link }
`,
  });
  expect((await run("migrate", "ansible", "site.yml", "-inventory=hosts")).status).toBe(0);
  expect(read("main.circuit.hcl").match(/(?<=unless = "test -L )\S+/g)).toEqual(["/srv/log", "/opt/data"]);
});

test("reports a line that the regular expression of another task matches", async () => {
  const { run, listResults } = createProject({
    hosts: "web\n",
    "site.yml": `
- hosts: all
  tasks:
    - { name: wide, lineinfile: { path: /a, regexp: ^smtp, line: smtp inet } }
    - { name: matched, lineinfile: { path: /a, regexp: ^smtpd, line: smtpd pass } }
    - { name: other line, lineinfile: { path: /a, regexp: ^dns, line: dns unix } }
    - { name: other file, lineinfile: { path: /b, line: smtpd pass } }
`,
  });
  const { stdout } = await run("migrate", "ansible", "site.yml", "-inventory=hosts");
  expect(stdout).toContain("overlapping-lines");
  expect(Object.values(listResults())).toEqual(["translated", "different", "translated", "translated"]);
});

test("translates loops over repeated paths, over the lists of several hosts, and over a manual result", async () => {
  const write = (name: string, directory: string, items: string) =>
    `- { name: ${name}, copy: { dest: "${directory}/{{ item.name }}", content: x }, loop: "{{ ${items} }}" }`;
  const { run, listResults } = createProject({
    hosts: "one\ntwo\n",
    "host_vars/one.yml": "people: [{ name: ann }, { name: bob }]",
    "host_vars/two.yml": "people: [{ name: ann }]",
    "roles/shop/tasks/main.yml": write("repeated", "/data/shop", "pages"),
    "site.yml": `
- hosts: all
  roles: [{ role: shop, pages: [{ name: a }, { name: a }] }]
  tasks:
    ${write("shared", "/etc/people", "people")}
    - { name: unknown, acme_info: {}, register: info }
    ${write("dependent", "/etc/things", "info.things")}
`,
  });
  await run("migrate", "ansible", "site.yml", "-inventory=hosts");
  expect(listResults()).toEqual({
    repeated: "translated",
    shared: "translated",
    unknown: "manual",
    dependent: "placeholder",
  });
});

test("fails a loop only if failed_when is true for one of its items", async () => {
  const check = (name: string, items: string) =>
    `    - { name: ${name}, shell: "echo {{ item }}; exit 1", loop: ${items}, when: item != 'skip', register: ${name}, failed_when: "'ok' not in ${name}.stdout" }\n`;
  const { run } = createProject({
    hosts: "web ansible_connection=local\n",
    "group_vars/all.yml": "words: [ok, skip, bad]",
    "site.yml": `- hosts: all\n  tasks:\n${check("first", "[ok, skip]")}${check("kept", '"{{ words[:2] }}"')}${check("second", '"{{ words }}"')}`,
  });
  expect((await run("migrate", "ansible", "site.yml", "-inventory=hosts", "-plays=circuits")).status).toBe(0);
  const { status, stderr } = await run("-chdir=conn3x", "apply", "-auto-approve");
  expect(status).toBe(1);
  expect(stderr).toContain("check_second");
  expect(stderr).not.toMatch(/check_(first|kept)/);
});

test("specialises for the inventory and the systems, and rejects other hosts", async () => {
  const touch = (name: string, when: string) =>
    `- { name: ${name}, copy: { dest: ${join(workspace, name)}, content: x }, when: "${when}" }\n`;
  const { cwd, run, read, listResults } = createProject({
    hosts: "web ansible_connection=local\n",
    "site.yml": "- { hosts: all, roles: [{ role: shop, passed: true }] }",
    "roles/shop/defaults/main.yml": "{ fixed: false, kept: false, passed: false }",
    "roles/shop/tasks/main.yml": [
      ...["fixed", "kept", "passed"].map((name) => touch(name, name)),
      touch("optional", "extra is defined"),
      touch("old", "ansible_distribution_version is version('6.5', '<')"),
      touch("minor", "ansible_distribution_version is version('7.5', '<')"),
      touch("other", "ansible_os_family == 'Suse'"),
      ...["one", "two"].map((name) =>
        touch(name, "ansible_os_family == 'RedHat' and ansible_service_mgr == 'systemd'"),
      ),
    ].join(""),
  });
  await run("migrate", "ansible", "site.yml", "-inventory=hosts", "-os=debian-7,Rocky-7", "-inputs=kept");
  const leftOut = Object.entries(listResults()).filter(([, result]) => result === "left out");
  expect(leftOut.map(([name]) => name)).toEqual(["fixed", "optional", "old", "other"]);
  const module = read("modules/shop/shop.circuit.hcl");
  expect(module.match(/(?<=^variable ")\w+/gm)).toEqual(["kept", "passed"]);
  expect(module.match(/"systemd"/g)).toHaveLength(1);
  const failToApply = async (directory: string) => {
    const { status, stdout, stderr } = await run(`-chdir=${directory}`, "apply", "-auto-approve");
    expect(status).toBe(1);
    expect(existsSync(join(workspace, "passed"))).toBe(false);
    return (stdout + stderr).replace(/[\s│]+/g, " ");
  };
  expect(await failToApply("conn3x")).toContain("The steps support only Debian 7, Rocky 7.");
  await run("migrate", "ansible", "site.yml", "-inventory=hosts", "-out=any");
  writeFileSync(join(cwd, "hosts"), "web ansible_connection=local fixed=True extra=1 unrelated=1\n");
  expect(await failToApply("any")).toContain("The steps ignore extra, fixed in the inventory.");
});

test("passes an input variable to the roles that only test it", async () => {
  const { cwd, run, read } = createProject({
    hosts: "web ansible_connection=local enabled=False\n",
    "site.yml": `
- { hosts: all, gather_facts: false, roles: [tests] }
- { hosts: all, gather_facts: false, roles: [{ role: needs, when: enabled | bool }] }
- { hosts: all, gather_facts: false, roles: [defaults] }
`,
    "roles/tests/tasks/main.yml": `- copy: { dest: /etc/tested, content: "with{{ '' if domain is defined else 'out' }} domain" }`,
    "roles/needs/tasks/main.yml": '- copy: { dest: /etc/needed, content: "{{ domain }}" }',
    "roles/defaults/defaults/main.yml": "domain: example.org",
  });
  await run("migrate", "ansible", "site.yml", "-inventory=hosts");
  const plan = async (value: string) => {
    writeFileSync(join(cwd, "conn3x/terraform.tfvars"), `domain = ${value}\n`);
    const { stdout, stderr } = await run("-chdir=conn3x", "plan");
    return stdout + stderr;
  };
  expect(await plan('"shop.example"')).toContain("with domain");
  expect(await plan("null")).toContain("without domain");
  expect(read("MIGRATION.md")).toContain("var.domain does not override the default of the role defaults.");
});

test.each([
  ["204", "[204]"],
  ['"200,201"', "[200, 201]"],
  ['["204"]', "[204]"],
])("translates status_code: %s", async (written, expected) => {
  const { run, read } = createProject({
    "site.yml": `- hosts: all\n  tasks: [{ uri: { url: "http://localhost", status_code: ${written} } }]\n`,
  });
  await run("migrate", "ansible", "site.yml");
  expect(read("main.circuit.hcl")).toContain(`http_status = ${expected}`);
});

test("makes a task manual instead of dropping one of its keywords", async () => {
  const retried = "command: /bin/check, retries: 3";
  const { run, read, listResults } = createProject({
    "site.yml": `
- hosts: all
  tasks:
    - { name: until never fails, ${retried}, register: a, until: a.rc == 0, failed_when: false }
    - { name: until ignores errors, ${retried}, register: b, until: b is succeeded, ignore_errors: true }
    - { name: until status, uri: { url: "http://localhost", status_code: [200, 503] }, register: c, until: c.status == 200 }
    - { name: hidden failure, command: /bin/check, register: d, failed_when: d.rc > 1, ignore_errors: true }
    - { name: kept use of hidden failure, command: /bin/repair, when: d is failed }
    - { name: delegated fact, set_fact: { x: 1 }, delegate_to: db, delegate_facts: true }
    - { name: checked fact, set_fact: { y: 1 }, failed_when: y == 1 }
    - { name: kept registered fact, set_fact: { z: 1 }, register: e }
    - { name: uses registered fact, command: /bin/repair, when: e is defined }
    - { name: kept constant failure, debug: { msg: Stop. }, failed_when: true, when: stop == 'yes', tags: check }
    - block: [{ name: kept block, command: /bin/check, register: f }]
      rescue: [{ name: kept rescue, set_fact: { rescued: true } }]
      always:
        - { name: uses rescue, command: /bin/repair, when: rescued is defined }
        - { name: uses change, command: /bin/repair, when: f is changed }
`,
  });
  await run("migrate", "ansible", "site.yml");
  const results = Object.entries(listResults());
  expect(results).toHaveLength(14);
  expect(results.filter(([name, result]) => name.startsWith("kept") === (result === "manual"))).toEqual([]);
  expect(read("main.circuit.hcl")).toMatch(
    /step "check_kept_constant_failure" \{\s+assert \{[^}]*\}\s+tags = \["check"\]/,
  );
});

test("reports only the manual task of a role that receives variables of hosts", async () => {
  const { run } = createProject({
    hosts: "web.example shop_name=corner\n",
    "site.yml": "- { hosts: all, roles: [shop] }\n",
    "roles/shop/defaults/main.yml": "shop_name: main\n",
    "roles/shop/tasks/main.yml": `
- copy: { dest: /etc/shop, content: "{{ shop_name }}" }
- acme.tools.copy: { dest: /x }
`,
  });
  expect((await run("migrate", "ansible", "site.yml", "-inventory", "hosts")).status).toBe(2);
  const { diagnostics } = JSON.parse((await run("-chdir=conn3x", "validate", "-json")).stdout);
  expect(diagnostics).toMatchObject([{ code: "manual-task" }]);
});

test("reads nothing outside the project, and survives recursive includes", async () => {
  writeFileSync(join(workspace, "private.yml"), "token: planted\n");
  const { cwd, run, listResults } = createProject({
    "again.yml": "- { name: again, include_tasks: again.yml }\n",
    "site.yml": `
- hosts: all
  tasks:
    - { name: relative, copy: { src: ../private.yml, dest: /a } }
    - { name: link, template: { src: link.j2, dest: /b } }
    - { name: variables, include_vars: ../private.yml }
    - include_tasks: again.yml
`,
  });
  symlinkSync(join(workspace, "private.yml"), join(cwd, "link.j2"));
  await run("migrate", "ansible", "site.yml");
  expect(listResults()).toMatchObject({
    relative: "manual",
    link: "manual",
    variables: "manual",
    again: "manual",
  });
  expect(readdirSync(join(cwd, "conn3x")).sort()).toEqual(["MIGRATION.md", "main.circuit.hcl"]);
});

test("writes no name of a variable as code", async () => {
  const [plain, manual] = ["a", "b"].map((name) => JSON.stringify(`${name} = upper("planted")\n${name}2`));
  const { run, read } = createProject({
    "plain.j2": `{{ lookup('vars', ${plain}) }}`,
    "manual.j2": `{{ lookup('vars', ${manual}) }}`,
    "site.yml": `
- hosts: all
  vars: { ${plain}: text }
  tasks:
    - template: { src: plain.j2, dest: /a }
    - set_fact: { ${manual}: text }
    - template: { src: manual.j2, dest: /b }
`,
  });
  await run("migrate", "ansible", "site.yml");
  const code = read("main.circuit.hcl").replace(/^ *#.*$/gm, "");
  expect(code).toContain(`${plain} = "text"`);
  expect(code).not.toContain('upper("planted")');
});

const copyTask = (source: string) => `- hosts: all\n  tasks: [{ copy: { src: "${source}", dest: /a } }]\n`;

test.each<{ name: string; links: object; files?: object; args: string[]; message?: string }>([
  {
    name: "a link with .. after another link",
    links: { directory: "OUTSIDE/tasks", "files/link": "../directory/../secret" },
    files: { "site.yml": copyTask("link"), secret: "decoy", "files/other": "" },
    args: ["site.yml"],
    message: "link was not found",
  },
  { name: "a linked playbook", links: { "site.yml": "OUTSIDE/site.yml" }, args: ["site.yml"] },
  { name: "a linked role", links: { role: "OUTSIDE" }, args: ["role"] },
  {
    name: "a linked role path",
    links: { vendor: "OUTSIDE" },
    files: { "site.yml": copyTask("vendor/secret") },
    args: ["-roles-path=vendor", "site.yml"],
  },
  {
    name: "a linked inventory",
    links: { inventory: "OUTSIDE/hosts" },
    files: { "site.yml": copyTask("/{{ token }}") },
    args: ["-inventory=inventory", "site.yml"],
  },
  {
    name: "linked variables of the inventory",
    links: { "group_vars/all.yml": "OUTSIDE/variables.yml" },
    files: { "site.yml": copyTask("/{{ token }}"), hosts: "web1", "group_vars/other.yml": "" },
    args: ["-inventory=hosts", "site.yml"],
  },
  {
    name: "a lookup of the vault password in the inventory",
    links: {},
    files: {
      "site.yml": copyTask("/{{ token }}"),
      hosts: "web1",
      "group_vars/all.yml": `token: "{{ lookup('file', '.password') }}"`,
      ".password": "planted\n",
    },
    args: ["-inventory=hosts", "-vault-password-file=.password", "site.yml"],
    message: "contains the vault password",
  },
])("discloses no private file through $name", async ({ links, files, args, message }) => {
  const { cwd: outside } = createProject({
    secret: "planted",
    "site.yml": copyTask("secret"),
    "tasks/main.yml": "- copy: { src: secret, dest: /a }",
    "variables.yml": "token: planted",
    hosts: "web1 token=planted",
  });
  const { cwd, run } = createProject({ ...files });
  for (const [name, target] of Object.entries(links))
    symlinkSync(target.replace("OUTSIDE", outside), join(cwd, name));
  const { stdout, stderr } = await run("migrate", "ansible", ...args);
  const output = join(cwd, "conn3x");
  const written = (existsSync(output) ? readdirSync(output, { recursive: true, withFileTypes: true }) : [])
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => readFileSync(join(parentPath, name), "utf8"));
  expect([stdout, stderr, ...written].join()).not.toContain("planted");
  expect((stdout + stderr).replace(/\s+/g, " ")).toContain(message ?? "leads out of the project");
});

test("renders no template outside the project while it validates the output", async () => {
  const { cwd: outside } = createProject({ "private.j2": "{{ planted }}", hosts: "web1" });
  const { run, read, listResults } = createProject({
    "site.yml": `
- hosts: all
  tasks: [{ name: outside, template: { src: "{{ item }}", dest: /a }, loop: [${outside}/private.j2] }]
`,
  });
  await run("migrate", "ansible", `-inventory=${outside}/hosts`, "site.yml");
  expect(listResults()).toEqual({ outside: "manual" });
  expect(read("MIGRATION.md")).toContain("the path is outside the project");
  expect(read("MIGRATION.md")).not.toMatch(/planted|validate reports an error/);
});

test("expands ~ in a computed source, and reports that the file is outside the project", async () => {
  const { run, read } = createProject({
    hosts: "web list=~/addresses\n",
    "site.yml": `- { hosts: all, tasks: [{ copy: { src: "{{ list }}", dest: /a } }] }`,
  });
  await run("migrate", "ansible", "-inventory=hosts", "site.yml");
  expect(read("main.circuit.hcl")).toMatch(/\?\s+pathexpand\(host.vars.list\)/);
  expect(read("MIGRATION.md")).toContain("/addresses is outside the project");
});

test("follows the links of an inventory inside the project and its role paths", async () => {
  const { cwd: shared } = createProject({ "web1.yml": "second: 2" });
  const { cwd, run } = createProject({
    "site.yml": '- hosts: all\n  tasks: [{ copy: { content: "{{ first }}{{ second }}", dest: /a } }]',
    "common/all.yml": "first: 1",
    "production/hosts": "web1",
  });
  symlinkSync("../common", join(cwd, "production/group_vars"));
  symlinkSync(shared, join(cwd, "production/host_vars"));
  symlinkSync("production", join(cwd, "default"));
  const { stdout } = await run(
    "migrate",
    "ansible",
    "-inventory=default",
    `-roles-path=${shared}`,
    "site.yml",
  );
  expect(stdout).toContain("Review the differences");
});

test("copies no credentials, and no neighbours of a downloaded project", async () => {
  const { cwd, run, read, listResults } = createProject({
    "neighbour.txt": "private",
    "download/.git/config": "private",
    "download/.password": "planted\n",
    "download/site.yml": `
- hosts: all
  tasks:
    - { name: neighbour, copy: { src: ../neighbour.txt, dest: /a } }
    - { name: repository, copy: { src: .git/config, dest: /b } }
    - { name: password, copy: { src: .password, dest: /c } }
    - { name: computed, copy: { src: "{{ item }}", dest: /d }, loop: [/etc/hostname] }
`,
  });
  await run("migrate", "ansible", "download/site.yml", "-vault-password-file", "download/.password");
  expect(listResults()).toMatchObject({ neighbour: "manual", repository: "manual", password: "manual" });
  expect(readdirSync(join(cwd, "conn3x")).sort()).toEqual(["MIGRATION.md", "main.circuit.hcl"]);
  expect(read("MIGRATION.md")).toContain("The source /etc/hostname is outside the project");
});

test("quotes or checks facts in commands that Ansible runs without a shell", async () => {
  const { run, read } = createProject({
    "site.yml": `
- hosts: all
  tasks:
    - pause: { seconds: "{{ ansible_hostname }}" }
    - copy: { dest: /a, content: x, validate: "check {{ ansible_hostname }} %s" }
    - copy: { dest: /b, content: x, validate: "check %s; other" }
    - copy: { dest: /c, content: x, validate: "sh -c 'cat %s | check'" }
    - command: { argv: [count, "{{ '' | int(ansible_hostname) }}"] }
`,
  });
  await run("migrate", "ansible", "site.yml", "-plays", "circuits");
  const text = read("main.circuit.hcl");
  for (const pattern of [
    /"sleep '\$\{replace\(/,
    /validate += "check \$\{regex\(/,
    /%s is between single quotes/,
    /%s\\\\; other/,
    /argv += \[\s*"count",/,
  ])
    expect(text).toMatch(pattern);
});

test("copies the templates that a name may select on each operating system", async () => {
  const { run, read } = createProject({
    "site.yml": "- hosts: all\n  roles: [app]\n",
    "roles/app/tasks/main.yml": `
- include_vars: "{{ ansible_os_family }}.yml"
- template: { src: "{{ config | basename }}.j2", dest: "{{ config }}" }
`,
    "roles/app/vars/Debian.yml": "config: /etc/one.conf\n",
    "roles/app/vars/RedHat.yml": "config: /etc/two.conf\n",
    "roles/app/templates/one.conf.j2": "one",
    "roles/app/templates/two.conf.j2": "two",
  });
  await run("migrate", "ansible", "site.yml");
  for (const name of ["one", "two"]) expect(read(`modules/app/templates/${name}.conf.j2`)).toBe(name);
});

test("explains a missing directory, and notes the directories that it does not check", async () => {
  const { run, read } = createProject({
    "site.yml": `
- hosts: all
  tasks: [{ copy: { dest: "/data/my shop/a", content: x } }, { copy: { dest: /etc/shop/b, content: x } }]
`,
  });
  await run("migrate", "ansible", "site.yml");
  const checks = [...read("main.circuit.hcl").matchAll(/run += (".*")/g)];
  expect(
    checks.map(([, script]) => spawnSync("sh", ["-c", JSON.parse(script!)], { encoding: "utf8" })),
  ).toMatchObject([
    {
      status: 1,
      stderr: "The directory /data/my shop is missing. Create or mount it, or delete this check.\n",
    },
  ]);
  expect(read("MIGRATION.md")).toContain("a step creates the missing directory of its file");
});

test("gives each unsupported feature of a template file a placeholder", async () => {
  const { cwd, run, read, listResults } = createProject({
    "templates/a.j2": "{{ net | nthhost(1) }}\n{{ lookup('acme.vault.read', 'key') }}\n",
    "site.yml": `
- hosts: all
  vars: { net: 10.0.0.0/24 }
  tasks: [{ name: write, template: { src: a.j2, dest: /a } }]
`,
  });
  const { stdout } = await run("migrate", "ansible", "site.yml");
  expect(listResults()).toEqual({ write: "placeholder" });
  expect(stdout).toMatch(/a\.j2:1:.*nthhost.*a_line_1.*a\.j2:2: The lookup.*a_line_2/s);
  expect(read("main.circuit.hcl")).toMatch(/a_line_2 = sensitive\(.*net += .*secret += true/s);
  const validate = async () => (await run("-chdir=conn3x", "validate")).status;
  expect(await validate()).toBe(1);
  writeFileSync(
    join(cwd, "conn3x/main.circuit.hcl"),
    read("main.circuit.hcl").replace(/manual\(\s*".*"\s*\)/g, '"x"'),
  );
  writeFileSync(join(cwd, "conn3x/templates/a.j2"), "{{ a_line_1 }}\n{{ a_line_2 }}\n");
  expect(await validate()).toBe(0);
});

test("does not take a playbook for a file of tasks that a computed include may select", async () => {
  const { run, listResults } = createProject({
    "site.yml": "- hosts: all\n  vars: { method: source }\n  roles: [app]\n",
    "all.yml": "- import_playbook: site.yml\n",
    "roles/app/tasks/main.yml": '- { name: select, include_tasks: "{{ method }}.yml" }',
    "roles/app/tasks/source.yml": "- { name: build, copy: { dest: /a, content: a } }",
  });
  const { stdout } = await run("migrate", "ansible", "site.yml");
  expect(stdout).not.toContain("Manual work");
  expect(listResults()).toHaveProperty("build");
});

test("reads the continuation lines of a setting in ansible.cfg", async () => {
  const { run, read } = createProject({
    "ansible.cfg": "[defaults]\nansible_managed = One ; note\n# comment\n  Two # kept\n\nforks = 5\n",
    "site.yml": "- hosts: all\n  tasks:\n    - template: { src: a.j2, dest: /a }\n",
    "templates/a.j2": "{{ ansible_managed | comment }}",
  });
  await run("migrate", "ansible", "site.yml");
  expect(read("main.circuit.hcl")).toContain(String.raw`"One\nTwo # kept"`);
});

test("makes set_fact with run_once manual if another host could compute another value", async () => {
  const { run, listResults } = createProject({
    hosts: "a color=red\nb color=blue\n",
    "site.yml": `
- hosts: all
  roles: [app]
  tasks:
    - { command: date, register: each, changed_when: false }
    - { command: hostname, register: one, changed_when: false, run_once: true }
    - { name: result, set_fact: { a: "{{ each.stdout }}" }, run_once: true }
    - { name: condition, set_fact: { b: 1 }, run_once: true, when: inventory_hostname == 'a' }
    - { name: shared, set_fact: { c: "{{ one.stdout }}" }, run_once: true }
`,
    "roles/app/tasks/main.yml": '- { name: input, set_fact: { d: "{{ color }}" }, run_once: true }',
  });
  await run("migrate", "ansible", "site.yml", "-inventory=hosts");
  expect(listResults()).toMatchObject({
    input: "manual",
    result: "manual",
    condition: "manual",
    shared: "translated",
  });
});

test("keeps encrypted values in secret settings, or reports that the state stores them", async () => {
  const { run, read, listResults } = createProject({
    hosts: "web\n",
    password: "test password\n",
    "group_vars/all.yml": `$ANSIBLE_VAULT;1.1;AES256
37366261343839656235373865393036383738316531333833323431656639666362623364373933
6638613035633663373536366461623966383633666535640a336166313662313164633038343933
38323264653132303838646432346138376231613933396263343236333331626536613039656166
3936343530363062360a326237363437356431636661613265616566376661396262626363616436
65373839636435613835623065326437393233653463336562303738626537333335
`,
    // It contains `keys: { "s3cr3t-{{ inventory_hostname }}": a }`.
    "host_vars/web.yml": `$ANSIBLE_VAULT;1.1;AES256
39363861376562636532353637333539373734653739313664396162356634616561643932633339
3463666461353834616163613162626663323036333163650a313236396230376435656561353965
38343432393431623564323333373036373465316433656662313934303236616562356564383032
3665363061393864340a663538303333666364323938383338666631303865323765313830313365
65303461336238336663666135396161393261323461373039373235326238353363623130343938
3935356163326262363662623330346638383531373764343461
`,
    "token.j2": "{{ hostvars.web.token }}",
    "site.yml": `
- hosts: all
  tasks:
    - { name: line, lineinfile: { path: /a, line: "{{ token }}" } }
    - { name: user, user: { name: shop, password: "{{ token }}" } }
    - { name: content, copy: { dest: /b, content: "{{ hostvars.web.token }}", mode: "0640" } }
    - { name: template, template: { dest: /c, src: token.j2, mode: "0640" } }
    - { name: modeless, copy: { dest: /d, content: "{{ token }}" } }
    - { name: computed key, copy: { dest: /e, content: "{{ keys | to_json }}", mode: "0640" } }
`,
  });
  await run("migrate", "ansible", "site.yml", "-inventory", "hosts", "-vault-password-file", "password");
  expect(read("MIGRATION.md")).toMatch(/\| line \| different .*`stored-secret`: It may be in line\./);
  expect(read("MIGRATION.md")).toMatch(/\| modeless \| different .*`secret-mode`/);
  expect(listResults()).toMatchObject({ user: "translated", content: "translated", template: "translated" });
  expect(read("main.circuit.hcl")).toMatch(/secret_content += .*secret += true/s);
  expect(read("main.circuit.hcl") + read("MIGRATION.md")).not.toContain("s3cr3t");
  expect(read("MIGRATION.md")).toContain("An encrypted key of the inventory variable keys");
});

const repeat = (count: number, line: (at: number) => string) =>
  Array.from({ length: count }, (_, at) => line(at));

test.for<[string, Record<string, string>, string]>([
  [
    "playbook imports",
    {
      "site.yml": "- import_playbook: 0.yml\n",
      ...Object.fromEntries(
        repeat(18, String).map((at) => [`${at}.yml`, `- import_playbook: ${Number(at) + 1}.yml\n`.repeat(5)]),
      ),
      "18.yml": "- hosts: all\n",
    },
    "more than 5000 imports",
  ],
  [
    "role dependencies",
    {
      "site.yml": "- { hosts: all, roles: [a] }\n",
      "roles/a/meta/main.yml": "allow_duplicates: true\ndependencies: [a, a, a]\n",
    },
    "too many tasks",
  ],
  [
    "variables",
    {
      "site.yml": `- hosts: all
  vars: { v0: x, ${repeat(40, (at) => `v${at + 1}: "{{ v${at} }}{{ v${at} }}"`).join(", ")} }
  tasks: [{ copy: { dest: /a, content: "{{ v40 }}" } }]
`,
    },
    "too many other variables",
  ],
])("stops the exponential expansion of %s", async ([, files, message]) => {
  const { stdout, stderr } = await createProject(files).run("migrate", "ansible", "site.yml");
  expect(`${stdout}${stderr}`.replace(/[\s│]+/g, " ")).toContain(message);
});

test("turns a play of actions into a procedure, and never overwrites the result", async () => {
  const { cwd, run, read } = createProject({
    "site.yml": "- hosts: all\n  tasks: [{ command: /bin/true }]\n",
    "bad.yml": "- [",
  });
  expect((await run("migrate", "ansible", "site.yml")).status).toBe(0);
  expect((await run("migrate", "ansible", "site.yml", "-plays", "circuits")).status).toBe(1);
  expect(read("main.circuit.hcl")).toContain('procedure "site"');
  expect((await run("migrate", "ansible", "bad.yml", "-out", "other")).status).toBe(1);
  expect(existsSync(join(cwd, "other"))).toBe(false);
});

test("the reference lists every named difference", () => {
  const page = readFileSync(join(import.meta.dirname, "../../../docs/reference/ansible.md"), "utf8");
  for (const [name, text] of Object.entries(differences).filter(([one]) => !(one in moduleDifferences)))
    expect(page).toContain(`| \`${name}\` | ${text} |`);
});

test("reports a sorted inventory dictionary that takes the key order of a play", async () => {
  const { run, read } = await createProject({
    "hosts.yml": "all: { hosts: { a: { same: [{ a: 1, b: 2 }], other: { a: 1, c: 2 } } } }",
    "site.yml": `
- hosts: all
  vars: { own: { b: 1, a: 2 } }
  tasks:
    - copy: { dest: /x, content: "{{ [own, same, other] | to_json }}" }
`,
  });
  await run("migrate", "ansible", "site.yml", "-inventory", "hosts.yml");
  expect(read("MIGRATION.md").match(/(?<=dictionary in the inventory variable )\w+/g)).toEqual(["same"]);
});

test("reports only the manual task in a module with per-host arguments", async () => {
  const { run } = createProject({
    hosts: "a port=81",
    "site.yml": "- { hosts: all, roles: [shop] }",
    "roles/shop/defaults/main.yml": "port: 80",
    "roles/shop/tasks/main.yml": '- copy: { dest: /x, content: "port {{ port }}" }\n- acme.tools.copy: {}',
  });
  await run("migrate", "ansible", "site.yml", "-inventory", "hosts");
  const { diagnostics } = JSON.parse((await run("-chdir=conn3x", "validate", "-json")).stdout);
  expect(diagnostics.map(({ code }: { code: string }) => code)).toEqual(["manual-task"]);
});

test.each([
  [[], "The inventory that ansible.cfg names was not read"],
  [[], "The setting private_key_file in ansible.cfg was not translated"],
  [["-i", "hosts"], 'Did you mean "-inventory"? Run "conn3x help migrate ansible"'],
  [["-vault-password-file", "missing"], "Failed to read missing: no such file or directory."],
])("with the options %j, reports: %s", async (options, message) => {
  const { run } = createProject({
    "ansible.cfg": "[defaults]\ninventory = hosts\nprivate_key_file = key\n",
    "site.yml": "- { hosts: all, tasks: [{ copy: { dest: /x, content: x } }] }",
  });
  const { stdout, stderr } = await run("migrate", "ansible", "site.yml", ...options);
  expect((stdout + stderr).replace(/\s+/g, " ")).toContain(message);
});

/** The output of `ansible-vault encrypt` for `vault_db_password: s3cr3t-Pw`, with the password hunter2. */
const vaultFile = `$ANSIBLE_VAULT;1.1;AES256
66643139373133336432393531356333396439636462396461356238343164646161646133393733
3362353330373138643063613534656661343834343561330a613834316466363562306137383163
64356563356333663532303633663662346439383864653161333332666639353966343437323332
3934336366376231360a666262323732383762313661343034643037303663383862366130383565
61616137333466643533313932366362613264393034613031353034633564303431
`;

test("makes the tasks manual that would fail the plan, also with an encrypted inventory", async () => {
  const { cwd, run, listResults } = createProject({
    hosts: "web base=/srv/shop\n",
    password: "hunter2\n",
    "group_vars/all.yml": vaultFile,
    "site.yml": `
- hosts: all
  roles: [one, two]
  tasks:
    - { command: ls, register: listing }
    - { name: late, copy: { dest: "/{{ item }}", content: x }, loop: "{{ listing.stdout_lines }}" }
`,
    "roles/one/tasks/main.yml":
      '- { name: open, file: { path: "{{ base }}", state: directory, mode: "0755" } }',
    "roles/two/tasks/main.yml":
      '- { name: close, file: { path: "{{ base }}", state: directory, mode: "0700" } }',
  });
  const migrate = (...args: string[]) =>
    run("migrate", "ansible", "site.yml", "-inventory=hosts", "-vault-password-file=password", ...args);
  await migrate();
  expect(listResults()).toMatchObject({ close: "manual", late: "manual" });
  expect((await migrate(`-out=${cwd}-outside`)).status).toBe(2);
});

test("keeps values that do not depend on a vaulted variable visible", async () => {
  const loops = {
    groups: ["groups.db", "db2", "db1"],
    attribute: ["[hostvars[groups['db'][0]].zone]", "west"],
    extract: ["groups.db | map('extract', hostvars, 'ansible_host') | list", "10.0.0.2", "10.0.0.1"],
    unevaluated: ["needs_play", "play-inventory"],
  };
  const tasks = Object.entries(loops).map(
    ([name, [items]]) =>
      `    - { file: { path: "{{ root }}/${name}-{{ item }}", state: directory }, loop: "{{ ${items} }}" }`,
  );
  const { cwd, run } = createProject({
    password: "hunter2",
    "password.tfvars": 'vault_password = "hunter2"',
    hosts:
      "web ansible_connection=local\n[db]\ndb2 ansible_host=10.0.0.2 zone=west\ndb1 ansible_host=10.0.0.1",
    "group_vars/all/vars.yml":
      'token: "{{ vault_db_password }}"\nown: inventory\nneeds_play: ["{{ from_play }}-{{ own }}"]',
    "group_vars/all/vault.yml": vaultFile,
    "site.yml": `
- hosts: web
  vars: { from_play: play }
  tasks:
    - copy: { dest: "{{ root }}/secret", content: "{{ hostvars['db1'].token }}" }
${tasks.join("\n")}`,
  });
  await run("migrate", "ansible", "site.yml", "-inventory", "hosts", "-vault-password-file", "password");
  const { stdout, stderr } = await run(
    "-chdir=conn3x",
    "plan",
    `-var=root=${cwd}`,
    "-var-file=../password.tfvars",
  );
  expect(stderr).not.toContain("Error");
  for (const [name, [, ...items]] of Object.entries(loops))
    for (const item of items) expect(stdout).toContain(`${name}-${item}`);
  expect(stdout).not.toContain("s3cr3t-Pw");
});

test("requires a variable that only a constant loop uses", async () => {
  const { run, read } = createProject({
    "site.yml": `
- hosts: all
  tasks:
    - { file: { path: "{{ base }}/{{ item }}", state: directory }, loop: [a, b], when: item != 'a' }
`,
  });
  expect((await run("migrate", "ansible", "site.yml")).status).toBe(0);
  expect(read("main.circuit.hcl")).toContain('variable "base" {\n}');
});

/** Translates `site.yml` with the inventory `hosts`, and returns the names of the tasks whose row in the report contains a string. */
async function migrateSite(files: Readonly<Record<string, string>>) {
  const { run, read } = createProject({ hosts: "web\n", ...files });
  await run("migrate", "ansible", "site.yml", "-inventory", "hosts", "-plays", "circuits");
  const rows = [...read("MIGRATION.md").matchAll(/^\| \S+:\d+ \| (.*?) \|(.*)/gm)];
  const listTasks = (text: string) =>
    rows.filter(([, , rest]) => rest!.includes(text)).map(([, name]) => name);
  return { run, read, listTasks };
}

test("names the differences in key order, flattening and tags, and the handler that hides another", async () => {
  const { listTasks } = await migrateSite({
    "plain.yml": "- command: /bin/plain\n",
    "tagged.yml": "- { command: /bin/tagged, tags: inner }\n",
    "roles/shop/defaults/main.yml": "sorted: { a: 1, b: 2 }\nunsorted: { b: 1, a: 2 }\n",
    "roles/shop/tasks/main.yml": `
- { name: iterates, copy: { dest: /a, content: "{{ sorted | to_json }}" } }
- { name: selects, copy: { dest: /b, content: "b={{ unsorted.b }}" }, tags: inner }
`,
    "site.yml": `
- hosts: all
  tasks:
    - { name: tagged role, include_role: { name: shop } }
    - { name: own tag, include_tasks: plain.yml, tags: outer }
    - { name: inner tag, include_tasks: tagged.yml }
    - { name: no tag, include_tasks: plain.yml }
    - { name: applied, include_tasks: { file: plain.yml, apply: { tags: outer } }, tags: outer }
    - { name: always, include_tasks: tagged.yml, tags: always }
    - { name: import, import_tasks: tagged.yml, tags: outer }
    - { name: any items, command: "echo {{ item }}", with_items: "{{ given }}" }
    - { name: dictionaries, command: "echo {{ item.name }}", with_items: "{{ given }}" }
    - { name: literal items, command: "echo {{ item }}", with_items: [a, [b]], notify: twin }
    - { name: looped role, include_role: { name: shop, allow_duplicates: false }, loop: [a, b] }
  handlers:
    - { name: twin, command: /bin/one }
    - { name: twin, command: /bin/two }
    - { name: unused, command: /bin/three }
`,
  });
  expect(listTasks("shared-key-order")).toEqual(["iterates"]);
  expect(listTasks("include-tags")).toEqual(["tagged role", "own tag", "inner tag"]);
  expect(listTasks("nested-lists")).toEqual(["any items"]);
  expect(listTasks("allow_duplicates")).toEqual(["looped role"]);
  expect(listTasks("site.yml:16 has the same name")).toEqual(["twin"]);
  expect(listTasks("No task notifies it")).toEqual(["unused"]);
});

test("finds the user of a task, and reports assumptions and overridden inventory variables", async () => {
  const cron = "cron: { name: job, job: /bin/job }";
  const { read, listTasks } = await migrateSite({
    hosts: "bare\nlogin ansible_user=deploy\nadmin ansible_user=deploy ansible_become=true\n",
    "roles/jobs/tasks/main.yml": `- { name: in role, ${cron} }\n`,
    "site.yml": `
- hosts: bare
  tasks:
    - { name: unknown crontab, ${cron} }
    - { name: unknown home, file: { path: ~/a, state: directory } }
    - { name: unknown keys, known_hosts: { name: git.example, state: absent } }
    - { name: named, cron: { name: other, job: /bin/job, user: shop } }
    - { name: becomes, file: { path: ~/b, state: directory }, become: true }
- { hosts: login, roles: [jobs] }
- hosts: admin
  roles: [jobs]
  tasks:
    - { name: agrees, command: /bin/a, become: true }
    - { name: disagrees, command: /bin/b, become: false }
`,
  });
  expect(listTasks("assumed-root")).toEqual(["unknown crontab", "unknown home", "unknown keys"]);
  expect(listTasks("login-precedence")).toEqual(["disagrees"]);
  expect(listTasks("manual")).toEqual([]);
  expect(read("main.circuit.hcl")).toMatch(/ansible_user += .*inventory\[host\.name\]/);
  expect(read("modules/jobs/jobs.circuit.hcl")).toMatch(/crontab += .*ansible_user/);
  expect(read("modules/jobs_2/jobs_2.circuit.hcl")).toMatch(/crontab += "root"/);
});

test("reports that a declarative step whose failure is ignored stays in the plan", async () => {
  const { listTasks } = await migrateSite({
    "site.yml": `
- hosts: all
  tasks:
    - { name: never fails, apt: { name: a }, failed_when: false }
    - { name: ignores errors, apt: { name: b }, ignore_errors: true }
    - { name: strict, apt: { name: c }, ignore_errors: false }
    - { name: read, stat: { path: /a }, register: a, ignore_errors: true }
`,
  });
  expect(listTasks("ignored-failure")).toEqual(["never fails", "ignores errors"]);
});

test("makes a task manual if it uses the variable of a role that only some hosts import", async () => {
  const { listTasks } = await migrateSite({
    hosts: "a flag=1\nb flag=0\n",
    "roles/extra/vars/main.yml": "colour: red\n",
    "roles/extra/tasks/main.yml": "- { name: in role, copy: { dest: /a, content: '{{ colour }}' } }\n",
    "extra.yml": "- import_role: { name: extra }\n",
    "site.yml": `
- hosts: all
  vars: { colour: blue }
  tasks:
    - { include_tasks: extra.yml, when: flag == 1 }
    - { name: after, copy: { dest: /b, content: "{{ colour }}" } }
`,
  });
  expect(listTasks("manual")).toEqual(["after"]);
});

test("a manual step keeps the keywords of its task and its block, or fails validation without them", async () => {
  const { read, run } = await migrateSite({
    hosts: "a stage=test\nb stage=live\n",
    "site.yml": `
- hosts: all
  tasks:
    - when: stage == 'test'
      become: true
      become_user: postgres
      environment: { PGPORT: "5433" }
      block:
        - { name: wipe, acme.db.wipe: {}, delegate_to: b, run_once: true }
        - { name: each, acme.db.drop: {}, loop: [1, 2], when: item > 1 }
`,
  });
  const [, wipe, each] = read("main.circuit.hcl").replace(/#.*/g, "").replace(/\s+/g, " ").split(' step "');
  for (const text of ['== "test"', 'become_user = "postgres"', 'PGPORT = "5433"'])
    for (const step of [wipe, each]) expect(step).toContain(text);
  expect(wipe).toContain('run_once = true run_on = "b"');
  expect(each).toContain("local.manual_each_when");
  const { diagnostics } = JSON.parse((await run("-chdir=conn3x", "validate", "-json")).stdout);
  expect(new Set(diagnostics.map(({ code }: { code: string }) => code))).toEqual(new Set(["manual-task"]));
});

test("a command that check mode skips does not run in the plan", async () => {
  const read = (name: string) =>
    `{ name: ${name}, command: /bin/${name}, changed_when: false, register: ${name}`;
  const use = (name: string) => `{ copy: { dest: /${name}, content: "{{ ${name}.stdout }}" } }`;
  const { listTasks } = await migrateSite({
    "included.yml": `- ${read("included")} }\n- ${use("included")}\n`,
    "roles/one/tasks/main.yml": `- ${read("inrole")} }\n- ${use("inrole")}\n`,
    "site.yml": `
- hosts: all
  vars: { dry: "{{ ansible_check_mode }}" }
  roles: [{ role: one, when: not ansible_check_mode }]
  tasks:
    - ${read("plain")} }
    - ${read("direct")}, when: not ansible_check_mode }
    - ${read("indirect")}, when: not dry }
    - { include_tasks: included.yml, when: not ansible_check_mode }
${["plain", "direct", "indirect"].map((name) => `    - ${use(name)}`).join("\n")}
`,
  });
  expect(listTasks("runs-in-plan")).toEqual(["plain"]);
  expect(listTasks("runs-once").toSorted()).toEqual(["direct", "included", "indirect", "inrole"]);
});

test("reports a list of files and a path that the migration has fixed", async () => {
  const { listTasks } = await migrateSite({
    "files/a.conf": "",
    "site.yml": `
- hosts: all
  tasks:
    - { name: glob, copy: { src: "{{ item }}", dest: /etc/ }, with_fileglob: "*.conf" }
    - { name: path, command: "{{ playbook_dir }}/build", delegate_to: localhost }
    - { name: source, copy: { src: "{{ playbook_dir }}/files/a.conf", dest: /b } }
`,
  });
  expect([listTasks("fixed-file-list"), listTasks("controller-path")]).toEqual([["glob"], ["path"]]);
});

test("a step on the controller does not log in as remote_user", async () => {
  const task = (name: string) => `{ shell: "touch ${join(workspace, name)}", delegate_to: localhost }`;
  const { run } = await migrateSite({
    hosts: "a ansible_host=127.0.0.1 ansible_port=1\n",
    "roles/one/tasks/main.yml": `- ${task("from-role")}\n`,
    "site.yml": `
- { hosts: all, remote_user: nobody, roles: [one], tasks: [${task("from-play")}] }
- { hosts: localhost, remote_user: nobody, tasks: [{ shell: "true" }] }
`,
  });
  const { status, stdout, stderr } = await run("-chdir=conn3x", "apply", "-auto-approve");
  expect(status, stdout + stderr).toBe(0);
  expect(["from-role", "from-play"].filter((name) => !existsSync(join(workspace, name)))).toEqual([]);
});

/** Runs the migration with `-keep-playbook`, and returns the locations of each construct in the report. */
async function keepPlaybook(files: Readonly<Record<string, string>>, ...args: string[]) {
  const { cwd, run, read } = createProject(files);
  const { status, stdout, stderr } = await run("migrate", "ansible", ...args, "-keep-playbook");
  expect(stderr).toBe("");
  const sections = [...read("MIGRATION.md").matchAll(/^(.+?): .*\n\n((?:- .*\n)+)/gm)];
  const found = sections.map(([, name, list]) => [name, list!.match(/(?<=^- ).*/gm)!.sort()] as const);
  for (const location of found.flatMap(([, locations]) => locations)) expect(stdout).toContain(location);
  const circuit = read("main.circuit.hcl").replace(/\s+/g, " ");
  return { cwd, run, status, circuit, found: Object.fromEntries(found) };
}

test("suggests -keep-playbook, which needs no translation, role or vault password", async () => {
  const encrypted = "$ANSIBLE_VAULT;1.1;AES256\n3030\n";
  const files = {
    "ansible.cfg": "[defaults]\ninventory = hosts\nroles_path = roles\nremote_user = deploy\n",
    hosts: "[web]\nweb1\n[db]\ndb1\n",
    "group_vars/web/vault.yml": encrypted,
    "roles/odd/vars/main.yml": encrypted,
    "roles/odd/tasks/main.yml": "- acme.tools.copy: {}\n",
    "playbooks/site.yml": "- { hosts: web, roles: [odd, acme.installed] }\n- hosts: web[0]\n",
  };
  const translated = createProject(files);
  await translated.run("migrate", "ansible", "playbooks/site.yml");
  expect(translated.read("MIGRATION.md")).toContain("run the migration with -keep-playbook.");
  const { status, circuit, found } = await keepPlaybook(files, "playbooks/site.yml");
  expect(found).toEqual({});
  expect(status).toBe(0);
  expect(circuit).toContain('variable "vault_password"');
  expect(circuit).toContain('if contains(host.groups, "web") || name == "web" } ssh { user = "deploy" }');
  expect(circuit).toContain('ansible { playbook = "../playbooks/site.yml" directory = ".." }');
});

test("selects the hosts of all plays of a kept playbook, and reports logins that differ", async () => {
  const { run, status, circuit, found } = await keepPlaybook(
    {
      hosts: "[web]\nweb1\n[db]\ndb1\n[unused]\nother\n",
      "site.yml": `- { hosts: localhost, tasks: [{ add_host: name=new }] }
- import_playbook: plays/db.yml
- hosts: "{{ target | default('web') }}"
  serial: 1
  remote_user: root
`,
      "plays/db.yml": "- hosts: db\n",
    },
    ...["site.yml", "-inventory", "hosts"],
  );
  expect(found).toEqual({ remote_user: ["site.yml:5"] });
  expect(status).toBe(2);
  expect(circuit).toContain('if contains(host.groups, "db") || contains(host.groups, "web") }');
  expect(circuit).toContain('inventory = "../hosts" }');
  const validation = await run("-chdir=conn3x", "validate");
  expect(validation.status, validation.stderr).toBe(0);
});

test("a kept playbook finds a key that its inventory names by a relative path", async () => {
  const hosts = "web1 ansible_private_key_file=keys/web\nweb2 ansible_private_key_file=/keys/web\nweb3\n";
  const { cwd } = await keepPlaybook(
    { hosts, "site.yml": "- hosts: all\n" },
    "site.yml",
    "-inventory",
    "hosts",
  );
  const input = '[for host in local.inventory : try(host.private_key_file, "none")]\n';
  const { stdout, stderr } = await program.run(["-chdir=conn3x", "console"], { cwd, input });
  expect(stdout.match(/(?<=")[./\w]+(?=")/g), stderr).toEqual(["../keys/web", "/keys/web", "none"]);
});

test("leaves a placeholder for the hosts of a kept playbook that it cannot determine", async () => {
  const site = "- hosts: 'web:&{{ stage }}'\n- import_playbook: acme.tools.setup\n";
  const { run, status, found } = await keepPlaybook({ "site.yml": site }, "site.yml");
  expect([status, found["unknown hosts"]]).toEqual([2, ["site.yml:1", "site.yml:2"]]);
  const { diagnostics } = JSON.parse((await run("-chdir=conn3x", "validate", "-json")).stdout);
  expect(diagnostics.map(({ code }: { code: string }) => code)).toEqual(["manual-task"]);
});
