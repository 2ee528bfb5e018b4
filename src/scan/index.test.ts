import { expect, test } from "vitest";
import type { HostObject, InstalledPackage, Survey, SurveyedFile } from "../survey/index.ts";
import { generateConfiguration } from "./index.ts";

const file = (path: string, content: string, rest: Partial<SurveyedFile> = {}): SurveyedFile => ({
  type: "file",
  path,
  status: "new",
  mode: 0o644,
  owner: "root",
  group: "root",
  package: undefined,
  size: content.length,
  isPrivate: false,
  isMachineSpecific: false,
  content: Buffer.from(content),
  ...rest,
});

const installed = (name: string, rest: Partial<InstalledPackage> = {}): [string, InstalledPackage] => [
  name,
  {
    name,
    version: "1.0",
    source: name,
    depends: [],
    recommends: [],
    isManual: true,
    isBase: false,
    isHeld: false,
    ...rest,
  },
];

const survey = (objects: readonly HostObject[], rest: Partial<Survey> = {}): Survey => ({
  packageManager: "dpkg",
  machineId: "",
  objects,
  packages: new Map(),
  runningUnits: new Map(),
  stockServices: [],
  directories: [],
  dataDirectories: [],
  outsideFiles: [],
  databases: [],
  removedPackages: [],
  ...rest,
});

function generate(surveys: Readonly<Record<string, Survey>>) {
  const hosts = new Map(Object.keys(surveys).map((address) => [address, { address }]));
  const { files, secrets } = generateConfiguration(new Map(Object.entries(surveys)), {
    circuit: "scanned",
    circuitFile: "main",
    reportFile: "report",
    secretsFile: "secrets",
    filesDirectory: "files",
    takenVariables: [],
    logins: { hosts, ssh: {} },
  });
  const texts = Object.fromEntries([...files].map(([path, content]) => [path, String(content)]));
  return { texts, secrets, circuit: texts.main!.replace(/\s+/g, " ") };
}

test("keeps the keys and sudo rules of cloud-init when their steps are removed", () => {
  const key = (user: string, name: string, options = "") =>
    ({
      type: "key",
      user,
      file: "/keys",
      path: undefined,
      key: `ssh-ed25519 ${name} ${name}`,
      options,
    }) as const;
  const { texts } = generate({
    a: survey([
      file("/etc/sudoers.d/90-cloud-init-users", "debian ALL=(ALL) ALL\nops ALL=(ALL) ALL\n", {
        mode: 0o440,
      }),
      file("/etc/sudoers.d/ann", "ann ALL=(ALL) ALL\n", { mode: 0o440 }),
      key(
        "root",
        "rescue",
        String.raw`command="echo 'Please login as the user \"debian\" rather than root.'"`,
      ),
      key("root", "ann"),
      key("debian", "rescue"),
      key("debian", "ann"),
      key("ops", "spare"),
      key("ann", "ann"),
    ]),
  });
  const kept = texts.main!.split('step "').filter((step) => /on_remove += "keep"/.test(step));
  expect(kept.map((step) => step.split('"')[0]).sort()).toEqual([
    "key_debian_rescue",
    "key_ops_spare",
    "key_root_rescue",
    "sudo_90_cloud_init_users",
  ]);
});

test("writes no step that would change a host with remains, repeated keys or an unmounted share", () => {
  const key = {
    type: "key",
    user: "bob",
    file: "/keys",
    path: undefined,
    key: "ssh-ed25519 AAAA laptop",
  } as const;
  const { circuit, texts } = generate({
    a: survey([
      { type: "membership", user: "ghost", group: "adm", isOrphaned: true },
      { type: "unit", name: "gone.service", status: "enabled", isRunning: false, isOrphaned: true },
      { ...key, options: 'from="10.0.0.1"' },
      { ...key, options: 'from="10.0.0.2"' },
      {
        type: "mount",
        path: "/nas",
        source: "nas:/",
        fileSystem: "nfs",
        options: [],
        pass: 0,
        isMounted: false,
      },
      { type: "package", name: "libc6:i386" },
    ]),
  });
  expect(circuit).not.toMatch(/ghost|gone|laptop/);
  expect(circuit).toMatch(/dpkg --add-architecture i386.*"libc6:i386".*live = false/);
  for (const subject of ["ghost in adm", "gone.service", "/keys: laptop"])
    expect(texts.report).toContain(subject);
});

test("orders the steps for a fresh host, and notifies the services that use a file", () => {
  const unit = "[Service]\nEnvironmentFile=/etc/shop.env\nWorkingDirectory=/var/lib/shop\n";
  const { circuit } = generate({
    a: survey(
      [
        { type: "firewall", backend: "ufw", rule: "deny all", isSupported: true },
        { type: "firewall", backend: "ufw", rule: "allow 22/tcp", isSupported: true },
        { type: "firewall", backend: "ufw", rule: "allow 'Nginx Full'", isSupported: false },
        { type: "firewall", backend: "ufw", rule: "allow $(reboot)", isSupported: false },
        file("/etc/ufw/ufw.conf", "ENABLED=yes\n"),
        { type: "unit", name: "shop.service", status: "enabled", isRunning: true },
        file("/etc/systemd/system/shop.service", unit),
        file("/etc/shop.env", "PORT=1\n"),
        file("/etc/nginx/conf.d/shop.conf", "gzip on;\n", { package: "nginx-common" }),
        { type: "membership", user: "bob", group: "docker" },
        { type: "package", name: "nginx" },
        { type: "group", name: "ops", gid: 2000, isSystem: false },
        file("/etc/apt/sources.list.d/shop.list", "deb http://example.org ./\n"),
      ],
      {
        packages: new Map([installed("nginx"), installed("nginx-common", { source: "nginx" })]),
        runningUnits: new Map([
          ["nginx.service", "nginx"],
          ["shop.service", undefined],
        ]),
        directories: [{ path: "/var/lib/shop", mode: 0o750, owner: "bob", group: "root" }],
      },
    ),
  });
  expect(
    [...circuit.matchAll(/(?:step|handler) "(\w+)"|notify = \[(.*?)\]/g)].map(
      ([, name, notify]) => name ?? notify,
    ),
  ).toEqual([
    "apt_sources_list_shop",
    "group_ops",
    "packages",
    "user_bob",
    "shop_directory",
    ...["nginx_conf_shop", "handler.reload_nginx"],
    ...["shop_env", "handler.restart_shop"],
    ...["shop_service", "handler.restart_shop"],
    ...["firewall_allow_22_tcp", "firewall_allow_nginx_full", "firewall_deny_all", "ufw_conf"],
    ...["restart_shop", "reload_nginx"],
  ]);
});

test("installs recommendations only for the packages that have brought some", () => {
  const packages = new Map([
    installed("git", { recommends: ["less"] }),
    installed("less", { isManual: false }),
    installed("tree", { recommends: ["git"], isHeld: true }),
    installed("jq", { recommends: ["libc"] }),
    installed("libc", { isManual: false, isBase: true }),
  ]);
  const objects = ["git", "jq", "tree"].map((name) => ({ type: "package", name }) as const);
  const { circuit } = generate({ a: survey(objects, { packages }) });
  expect(circuit).toContain('names = ["git"] install_recommends = true }');
  expect(circuit).toContain('names = ["jq"] install_recommends = false }');
  expect(circuit).toContain('versions = { "tree" = "1.0" } install_recommends = true hold = true }');
});

test("writes common steps once, and turns differences into host variables and conditions", () => {
  const host = (name: string, ...more: HostObject[]) =>
    survey([
      file("/etc/same", "same\n"),
      file("/etc/motd", `${name}\n`),
      file("/etc/key", `${name} key`, { isPrivate: true }),
      { type: "package", name: "tree" },
      ...more,
    ]);
  const { circuit, texts, secrets } = generate({
    a: host("a", { type: "package", name: "jq" }, file("/etc/extra", "")),
    b: host("b"),
  });
  expect(circuit.match(/step "\w+"/g)).toHaveLength(5);
  expect(circuit).toContain('vars = { packages_names = ["jq"] }');
  expect(circuit).toContain('vars = { motd_source = "files/system/b-motd" }');
  expect(circuit).toContain('source = try(host.vars.motd_source, "files/system/a-motd")');
  expect(circuit).toContain('names = concat(["tree"], try(host.vars.packages_names, []))');
  expect(circuit).toContain('step "extra" { when = host.name == "a"');
  expect(circuit).toContain('secret_content = lookup({ "b" = var.b_key }, host.name, var.a_key)');
  expect([texts["files/system/b-motd"], secrets.get("b_key")]).toEqual(["b\n", btoa("b key")]);
});

test("writes a shared circuit, and one for each purpose", () => {
  const account = { type: "user", status: "new", name: "ann", uid: 1500, group: "ann", comment: "" } as const;
  const host = (service: string, ...more: HostObject[]) =>
    survey(
      [
        { ...account, home: "/home/ann", shell: "/bin/sh", isSystem: false, hasHome: true },
        ...["adm", service].map((group) => ({ type: "membership", user: "ann", group }) as const),
        ...["tree", service].map((name) => ({ type: "package", name }) as const),
        ...["ntp", service].map(
          (name) => ({ type: "unit", name: `${name}.service`, status: "enabled", isRunning: true }) as const,
        ),
        { type: "firewall", backend: "ufw", rule: "deny all", isSupported: true },
        file(`/etc/${service}/a.conf`, "a\n"),
        ...more,
      ],
      { runningUnits: new Map([[`${service}.service`, undefined]]) },
    );
  const rule = { type: "firewall", backend: "ufw", rule: "allow 80/tcp", isSupported: true } as const;
  const { texts, circuit } = generate({
    a: host("web", rule),
    b: host("db"),
    c: host("web", rule, file("/etc/extra", "")),
  });
  const listNames = (text = "") => text.match(/(?<=(?:circuit|step|handler) ")\w+/g)!.join(" ");
  expect([texts.main, texts["web.circuit.hcl"], texts["db.circuit.hcl"]].map(listNames)).toEqual([
    "shared packages user_ann ntp_service_enabled",
    "web packages user_ann extra web_a_conf web_service_enabled firewall_allow_80_tcp firewall_deny_all restart_web",
    "db packages user_ann db_a_conf db_service_enabled firewall_deny_all restart_db",
  ]);
  expect(circuit).toMatch(/names = \["tree"\].*uid = 1500.*groups = \["adm"\]/);
  const web = texts["web.circuit.hcl"]!.replace(/\s+/g, " ");
  expect(web).toMatch(
    /name in \["a", "c"\].*names = \["web"\].*user \{ name = "ann" append = true groups = \["web"\] \}/,
  );
  expect(web.match(/when = .*?"\w"/g)).toEqual(['when = host.name == "c"']);
});

test("limits a handler to the hosts on which its service runs", () => {
  const objects = [file("/etc/shop/a.conf", "")];
  const runningUnits = new Map([["shop.service", undefined]]);
  const { circuit } = generate({ a: survey(objects), b: survey(objects, { runningUnits }) });
  expect(circuit).toContain('handler "restart_shop" { when = host.name == "b"');
});

test("makes one variable of a file that has very many secrets", () => {
  const content = Array.from({ length: 40 }, (_, index) => `password = tulip-${index}\n`).join("");
  expect([...generate({ a: survey([file("/etc/shop.conf", content)]) }).secrets]).toEqual([
    ["shop_conf", btoa(content)],
  ]);
});

test("notifies the instances of a service once, also for a key that its configuration names", () => {
  const configuration = "ssl_key_file = '/etc/ssl/db.pem'\n# include /etc/unused\n";
  const objects = [
    file("/etc/postgresql/15/main/postgresql.conf", configuration, { package: "postgresql-common" }),
    file("/etc/ssl/db.pem", ""),
    file("/etc/unused", ""),
  ];
  const { circuit } = generate({
    a: survey(objects, {
      packages: new Map([installed("postgresql-common")]),
      runningUnits: new Map([
        ["postgresql.service", "postgresql-common"],
        ["postgresql@15-main.service", "postgresql-common"],
      ]),
    }),
  });
  expect(circuit.match(/(?<=step ")\w+|(?<=notify = \[).*?(?=\])/g)).toEqual([
    "unused",
    ...["postgresql_main_conf", "handler.restart_postgresql_15_main"],
    ...["ssl_db_pem", "handler.restart_postgresql_15_main"],
  ]);
});

test("writes locales instead of their file, and only reports backups and programs", () => {
  const { circuit, texts } = generate({
    a: survey([
      file("/etc/locale.gen", "# de_DE.UTF-8 UTF-8\nen_US.UTF-8 UTF-8\n"),
      file("/etc/pam.d/sshd.4858.2027-01-01@17:18:38~", "auth required pam_unix.so\n"),
      file("/usr/local/bin/exporter", "", { mode: 0o755, content: undefined }),
    ]),
  });
  expect(circuit.match(/step .*/)![0]).toBe(
    'step "locale_en_us_utf_8" { locale { name = "en_US.UTF-8" } } } ',
  );
  expect(texts.report).toMatch(
    /backups\.\n\n- `\/etc\/pam\.d\/sshd.*fails to start.*- `\/usr\/local\/bin\/exporter`/s,
  );
});

test("does not copy the mode of a secret that every user can read", () => {
  const shadow = { ...file("/etc/shadow", ""), status: "permissions", isExposedSecret: true } as const;
  const { circuit, texts } = generate({ a: survey([shadow]) });
  expect(circuit).not.toContain("/etc/shadow");
  expect(texts.report).toContain("/etc/shadow");
});

test("keeps hostile strings from becoming expressions, paths, markup or control sequences", () => {
  const hostile = '"}\n${file("/etc/shadow")}%{ if true }\u001b[2J`<img>';
  const long = `${hostile}\n`.repeat(20);
  const { texts } = generate({
    a: survey([
      ...["/etc/..", "/etc/.git", "/etc/x/.GIT", `/etc/${hostile}`].map((path) => file(path, long)),
      file("/etc/template", `${hostile}\npassword = tulip\n`),
      { type: "unit", name: `${hostile}.service`, status: "masked", isRunning: false },
      { type: "unread", path: hostile, version: "" },
    ]),
  });
  for (const path of Object.keys(texts)) expect(path).toMatch(/^(?:main|report|files\/system\/\w[\w.@+-]*)$/);
  expect(new Set(Object.keys(texts).map((path) => path.toLowerCase())).size).toBe(7);
  expect(texts.main).not.toMatch(/(?<!\$)\$\{|(?<!%)%\{|\p{Cc}(?<!\n)/u);
  expect(texts["files/system/template.tftpl"]).toBe(
    '"}\n$${file("/etc/shadow")}%%{ if true }\u001b[2J`<img>\npassword = ${password}\n',
  );
  expect(texts.report).toMatch(/\n- `[^`\p{Cc}]*<img>`\n$/u);
});

test("lists the objects that it leaves out, without their secrets", () => {
  const { texts, circuit } = generate({
    a: survey([
      file("/etc/hostname", "a\n", { isMachineSpecific: true }),
      file("/usr/local/bin/tool", "\0ELF"),
      {
        type: "mount",
        path: "/mnt",
        source: "//nas/a",
        fileSystem: "cifs",
        options: ["password=tulip"],
        pass: 0,
      },
      { type: "firewall", backend: "iptables", rule: "-A INPUT --comment token=tulip", isSupported: false },
    ]),
  });
  expect(circuit).not.toContain("step");
  expect(texts.report!.match(/(?<=^- `).*(?=`$)/gm)).toEqual([
    "/etc/hostname",
    "/usr/local/bin/tool",
    "mount /mnt",
    "iptables: -A INPUT --comment token=(secret)",
  ]);
});

test("removes the value of a private file from public files", () => {
  const objects = [
    file("/etc/a", "tulip-4711\n", { mode: 0o600, isPrivate: true }),
    file("/etc/b", "login tulip-4711\n"),
  ];
  expect(Object.values(generate({ a: survey(objects) }).texts).join()).not.toContain("tulip");
});

test("gives equal secrets of different files and hosts one variable", () => {
  const host = (password: string) =>
    survey([
      file("/etc/app.ini", `password = ${password}\n`),
      file("/etc/db", `${password}\n`, { mode: 0o600, isPrivate: true }),
    ]);
  const { secrets, circuit, texts } = generate({ a: host("tulip"), b: host("daisy"), c: host("daisy") });
  expect(Object.fromEntries(secrets)).toEqual({ a_app_password: "tulip", b_app_password: "daisy" });
  expect(circuit).toContain('"c" = "${var.b_app_password}\\n" }, host.name, "${var.a_app_password}\\n")');
  expect(texts.report).toContain("- `b_app_password`: `/etc/db` on `b`, line 1");
});

test("edits a stock file around its secrets, which no pattern or name contains", () => {
  const stock = "; password = example\nsize = 1\ndb.password =\n[env]\nend\n";
  const content = stock
    .replace("size = 1", "size = 2")
    .replace("db.password =", 'db.password = "tulip"')
    .replace("[env]\n", "[env]\nenv[TOKEN] = daisy\nenv[MODE] = 1\n");
  const { circuit, texts, secrets } = generate({
    a: survey([file("/etc/a.ini", content, { status: "changed", original: Buffer.from(stock) })]),
  });
  expect([...secrets.values()]).toEqual(["tulip", "daisy"]);
  expect(Object.values(texts).join()).not.toMatch(/tulip|daisy|example/);
  expect(circuit.match(/\w*line = ".*?[^\\]"/g)).toEqual([
    'line = "size = 2"',
    'secret_line = "db.password = \\"${var.a_db_password}\\""',
    'secret_line = "env[TOKEN] = ${var.a_env}"',
    'line = "env[MODE] = 1"',
  ]);
});

test("lists each copied text for review, starting with private files and those that had a secret", () => {
  const { texts } = generate({
    a: survey([
      file("/etc/a", "short\n"),
      file("/etc/b", "long\n".repeat(20)),
      file("/etc/c", "x\ny\n", { status: "changed", original: Buffer.from("x\n") }),
      file("/etc/cron.d/job", "@daily root true\n", { mode: 0o600, isPrivate: true }),
      file("/etc/d", "password = tulip\n"),
      file("/etc/hidden", "not copied\n", { mode: 0o600, isPrivate: true }),
    ]),
  });
  const lines = texts.report!.match(/(?<=^- \[ \] ).*/gm)!;
  expect(lines.slice(0, 2).sort()).toEqual([
    "`/etc/cron.d/job`: step `cron_job`",
    "`/etc/d`: `files/system/d.tftpl`",
  ]);
  expect(lines.slice(2)).toEqual([
    "`/etc/a`: step `a`",
    "`/etc/b`: `files/system/b`",
    "`/etc/c`: step `c_y`",
  ]);
});

test("is not blocked by a user's file with many empty lines", () => {
  const content = "\n".repeat(300_000);
  expect(generate({ a: survey([file("/home/a/b", content)]) }).texts["files/system/b"]).toBe(content);
});

test("keeps the services of the captured packages running, but not those of the base system", () => {
  const runningUnits = new Map([
    ["nginx.service", "nginx-common"],
    ["cron.service", "cron"],
  ]);
  const { circuit } = generate({
    a: survey([{ type: "package", name: "nginx" }], {
      packages: new Map([
        installed("nginx", { depends: ["nginx-common", "cron"] }),
        installed("nginx-common", { isManual: false }),
        installed("cron", { isBase: true }),
      ]),
      runningUnits,
      stockServices: [...runningUnits.keys()].map((name) => ({
        type: "unit",
        name,
        status: "enabled",
        isRunning: true,
      })),
    }),
  });
  expect(circuit.match(/service \{.*?\}/g)).toEqual([
    'service { name = "nginx" enabled = true running = true }',
  ]);
});

test("reports the packages and alternatives that steps cannot reproduce without changing the host", () => {
  const select = (name: string, target: string, isManual: boolean) =>
    file(`/etc/alternatives/${name}`, "", {
      status: "changed",
      target,
      alternative: { link: `/usr/bin/${name}`, priority: 5, isManual },
    });
  const { circuit, texts } = generate({
    a: survey([select("editor", "/usr/local/bin/ed", false), select("java", "/opt/java", true)], {
      packages: new Map([
        installed("bash", { isBase: true, isHeld: true, depends: ["libc"] }),
        installed("libc", { isManual: false }),
        installed("tree", { isManual: false }),
      ]),
      outsideFiles: ["/opt/java"],
    }),
  });
  expect(circuit).not.toContain("step");
  expect(texts.report!.match(/(?<=^- `).*(?=`$)/gm)).toEqual([
    "bash 1.0",
    "tree",
    "/usr/bin/editor -> /usr/local/bin/ed",
    "/usr/bin/java -> /opt/java",
    "/opt/java",
  ]);
});

test("creates the home of a system account without the files from /etc/skel", () => {
  const account = {
    type: "user",
    status: "new",
    name: "shop",
    uid: 900,
    group: "shop",
    comment: "",
  } as const;
  const { circuit } = generate({
    a: survey([{ ...account, home: "/opt/shop", shell: "/bin/false", isSystem: true, hasHome: true }], {
      directories: [{ path: "/opt/shop", mode: 0o755, owner: "shop", group: "shop" }],
    }),
  });
  expect(circuit).toMatch(/system = true.*directory \{ path = "\/opt\/shop" mode = "0755" owner = "shop"/);
  expect(circuit).not.toContain("create_home");
});

test("adds lines to a file that existing steps edit, but never replaces it", () => {
  const partly = { status: "changed", isPartlyManaged: true } as const;
  const { circuit, texts } = generate({
    a: survey([
      file("/etc/hosts", "10.0.0.1 db\n10.0.0.2 cache\n", {
        ...partly,
        original: Buffer.from("10.0.0.1 db\n"),
      }),
      file("/etc/other", "changed\n", partly),
    ]),
  });
  expect(circuit.match(/step .*/)![0]).toBe(
    'step "hosts_line" { line { path = "/etc/hosts" line = "10.0.0.2 cache" } } } ',
  );
  expect(texts.report).toContain("- `/etc/other`");
});

test.each([
  'NOTE="two words" /opt/backup',
  "cd /srv && MODE=full ./backup>/dev/null",
  "A=1 cd /srv; ./backup",
])("names the cron job %s after its program", (command) => {
  const job: HostObject = {
    type: "cron",
    user: "bob",
    schedule: "@daily",
    command,
    comment: undefined,
  };
  expect(generate({ a: survey([job]) }).circuit).toContain('name = "bob_backup"');
});

test("lists the directories of a user who has too many, instead of writing a step for each", () => {
  const create = (owner: string) =>
    Array.from({ length: 201 }, (_, at) => ({
      path: `/srv/${owner}/${at}`,
      mode: 0o700,
      owner,
      group: owner,
    }));
  const { circuit, texts } = generate({ a: survey([], { directories: ["eve", "root"].flatMap(create) }) });
  expect(circuit.match(/directory \{/g)).toHaveLength(401);
  expect(texts.report).toContain("/srv/eve/200");
});
