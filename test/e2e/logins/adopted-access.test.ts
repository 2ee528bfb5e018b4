/** Removing a step revokes an adopted key, sudo rule or ACL entry, never widens access, and never locks Conn3x out. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { conn3x } from "../conn3x.ts";
import { renderHostBlocks } from "../faults/interrupted-circuit.ts";
import { installScript, setUpSoftwareTests } from "../software/software-fixture.ts";

describeLab("removal of adopted access", () => {
  const { lab, sh, made, remove } = setUpSoftwareTests();
  let key: string;
  beforeAll(async () => {
    await sh(`${installScript("acl")}; useradd -m -p '*' -G adm kim; install -d -m 700 -o kim ~kim/.ssh`);
    key = await sh("ssh-keygen -qt ed25519 -N '' -C leaver -f /root/leaver; cat /root/leaver.pub");
  }, 120_000);
  const login = () =>
    sh(
      "ssh -nqF none -i /root/leaver -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null kim@127.0.0.1 echo shell || :",
    );

  /** Returns a function that runs a command on a circuit with the given steps. */
  function openCircuit() {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-adopted-"));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    return (steps: string, ...args: string[]) => {
      const text = `circuit "c" {\n${renderHostBlocks(lab.lab, lab.hosts)}${steps}}\n`;
      writeFileSync(join(directory, "main.circuit.hcl"), text);
      return conn3x(directory, ...(args.length > 0 ? args : ["apply", "-auto-approve"]));
    };
  }
  const step = (name: string, kind: string, settings: Record<string, string>) =>
    `step "${name}" {\n ${kind} {\n${Object.entries(settings)
      .map(([setting, value]) => `${setting} = ${JSON.stringify(value)}\n`)
      .join("")}}\n}\n`;

  test.each([
    ["a shared file", "/etc/ssh/all_keys", {}],
    ["a file outside path", "/home/kim/.ssh/authorized_keys2", { path: "/home/kim/.ssh/authorized_keys" }],
  ])("a restricted key stays if %s has an unrestricted copy", async (_, copy, more) => {
    const restricted = `command="echo forced" ${key}`;
    const dropIn = "/etc/ssh/sshd_config.d/keys.conf";
    await sh(`echo '${restricted}' >~kim/.ssh/authorized_keys; echo '${key}' >${copy}
printf 'Match User kim\\nAuthorizedKeysFile .ssh/authorized_keys ${copy}\\n' >${dropIn}; systemctl restart ssh`);
    onTestFinished(async () => void (await sh(`rm ${dropIn}; systemctl restart ssh`)));
    const stored = await made("authorized_key", { user: "kim", key: restricted, ...more });
    await remove("authorized_key", stored);
    expect(await login()).toBe("forced");
    await sh(`rm ${copy}`);
    expect(await remove("authorized_key", stored)).toBe("");
    expect(await login()).toBe("");
  });

  test("a sudoers file loses its grants, and keeps its options and negated commands", async () => {
    const content = "Defaults:kim umask=0077\nkim ALL=(root) NOPASSWD: /usr/bin/id, !/usr/bin/whoami\n";
    await sh(`echo '%adm ALL=(root) NOPASSWD: /usr/bin/whoami, /bin/sh' >/etc/sudoers.d/adm
printf %s '${content}' >/etc/sudoers.d/kim; chmod 440 /etc/sudoers.d/*`);
    const allowed = () =>
      sh(`su kim -c 'sudo -n id -u; sudo -n whoami; sudo -n /bin/sh -c umask' 2>/dev/null | xargs`);
    for (let round = 0; round < 2; round++) {
      const stored = await made("sudoers", { name: "kim", content });
      expect(await allowed()).toBe("0 0077");
      expect(await remove("sudoers", stored)).toBe("");
      expect(await allowed()).toBe("0077");
    }
  });

  test.each([
    ["user:kim", "rw-", "root 640", "", ""],
    ["user:kim", "r--", "root 660", "", ""],
    ["user:kim", "rw-", "root 644", "", "r"],
    ["user:kim", "---", "root 644", "---", ""],
    ["user:kim", "r--", "root 666", "r--", "r"],
    ["user:kim", "r--", "adm 660", "r--", "r"],
    ["user:kim", "-w-", "root 644", "---", ""],
    ["group:adm", "r--", "root 666", "r--", "r"],
    ["group:adm", "rw-", "root 600", "", ""],
  ])("the ACL entry %s:%s on files with %s leaves %j", async (entry, permissions, file, left, access) => {
    const [group, mode] = file.split(" ");
    await sh(`rm -rf /srv/acl; mkdir /srv/acl; cd /srv/acl; install -g ${group} -m ${mode} /dev/null file
setfacl -m ${entry}:${permissions} file`);
    await remove("acl", await made("acl", { path: "/srv/acl/file", entry, permissions }));
    expect(await sh(`getfacl -cp /srv/acl/file | sed -n s/^${entry}://p`)).toBe(left);
    const tries = "cat /srv/acl/file && printf r; true >>/srv/acl/file && printf w";
    expect(await sh(`su kim -c '${tries}' 2>/dev/null || :`)).toBe(access);
  });

  test("a recursive ACL entry only stays where it withholds access", async () => {
    await sh(`mkdir -m 750 /srv/tree; cd /srv/tree; install -m 600 /dev/null private; install -m 666 /dev/null public
setfacl -Rm u:kim:rX .; setfacl -m d:u:kim:rX .`);
    for (const entry of ["user:kim", "default:user:kim"])
      await remove("acl", await made("acl", { path: "/srv/tree", entry, permissions: "rX", recurse: true }));
    expect(await sh("getfacl -Rp /srv/tree | awk '/^# file/ { file = $3 } /kim/ { print file, $0 }'")).toBe(
      "/srv/tree/public user:kim:r--",
    );
  });

  test("a plan that revokes a key names the other accounts that the key still opens", async () => {
    await sh(`for name in lee max odd big; do useradd -m $name; install -d -m 700 -o $name /home/$name/.ssh; done
for file in ~kim/.ssh/authorized_keys ~lee/.ssh/authorized_keys ~max/.ssh/authorized_keys2; do echo '${key}' >$file; done
su odd -c 'cd ~/.ssh; mkfifo authorized_keys; ln -s /dev/zero authorized_keys2'
su big -c 'truncate -s 10G ~/.ssh/authorized_keys; ln -s /root/leaver.pub ~/.ssh/authorized_keys2'`);
    const other = await sh("ssh-keygen -qt ed25519 -N '' -f /root/other; cat /root/other.pub");
    const run = openCircuit();
    const keyStep = (user: string, more = {}) => step(user, "authorized_key", { user, key, ...more });
    async function listNamed(steps: string): Promise<string> {
      const { status, output } = await run(steps, "plan");
      expect(status, output).toBe(0);
      return [...new Set(output.match(/\w+(?=\s\(\/home)/g))].join(" ");
    }
    const [kim, lee] = [keyStep("kim"), keyStep("lee")];
    const absent = { state: "absent" };
    expect(await listNamed(keyStep("kim", { key: other, exclusive: "true" }))).toBe("lee max");
    expect(await listNamed(keyStep("kim", absent) + keyStep("lee", absent))).toBe("max");
    expect((await run(kim + lee)).status).toBe(0);
    expect(await listNamed(keyStep("kim", { key: `${key}\n${other}` }) + lee)).toBe("");
    expect(await listNamed(lee)).toBe("lee max");
    expect(await listNamed(keyStep("kim", { key: other }) + lee)).toBe("lee max");
    expect(await listNamed(keyStep("kim", { key: other }) + keyStep("lee", { key: other }))).toBe("max");
    expect(await listNamed("")).toBe("max");
    expect(await listNamed(kim + lee + keyStep("max", absent))).toBe("kim lee");
  });

  test.each(["authorized_key", "sudoers"])(
    "the %s that Conn3x uses stays, and on_remove releases it",
    async (kind) => {
      const run = openCircuit();
      const file = await sh("grep -l '^deploy' /etc/sudoers.d/*");
      const settings: Record<string, string> =
        kind === "sudoers"
          ? { name: file.split("/").at(-1)!, content: `${await sh(`cat ${file}`)}\n` }
          : { user: "deploy", key: await sh("cat ~deploy/.ssh/authorized_keys") };
      expect((await run(step("own", kind, settings))).status).toBe(0);
      const failed = await run("");
      expect(failed.status).toBe(1);
      expect(failed.output.replace(/\s+/g, " ")).toContain('on_remove = "keep"');
      for (const steps of [step("own", kind, { ...settings, on_remove: "keep" }), ""])
        expect((await run(steps)).status).toBe(0);
      expect((await run(step("own", kind, settings), "run", "--", "id")).output).toContain("uid=");
    },
  );
});
