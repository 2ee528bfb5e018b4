/** Tests that memberships, keys and mounts survive a change that passes them to another step or another name (G4). */
import { expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3x } from "../conn3x.ts";
import { installScript } from "../software/software-fixture.ts";
import { createStepRunner, publicKeys, type Step, type Steps } from "./step-runner.ts";

const apply = "apply -auto-approve";

describeLab("objects that a change passes on", () => {
  const lab = labHosts(1);
  const must = (command: string) => lab.hosts[0]!.must(command);

  test.for(["group", "user"])(
    "keeps a membership that moves between two steps if the %s step runs first",
    async (first) => {
      const { run } = createStepRunner(lab);
      await must(`groupadd ${first}-first`);
      function declare(members: string, groups: string): Steps {
        const group: Step = ["group", `name = "${first}-first"; members = ${members}`];
        const user: Step = ["user", `name = "plain"; groups = ${groups}; append = true`];
        return first === "group" ? { group, user } : { user, group };
      }
      const inUser = declare("null", `["${first}-first"]`);
      for (const steps of [inUser, declare('["plain"]', "[]"), inUser, declare('["plain"]', "null")]) {
        await run(steps, apply);
        expect(await must("id -Gn plain")).toContain(`${first}-first`);
      }
    },
  );

  test.for([
    ["key_path", 'key_path = "/srv/tls/a.key"'],
    [
      "ca_key_path",
      'key_path = "/srv/tls/b.key"; ca_path = "/srv/tls/ca.crt"; ca_key_path = "/srv/tls/a.key"',
    ],
    ["a path with a symbolic link", 'key_path = "/srv/tls-link/a.key"'],
  ])("keeps a private key that another certificate uses through %s", async ([, settings]) => {
    const { run } = createStepRunner(lab);
    await must(`command -v openssl || { ${installScript("openssl")}; }`);
    await must("rm -rf /srv/tls; mkdir /srv/tls; ln -sfn tls /srv/tls-link");
    const generate = (name: string): Step => [
      "certificate",
      `path = "/srv/tls/${name}.crt"; key_path = "/srv/tls/${name}.key"; common_name = "${name}"; is_ca = true; on_remove = "delete"`,
    ];
    const generated = { a: generate("a"), unused: generate("unused") };
    const b: Step = ["certificate", `path = "/srv/tls/b.crt"; common_name = "b"; ${settings}`];
    await run(generated, apply);
    const key = await must("cp /srv/tls/a.crt /srv/tls/ca.crt; cksum /srv/tls/a.key");
    await run({ ...generated, b }, apply);
    await run({ b }, apply);
    expect(await must("cksum /srv/tls/a.key")).toBe(key);
    expect(await must("ls /srv/tls")).not.toMatch(/^(?:a\.crt|unused)/m);
  });

  test("keeps a tmpfs mounted when its path changes to a link to the same directory", async () => {
    const { run } = createStepRunner(lab);
    await must("ln -sfn /opt /srv/link");
    const at = (path: string): Steps => ({
      a: ["mount", `path = "${path}"; source = "tmpfs"; type = "tmpfs"`],
    });
    await run(at("/opt/cache"), apply);
    await must("touch /opt/cache/data");
    for (const path of ["/srv/link/cache", "/opt/cache"]) {
      await run(at(path), apply);
      expect(await must("ls /opt/cache; grep cache /etc/fstab | cut -d' ' -f2")).toBe(`data\n${path}\n`);
    }
  });

  test("revokes a key that moved to a later step in an apply that failed in between", async () => {
    const { run } = createStepRunner(lab);
    const [one, two] = publicKeys;
    const authorize = (key: string): Step => ["authorized_key", `user = "plain"; key = "${key}"`];
    const between: Step = ["command", 'run = "test -e /run/ready"'];
    await run({ early: authorize(`${one}\\n${two}`) }, apply);
    const moved = { early: authorize(one), between, late: authorize(two) };
    await run(moved, apply, 1);
    await must("touch /run/ready");
    await run(moved, apply);
    await run({ early: moved.early }, apply);
    expect(await must("cat ~plain/.ssh/authorized_keys")).toMatch(/^(?!.* two\n).* one\n/s);
  });

  /** Runs an apply in which no password can be set, and returns its diagnostics. */
  async function withBrokenPasswords<T>(run: () => Promise<T>): Promise<T> {
    await must("ln -s /bin/false /usr/local/sbin/chpasswd");
    return run().finally(() => must("rm /usr/local/sbin/chpasswd"));
  }
  const password = 'password_hash = "$6$salt$new"';

  test("a failed update of a user adds no group that the previous configuration would keep", async () => {
    const { run } = createStepRunner(lab);
    const user = (more: string): Steps => ({ a: ["user", `name = "reverted"; append = true; ${more}`] });
    await run(user('groups = ["adm"]'), apply);
    await withBrokenPasswords(() => run(user(`groups = ["adm", "sudo"]; ${password}`), apply, 1));
    await run(user('groups = ["adm"]'), apply);
    expect(await must("id -Gn reverted")).toBe("reverted adm\n");
  });

  test("sets the ignored password of a user that a failed apply has partly created", async () => {
    const { directory, run } = createStepRunner(lab);
    const steps: Steps = {
      a: ["user", `name = "partial"; ${password}`, 'drift { ignore = ["password_hash"] }'],
    };
    await withBrokenPasswords(() => run(steps, apply, 1).then(() => run(steps, apply, 1)));
    expect((await conn3x(directory, "plan")).output).toContain("1 of 1 host will change");
    await run(steps, apply);
    expect(await must("grep ^partial: /etc/shadow | cut -d: -f2")).toBe("$6$salt$new\n");
  });

  test("explains how to set an ignored password after a newly enabled step has failed", async () => {
    const { run } = createStepRunner(lab);
    const user = (meta: string): Steps => ({ a: ["user", `name = "enabled"; ${password}`, meta] });
    const ignore = 'drift { ignore = ["password_hash"] }';
    await run(user(`when = false\n${ignore}`), apply);
    const errors = await withBrokenPasswords(() => run(user(`when = true\n${ignore}`), apply, 1));
    expect(errors).toMatchObject([{ detail: expect.stringContaining("remove them from drift.ignore") }]);
    await run(user("when = true"), apply);
    expect(await must("grep ^enabled: /etc/shadow | cut -d: -f2")).toBe("$6$salt$new\n");
  });

  test("does not forget an authorized key while the home directory is missing", async () => {
    const { run } = createStepRunner(lab);
    const key: Step = ["authorized_key", `user = "roaming"; key = "${publicKeys[0]}"`];
    await must("useradd -m roaming");
    await run({ key }, apply);
    await must("mv /home/roaming /home/unmounted");
    await run({ key }, apply, 1);
    expect(await run({}, apply, 1)).toMatchObject([{ code: "key-revocation-failed" }]);
    await must("mv /home/unmounted /home/roaming");
    await run({}, apply);
    await must("! grep -rs ssh-ed25519 /home/roaming/.ssh");
    await run({ key }, apply);
    await must("rm -r /home/roaming");
    await run({}, apply, 1);
    await must("mkdir /home/roaming");
    await run({}, apply);
  });

  test.for([
    ["the system", "", "/etc/ssh/ssh_known_hosts"],
    ["a user", 'user = "plain"; ', "~plain/.ssh/known_hosts"],
  ])("known_host revokes keys in the second file of %s", async ([, user, file]) => {
    const { run } = createStepRunner(lab);
    const [old, current] = publicKeys;
    const trust = () => must(`echo 'git,other ${old}' >${file}2`);
    const lookUp = (name: string) => must(`cat ${file} ${file}2 | ssh-keygen -qF ${name} -f /dev/stdin || :`);
    await must("install -d -m 700 -o plain ~plain/.ssh");
    for (const settings of [`key = "${current}"`, `key = "${current}"`, 'state = "absent"']) {
      await trust();
      await run({ a: ["known_host", `${user}name = "git"; ${settings}`] }, apply);
      expect(await lookUp("git")).not.toContain(old.split(" ")[1]);
      expect(await lookUp("other")).toContain(old.split(" ")[1]);
    }
    await must(`ln -sf ${file} ${file}2`);
    await run({ a: ["known_host", `${user}name = "git"; key = "${current}"`] }, apply);
    expect(await lookUp("git")).toContain(current.split(" ")[1]);
  });
});
