/** Translates tasks for the modules that the lab does not cover. The translator makes a task manual if its steps do not validate. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { createHclEvaluator } from "../../../src/cli/migrate/hcl-evaluator.ts";
import { validateOutput } from "../../../src/cli/migrate/validate-output.ts";
import { migrateAnsible } from "../../../src/migrate/index.ts";

/** Translates a play, and returns the report and the circuit with white space collapsed. */
async function translate(tasks: readonly string[]) {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-modules-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const [path, out] = [join(directory, "site.yml"), join(directory, "out")];
  writeFileSync(path, `- hosts: all\n  tasks:\n${tasks.map((task) => `    - ${task}\n`).join("")}`);
  const defaults = {
    inventory: undefined,
    systems: ["Debian"],
    inputs: [],
    rolesPaths: [],
    vaultPassword: undefined,
    width: 500,
  };
  const result = await migrateAnsible({
    ...defaults,
    path,
    out,
    plays: "circuits",
    evaluate: createHclEvaluator(),
    validate: validateOutput,
  });
  if ("error" in result) throw new Error(result.error);
  return { ...result, circuit: readFileSync(join(out, "main.circuit.hcl"), "utf8").replace(/\s+/g, " ") };
}

const translated: readonly (readonly [task: string, expected: string])[] = [
  ["apt: { name: a, state: absent, purge: yes }", 'name = "a" state = "purged" allow_removal = ["*"]'],
  ['apt: { name: "b={{ version }}", default_release: "" }', 'name = "b" version = '],
  ["apt: name=quiet policy_rc_d=101", 'name = "quiet" start_services = false'],
  ["dnf: { name: kept, enablerepo: '', disable_gpg_check: no }", 'name = "kept"'],
  [
    "apt: deb=/tmp/d.deb install_recommends=no allow_downgrade=yes",
    "--no-install-recommends --allow-downgrades install /tmp/d.deb",
  ],
  ["get_url: { url: 'https://f.example/u.zip', dest: /opt/u.zip, http_agent: shop, timeout: 5 }", '"shop" }'],
  ["{ name: app, unarchive: { src: site.yml, dest: /opt, creates: /opt/app } }", "step.app_existing.exists"],
  ["{ name: tool, copy: { src: site.yml, dest: /srv/tools } }", 'path = "/srv/tools/site.yml"'],
  ["apt: upgrade=dist", 'package_upgrade { allow_removal = ["*"]'],
  ["apt: deb=/tmp/c.deb", "dpkg-deb -f /tmp/c.deb Version"],
  [
    "apt_repository: { repo: 'deb [arch=amd64] https://u:p@get.example/a-b x main' }",
    "sources.list.d/get_example_a_b.list",
  ],
  ["apt_repository: repo=ppa:team/stable", "add-apt-repository -y ppa:team/stable"],
  ["apt_key: { id: '0xAB12CD34', keyserver: keys.example }", "apt-key adv --list-public-keys AB12CD34"],
  [
    "deb822_repository: { name: a b, uris: 'https://d.example', suites: [x], trusted: yes }",
    "X-Repolib-Name: a b",
  ],
  ["yum_repository: { name: e, description: E, baseurl: 'https://e.example', gpgcheck: no }", "gpgcheck = 0"],
  ["pip: { name: flask, version: '3.0', virtualenv: /srv/env }", 'packages = ["flask==3.0"]'],
  ["pip: { name: 'a>=1', state: latest }", "pip3 install -U 'a>=1'"],
  ["npm: name=yarn global=yes", "npm install --global yarn"],
  ["gem: { name: rake, version: '13.0', user_install: no }", "--no-user-install rake --version 13.0"],
  ["snap: { name: [lxd], channel: 5.0/stable, classic: yes }", 'channel = "5.0/stable" classic = true'],
  [
    "assemble: { src: /srv/parts, dest: /srv/whole, delimiter: '#' }",
    String.raw`path = "/srv/whole" directory = "/srv/parts" separator = "#\n"`,
  ],
  ["reboot: { reboot_timeout: 90 }", "reboot { timeout = 90 }"],
  ["seport: { ports: '8081,9000-9002', proto: udp, setype: a_t }", 'port = "9000-9002/udp" type = "a_t"'],
  ["sefcontext: { target: '/srv/s(/.*)?', setype: b_t }", 'files = "/srv/s(/.*)?" type = "b_t"'],
  ["hostname: name=web.example use=systemd", 'hostname { name = "web.example" }'],
  ["locale_gen: { name: [de_DE.UTF-8, fr_FR.UTF-8] }", 'locale { name = "fr_FR.UTF-8" }'],
  ["timezone: name=Europe/Berlin", 'timezone { name = "Europe/Berlin" }'],
  ["file: { path: /srv/a, state: directory, mode: 'u=rwx,go=' }", 'path = "/srv/a" mode = "0700"'],
  [
    String.raw`copy: { dest: /srv/v, content: v, validate: "{% if 1 %}\n  {{ inventory_hostname }} %s\n{% endif %}" }`,
    'trimspace(provider::conn3x::jinja_value( "{% if 1 %}',
  ],
  [
    "{ name: optional, file: { path: /srv/w, mode: a-s }, failed_when: false }",
    "when = step.optional_existing.exists",
  ],
  ["copy: { src: site.yml, dest: /etc/cron.allow }", 'path = "/etc/cron.allow" source'],
  ["copy: { src: site.yml, dest: /etc/cron.daily }", 'path = "/etc/cron.daily/site.yml"'],
  [
    "{ copy: { src: site.yml, dest: '{{ item }}' }, loop: [/usr/local/bin, /srv/copy.yml] }",
    'each.value == "/usr/local/bin" ?',
  ],
  ["apt: { name: htop, dpkg_options: 'force-confold,force-confdef' }", 'name = "htop"'],
  ["copy: { dest: /srv/b, content: b, mode: 644 }", 'mode = "01204"'],
  ["ini_file: { path: /srv/c, section: s, option: o, value: v, no_extra_spaces: yes }", 'separator = "="'],
  [
    "get_url: { url: 'https://f.example/g?x=1', dest: /opt/, checksum: 'sha256:https://f.example/SUMS' }",
    'path = "/opt/g"',
  ],
  [
    "unarchive: { src: 'https://f.example/h.tgz', dest: /opt/h, remote_src: yes, extra_opts: [--strip-components=1] }",
    "strip = 1",
  ],
  [
    "git: { repo: 'https://f.example/i', dest: /srv/i, version: HEAD, force: yes }",
    'url = "https://f.example/i" local_changes = "discard"',
  ],
  ['service: { name: j, state: "{{ j_state }}" }', "running = { started = true, stopped = false }["],
  ["sysctl: { name: vm.k, value: yes }", 'value = "1" path = "/etc/sysctl.conf"'],
  ["modprobe: { name: l, persistent: present }", "/etc/modules-load.d/l.conf"],
  ["apache2_module: name=ssl", "test -e /etc/apache2/mods-enabled/ssl.load"],
  ["firewalld: { port: 81/tcp, zone: dmz, state: disabled }", "firewall-cmd --remove-port=81/tcp --zone=dmz"],
  ["postgresql_ext: { name: cube, db: n, login_password: p }", 'secret_environment = { PGPASSWORD = "p" }'],
  ["{ file: { path: ~/s, state: directory }, become: true, become_user: s }", ".entries)[0][4]}/s"],
  ["lineinfile: { path: ~shop/.profile, line: a }", 'getent { database = "passwd" key = "shop" }'],
  ["ufw: state=enabled", "grep -qx 'Status: active'"],
  [
    "postgresql_user: { name: m, role_attr_flags: 'NOLOGIN,CREATEDB' }",
    "login = false create_database = true",
  ],
  ["postgresql_privs: { db: n, roles: m, privs: SELECT, objs: ALL_IN_SCHEMA }", 'on = "all_tables"'],
  [
    "mysql_user: { name: o, password: p, priv: 'o.*:select,GRANT' }",
    'privileges = ["SELECT"] grant_option = true',
  ],
  ["user: { name: aged, password_expire_max: 90 }", "password_max_days = 90"],
  ["docker_container: { name: qq, image: q, state: stopped }", "running = false"],
  ['authorized_key: { user: r, key: "{{ r_key }}", path: /srv/r/.ssh/keys }', 'owner = "r" mode = "0700"'],
  ['command: { argv: [ls, "{{ flag | default(omit) }}"] }', "word if word != null]"],
  ["command: { argv: [git, config, a.b, true] }", 'argv = ["git", "config", "a.b", "True"]'],
  ["command: ls a > b", 'argv = ["ls", "a", ">", "b"] }'],
  ["command: ls '' a#b ~/c", 'argv = ["ls", "", "a#b", "~/c"] expand_argv = true'],
  ["command: ssh-keygen -N '' -f {{ ansible_hostname }}", `split_arguments("ssh-keygen -N '' -f \${`],
  [
    "file: { path: /srv/x, state: directory, recurse: yes, mode: 'u=rwX,g=rX,o=' }",
    'mode = "0750" recurse = true',
  ],
];

test("translates the parameters of each module into valid steps", async () => {
  const { report, manualTasks, isValid, circuit } = await translate(translated.map(([task]) => task));
  expect({ manualTasks, isValid }, report).toEqual({ manualTasks: 0, isValid: true });
  for (const [task, expected] of translated) expect.soft(circuit, task).toContain(expected);
  for (const difference of ["zone-link", "text-layout", "assembled-parts", "reboot-once"])
    expect.soft(report).toContain(difference);
});

test("touches a new file, but does not create the target of a dangling link", async () => {
  const cwd = mkdtempSync(join(tmpdir(), "conn3x-touch-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  symlinkSync("target", join(cwd, "link"));
  const { circuit } = await translate(["new", "link"].map((name) => `file: path=${cwd}/${name} state=touch`));
  const scripts = circuit.match(/(?<=run = ")[^"]+/g)!;
  expect(scripts.map((script) => spawnSync("sh", ["-c", script]).status === 0)).toEqual([true, false]);
  expect(readdirSync(cwd).sort()).toEqual(["link", "new"]);
});

test("writes a file into a destination that an earlier task has created as a directory", async () => {
  const { circuit, manualTasks, report } = await translate([
    "file: path=/srv/app/conf state=directory",
    "copy: src=site.yml dest=/srv/app/conf",
    "template: src=site.yml dest=/srv/app",
    "file: { path: '/srv/{{ site }}', state: directory }",
    "get_url: { url: 'https://f.example/g', dest: '/srv/{{ site }}' }",
    "user: name=shop",
    "{ copy: { src: site.yml, dest: '{{ item }}' }, loop: [/home/shop, /srv/other] }",
    "{ file: { path: '{{ item.path }}', state: directory }, loop: '{{ paths }}', when: item.folder }",
    "{ copy: { src: site.yml, dest: '{{ item.path }}' }, loop: '{{ paths }}', when: not item.folder }",
    "file: path=/srv/old state=directory",
    "file: path=/srv/old state=absent",
    "copy: src=site.yml dest=/srv/old",
  ]);
  expect(manualTasks, report).toBe(0);
  for (const path of ["/srv/app/conf/site.yml", "/srv/app/site.yml", `/srv/\${var.site}/g`])
    expect.soft(circuit).toContain(`path = "${path}"`);
  expect(circuit).toContain('each.value == "/home/shop" ?');
  expect(circuit).toContain("file { path = each.value.path source");
  expect(circuit).toContain('file { path = "/srv/old" source');
});

test("reboots after a change, but never on a host that skips the changing task", async () => {
  const { report, manualTasks, isValid, circuit } = await translate([
    "{ name: tune, copy: { dest: /a, content: a }, when: ansible_hostname == 'a', notify: restart }\n" +
      "  handlers:\n    - { name: restart, reboot: {} }",
  ]);
  expect({ manualTasks, isValid }, report).toEqual({ manualTasks: 0, isValid: true });
  expect(circuit).toContain(
    'step "restart" { when = host.facts.ansible.hostname == "a" reboot { triggers = { tune = step.tune.revision } }',
  );
  expect(report).toContain("reboot-handler");
});

test("ignores the exit status only of a query whose output a loop needs in the plan", async () => {
  const { report, circuit } = await translate([
    "{ shell: list-a, register: a, changed_when: false }",
    "{ shell: list-b, register: b, changed_when: false }",
    "{ copy: { dest: '/srv/{{ item }}', content: '{{ b.stdout }}' }, loop: '{{ a.stdout_lines }}' }",
  ]);
  expect(circuit).toContain('query { run = "list-a" any_exit_code = true }');
  expect(circuit).toContain('query { run = "list-b" }');
  expect(circuit).toContain('on_remove = "keep"');
  expect(report).toContain("loop-query");
});

test("follows a change through a fact that also tests a task for another system", async () => {
  const { report, manualTasks, circuit } = await translate([
    "{ copy: { dest: /a, content: a }, register: a }",
    "set_fact: { installed: '{{ (false and b.changed) or a.changed }}' }",
    "{ name: secure, shell: secure, when: installed | bool }",
  ]);
  expect(manualTasks, report).toBe(0);
  expect(circuit).toContain("notify = [handler.secure]");
});

test("checks the directory of a file only if neither the system nor an earlier step provides it", async () => {
  const { circuit, manualTasks, report } = await translate([
    "copy: { dest: /etc/shop/a, content: a }",
    "copy: { src: site.yml, dest: /srv/created/ }",
    "file: { path: '/srv/{{ site }}/conf', state: directory }",
    "copy: { dest: '/srv/{{ site }}/a', content: a }",
    "user: name=shop",
    "copy: { dest: /home/shop/a, content: a }",
    "copy: { dest: /data/one/a, content: a }",
    "copy: { dest: /data/one/b, content: b }",
    "get_url: { url: 'https://f.example/a', dest: /data/two/a }",
    "file: { path: /data/three/a, src: /a, state: link }",
    "unarchive: { src: 'https://f.example/a.tgz', dest: /data/four, remote_src: yes }",
  ]);
  expect(manualTasks, report).toBe(0);
  expect(circuit.match(/(?<=unless = "test -d )[^"]*/g)).toEqual(
    ["one", "two", "three", "four"].map((name) => `/data/${name}`),
  );
});

const afterChange = (task: string, ...later: readonly string[]) =>
  translate(["{ apt: name=php, register: php }", `{ ${task}, when: php.changed }`, ...later]);

test.each([
  ["file: path=/etc/php state=absent", "copy: { dest: /etc/php/a.ini, content: a }"],
  ["file: path=/etc/a.ini state=absent", "copy: { dest: /etc/a.ini, content: a, force: false }"],
  ["file: 'path={{ item }} state=absent', loop: [/etc/a, /etc/b]", "file: path=/etc/b src=/c state=link"],
  ["command: rm -f /opt/built", "command: make creates=/opt/built"],
  ["apt: name=nginx state=absent", "apt: { name: [curl, nginx] }"],
  ["service: name=shop state=stopped", "service: name=shop.service state=started"],
])("makes %s manual after a change if a later task restores its object", async (task, later) => {
  const { report, manualTasks } = await afterChange(task, later);
  expect(manualTasks, report).toBe(1);
  expect(report).toContain("site.yml:5 restores");
});

test("keeps a handler whose object no step needs, or that another handler restores", async () => {
  const { report, manualTasks } = await afterChange(
    "service: name=shop state=stopped",
    "{ file: path=/etc/a state=absent, when: php.changed }",
    "copy: { dest: /etc/ab, content: a }",
    "{ service: name=shop state=started, when: php.changed }",
    "service: name=shop state=started",
  );
  expect(manualTasks, report).toBe(0);
});

test("skips the deletion of files that a later step replaces", async () => {
  const loop = "loop: '{{ folders }}'";
  const { circuit, manualTasks, report } = await afterChange(
    `name: clean, file: { path: '/etc/{{ item }}/a.ini', state: absent }, ${loop}`,
    `{ copy: { dest: '/etc/{{ item }}/a.ini', content: a }, ${loop} }`,
  );
  expect(manualTasks, report).toBe(0);
  expect(circuit).toContain('handler "clean" { when = false');
});

test("reports that root keeps its socket login only for the local account", async () => {
  const report = async (account: string) => (await translate([`mysql_user: ${account} password=p`])).report;
  expect(await report("name=root")).toContain("socket-login");
  expect((await report("name=root host=127.0.0.1")) + (await report("name=shop"))).not.toContain(
    "socket-login",
  );
});

const manual: readonly (readonly [task: string, reason: string])[] = [
  ["apt: name=a state=build-dep", "supports state only"],
  ["unarchive: { src: site.yml, dest: /opt, mode: '0600' }", "cannot apply mode"],
  ["lineinfile: { path: /a, regexp: ^a, line: a, firstmatch: yes }", "With firstmatch"],
  ["lineinfile: { path: /a, search_string: a, line: a, firstmatch: yes }", "With firstmatch"],
  ["apt: name=a policy_rc_d=0", "supports policy_rc_d only"],
  ["apt: name=a state=latest policy_rc_d=101", "only for installing packages"],
  ["apt: name=a force=yes", "force turns off a security check"],
  ["apt: upgrade=dist default_release=b", "does not support default_release"],
  ["dnf: name=a enablerepo=epel", "does not support enablerepo"],
  ["dnf: name=a exclude=b", "does not support exclude"],
  ["apt_repository: repo=ppa:a/b filename=c", "filename of apt_repository"],
  ["apt_repository: repo=ppa:a/b codename=c", "does not support codename"],
  ["blockinfile: { path: /a, block: a, append_newline: yes }", "supports append_newline only"],
  ["copy: { dest: /a, content: a, setype: a_t }", "setype of copy"],
  ["copy: { src: site.yml, dest: /a/, directory_mode: g+w }", "relative directory_mode"],
  ["copy: { src: ./, dest: /a, backup: true }", "which copies a directory, has no equivalent of backup"],
  ["cron: name=a job=b backup=yes", "supports backup only"],
  ["file: path=/a state=directory recurse=yes mode=0755", "makes every file executable"],
  ["file: path=/a src=/b state=link follow=no owner=c", "owner or group of the link"],
  ["get_url: url=https://a.example/a dest=/a force=yes", "in every run"],
  ["get_url: url=https://a.example/a dest=/a validate_certs=no", "validate_certs turns off"],
  ["git: repo=git@a.example:a dest=/a accept_hostkey=yes", "accept_hostkey turns off"],
  ["mysql_user: name=a priv=a.*:SELECT append_privs=yes", "supports append_privs only"],
  ["reboot: test_command=ready", "supports test_command only"],
  ["service: name=a state=started pattern=b", "does not support pattern"],
  ["user: name=a state=absent force=yes", "removes an account that is in use"],
  ["apt: name=a fail_on_autoremove=yes", "fail_on_autoremove"],
  ["copy: { src: '/var/cache/{{ ansible_architecture }}/a', dest: /a }", "outside the project"],
  [
    "{ copy: { src: '{{ item }}', dest: /a }, with_first_found: [{ files: [a], paths: 'b:c', skip: true }] }",
    "Write them as a list",
  ],
  ["file: path=relative state=directory", "The setting path of a directory step"],
  ["lineinfile: { path: /a, regexp: '^(?!#)a', line: a }", "RE2"],
  ['lineinfile: { path: /a, line: "a\\nb" }', "line break"],
  ["user: name=a password=plain", "The setting password_hash of a user step"],
  ["seport: { ports: 81, proto: tcp, setype: a_t, state: absent }", "seport supports state only"],
  ["uri: url=http://a.example method=POST", "supports method only"],
  ["mysql_db: name=a state=import", "The setting state of a mysql_database step"],
];

test("makes a task manual if a parameter cannot be honoured", async () => {
  const { report, manualTasks } = await translate(manual.map(([task]) => task));
  expect(manualTasks, report).toBe(manual.length);
  for (const [, reason] of manual) expect.soft(report).toContain(reason);
});

test("keeps the tags of a manual task", async () => {
  const { circuit } = await translate(["{ block: [{ apt: name=a state=build-dep, tags: b }], tags: a }"]);
  expect(circuit).toMatch(/manual \{ reason = ".*" \} tags = \["a", "b"\]/);
});

test("names the variable that replaces a lookup", async () => {
  const { report } = await translate([
    `copy: { dest: /a, content: "{{ lookup('env', 'OWNER') | default('nobody', true) }}" }`,
  ]);
  expect(report).toContain("It uses var.lookup_env_OWNER.");
});
