/** Tests rule C24. The oracle is the service `lab-web`, which logs each start and serves the file that it has loaded. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, expect, test, vi } from "vitest";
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

  /** A file with "typo" fails the check, one with "broken" the restart, and one with "unhealthy" the verification. */
  function configure(steps: string): void {
    const handler = `handler "restart" {
  service {
    name   = "lab-web"
    action = "restart"
  }
  check {
    command { run = "! grep -rs typo /etc/lab-web /srv/app" }
  }
  verify {
    command { run = "sh /srv/app/hook; ! grep unhealthy /run/lab-web/served" }
  }
  restore_on_failure = true
}`;
    const circuit = `circuit "web" {\n${renderHostBlocks(lab.lab, lab.hosts)}${steps}${handler}\n}\n`;
    writeFileSync(join(directory, "main.circuit.hcl"), circuit);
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

  test("marks a removal as a change that cannot be restored", async () => {
    await applyAndSettle(config("good") + file("new", "/srv/app/new", "fine"));
    const output = await applyAndFail(config("typo"));
    expect(output.match(/cannot be restored/g)).toHaveLength(1);
    expect(output).toMatch(/changes remain:.*\/srv\/app\/new.*check passes now/);
  });

  test("reports a service that could not start with the restored files", async () => {
    await sh("echo typo >/srv/app/unmanaged");
    const [, second] = (await applyAndFail(config("better"))).split(
      "check still fails, so the service may fail",
    );
    // The restored file is private, so the output of the second check could contain a former secret.
    expect(second).toBeDefined();
    expect(second).not.toContain("unmanaged:typo");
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

  test("restores a user's file, and stages it where a default ACL gives that user no access", async () => {
    await sh(`chown plain /srv/app; setfacl -d -m u:plain:rwx,o::rwx /srv/app
su plain -c 'echo mine >/srv/app/own; ln -s own /srv/app/link'
printf '#!/bin/sh\\n[ "$3" != ./entry ] && [ "$4" != ./entry ] || stat -c %%a . >>/srv/stage\\nexec /bin/cp "$@"' >/usr/local/bin/cp
chmod +x /usr/local/bin/cp; rm -f /srv/stage`);
    const link =
      'step "link" {\nlink {\npath = "/srv/app/link"\ntarget = "x"\n}\nnotify = [handler.restart]\n}\n';
    await applyAndFail(config("good") + file("own", "/srv/app/own", "typo") + link);
    expect(await sh("rm /usr/local/bin/cp; cat /srv/app/link /srv/stage; stat -c %U /srv/app/*")).toBe(
      "mine\n700\n700\nplain\nplain",
    );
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
  });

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
    await applyAndFail(`${config("first")}step "fails" {\ncommand { run = "false" }\n}\n`);
    expect(await sh("stat -c '%U %a' /var/lib/conn3x-restore")).toBe("root 700");
    await lab.hosts[0].reboot();
    await applyAndFail(config("broken"));
    await expectServing("good");
  });

  test("names a command, an access file and someone else's edit as changes that remain", async () => {
    const command =
      'step "edit" {\ncommand { run = "echo manual >>/srv/app/new" }\nnotify = [handler.restart]\n}\n';
    const keys = file("keys", "/srv/app/authorized_keys", "revoked");
    const output = await applyAndFail(config("typo") + file("new", "/srv/app/new", "fine") + keys + command);
    expect(output.match(/cannot be restored/g)).toHaveLength(2);
    expect(output).toMatch(/partial.*\/srv\/app\/new, because something else.*authorized_keys.*command/);
    expect(await sh("cat /srv/app/new /srv/app/authorized_keys")).toBe("fine\nmanual\nrevoked");
    await expectServing("good");
  });

  test("marks the step of a notifying module only in a plan that changes it", async () => {
    mkdirSync(join(directory, "part"));
    const step = file("part", "/srv/app/part", "fine").replace("notify = [handler.restart]", "");
    writeFileSync(join(directory, "part/main.circuit.hcl"), `circuit "part" {\n${step}}\n`);
    const call = 'module "part" {\nsource = "./part"\nnotify = [handler.restart]\n}\n';
    expect((await apply(config("good") + call)).output).toMatch(/app\/part.*\n.*cannot be restored/);
    const { status, output } = await apply(config("better") + call);
    expect(status, output).toBe(0);
    expect(output).not.toContain("cannot be restored");
  });

  test("the next apply restores the file and the service after a lost connection", async () => {
    await sh("echo 'rm /srv/app/hook; touch /etc/nologin; pkill -KILL -u deploy' >/srv/app/hook");
    await applyAndFail(config("unhealthy"));
    await sh("rm -f /etc/nologin");
    expect(await applyAndFail(config("unhealthy"))).toContain("healthy again");
    await expectServing("good");
  });
});
