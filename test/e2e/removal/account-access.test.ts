/** Checks what the removal of a `user` or `group` step revokes, deletes and leaves, and that declaring it again restores access. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { publicKey } from "../../contract/public-keys.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";

const lab = labHosts(1);
const sh = async (script: string) => (await lab.hosts[0]!.must(script)).trim();
const step = (kind: string, name: string, more = "") =>
  `step "${kind}_${name}" {\n ${kind} {\n name = "${name}"\n ${more}\n }\n }\n`;
/** Returns the password field, the expiry day and the groups of each user. */
const show = async (...names: readonly string[]) =>
  (
    await sh(
      `for name in ${names.join(" ")}; do echo "$(grep "^$name:" /etc/shadow | cut -d: -f2,8) $(id -nG $name)"; done`,
    )
  ).split("\n");

/** Returns a function that replaces the steps of one configuration, and runs a command on it. */
function createRunner(edit = (text: string) => text) {
  const { directory, run } = createCircuitFixture(lab, "STEPS");
  const file = join(directory, "main.circuit.hcl");
  const template = edit(readFileSync(file, "utf8"));
  return (steps: readonly string[], command = "apply -auto-approve", status = 0) => {
    writeFileSync(
      file,
      template.replace("STEPS", () => steps.join("")),
    );
    return run(command, status);
  };
}

describeLab("the access of removed accounts", () => {
  describe.each(["shadow-utils", "BusyBox"])("with %s", (tools) => {
    if (tools === "BusyBox") {
      beforeAll(() =>
        sh(`mkdir /hidden; cd /usr/sbin; mv user??? group??? chpasswd /usr/bin/gpasswd /usr/bin/chage /hidden
for tool in awk sed stat grep timeout xargs find ln; do ln -s /bin/busybox /usr/local/bin/$tool; done; ln -sf busybox /bin/sh`),
      );
      afterAll(() => sh("ln -sf dash /bin/sh; mv /hidden/* /usr/sbin; rm /usr/local/bin/*"));
    }
    const prefix = tools === "BusyBox" ? "b" : "s";

    test("a created account with credentials is disabled until it is declared again", async () => {
      const apply = createRunner();
      const names = ["password", "key", "locked", "service", "revoked"].map((name) => prefix + name);
      const [password = "", key = "", locked = "", service = "", revoked = ""] = names;
      const steps = [
        step("user", password, 'groups = ["sudo"]\n password_hash = "$6$a$b"'),
        step("user", key),
        step("user", locked),
        step("user", service),
        step("user", revoked),
        `step "key" {\n authorized_key {\n user = "${revoked}"\n key = "${publicKey(1)}"\n }\n }\n`,
      ];
      await apply(steps);
      await sh(`sed -i 's/^${locked}:[^:]*/${locked}:!$6$c$d/' /etc/shadow; mkdir ~${key}/.ssh ~${locked}/.ssh ~${service}/.ssh
echo '${publicKey(1)}' | tee ~${key}/.ssh/authorized_keys2 >~${locked}/.ssh/authorized_keys
echo '# none' >~${service}/.ssh/authorized_keys`);
      const granted = await show(...names);

      for (const _round of ["created", "enabled"]) {
        const output = await apply([]);
        expect(output).toContain("removes the user from sudo");
        expect(output).toContain("expires and locks the account if an SSH key remains");
        expect(await show(...names)).toEqual([
          `!$6$a$b:23 ${password}`,
          `!*:23 ${key}`,
          `!$6$c$d:24 ${locked}`,
          `*: ${service}`,
          `*: ${revoked}`,
        ]);
        expect(await apply(steps)).toContain("enables the account");
        expect(await show(...names)).toEqual(granted);
        await apply(steps, "plan -detailed-exitcode");
      }
    });

    test("new accounts get no ID of a kept home, and a returning one gets its own", async () => {
      const apply = createRunner();
      const [leaver, service, ...newcomers] = ["leaver", "daemon", "one", "two", "svc"].map(
        (name) => prefix + name,
      );
      const homes = `/home/${leaver} /srv/apps/${service}/home`;
      const leavers = [
        step("user", leaver!, 'on_remove = "delete"'),
        step(
          "user",
          service!,
          `system = true\n create_home = true\n home = "/srv/apps/${service}/home"\n on_remove = "delete"`,
        ),
      ];
      const others = [
        step("group", `${prefix}new`),
        step("group", `${prefix}system`, "system = true"),
        ...newcomers.map((name) => step("user", name, `system = ${name.endsWith("svc")}`)),
      ];
      await sh(`mkdir -p /srv/apps/${service}`);
      await apply(leavers);
      await apply(others);
      expect(await sh(`stat -c %U:%G ${homes}`)).toBe("UNKNOWN:UNKNOWN\nUNKNOWN:UNKNOWN");
      await apply([...others, ...leavers]);
      expect(await sh(`stat -c %U:%G ${homes}`)).toBe(`${leaver}:${leaver}\n${service}:${service}`);
    });

    test("a deletion removes the user's own jobs, and names the other references", async () => {
      const apply = createRunner();
      const name = `${prefix}jobs`;
      await apply([step("user", name)]);
      await sh(`echo '@daily true' | crontab -u ${name} -; echo '@daily true' | crontab -u plain -
mkdir -p /var/spool/cron/atjobs; install -o ${name} /dev/null /var/spool/cron/atjobs/a0001
echo '0 1 * * * ${name} true' >/etc/cron.d/own; printf '@daily ${name} true\\n@daily root true\\n' >/etc/cron.d/both
echo '%${name} ALL=/bin/true' >/etc/sudoers.d/jobs; printf '[Service]\\nUser=${name}\\n' >/etc/systemd/system/jobs.service
printf '/x {\\n create 0640 ${name} adm\\n}\\n' >/srv/rotate; install -D /srv/rotate /etc/logrotate.d/jobs
echo '0 1 * * * root echo ${name}' >/etc/cron.d/unrelated`);
      const output = await apply([step("user", name, 'state = "absent"')]);
      expect(output).toContain(`deletes the user's scheduled jobs in /var/spool/cron/crontabs/${name}`);
      expect(output).toContain(
        `leaves references to ${name} in /etc/cron.d/own, /etc/sudoers.d/jobs, /etc/systemd/system/jobs.service, /etc/logrotate.d/jobs,`,
      );
      expect(output).toContain(`/etc/cron.d/both has a job of ${name}`);
      expect(await sh("find /var/spool/cron -type f")).toBe("/var/spool/cron/crontabs/plain");
    });

    test("a group loses its listed members, unless another step declares them", async () => {
      const apply = createRunner();
      const [team, staying] = [`${prefix}team`, `${prefix}staying`];
      const others = step("user", staying, `groups = ["${team}"]`);
      await apply([step("group", team), others]);
      await apply([step("group", team, `members = ["plain", "${staying}"]`), others]);
      await sh(`sed -i '/^${team}:/s/$/,games/' /etc/group /etc/gshadow`);
      await apply([others]);
      expect(await sh(`grep ^${team}: /etc/group | cut -d: -f4`)).toBe(`${staying},games`);
    });
  });

  test("an adopted account only leaves the listed groups, and stays suspended", async () => {
    const apply = createRunner();
    await sh("useradd -G sudo,adm -p '$6$a$b' ann; useradd -p '!$6$a$b' -e 1970-01-02 ben");
    await apply([step("user", "ann", 'groups = ["sudo"]\n append = true'), step("user", "ben")]);
    expect((await apply([])).match(/The account \w+ stays.*?\)/g)).toEqual([
      "The account ann stays on the host and can still log in with its password. (user_ann)",
    ]);
    expect(await show("ann", "ben")).toEqual(["$6$a$b: ann adm", "!$6$a$b:1 ben"]);
  });

  test("an adopted account is only reported if one of its keys stays", async () => {
    const apply = createRunner();
    const key =
      await sh(`useradd -m eva; install -d -o eva ~eva/.ssh; cd /root; ssh-keygen -qt ed25519 -N '' -f eva
cut -d' ' -f1,2 eva.pub | tee ~eva/.ssh/authorized_keys`);
    const steps = [
      step("user", "eva"),
      `step "key" {\n authorized_key {\n user = "eva"\n key = "${key}"\n }\n }\n`,
      'step "rule" {\n sudoers {\n name = "eva"\n content = "eva ALL=(ALL) ALL\\n"\n }\n }\n',
    ];
    await apply(steps);
    expect(await apply([])).not.toContain("keep their access");
    await apply(steps);
    await sh("cat ~deploy/.ssh/authorized_keys >>~eva/.ssh/authorized_keys");
    expect(await apply([])).toContain("The account eva stays on the host and can still log in");
  });

  test("the login user stays only in the groups that its sudo and SSH access need", async ({
    onTestFinished,
  }) => {
    const apply = createRunner();
    onTestFinished(
      async () => void (await sh("mv /root/deploy /etc/sudoers.d; rm /etc/ssh/sshd_config.d/in.conf")),
    );
    await sh(`groupadd -U deploy ops; groupadd -U deploy,plain remote; mv /etc/sudoers.d/deploy /root
echo '%ops ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ops; : >/etc/doas.conf; echo 'AllowGroups remote' >/etc/ssh/sshd_config.d/in.conf`);
    await apply([step("user", "deploy", 'groups = ["adm", "ops"]\n append = true')]);
    expect(await apply([])).toContain("remains in ops, because Conn3x's own login needs that");
    await apply([step("group", "remote", 'members = ["deploy", "plain"]')]);
    expect(await apply([])).toContain("The user deploy stays in the group");
    expect(await sh("id -nG deploy; id -nG plain")).toMatch(/^deploy ops remote\nplain$/);
  });

  test("an account that dpkg needs is not deleted, even after other changes", async () => {
    const steps = [step("group", "first"), step("group", "crontab", 'state = "absent"')];
    expect(await createRunner()(steps, "apply -auto-approve", 1)).toContain("dpkg-statoverride --remove");
    await sh("getent group crontab");
  });

  test("a run without root removes the step, and names the membership that stays", async () => {
    const apply = createRunner((text) => text.replace(/become\s*=\s*true/g, "become = false"));
    await sh("useradd -G adm cleo");
    await apply([step("user", "cleo", 'groups = ["adm"]')]);
    expect(await apply([])).toContain("remains in adm, because the step does not run as root");
  });
});
