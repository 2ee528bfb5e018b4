/** Checks that revocation follows the path of a file, whichever kind writes it. Real logins, sudo and doas judge the result. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createProject, listRunners, type Runner, renderCircuit } from "../engines/changing-hosts.ts";

const step = (name: string, kind: string, settings: Record<string, unknown>) =>
  `step "${name}" {\n${kind} {\n${Object.entries(settings)
    .map(([setting, value]) => `${setting} = ${JSON.stringify(value)}\n`)
    .join("")}}\n}\n`;

const rule = (user: string) => `${user} ALL=(root) NOPASSWD: ALL\n`;
const keyFile = (user: string) => `/home/${user}/.ssh/authorized_keys`;

describeLab("grants in files", { timeout: 600_000 }, () => {
  const lab = labHosts(1);
  const must = (script: string) => lab.hosts[0].must(`set -e\n${script}`);
  const users = ["alice", "bob", "carol"];
  const keys: Record<string, string> = {};

  beforeAll(async () => {
    await must(`mkdir /srv/keys && cp /etc/doas.conf ${keyFile("deploy")} /srv/keys
mkdir /srv/rules && cp -p /etc/sudoers.d/* /srv/rules
for name in ${users.join(" ")}; do
  useradd -m -p '*' "$name" && install -d -m 700 -o "$name" "/home/$name/.ssh"
  ssh-keygen -qt ed25519 -N '' -C "$name" -f "/srv/keys/$name"
done`);
    for (const user of users) keys[user] = await must(`cat /srv/keys/${user}.pub`);
  });

  /** Restores the files of the host, and writes the given ones as an administrator would. */
  async function prepare(runner: Runner, files: Record<string, string>) {
    await must(`rm -f /etc/sudoers.d/* && cp -p /srv/rules/* /etc/sudoers.d
cat /srv/keys/doas.conf >/etc/doas.conf && cat /srv/keys/authorized_keys >${keyFile("deploy")}
for name in ${users.join(" ")}; do install -m 600 -o "$name" /dev/null "/home/$name/.ssh/authorized_keys"; done
${Object.entries(files)
  .map(([path, text]) => `printf %s '${text}' >>${path}`)
  .join("\n")}`);
    const project = createProject(runner);
    const configure = (steps: string, hosts: Parameters<typeof renderCircuit>[1] = { web: lab.hosts[0] }) =>
      project.configure(renderCircuit(lab.lab, hosts), {
        steps: step("base", "directory", { path: "/srv/base" }) + steps,
      });
    async function apply(...request: Parameters<typeof configure>) {
      await configure(...request);
      return (await project.converge()).output;
    }
    return { project, configure, apply };
  }

  const listAdmitted = (probe: string) =>
    must(
      `for name in ${users.join(" ")}; do if { ${probe}; } >/dev/null 2>&1; then echo "$name"; fi; done | xargs`,
    );
  const listSudoers = () => listAdmitted('sudo -l -U "$name" /usr/bin/id');
  const listLogins = (account: string) =>
    listAdmitted(
      `ssh -nqF none -i "/srv/keys/$name" -o BatchMode=yes -o KexAlgorithms=curve25519-sha256 -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null ${account}@127.0.0.1 true`,
    );

  describe.each(listRunners("embedded", "plain"))("$title", (runner) => {
    test("revokes the adopted grants that a removed step declared, and nothing else", async () => {
      const restrictions = "Defaults:bob !env_reset\nCmnd_Alias ID = /usr/bin/id\ncarol ALL = !ID\n";
      const team = restrictions + rule("alice");
      const doas = "permit nopass alice\ndeny carol\n";
      const { apply } = await prepare(runner, {
        "/etc/sudoers.d/carol": rule("carol"),
        "/etc/sudoers.d/team": team,
        "/etc/doas.conf": "permit nopass carol\n",
        [keyFile("alice")]: keys.alice! + keys.bob!,
      });
      await must(`printf %s '# BEGIN team\n${doas}# END team\n' >>/etc/doas.conf`);
      await apply(
        step("rules", "file", { path: "/etc/sudoers.d/team", content: team }) +
          step("key", "line", { path: keyFile("alice"), line: keys.alice!.trim() }) +
          step("doas", "block", {
            path: "/etc/doas.conf",
            name: "team",
            marker: "# {mark} {name}",
            content: doas,
          }),
      );
      await must("echo 'bob ALL = ID' >>/etc/sudoers.d/team");
      const listDoasUsers = () => listAdmitted('runuser -u "$name" -- doas -n true');
      expect([await listSudoers(), await listDoasUsers()]).toEqual(["alice bob\n", "alice\n"]);
      expect(await listLogins("alice")).toBe("alice bob\n");

      const output = await apply("");
      expect([await listSudoers(), await listDoasUsers()]).toEqual(["bob\n", "\n"]);
      expect(await listLogins("alice")).toBe("bob\n");
      expect(await must("cat /etc/sudoers.d/team")).toBe(`${restrictions}bob ALL = ID\n`);
      expect(output).toMatch(/access will be revoked/i);
      expect(output).toContain("Defaults");
    });

    test("converts a key file into key steps and back without interrupting the login", async () => {
      const path = keyFile("deploy");
      const { apply } = await prepare(runner, { [path]: keys.alice! + keys.bob! });
      const own = await must("cat /srv/keys/authorized_keys");
      await apply(step("keys", "file", { path, content: own + keys.alice! + keys.bob! }));
      await apply(
        step("own", "authorized_key", { user: "deploy", key: own }) +
          step("alice", "authorized_key", { user: "deploy", key: keys.alice }),
      );
      expect(await listLogins("deploy")).toBe("alice\n");
      const output = await apply(step("keys", "file", { path, content: own + keys.carol! }));
      expect(output).not.toContain("removes access for the current login");
      expect(await listLogins("deploy")).toBe("carol\n");
    });

    test("converts a file into sudoers steps, and leaves no copy of their rules", async () => {
      const path = "/etc/sudoers.d/team";
      const content = rule("deploy, alice, bob");
      const { apply } = await prepare(runner, { [path]: content });
      await must('for file in /srv/rules/*; do rm "/etc/sudoers.d/${file##*/}"; done');
      await apply(step("team", "file", { path, content }));
      const toStep = (name: string) =>
        step(name, "sudoers", { name, users: [name], commands: ["ALL"], nopasswd: true });
      await apply(toStep("deploy") + toStep("alice"));
      expect(await listSudoers()).toBe("alice\n");
      await apply(toStep("deploy"));
      expect(await listSudoers()).toBe("\n");
    });

    test("keeps adopted grants when their host is removed", async () => {
      const { apply } = await prepare(runner, { "/etc/sudoers.d/alice": rule("alice") });
      const steps = step("rule", "file", { path: "/etc/sudoers.d/alice", content: rule("alice") });
      await apply(steps);
      expect(await apply(steps, {})).not.toMatch(/access will be revoked/i);
      expect(await listSudoers()).toBe("alice\n");
    });
  });

  const [embedded] = listRunners("embedded") as [Runner];

  test("revokes the grants of files whose content is not in the state", async () => {
    const { project, apply } = await prepare(embedded, {
      "/etc/sudoers.d/alice": rule("alice"),
      "/etc/sudoers.d/bob": rule("bob"),
      [keyFile("alice")]: keys.alice!,
    });
    mkdirSync(join(project.directory, "rules"));
    writeFileSync(join(project.directory, "rules/alice"), rule("alice"));
    writeFileSync(join(project.directory, "rules/carol"), rule("carol"));
    writeFileSync(join(project.directory, "bob"), rule("bob"));
    await apply(
      step("tree", "tree", { path: "/etc/sudoers.d", source: "rules" }) +
        step("source", "file", { path: "/etc/sudoers.d/bob", source: "bob" }) +
        step("secret", "file", { path: keyFile("alice"), secret_content: keys.alice }),
    );
    expect([await listSudoers(), await listLogins("alice")]).toEqual(["alice bob carol\n", "alice\n"]);
    for (const name of ["rules/alice", "bob"]) writeFileSync(join(project.directory, name), "");
    await apply("");
    expect([await listSudoers(), await listLogins("alice")]).toEqual(["\n", "\n"]);
    await must("test ! -e /etc/sudoers.d/carol");
  });

  test("warns before it revokes the key of the login, and rolls that back", async () => {
    const { project, configure, apply } = await prepare(embedded, {});
    const own = await must("cat /srv/keys/authorized_keys");
    await apply(step("keys", "file", { path: keyFile("deploy"), content: own }));
    await configure("");
    const { status, output } = await project.run(["apply", "-auto-approve"]);
    expect(status, output).toBe(1);
    expect(output).toContain("that key is missing");
    expect(await must(`cat ${keyFile("deploy")}`)).toBe(own);
  });
});
