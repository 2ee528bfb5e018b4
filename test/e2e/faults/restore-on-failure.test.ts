/** Tests rules C24 and C25. The oracle is the service `lab-web`, which logs each start and serves the file that it has loaded. */
import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3x } from "../conn3x.ts";
import { renderHostBlocks } from "./interrupted-circuit.ts";

vi.setConfig({ testTimeout: 300_000 });

const file = (name: string, path: string, content: string, more = "") => `step "${name}" {
  file {
    path    = "${path}"
    content = "${content}\\n"
  }
  notify = [handler.restart]
  ${more}
}
`;
const command = (name: string, run: string) => `step "${name}" {\ncommand { run = "${run}" }\n}\n`;
const failure = command("failure", "false");
const config = (content: string, more = "") => file("config", "/etc/lab-web/config", content, more);

describeLab("restore_on_failure", () => {
  const lab = labHosts(1);
  const sh = async (command: string) => (await lab.hosts[0].must(command)).trim();
  let directory: string;
  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-restore-"));
    await sh(`rm -rf /srv/app /var/lib/conn3x-restore; mkdir /srv/app; echo good >/etc/lab-web/config
chown plain:mail /etc/lab-web/config; chmod 640 /etc/lab-web/config; systemctl restart lab-web`);
    expect((await apply(config("good"))).status).toBe(0);
    await takeLog();
    return () => rmSync(directory, { recursive: true });
  });

  /** A file with "typo" fails the check, as does a "needs" file without its target. One with "broken" fails the restart, and one with "unhealthy" the verification. */
  function configure(steps: string, where = directory): void {
    const handler = `handler "restart" {
  when = var.enabled
  service {
    name   = "lab-web"
    action = "restart"
  }
  check {
    command { run = "! grep -rs typo /etc/lab-web /srv/app && ls $(cat /srv/app/needs 2>/dev/null)" }
  }
  verify {
    command { run = "sh /srv/app/hook; ! grep unhealthy /run/lab-web/served" }
  }
  restore_on_failure = true
}`;
    const circuit = `variable "enabled" { default = true }\ncircuit "web" {\n${renderHostBlocks(lab.lab, lab.hosts)}${steps}${handler}\n}\n`;
    writeFileSync(join(where, "main.circuit.hcl"), circuit);
  }
  function apply(steps: string, ...options: string[]) {
    configure(steps);
    return conn3x(directory, "apply", "-auto-approve", "-no-color", ...options);
  }
  async function applyAndFail(steps: string, ...options: string[]): Promise<string> {
    const { status, output } = await apply(steps, ...options);
    expect(status, output).toBe(1);
    return output.replace(/[\s│]+/g, " ");
  }
  async function applyAndSettle(steps: string, ...options: string[]): Promise<void> {
    const { status, output } = await apply(steps, ...options);
    expect(status, output).toBe(0);
    expect(await conn3x(directory, "plan", "-detailed-exitcode", ...options)).toMatchObject({ status: 0 });
    expect(await sh("ls /var/lib")).not.toContain("conn3x-restore");
  }
  /** Runs `plan` or `drift`, and checks that it attributes the given number of steps to the restore. */
  async function expectRestored(count: number, ...command: string[]): Promise<string> {
    const output = (await conn3x(directory, ...command, "-no-color")).output.replace(/\s+/g, " ");
    expect(output.match(/was restored after its handler failed/g) ?? [], output).toHaveLength(count);
    expect(output).not.toMatch(/did not finish|outside Conn3x/);
    return output;
  }
  const takeLog = () => sh("cat /run/lab-web/log; : >/run/lab-web/log");
  const expectServing = async (content: string) =>
    expect(await sh("systemctl is-active lab-web; cat /run/lab-web/served /etc/lab-web/config")).toBe(
      `active\n${content}\n${content}`,
    );

  test("a failed check restores edited and new files and links, and the revert restarts nothing", async () => {
    const step = (name: string, kind: string, body: string) =>
      `step "${name}" {\n${kind} {\npath = "/srv/app/${name}"\n${body}\n}\nnotify = [handler.restart]\n}\n`;
    const edited = (value: string) =>
      config(value) +
      step("edit", "line", `regexp = "^k="\nline = "k=${value}"`) +
      step("link", "link", `target = "${value}"`) +
      step("public", "file", `content = "${value}"\nmode = "0644"`);
    const added = file("new", "/srv/app/new", "fine") + step("new_link", "link", 'target = "new"');
    await sh("touch /srv/app/edit");
    await applyAndSettle(edited("good"));
    await takeLog();
    const output = await applyAndFail(edited("typo") + added);
    expect(output).toContain("/etc/lab-web/config:typo");
    expect(output).toContain("check passes now, so the service would start");
    expect(output).toContain(
      "restored these files: /etc/lab-web/config /srv/app/edit /srv/app/link /srv/app/new (deleted, because it was new) /srv/app/new_link (deleted, because it was new) /srv/app/public",
    );
    expect(await sh("ls -A /srv/app; stat -c '%U:%G %a' /etc/lab-web/config")).toBe(
      "edit\nlink\npublic\nplain:mail 640",
    );
    await expectServing("good");
    await expectRestored(6, "drift");
    for (const value of ["typo", "better"]) {
      configure(edited(value) + added);
      expect(await expectRestored(6, "plan")).not.toContain("skipped");
    }
    configure(edited("good"));
    expect(await expectRestored(4, "plan")).toContain("it is skipped if the service already runs with the");
    await applyAndSettle(edited("good"));
    expect(await takeLog()).toBe("");
  });

  test.each(["broken", "unhealthy"])(
    "a %s service runs with the old file again, until the change is fixed",
    async (bad) => {
      expect(await applyAndFail(config(bad))).toContain("healthy again");
      await expectServing("good");
      expect(await applyAndFail(config(bad), "-refresh=false")).toContain("has not been applied again");
      await applyAndSettle(config("better"));
      await expectServing("better");
    },
  );

  test("does not restart the service if the start of the handler cannot be recorded", async () => {
    const block = "for store in /var/lib/conn3x-restore/*; do mkdir $store/started; done";
    const output = await applyAndFail(config("better") + command("block", block));
    expect(output).toContain("Failed to record the start of the handler");
    expect(await takeLog()).toBe("");
  });

  test.each([1, 2, 10])(
    "the check sees an environment that the last step has set, with MaxSessions %i",
    async (limit) => {
      const configureSshd = (text: string) =>
        sh(`echo ${text} >/etc/ssh/sshd_config.d/limit.conf; : >/etc/environment
echo Defaults env_file=/etc/environment >/etc/sudoers.d/environment
systemctl reset-failed ssh; systemctl restart ssh`);
      await configureSshd(`MaxSessions ${limit}`);
      onTestFinished(async () => void (await configureSshd("")));
      configure(config("better") + file("environment", "/etc/environment", "RELEASE=2"));
      const circuit = join(directory, "main.circuit.hcl");
      writeFileSync(
        circuit,
        readFileSync(circuit, "utf8").replace('"! grep', '"echo $RELEASE >/run/release; ! grep'),
      );
      const { status, output } = await conn3x(directory, "apply", "-auto-approve");
      expect(status, output).toBe(0);
      await expectServing("better");
      expect(await sh("cat /run/release; rm /run/release")).toBe("2");
    },
  );

  test("reverting a file that failed its validation restarts nothing", async () => {
    const validated = (content: string) =>
      config(content).replace("content", 'validate = "grep good %s"\ncontent');
    await applyAndSettle(validated("good"));
    expect(await applyAndFail(validated("bad"))).toContain("did not pass validation");
    expect((await apply(validated("good"))).status).toBe(0);
    expect(await takeLog()).toBe("");
  });

  test("runs the handler if the configuration is edited to match a manual fix of the restored file", async () => {
    await applyAndFail(config("typo"));
    await sh("echo manual >/etc/lab-web/config");
    await applyAndSettle(config("manual"));
    await expectServing("manual");
  });

  test("a revert restarts a service that has crashed since the restore", async () => {
    await applyAndFail(config("typo"));
    await sh("systemctl kill -s KILL lab-web");
    await applyAndSettle(config("good"));
    await expectServing("good");
  });

  test("shows the journal of a service that crashes during the verification", async () => {
    await sh("echo 'rm /srv/app/hook; systemctl kill -s KILL lab-web; sleep .3' >/srv/app/hook");
    expect(await applyAndFail(config("unhealthy"))).toMatch(
      /status=9\/KILL.*verification did not.*healthy again/,
    );
  });

  const engines = [
    { name: "the embedded engine", options: [] },
    ...findEngines()
      .slice(0, 1)
      .map(({ name, program }) => ({ name, options: [`-engine=${program}`] })),
  ];

  test.each(engines)(
    "restores a renamed file under $name, and the fix deletes it again",
    async ({ options }) => {
      // Like nginx with two copies of a file, the second step rejects the old name next to the new one.
      const steps = (name: string, content: string) =>
        file("site", `/srv/app/${name}`, "fine") +
        config(content).replace("content", 'validate = "ls %s && ! ls /srv/app/b /srv/app/20-b"\ncontent');
      await applyAndSettle(steps("b", "good"));
      for (const _ of [1, 2]) {
        expect(await applyAndFail(steps("20-b", "typo"), ...options)).toContain(
          "/srv/app/b (it had been removed)",
        );
        expect(await sh("ls /srv/app")).toBe("b");
      }
      configure(steps("20-b", "better"));
      expect((await conn3x(directory, "plan", ...options)).output).toContain("deletes /srv/app/b,");
      await applyAndSettle(steps("20-b", "better"), ...options);
      expect(await sh("ls /srv/app")).toBe("20-b");
      expect((await apply(steps("20-b", "better"), "-destroy", ...options)).status).toBe(0);
      expect(await sh("ls /srv/app /var/lib")).not.toMatch(/20-b|conn3x-restore/);
    },
  );

  test.each(engines)(
    "restores the files of an earlier handler of the service under $name",
    async ({ options }) => {
      // A setting moves from the file of the later handler to that of the earlier one, whose validation rejects a duplicate.
      const steps = (main: string, rest: string) =>
        `${config(main).replace("handler.restart", "handler.early").replace("content", `validate = "! grep -q moved %s || ! ls /srv/app/moved"\ncontent`)}
handler "early" {\nservice {\nname = "lab-web"\naction = "reload"\n}\nrestore_on_failure = true\n}\n${rest}`;
      const site = (content: string) =>
        file("site", "/srv/app/site", content, "depends_on = [handler.early]");
      await applyAndSettle(steps("old", site("fine") + file("moved", "/srv/app/moved", "fine")));
      for (const _ of [1, 2]) {
        expect(await applyAndFail(steps("moved", site("typo")), ...options)).toContain("healthy again");
        expect(await sh("cat /srv/app/moved")).toBe("fine");
        await expectServing("old");
      }
      await applyAndSettle(steps("moved", site("better")), ...options);
      expect(await sh("ls /srv/app")).toBe("site");
      await expectServing("moved");
    },
  );

  test.each(engines)(
    "restores removed edits and entries under $name, and the fix removes them again",
    async ({ options }) => {
      const step = (name: string, kind: string, path: string, body: string) =>
        `step "${name}" {\n${kind} {\npath = "/srv/app/${path}"\n${body}\n}\nnotify = [handler.restart]\n}\n`;
      const steps = (name: string, content: string) =>
        step("tree", "tree", "keys", 'source = "tree"') +
        (name === "old" ? step("gone", "line", "edit", 'line = "gone"') : "") +
        step("text", "line", "edit", `line = "${name}"`) +
        step("block", "block", "edit", `name = "${name}"\ncontent = "${name} block"`) +
        config(content);
      const read = () => sh("cd /srv/app; find keys -mindepth 1 | sort; grep -v '^#' edit");
      mkdirSync(join(directory, "tree/bob"), { recursive: true });
      for (const name of ["alice.pem", "bob/key.pem"]) writeFileSync(join(directory, "tree", name), name);
      await sh("echo foreign >/srv/app/edit");
      await applyAndSettle(steps("old", "good"));
      const before = await read();
      rmSync(join(directory, "tree/bob"), { recursive: true });
      for (const _ of [1, 2]) {
        expect(await applyAndFail(steps("new", "typo"), ...options)).not.toMatch(
          /cannot be restored|changes remain/,
        );
        expect(await read()).toBe(before);
      }
      configure(steps("new", "better"));
      const { output } = await conn3x(directory, "plan", ...options);
      expect(output).toContain("deletes /srv/app/keys/bob/key.pem,");
      expect(output).toContain("removes the block /srv/app/edit:old,");
      await applyAndSettle(steps("new", "better"), ...options);
      expect(await read()).toBe("keys/alice.pem\nforeign\nnew\nnew block");
    },
  );

  test("a step that manages a restored file again becomes its creator, even if it notifies no handler", async () => {
    const [library, needs] = [
      file("library", "/srv/app/library", "fine"),
      file("needs", "/srv/app/needs", "/srv/app/library"),
    ];
    await applyAndSettle(library + needs);
    await applyAndFail(needs);
    await applyAndSettle(library.replace("notify = [handler.restart]", "") + needs);
    await applyAndSettle(config("good"));
    expect(await sh("ls /srv/app")).toBe("");
  });

  test.each([
    ["skipping the handler", "-var=enabled=false"],
    ["a destroy", "-destroy"],
  ])(
    "%s deletes a restored file with its private directory, but keeps one that has changed",
    async (_, option) => {
      const directoryStep =
        'step "keys" {\ndirectory {\npath = "/srv/app/keys"\nmode = "0750"\ngroup = "mail"\n}\n}\n';
      await applyAndSettle(
        config("good") +
          directoryStep +
          file("key", "/srv/app/keys/key", "fine") +
          file("new", "/srv/app/new", "fine"),
      );
      await applyAndFail(config("typo"));
      expect(await sh("stat -c '%a %G' /srv/app/keys; cat /srv/app/keys/key")).toBe("750 mail\nfine");
      await sh("echo manual >/srv/app/new");
      const { status, output } = await apply(config("good"), option);
      expect(status, output).toBe(0);
      expect(output.replace(/\s+/g, " ")).toContain("Conn3x keeps /srv/app/new, because it has changed");
      expect(await sh("ls /srv/app; ls /var/lib | grep conn3x-restore || :")).toBe("new");
    },
  );

  test.each(engines)("restores half a change under $name, also in the next attempt", async ({ options }) => {
    const steps = config("half") + failure + file("new", "/srv/app/new", "fine");
    for (const _ of [1, 2]) {
      expect(await applyAndFail(steps, ...options)).toMatch(/Files were restored.*\/etc\/lab-web\/config/);
      await expectServing("good");
    }
    expect(await takeLog()).toBe("");
  });

  test("keeps half a change after a command, also in the next attempt, unless the check fails", async () => {
    const steps = (content: string) =>
      command("migrate", "true") +
      config(content) +
      file("more", "/srv/app/more", content) +
      failure +
      file("new", "/srv/app/new", "fine");
    expect(await applyAndFail(steps("half"))).toMatch(
      /changes of web\/migrate, so the new files stay: \/etc\/lab-web\/config/,
    );
    expect(await applyAndFail(steps("other"))).toContain("changes of an earlier command");
    expect(await sh("cat /etc/lab-web/config")).toBe("other");
    expect(await applyAndFail(steps("typo"))).toMatch(/check failed with the new files.*healthy again/);
    await expectServing("good");
  });

  test.each([
    [
      "restores a hot-fix instead of the version that an earlier apply has saved",
      "echo manual >/etc/lab-web/config",
      "manual",
    ],
    ["keeps a file whose saved copy is missing", "rm /var/lib/conn3x-restore/*/*/1/config", "typo"],
  ])("%s", async (_, script, content) => {
    await applyAndFail(config("first") + failure);
    await sh(script);
    await applyAndFail(config("typo"));
    expect(await sh("cat /etc/lab-web/config")).toBe(content);
  });

  test("a link that a restore has brought back belongs to its step again", async () => {
    const link =
      'step "link" {\nlink {\npath = "/srv/app/site"\ntarget = "x"\n}\nnotify = [handler.restart]\n}\n';
    await applyAndSettle(link);
    await applyAndFail(file("site", "/srv/app/site", "typo"));
    await applyAndSettle(link);
    await applyAndSettle(config("good"));
    expect(await sh("ls /srv/app")).toBe("");
  });

  test.each([
    ["creates in place of root's", "/var/tmp/app", "true", "mkdir /var/tmp/app"],
    [
      "moves there from root",
      "/srv/app/own",
      "chown plain /srv/app; mkdir -m 700 /srv/app/root",
      "mv /srv/app/root /srv/app/own",
    ],
  ])("does not return a removed file to a directory that a user %s", async (_, path, setUp, attack) => {
    await sh(setUp);
    const mode = path.startsWith("/var") ? 'mode = "0700"' : 'owner = "plain"';
    await applyAndSettle(
      `${config("good")}step "keys" {\ndirectory {\npath = "${path}"\n${mode}\n}\n}\n${file("key", `${path}/key`, "fine")}`,
    );
    await sh(`echo 'rm /srv/app/hook; su plain -c "${attack}"' >/srv/app/hook`);
    expect(await applyAndFail(config("unhealthy"))).toContain("key, because its directory has been replaced");
    expect(await sh(`ls -A ${path}; rmdir ${path}`)).toBe("");
  });

  test("restores the attributes of a batch of files, and leaves the file of a skipped step alone", async () => {
    const steps = (content: string) =>
      ["a", "b", "c", "d"].map((name) => file(name, `/srv/app/${name}`, content)).join("");
    const readAttributes = () => sh("cd /srv/app; getfacl -c a; getfattr -d b");
    await sh("apt-get install -qy acl attr");
    await applyAndSettle(steps("fine"));
    await sh("cd /srv/app; setfacl -m u:plain:r a; setfattr -n user.note -v kept b; mount --bind -o ro c c");
    onTestFinished(async () => void (await sh("umount /srv/app/c")));
    const attributes = await readAttributes();
    expect(await applyAndFail(steps("other"))).toMatch(/restored these files: \S+a \S+b They/);
    expect(await sh("cat /srv/app/?")).toBe("fine\nfine\nfine\nfine");
    expect(await readAttributes()).toBe(attributes);
    expect(await sh("ls /var/lib/conn3x-restore/* | grep -c '^saved' || :")).toBe("0");
  });

  const silentFile = (name: string, content: string) =>
    file(name, `/srv/app/${name}`, content).replace("notify = [handler.restart]", "");
  const betweenSilentFiles = (steps: string, content: string) =>
    silentFile("a", content) + steps + silentFile("z", content);

  test("restores only the notifying file of a step batch", async () => {
    const output = await applyAndFail(betweenSilentFiles(config("broken"), "new"));
    expect(output).toMatch(/restored these files: \/etc\/lab-web\/config [^/]/);
    expect(await sh("cat /srv/app/?")).toBe("new\nnew");
    await expectServing("good");
    await applyAndSettle(betweenSilentFiles(config("better"), "new"));
    await expectServing("better");
  });

  test("saves nothing if an earlier step of the batch fails", async () => {
    await applyAndSettle(betweenSilentFiles(config("good"), "old"));
    await sh("mount --bind -o ro /srv/app/a /srv/app/a");
    onTestFinished(async () => void (await sh("umount /srv/app/a")));
    const output = await applyAndFail(betweenSilentFiles(config("better"), "new"));
    expect(output).toMatch(/Error: .*\/srv\/app\/a/);
    expect(output).not.toMatch(/restored/);
    expect(await sh("cat /srv/app/?; ls /var/lib | grep -c conn3x-restore || :")).toBe("old\nold\n0");
    await expectServing("good");
  });

  test("a failed save ends a step batch at the notifying step", async () => {
    const store = "/var/lib/conn3x-restore";
    await sh(`mkdir ${store}; mount -t tmpfs -o size=4k,mode=700 none ${store}; echo >${store}/filler`);
    onTestFinished(async () => void (await sh(`umount ${store}`)));
    const output = await applyAndFail(betweenSilentFiles(config("better"), "new"));
    expect(output).toMatch(/config on web1: Failed.*No space left on device.*restore_on_failure = false/);
    expect(await sh(`ls /srv/app; ls ${store}`)).toBe("a\nfiller");
    await expectServing("good");
  });

  test("does not restore a file that a later step has edited without notifying", async () => {
    const edit = (name: string, more = "") =>
      `step "${name}" {\nline {\npath = "/srv/app/list"\nline = "${name}"\n}\n${more}\n}\n`;
    await sh("echo old >/srv/app/list");
    await applyAndFail(config("broken") + edit("first", "notify = [handler.restart]") + edit("second"));
    expect(await sh("cat /srv/app/list")).toBe("old\nfirst\nsecond");
  });

  test("a full directory for old versions blocks the change, and the error names the way out", async () => {
    const store = "/var/lib/conn3x-restore";
    await sh(`mkdir ${store}; mount -t tmpfs -o size=4k,mode=700 none ${store}; echo >${store}/filler`);
    onTestFinished(async () => void (await sh(`umount ${store}`)));
    expect(await applyAndFail(config("better"))).toMatch(
      /No space left on device.*saved in \/var\/lib\/conn3x-restore\..*restore_on_failure = false/,
    );
    await expectServing("good");
    expect(await sh(`ls ${store}`)).toBe("filler");
  });

  test("an ignored failure restores nothing", async () => {
    const ignored = file("new", "/srv/app/new", "fine", "ignore_errors = true").replace(
      "content",
      'validate = "false %s"\ncontent',
    );
    await applyAndFail(config("better") + ignored + failure);
    expect(await sh("cat /etc/lab-web/config")).toBe("better");
  });

  test("a configuration neither restores nor discards the files of another one with the same names", async () => {
    await applyAndFail(config("first") + failure);
    const other = mkdtempSync(join(directory, "other-"));
    for (const [content, status] of [
      ["typo", 1],
      ["fine", 0],
    ] as const) {
      configure(file("new", "/srv/app/new", content), other);
      expect(await conn3x(other, "apply", "-auto-approve")).toMatchObject({ status });
      expect(await sh("cat /etc/lab-web/config")).toBe("first");
    }
    await applyAndFail(config("broken"));
    await expectServing("good");
  });

  /** Returns a unit whose start runs the script in `/srv/app/start`, and a handler with the given action. */
  const renderApp = (start: string, action: string, more = "") => `step "unit" {
systemd_unit {
name = "app.service"
content = "[Service]\\nType=oneshot\\nRemainAfterExit=yes\\nExecStart=sh /srv/app/start\\nExecReload=true\\n"
}
}
${more}${file("start", "/srv/app/start", start).replace("handler.restart", "handler.app")}
handler "app" {\nservice {\nname = "app"\n${action}\n}\n`;

  test("restores the files when a restart hangs, and leaves the starting unit alone", async () => {
    const steps = (start: string) =>
      `${renderApp(start, 'action = "restart"\ntimeout = 2')}restore_on_failure = true\n}\n`;
    await applyAndSettle(steps("true"));
    expect(await applyAndFail(steps("exec sleep 99"))).toMatch(
      /longer than 2 s.*not repeated, because the service is still starting/,
    );
    expect(await sh("cat /srv/app/start; pgrep -cf '^sleep 99'; systemctl is-active app || :")).toBe(
      "true\n1\nactivating",
    );
    await applyAndSettle(steps("true"));
    expect(await sh("systemctl is-active app")).toBe("active");
  });

  test("a reload starts a service whose step precedes the file that repairs it, and fails if it cannot", async () => {
    const service = 'step "service" {\nservice {\nname = "app"\nrunning = true\n}\n}\n';
    const steps = (start: string) => `${renderApp(start, 'action = "reload"', service)}}\n`;
    await sh("systemctl stop app || :");
    expect(await applyAndFail(steps("false"))).toMatch(
      /Start of the service was deferred.*could not restart the service app/,
    );
    await applyAndSettle(steps("true"));
    expect(await sh("systemctl is-active app")).toBe("active");
    await sh("systemctl stop app; echo false >/srv/app/start");
    expect(await applyAndFail(steps("true"), "-step=web/service")).not.toContain("deferred");
  });

  test.each(engines)(
    "never shows or stores a former secret in a restored file under $name",
    async ({ options }) => {
      const step = (name: string, kind: string, body: string, path = name) =>
        `step "${name}" {\n${kind} {\npath = "/srv/app/${path}"\n${body}\n}\nnotify = [handler.restart]\n}\n`;
      const whole = (name: string, body: string) => step(name, "file", `${body}\nmode = "0644"`);
      const [line, ini] = ['regexp = "^k="', 'section = "s"\nkey = "k"'];
      const before = [
        whole("file", 'secret_content = "canary-1\\n"'),
        whole("marked", 'content = sensitive("canary-2\\n")'),
        whole("copy", 'secret_content = "canary-3\\n"'),
        whole("removed", 'secret_content = "canary-4\\n"'),
        whole("replaced", 'secret_content = "canary-5\\n"'),
        whole("renamed", 'content = sensitive("k=canary-10\\n")'),
        step("line", "line", `${line}\nsecret_line = "k=canary-6"`),
        step("ini", "ini", `${ini}\nsecret_value = "canary-7"`),
        step("block", "block", 'name = "b"\nsecret_content = "canary-8"'),
        step("shared", "line", `${line}\nsecret_line = "k=canary-9"`, "link/shared"),
      ];
      const after = (value: string) =>
        [
          whole("file", `content = "${value}\\n"`),
          whole("marked", `content = "${value}\\n"`),
          whole("copy", 'source = "source"'),
          step("heir", "file", `content = "${value}"`, "renamed"),
          step("successor", "fragments", `parts = { a = "${value}" }`, "replaced"),
          step("line", "line", `${line}\nline = "k=${value}"`),
          step("ini", "ini", `${ini}\nvalue = "${value}"`),
          step("block", "block", `name = "b"\ncontent = "${value}"`),
          step("other", "line", `${line}\nline = "k=${value}"`, "link/shared"),
        ].join("");
      writeFileSync(join(directory, "source"), "plain\n");
      const edited = "line ini block link/shared";
      await sh(`cd /srv/app; mkdir real; ln -s real link; touch ${edited}; chmod 600 ${edited}`);
      await applyAndSettle(before.join(""), ...options);
      await sh(`cd /srv/app; chmod 644 ${edited}`);
      const outputs = [await applyAndFail(after("typo"), ...options)];
      expect(await sh("grep -rl canary /srv/app | wc -l")).toBe("10");
      configure(after("better"));
      for (const args of [
        ["plan"],
        ["plan", "-json"],
        ["drift"],
        ["drift", "-json"],
        ["apply", "-refresh-only", "-auto-approve"],
      ])
        outputs.push((await conn3x(directory, ...args, ...options)).output);
      outputs.push(readFileSync(join(directory, "terraform.tfstate"), "utf8"));
      outputs.push(await applyAndFail(after("typo 2"), ...options));
      const { status, output } = await apply(after("better"), ...options);
      expect(status, output).toBe(0);
      const history = readdirSync(join(directory, "terraform.tfstate.history"), {
        recursive: true,
        withFileTypes: true,
      });
      for (const record of history.filter((one) => one.isFile())) {
        const bytes = readFileSync(join(record.parentPath, record.name));
        outputs.push(String(record.name.endsWith(".gz") ? gunzipSync(bytes) : bytes));
      }
      const hash = createHash("sha256").update("canary-1\n").digest("hex");
      expect(
        [...outputs, output].join("\n").match(new RegExp(`.{0,80}(canary|${hash}).{0,20}`, "g")),
      ).toBeNull();

      await sh("echo manual >/srv/app/file");
      expect((await conn3x(directory, "plan", ...options)).output).toContain("manual");
    },
  );

  test("reports a service that could not start with the restored files", async () => {
    await sh("echo typo >/srv/app/unmanaged");
    const [, second] = (await applyAndFail(config("better"))).split(
      "check still fails, so the service may fail",
    );
    // The restored file is private, but this output does not quote it.
    expect(second).toContain("unmanaged:typo");
  });

  test.each([
    ["replaced", "mv private old && mkdir private"],
    ["deleted", "rmdir private"],
    ["left alone", "true"],
  ])(
    "returns a file only to root's private directory in a user's directory, which is %s",
    async (what, attack) => {
      await sh(`chown plain /srv/app; mkdir -m 700 /srv/app/private; echo secret >/srv/app/private/key
echo 'rm /srv/app/hook; cd /srv/app && su plain -c "${attack}"' >/srv/app/hook`);
      const absent =
        'step "key" {\nabsent { path = "/srv/app/private/key" }\nnotify = [handler.restart]\n}\n';
      const output = await applyAndFail(config("unhealthy") + absent);
      expect(await sh("su plain -c 'cat /srv/app/*/key' 2>/dev/null || :")).toBe("");
      expect(await sh("cat /srv/app/*/key 2>/dev/null || :")).toBe(what === "left alone" ? "secret" : "");
      expect(output.includes("key, because its directory has been replaced"), output).toBe(
        what !== "left alone",
      );
      await expectServing("good");
    },
  );

  test("restores a user's file, and stages it where a default ACL gives that user no access", async ({
    onTestFinished,
  }) => {
    // Only the copies on another file system are staged.
    await sh("mkdir -p /var/lib/conn3x-restore; mount -t tmpfs -o mode=700 none /var/lib/conn3x-restore");
    onTestFinished(async () => void (await sh("umount /var/lib/conn3x-restore")));
    await sh(`chown plain /srv/app; setfacl -d -m u:plain:rwx,o::rwx /srv/app
su plain -c 'echo mine >/srv/app/own; ln -s own /srv/app/link'
printf '#!/bin/sh\\ncase "$*" in */fd/6/) stat -c %%a /proc/self/fd/6/ >>/srv/stage ;; esac\\nexec /bin/cp "$@"' >/usr/local/bin/cp
chmod +x /usr/local/bin/cp; rm -f /srv/stage`);
    const link =
      'step "link" {\nlink {\npath = "/srv/app/link"\ntarget = "x"\n}\nnotify = [handler.restart]\n}\n';
    await applyAndFail(config("good") + file("own", "/srv/app/own", "typo") + link);
    expect(
      await sh("rm /usr/local/bin/cp; cat /srv/app/link; sort -u /srv/stage; stat -c %U /srv/app/*"),
    ).toBe("mine\n700\nplain\nplain");
  });

  test("restores an edit that someone has made after a failed validation", async () => {
    await applyAndFail(config("invalid").replace("content", 'validate = "grep -v invalid %s"\ncontent'));
    await sh("echo manual >/etc/lab-web/config");
    await applyAndFail(config("typo"));
    expect(await sh("cat /etc/lab-web/config")).toBe("manual");
  });

  test("restores a file that -replace has deleted, and a destroy leaves no old versions", async () => {
    await applyAndSettle(file("new", "/srv/app/new", "fine"));
    await applyAndFail(file("new", "/srv/app/new", "typo"), "-replace=web/new");
    expect(await sh("cat /srv/app/new")).toBe("fine");
    expect(await expectRestored(1, "plan", "-destroy")).not.toContain("modified on the host");
    await sh("echo manual >/srv/app/new");
    expect(await expectRestored(0, "plan", "-destroy")).toContain("modified on the host (data loss)");
    expect((await apply(config("good"), "-destroy")).status).toBe(0);
    expect(await sh("ls /var/lib")).not.toContain("conn3x-restore");
  });

  test("restores the files that a tree has deleted, and an edit of a file that a silent step delivers", async () => {
    const steps = (entry: string, value: string) => {
      rmSync(join(directory, "tree"), { recursive: true, force: true });
      mkdirSync(join(directory, "tree", entry), { recursive: true });
      writeFileSync(join(directory, "tree", entry, "file"), `${entry}\n`);
      const notify = "notify = [handler.restart]";
      return `${config("good").replace(notify, "")}
step "line" {\nline {\npath = "/etc/lab-web/config"\nregexp = "^k="\nline = "k=${value}"\n}\n${notify}\n}
step "tree" {\ntree {\npath = "/srv/app"\nsource = "tree"\n}\n${notify}\n}\n`;
    };
    await applyAndSettle(steps("old", "1"));
    await applyAndFail(steps("new", "typo"));
    expect(await sh("cat /srv/app/*/file; stat -c %a /srv/app/old")).toBe("old\n755");
    await expectServing("good\nk=1");
    await applyAndSettle(steps("old", "1"));
    const withoutLine = steps("old", "1").replace(/step "line" .*?\]\n\}/s, "");
    await applyAndFail(withoutLine + file("new", "/etc/lab-web/new", "typo"));
    await expectServing("good\nk=1");
    await applyAndSettle(withoutLine);
    await expectServing("good");
  });

  test.each(engines)(
    "restores a removed edit of a file that a silent step delivers in each attempt under $name",
    async ({ options }) => {
      const delivery = config("good").replace("notify = [handler.restart]", "");
      const line =
        'step "line" {\nline {\npath = "/etc/lab-web/config"\nline = "k=1"\n}\nnotify = [handler.restart]\n}\n';
      const other = (content: string) => file("new", "/srv/app/new", content);
      await applyAndSettle(delivery + line + other("fine"));
      for (const _ of [1, 2]) {
        await applyAndFail(delivery + other("typo"), ...options);
        await expectServing("good\nk=1");
      }
      await applyAndSettle(delivery + other("better"), ...options);
      await expectServing("good");
    },
  );

  test.each(engines)(
    "a failed first start under $name does not load the old files, also in the next attempt",
    async ({ options }) => {
      const steps = (content: string) =>
        `${config(content)}step "service" {\nservice {\nname = "lab-web"\nrunning = true\n}\n}\n`;
      await sh("systemctl stop lab-web; echo stock >/etc/lab-web/config");
      rmSync(join(directory, "terraform.tfstate"));
      for (const _ of [1, 2]) {
        await applyAndFail(steps("unhealthy"), ...options);
        await expectServing("unhealthy");
      }
      await applyAndSettle(steps("better"), ...options);
      await expectServing("better");
    },
  );

  test("notices a delayed crash after a reload, and a revert of the unit restarts nothing", async () => {
    const unit = (reload: string) => `step "unit" {
systemd_unit {
name = "slow.service"
content = "[Service]\\nType=notify\\nNotifyAccess=all\\nExecStart=sh -c 'systemd-notify --ready; exec sleep 999'\\nExecReload=${reload}\\n"
running = true
}
notify = [handler.reload]
}
handler "reload" {\nservice {\nname = "slow"\naction = "reload"\n}\nrestore_on_failure = true\n}\n`;
    await applyAndSettle(unit("true"));
    const crash = "systemd-run sh -c 'sleep .3; systemctl kill -s KILL slow'";
    expect(await applyAndFail(unit(crash))).toContain("healthy again");
    expect((await apply(unit("true"))).output).toMatch(/Apply complete!(?!.*handler ran)/);
    expect(await sh("systemctl is-active slow")).toBe("active");
  });

  test.each(findEngines().slice(0, 1))(
    "restores under $name, and one apply settles the revert",
    async ({ program }) => {
      // The step must delete its file in the replacement, although it has only adopted it.
      const owned = (content: string) => config(content).replace("content", 'on_remove = "delete"\ncontent');
      await applyAndSettle(owned("good"));
      expect(await applyAndFail(owned("broken"), `-engine=${program}`, "-replace=web/config")).toContain(
        "healthy again",
      );
      await expectServing("good");
      configure(config("good"));
      await expectRestored(1, "drift", `-engine=${program}`);
      expect(await expectRestored(1, "plan", `-engine=${program}`)).not.toContain("skipped");
      await applyAndSettle(config("good"), `-engine=${program}`);
    },
  );

  test("verifies the restored service with the blocks of the last successful run, where they are known", async () => {
    const verified = (content: string, expected: string) =>
      `${config(content).replace("handler.restart", "handler.own")}handler "own" {
service {\nname = "lab-web"\naction = "restart"\n}
verify {\ncommand { run = "grep -x ${expected} /run/lab-web/served" }\n}
restore_on_failure = true\n}\n`;
    expect(await applyAndFail(verified("first", "other"))).toContain("Check the service yourself");
    await applyAndSettle(verified("old", "old"));
    for (const _ of [1, 2]) expect(await applyAndFail(verified("new", "other"))).toContain("healthy again");
    await sh("echo manual >/etc/lab-web/config");
    expect(await applyAndFail(verified("new", "other"))).toContain("still not healthy");
  });

  test("tolerated drift does not let the handler succeed without the change", async () => {
    const steps = config("typo", 'drift { mode = "warn" }');
    await applyAndFail(steps);
    for (const _ of [1, 2]) expect(await applyAndFail(steps)).toContain("has not been applied again");
    await applyAndSettle(config("better", 'drift { mode = "warn" }'));
    await expectServing("better");
  });

  test("restores the version from before an apply that never reached the handler, even after a reboot", async () => {
    expect(await applyAndFail(config("first") + failure)).not.toContain("restored");
    expect(await sh("cat /etc/lab-web/config")).toBe("first");
    expect(await sh("stat -c '%U %a' /var/lib/conn3x-restore")).toBe("root 700");
    await lab.hosts[0].reboot();
    await applyAndFail(config("broken"));
    await expectServing("good");
  });

  test("names a command, an access file and someone else's edit as changes that remain", async () => {
    const edit =
      'step "edit" {\ncommand { run = "echo manual >>/srv/app/new" }\nnotify = [handler.restart]\n}\n';
    const keys = file("keys", "/srv/app/authorized_keys", "revoked");
    const output = await applyAndFail(config("typo") + file("new", "/srv/app/new", "fine") + keys + edit);
    expect(output.match(/cannot be restored/g)).toHaveLength(2);
    expect(output).toMatch(/partial.*\/srv\/app\/new, because something else.*authorized_keys.*command/);
    expect(await sh("cat /srv/app/new /srv/app/authorized_keys")).toBe("fine\nmanual\nrevoked");
    await expectServing("good");
  });

  test("restores the steps of a nested module, and names a handler that has already succeeded", async () => {
    const writeModule = (name: string, body: string) => {
      mkdirSync(join(directory, name), { recursive: true });
      writeFileSync(join(directory, name, "main.circuit.hcl"), `circuit "${name}" {\n${body}}\n`);
    };
    const writeInner = (content: string) =>
      writeModule(
        "inner",
        `${file("part", "/srv/app/part", content)}handler "restart" {\ncommand { run = "true" }\n}\n`,
      );
    writeModule("outer", 'module "inner" {\nsource = "../inner"\n}\n');
    const call = 'module "outer" {\nsource = "./outer"\nnotify = [handler.restart]\n}\n';
    writeInner("fine");
    await applyAndSettle(call);
    writeInner("typo");
    const output = await applyAndFail(call);
    expect(output).toContain("had already succeeded, and did not run again: web/outer/inner/restart");
    expect(output).not.toContain("cannot be restored");
    expect(await sh("cat /srv/app/part")).toBe("fine");
  });

  test("the next apply restores the file and the service after a lost connection", async () => {
    await sh("echo 'rm /srv/app/hook; touch /etc/nologin; pkill -KILL -u deploy' >/srv/app/hook");
    await applyAndFail(config("unhealthy"));
    await sh("rm -f /etc/nologin");
    expect(await applyAndFail(config("unhealthy"))).toContain("healthy again");
    await expectServing("good");
  });
});
