/** Tests the steps, the gaps and the exit codes that `conn3x access` reports, and the superusers in `drift -unmanaged`. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { AccessRoute } from "../../../src/survey/index.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createLabProject } from "../circuits/lab-project.ts";

describeLab("conn3x access", { timeout: 300_000 }, () => {
  const lab = labHosts(2);

  /** Resets the hosts `a` and `b`, and returns a project with the given steps, and a public key that no account has. */
  async function createProject(
    getSteps: (key: string) => Record<string, string> = () => ({ none: 'command { run = "true" }' }),
  ) {
    for (const host of lab.hosts) await host.reset().then(() => host.must("rm /etc/doas.conf"));
    const key = (
      await lab.hosts[0].must("ssh-keygen -qt ed25519 -N '' -C bob -f /root/bob; cat /root/bob.pub")
    ).trim();
    const directory = mkdtempSync(join(tmpdir(), "conn3x-access-"));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    const project = createLabProject(directory, lab.lab);
    const steps = Object.entries(getSteps(key)).map(
      ([name, body]) =>
        `step "${name}" {\n${body.replace("{", "{\n").replaceAll("; ", "\n").replace(/}$/, "\n}")}\n}\n`,
    );
    const configure = (
      second = `b = { address = "${lab.hosts[1].address}", user = "root" }`,
      settings = "",
    ) =>
      project.write(
        "main.circuit.hcl",
        `circuit "c" {\nhosts = { a = { address = "${lab.hosts[0].address}", user = "deploy", become = true }, ${second} }\n${settings}\n${steps.join("")}}\n`,
      );
    configure();
    const access = async (status: number, ...args: string[]) =>
      JSON.parse(await project.run(status, "access", "-json", ...args));
    const listRows = async (...args: string[]): Promise<readonly string[]> =>
      (await access(0, ...args)).routes.map(
        ({ account, type, detail, hosts, step }: AccessRoute & { hosts: string[] }) =>
          `${account} ${type} ${detail.replace(/^SHA256:.*/, "KEY")} on ${hosts}: ${step}`,
      );
    return { ...project, key, configure, access, listRows };
  }

  test("names the step of each route, and tells a managed rule from an equal unmanaged one", async () => {
    const { apply, listRows, key } = await createProject((bob) => ({
      bob: 'user { name = "bob"; groups = ["disk"]; password_hash = "$5$salt$Gcm6FsVtF/Qa77ZKD.iwsJlCVPY0XSMgLJL0Hnww/c1" }',
      toor: 'user { name = "toor"; group = "shadow" }',
      key: `authorized_key { user = "bob"; key = "${bob}" }`,
      gone: `authorized_key { user = "plain"; key = "${bob}"; state = "absent" }`,
      rule: 'sudoers { name = "bob"; users = ["bob"]; commands = ["/bin/ls a,b"]; nopasswd = true }',
      aliases:
        'sudoers { name = "more"; content = "Cmnd_Alias ID = /bin/id\\n%disk ALL = (root) NOPASSWD: ID, (deploy) ALL" }',
      line: 'line { path = "/etc/sudoers"; line = "plain ALL = /bin/true" }',
    }));
    await apply();
    await lab.hosts[1].must(
      `echo 'bob ALL=(root) NOPASSWD: /bin/ls a\\,b' >/etc/sudoers.d/zz; echo '${key}' >>/home/plain/.ssh/authorized_keys`,
    );
    expect((await listRows()).filter((row) => /^(?:bob|plain|toor) /.test(row)).toSorted()).toEqual([
      "bob group disk on a,b: c/bob",
      "bob key KEY on a,b: c/key",
      "bob password set on a,b: c/bob",
      "bob sudo (deploy) NOPASSWD: ALL on a,b: c/aliases",
      "bob sudo (root) NOPASSWD: /bin/id on a,b: c/aliases",
      "bob sudo (root) NOPASSWD: /bin/ls a\\,b on a,b: c/rule",
      "bob sudo (root) NOPASSWD: /bin/ls a\\,b on b: null",
      "plain key KEY on a,b: null",
      "plain key KEY on b: null",
      "plain sudo (root) /bin/true on a,b: c/line",
      "toor group shadow on a,b: c/toor",
    ]);
  });

  test("does not report a key as gone while a host or a source of keys was not read", async () => {
    const { key, access, run, configure } = await createProject();
    const [first, second] = lab.hosts;
    expect(await run(0, "access", "-key", key)).toContain("Searched 2 hosts. The key was not found.");
    for (const value of ["", "SHA256:short", "bob.pub", key.slice(0, 40), await first.must("cat /root/bob")])
      expect(await run(1, "access", `-key=${value}`)).toMatch(
        /^(?![\s\S]*BEGIN)[\s\S]*Invalid value for option -key/,
      );

    const closed = 'b = { address = "127.0.0.1", port = 1 }';
    for (const [host, settings] of [
      [closed],
      [closed, 'on_unreachable = "skip"'],
      [`b = { address = "${second.address}", user = "plain" }`],
    ]) {
      configure(host, settings);
      expect(await access(3, "-key", key)).toMatchObject({ read_hosts: ["a"], unread_hosts: ["b"] });
    }
    expect(await run(3, "access")).toContain(
      "Not read: b\n\nListed the routes to root on 1 of 2 hosts. The result is incomplete.",
    );

    configure();
    await second.must(`set -e
      printf 'Match User plain\\nAuthorizedKeysCommand /bin/true\\nTrustedUserCAKeys /etc/ca.pub\\n' >>/etc/ssh/sshd_config
      sed -i '1i AuthorizedKeysCommandUser nobody' /etc/ssh/sshd_config
      sed 's/^/cert-authority /' /root/.ssh/authorized_keys >/root/.ssh/authorized_keys2
      sed -i 's/^passwd:.*/passwd: files [NOTFOUND=continue] sss ldap/' /etc/nsswitch.conf
      echo 'permit plain' >/etc/doas.conf; gpasswd -A plain disk; chmod 666 /etc/sudoers`);
    const listSources = async (...args: string[]) =>
      (await access(3, ...args)).unlisted.map(
        ({ source, hosts }: { source: string; hosts: string[] }) => `${hosts}: ${source}`,
      );
    const keySources = [
      "b: AuthorizedKeysCommand /bin/true",
      "b: TrustedUserCAKeys /etc/ca.pub",
      "b: the certificate authority in /root/.ssh/authorized_keys2",
      "b: the directory service ldap (/etc/nsswitch.conf)",
    ];
    expect(await listSources("-key", key)).toEqual(keySources);
    expect((await listSources()).filter((source: string) => !keySources.includes(source))).toEqual([
      "b: doas (/etc/doas.conf)",
      "b: the password or administrators of the group disk",
      expect.stringMatching(/^b: the sudo rules of .* has failed$/),
    ]);

    const comment = "\u001b[2J\u202e##[error]x\rroot key";
    await first.must("cat >>/home/plain/.ssh/authorized_keys", `${key} ${comment}\n`);
    const fingerprint = await first.must("ssh-keygen -lf /root/bob.pub");
    expect((await access(2, "-key", fingerprint)).routes).toMatchObject([
      { account: "plain", comment: `bob ${comment}`, hosts: ["a"] },
    ]);
    const text = await run(2, "access", "-key", fingerprint);
    expect(text).toContain("The key was found on 1 host.");
    for (const unsafe of ["\u001b", "\u202e", "##[", "\r"]) expect(text).not.toContain(unsafe);
  });

  test("lists database superusers, which drift -unmanaged adds to an earlier baseline", async () => {
    const { apply, run, listRows, access, configure } = await createProject(() => ({
      boss: 'postgresql_role { name = "boss"; superuser = true }',
      member: 'postgresql_role { name = "member"; member_of = ["boss"] }',
      shop: 'postgresql_role { name = "shop" }',
      dba: 'mysql_user { name = "dba"; password = "a long word" }',
      grant: 'mysql_grant { user = "dba"; database = "*"; privileges = ["ALL"] }',
    }));
    const [host] = lab.hosts;
    await host.must(
      "apt-get install -y --no-install-recommends postgresql mariadb-server && systemctl start postgresql@15-main mariadb",
    );
    // Like PgBouncer, this socket has no lock file.
    await host.must("systemd-run --socket-property=ListenStream=/run/postgresql/.s.PGSQL.6432 false");
    configure("");
    await apply();
    await run(0, "drift", "-unmanaged", "-accept");
    await host.must(`cd /; runuser -u postgres -- psql -c 'alter role shop superuser; create role "a:b" in role member; create role ordinary'
      mysql -e 'create role r; grant super on *.* to r; create user u; grant r to u; create user ordinary'`);
    expect(
      (await listRows())
        .filter((row) => row.includes(" superuser "))
        .map((row) => row.replace(/ superuser| on a/g, "")),
    ).toEqual([
      "a:b PostgreSQL: null",
      "boss PostgreSQL: c/boss",
      "dba@localhost MySQL: c/grant",
      "member PostgreSQL: c/member",
      "mysql@localhost MySQL: null",
      "postgres PostgreSQL: null",
      "r@ MySQL: null",
      "root@localhost MySQL: null",
      "shop PostgreSQL: null",
      "u@% MySQL: null",
    ]);
    const listFindings = async () =>
      JSON.parse(await run(2, "drift", "-unmanaged", "-keep-going", "-json")).unmanaged.findings.flatMap(
        ({ category, name, detail }: Record<string, string>) =>
          category === "database superuser" ? `${name} (${detail})` : [],
      );
    expect(await listFindings()).toEqual([
      "MySQL: r@ (new)",
      "MySQL: u@% (member of r@)",
      "PostgreSQL: a:b (member of member)",
      "PostgreSQL: shop (new)",
    ]);

    await host.must(`mysql -e "alter user root@localhost identified by 'word'"
      sed -i '1i local all all reject' /etc/postgresql/15/main/pg_hba.conf; systemctl reload postgresql@15-main`);
    expect((await access(3)).unlisted.map(({ source }: { source: string }) => source)).toEqual([
      "MySQL, which has refused a local login",
      "PostgreSQL, which has refused a local login",
    ]);
  });
});
