/** Tests users, groups and the files in `~/.ssh`, including the bugs that the kinds' doc comments list. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { sshBlock } from "../../../src/host/login/index.ts";
import { accountFileTools } from "../../../src/resources/access/shared/accounts/account-files.ts";
import { fromPlain, type PlainObject, toPlain } from "../../../src/values/plain-data.ts";
import { schemaType } from "../../../src/values/schema/schema.ts";
import { publicKey } from "../../contract/public-keys.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createKindFixture } from "../kind-fixture.ts";

const [one, two] = [publicKey(1), publicKey(2)];

describeLab("users and groups", () => {
  const { host, made, apply, again, problem, planProblems, object, cat, driver, provider, ssh } =
    createKindFixture();
  const sh = async (script: string) => (await host().must(script)).trim();

  describe.each(["shadow-utils", "BusyBox"])("with %s", (tools) => {
    if (tools === "BusyBox") {
      beforeAll(() =>
        sh(`mkdir /hidden; cd /usr/sbin; mv user??? group??? chpasswd /usr/bin/gpasswd /usr/bin/chage /usr/bin/getent /hidden
for tool in awk cp mv rm find stat chown sync grep xargs; do ln -s /bin/busybox /usr/local/bin/$tool; done; ln -sf busybox /bin/sh`),
      );
      afterAll(() => sh("ln -sf dash /bin/sh; mv /hidden/* /usr/sbin; rm /usr/local/bin/*"));
    }

    test("a home that another user prepared in /var/tmp is refused", async ({ onTestFinished }) => {
      onTestFinished(async () => void (await sh("rm -rf /var/tmp/svc* /srv/site")));
      await sh(`install -d -o plain /var/tmp/svc /srv/site; install -d /var/tmp/svc-root`);
      await made("user", { name: "old", system: true, home: "/srv/site" });
      const attempts: PlainObject[] = [
        { name: "svc", home: "/var/tmp/svc" },
        { name: "old", home: "/var/tmp/svc" },
      ];
      for (const settings of attempts)
        expect(problem(await apply("user", settings))).toContain('trusted_users = ["plain"]');
      expect(await sh("grep -E '^(svc|old):' /etc/passwd | cut -d: -f1,6")).toBe("old:/srv/site");

      const accepted: PlainObject[] = [
        { home: "/var/tmp/svc", ssh: ssh({ trusted_users: ["plain"] }) },
        ...["/var/tmp/svc-root", "/nonexistent", "/dev/null", "/"].map((home) => ({ home })),
      ];
      for (const settings of accepted) {
        await made("user", { name: "old", ...settings });
        expect(await sh("grep ^old: /etc/passwd | cut -d: -f6")).toBe(settings.home);
      }
      await made("user", { name: "old", state: "absent" });
    });

    test("creates and deletes a home in a service's directory, but not through its link", async () => {
      await sh(`rm -rf /srv/web; install -d -o www-data -g www-data -m 2775 /srv/web
ln -s /etc /srv/web/link; chown -h www-data /srv/web/link`);
      expect(problem(await apply("user", { name: "site", home: "/srv/web/link/site" }))).toContain(
        "www-data can modify /srv/web",
      );
      const site = { name: "site", home: "/srv/web/site" };
      expect(await again("user", site, await made("user", site))).toBe("none");
      expect(await sh("stat -c %U:%G ~site ~site/.profile")).toBe("site:site\nsite:site");
      await made("user", { name: "site", state: "absent", remove_home: true });
      expect(await sh("[ ! -e /etc/site ] && ls /srv/web")).toBe("link");
    });

    test("creates, updates and removes accounts with every setting and keeps the account files valid", async () => {
      await sh("echo 'TZ=XXX-13' >>/etc/environment");
      const group = await made("group", { name: "crew", gid: 4000 });
      const first = {
        name: "ann",
        uid: 4001,
        groups: ["crew"],
        comment: "Ann O'Neil \\n",
        shell: "/bin/bash",
        password_hash: "$6$salt$first",
        expires: "2040-01-01",
      };
      const created = await made("user", first);
      expect(
        await sh(
          "grep ^ann: /etc/passwd; grep ^ann: /etc/shadow | cut -d: -f2,8; id -nG ann; stat -c %U ~ann ~ann/.profile",
        ),
      ).toBe("ann:x:4001:4001:Ann O'Neil \\n:/home/ann:/bin/bash\n$6$salt$first:25567\nann crew\nann\nann");
      expect(JSON.stringify(object(created))).not.toContain("first");
      expect(await again("user", first, created)).toBe("none");

      const second = {
        ...first,
        uid: 4002,
        groups: ["adm"],
        home: "/srv/ann",
        move_home: true,
        locked: true,
        expires: "never",
        remove_home: true,
        on_remove: "delete",
      };
      const changed = await made("user", second, created);
      expect(changed.decision.besides).toContain("removes the user from crew");
      expect(
        await sh("grep ^ann: /etc/shadow | cut -d: -f2,8; id -nG ann; stat -c %u /srv/ann /srv/ann/.profile"),
      ).toBe("!$6$salt$first:\nann adm\n4002\n4002");

      const renewed = await made(
        "user",
        { ...second, locked: null, password_hash: "$6$salt$second" },
        changed,
      );
      expect(await sh("grep ^ann: /etc/shadow | cut -d: -f2")).toBe("!$6$salt$second");

      const renumbered = await made(
        "group",
        { name: "crew", gid: 4005, members: ["ann", "plain"], on_remove: "delete" },
        group,
      );
      expect(renumbered.decision.besides).toEqual(["leaves existing files with the old GID 4000"]);
      expect(await sh("grpck -r && pwck -rq && grep ^crew: /etc/group")).toBe("crew:x:4005:ann,plain");

      expect((await driver("user").apply(renewed, undefined)).diagnostics).toEqual([]);
      expect((await driver("group").apply(renumbered, undefined)).diagnostics).toEqual([]);
      expect(
        await sh(
          "cd /etc; grep -wE 'ann|crew' passwd shadow group gshadow; ls -d /srv/ann /home/ann *+ 2>/dev/null; stat -c %a:%G shadow",
        ),
      ).toBe("640:shadow");
    });

    test("forces one password change, and keeps the ageing limits", async () => {
      const chage = tools === "BusyBox" ? "/hidden/chage" : "chage";
      const readAgeing = async () => (await sh(`${chage} -l bea | sed 's/.*: //'`)).split("\n");
      const logIn = (...answers: string[]) =>
        host().exec("runuser -u plain -- su bea -c whoami", `${answers.join("\n")}\n`);
      const hash = (password: string) => sh(`perl -e 'print crypt("${password}", q($6$salt$))'`);
      const first = {
        name: "bea",
        password_hash: await hash("temporary"),
        force_password_change: true,
        password_min_days: 1,
        password_max_days: 90,
        password_warn_days: 14,
        password_inactive_days: 30,
      };
      const created = await made("user", first);
      const forced = "password must be changed";
      expect(await readAgeing()).toEqual([forced, forced, forced, "never", "1", "90", "14"]);
      expect((await logIn("temporary", "temporary", "Own-choice-7", "Own-choice-7")).stdout).toMatch(
        /bea\n$/,
      );
      expect(await again("user", first, created)).toBe("none");

      // Neither another edit nor a lost state resets the password.
      const second = { ...first, password_inactive_days: -1 };
      const edited = await made("user", second, await driver("user").read(created));
      await made("user", second);
      expect((await logIn("Own-choice-7")).stdout).toMatch(/bea\n$/);
      expect((await readAgeing())[2]).toBe("never");

      const third = { ...second, password_hash: await hash("forgotten") };
      const reset = await made("user", third, edited);
      expect(reset.decision.besides).toContain("replaces the user's current password");
      expect((await readAgeing())[0]).toBe(forced);

      await sh("sed -i 's/^bea:[^:]*:0:/bea::1:/' /etc/shadow");
      await made("user", third, await driver("user").read(reset));
      expect(await sh("grep ^bea: /etc/shadow | cut -d: -f2,3")).toBe(`${third.password_hash}:0`);

      await made("user", { ...third, force_password_change: false }, reset);
      expect((await logIn("forgotten")).stdout).toMatch(/bea\n$/);
      await made("user", { name: "bea", state: "absent", end_processes: true, remove_home: true });
    });

    if (tools === "BusyBox")
      test("a home is not copied to another file system, or moved out of a user's directory", async () => {
        await sh(`mkdir /mnt/other /mnt/bound /srv/bound; mount -t tmpfs -o mode=755 none /mnt/other
mount --bind /srv/bound /mnt/bound; install -d -o plain /srv/let`);
        const mover = { name: "nomad", move_home: true };
        await made("user", mover);
        for (const home of ["/mnt/other/nomad", "/mnt/bound/nomad"])
          expect(problem(await apply("user", { ...mover, home }))).toContain("a different file system");
        await sh("mv /home/nomad /srv/let; sed -i s,/home/nomad,/srv/let/nomad, /etc/passwd");
        expect(problem(await apply("user", { ...mover, home: "/home/nomad" }))).toContain(
          "the user plain can modify",
        );
        expect(await sh("ls -d /srv/let/nomad/.profile; find /mnt/other /mnt/bound -mindepth 1")).toBe(
          "/srv/let/nomad/.profile",
        );
        await made("user", { name: "nomad", state: "absent" });
      });

    if (tools === "BusyBox")
      test("changing the UID does not transfer a root-owned file that the user swaps in", async ({
        onTestFinished,
      }) => {
        onTestFinished(async () => void (await sh("rm /usr/local/sbin/xargs")));
        await made("user", { name: "swapper", uid: 4200 });
        await sh(`install -m 600 /dev/null ~swapper/secret
install /dev/stdin /usr/local/sbin/xargs <<'END'
#!/bin/sh
cat >/run/names; mv secret .profile; exec busybox xargs "$@" </run/names
END`);
        await made("user", { name: "swapper", uid: 4201 });
        expect(await sh("cd ~swapper; stat -c %u .profile .bashrc .")).toBe("0\n4201\n4201");
        await made("user", { name: "swapper", state: "absent", remove_home: true });
      });

    test("a home is not deleted or copied while something is mounted in it", async ({ onTestFinished }) => {
      onTestFinished(async () => void (await sh("umount /home/lodger/share /mnt/far; rm -r /srv/share")));
      await made("user", { name: "lodger" });
      await sh(`mkdir -p /srv/share /mnt/far ~lodger/share; touch /srv/share/data
mount --bind /srv/share ~lodger/share; mount -t tmpfs -o mode=755 none /mnt/far`);
      const attempts: PlainObject[] = [
        { home: "/mnt/far/lodger", move_home: true },
        { state: "absent", remove_home: true },
      ];
      for (const settings of attempts) {
        const text = problem(await apply("user", { name: "lodger", ...settings }));
        expect(await sh("ls /srv/share; grep ^lodger: /etc/passwd | cut -d: -f6")).toBe("data\n/home/lodger");
        expect(text).toMatch(/Unmount|a different file system/);
      }
    });

    test("moves a home into a missing parent directory, and leaves passwd unchanged if the move fails", async () => {
      await made("user", { name: "mover" });
      await sh("touch ~mover/data; rm -rf /srv/homes; install -d -o mover /srv/taken");
      const move = (home: string) => ({ name: "mover", home, move_home: true });
      expect(problem(await apply("user", move("/srv/taken")))).toContain("exists");
      await sh("[ -f ~mover/data ]");
      await made("user", move("/srv/homes/mover"));
      expect(await sh("ls ~mover/data")).toBe("/srv/homes/mover/data");
      await made("user", { name: "mover", state: "absent", remove_home: true });
    });

    test.each<[PlainObject, boolean]>([
      [{}, true],
      [{ system: true }, false],
      [{ system: true, create_home: true, move_home: true }, true],
    ])("with %j, changing the home creates it: %s", async (settings, isCreated) => {
      await sh("rm -rf /home/roamer /srv/roaming");
      const user = { name: "roamer", ...settings };
      const first = await made("user", user);
      await sh("rm -rf /home/roamer");
      await made("user", { ...user, home: "/srv/roaming/roamer" }, first);
      const owners = await sh("stat -c %U:%G ~roamer ~roamer/.profile 2>/dev/null; true");
      await made("user", { name: "roamer", state: "absent" });
      expect(owners).toBe(isCreated ? "roamer:roamer\nroamer:roamer" : "");
    });

    test("only an explicit create_home creates the missing home of an existing account", async () => {
      const user = { name: "homeless" };
      const first = await made("user", { ...user, create_home: false });
      const second = await made("user", user, first);
      expect(await again("user", user, second)).toBe("none");
      await sh("[ ! -e /home/homeless ]");

      const withHome = { ...user, create_home: true };
      for (const stored of [undefined, second]) {
        const applied = await made("user", withHome, stored);
        expect(await sh("stat -c %U ~homeless ~homeless/.profile")).toBe("homeless\nhomeless");
        await made("authorized_key", { user: "homeless", key: one });
        expect(await again("user", withHome, applied)).toBe("none");
        await sh("rm -r /home/homeless");
        expect(await again("user", withHome, applied)).toBe("update");
      }
      await made("user", { ...user, state: "absent" });
      await made("user", { name: "nobody", create_home: true });
      await sh("[ ! -e /nonexistent ]");
    });

    test("a default home that another user prepared is refused", async ({ onTestFinished }) => {
      onTestFinished(async () => void (await sh("chmod 755 /home; rm -rf /home/early")));
      await sh("chmod 1777 /home; install -d -o plain /home/early");
      expect(problem(await apply("user", { name: "early" }))).toContain("/home/early is not safe");
      await made("user", { name: "early", ssh: ssh({ trusted_users: ["plain"] }) });
      await made("user", { name: "early", state: "absent" });
    });

    test.each([
      ["the same", "/home/landlord"],
      ["a nested", "/home/landlord/flat"],
    ])("a home is not deleted or moved while another account has %s home", async (_, home) => {
      await made("user", { name: "landlord" });
      await sh(
        `mkdir -p ${home}; touch ${home}/data; echo tenant:x:4711:4711::${home}:/bin/sh >>/etc/passwd`,
      );
      const absent = { state: "absent", remove_home: true };
      for (const settings of [{ home: "/home/moved", move_home: true }, absent]) {
        expect(problem(await apply("user", { name: "landlord", ...settings }))).toContain(
          "home directory of tenant",
        );
        await sh(`[ -e ${home}/data ]`);
      }
      await sh("sed -i /^tenant:/d /etc/passwd; chown -R landlord /home/landlord");
      await made("user", { name: "landlord", ...absent });
    });

    test("a system user joins the group of the same name, is not locked and never has an empty password", async () => {
      await made("group", { name: "svc", system: true });
      const created = await made("user", { name: "svc", system: true });
      expect(object(created).uid).toBeLessThan(1000);
      const password = "grep ^svc: /etc/shadow | cut -d: -f2";
      expect(
        await sh(`[ ! -e ~svc ] && id -ng svc && ${password} && sed -i 's/^svc:./svc:!/' /etc/shadow`),
      ).toBe("svc\n*");
      const unlocked = await made("user", { name: "svc", locked: false }, created);
      expect(await sh(password)).toBe("*");
      const absent = await made("user", { name: "svc", state: "absent" }, unlocked);
      const back = await made("user", { name: "svc", system: true }, absent);
      expect(object(back).uid).toBe(Number(await sh("id -u svc")));
      await made("user", { name: "svc", state: "absent" }, back);
    });
  });

  test.each([
    [
      "user",
      { name: "deploy", uid: 5000 },
      /cannot change the UID of the user deploy while it has running processes, such as \d+ \(/,
    ],
    ["user", { name: "deploy", state: "absent" }, /cannot delete the user deploy while/],
    ["user", { name: "new", uid: 1001 }, /The user plain already has the UID 1001/],
    [
      "user",
      { name: "new", groups: ["suod"] },
      /The group suod does not exist on the host. Did you mean "sudo"/,
    ],
    ["user", { name: "new", shell: "/bin/bsah" }, /Did you mean "\/bin\/bash"/],
    ["group", { name: "new", gid: 4 }, /The group adm already has the GID 4/],
    [
      "group",
      { name: "plain", state: "absent" },
      /The group plain cannot be deleted, because it is the primary group of plain/,
    ],
    ["authorized_key", { user: "plian", key: one }, /Did you mean "plain"/],
    ["sudoers", { name: "new", content: "plain ALL=(" }, /sudoers.d\/new:1:.*syntax error/],
    [
      "sshd",
      { name: "new", settings: { PermitRotLogin: "no" } },
      /Bad configuration option: PermitRotLogin. Did you mean "permitrootlogin"/,
    ],
    ["ssh_config_option", { host: "a", name: "Compresion", value: "yes" }, /Did you mean "compression"/],
  ])("the plan reports a problem for %s %j", async (kind, settings, detail) => {
    expect(await planProblems(kind, settings)).toMatchObject([{ detail: expect.stringMatching(detail) }]);
  });

  test("does not move or chown a home in a path that a user can redirect", async () => {
    await sh("install -d -o plain /srv/homes; useradd -md /srv/homes/tenant tenant; useradd -m mover");
    const changes: PlainObject[] = [
      { name: "mover", home: "/srv/homes/mover", move_home: true },
      { name: "tenant", home: "/home/tenant", move_home: true },
      { name: "tenant", uid: 4100 },
    ];
    for (const settings of changes)
      expect(problem(await apply("user", settings))).toMatch(/the user plain can modify \/srv\/homes/);
    await made("user", { name: "guest", home: "/srv/new/guest" });
    expect(await sh("ls /srv/homes; stat -c %U /srv/new/guest")).toBe("tenant\nguest");
  });

  test("a home does not move into a new parent that inherits a user's write access", async () => {
    await sh("apt-get install -y -qq acl");
    await sh("useradd -m heir; mkdir /srv/inherited; setfacl -dm u:plain:rwx /srv/inherited");
    const settings = { name: "heir", home: "/srv/inherited/homes/heir", move_home: true };
    expect(problem(await apply("user", settings))).toContain("the user plain can modify");
    expect(await sh("ls -d ~heir")).toBe("/home/heir");
  });

  test("does not treat a key as revoked if its file cannot be located", async ({ onTestFinished }) => {
    const revoked = { key: one, state: "absent" };
    await sh("useradd -Md /net/away away");
    expect(problem(await apply("authorized_key", { ...revoked, user: "away" }))).toContain("/net/away");
    for (const user of ["nobody", "deleted"]) await made("authorized_key", { ...revoked, user });
    const getent = await sh("command -v getent");
    await sh(`mount --bind /bin/false ${getent}`);
    onTestFinished(async () => void (await sh(`umount ${getent}`)));
    expect(problem(await apply("authorized_key", { ...revoked, user: "remote" }))).toContain("getent");
  });

  test("the plan accounts for users that earlier steps create", async () => {
    await planProblems("user", { name: "plain2" });
    expect(
      await planProblems("file", { path: "/srv/a", content: "", owner: "plain2", group: "plain2" }),
    ).toEqual([]);
    expect(await planProblems("file", { path: "/srv/b", content: "", owner: "plian2" })).toMatchObject([
      { severity: "warning", detail: expect.stringContaining('Did you mean "plain2"') },
    ]);
  });

  test.each([
    ["user", "plain", "true", { uid: 1001, home: "/home/plain" }],
    ["group", "adm", "true", { gid: 4 }],
    ["sudoers", "deploy", "true", { rendered: "deploy ALL=(ALL:ALL) NOPASSWD: ALL\n" }],
    [
      "sshd",
      "old",
      "echo MaxAuthTries=5 >/etc/ssh/sshd_config.d/00-old.conf",
      { settings: { MaxAuthTries: "5" } },
    ],
    [
      "authorized_key",
      `plain/${one}`,
      `echo restrict ${one} >>~plain/.ssh/authorized_keys`,
      { key: `restrict ${one}` },
    ],
    ["known_host", "plain/git", `echo git ${one} >~plain/.ssh/known_hosts`, { key: one }],
    ["ssh_config_option", "*/HashKnownHosts", "true", { value: "yes" }],
  ])("a %s is imported", async (kind, identity, prepare, expected) => {
    await sh(prepare);
    const login = fromPlain({ ...ssh(), bastion: [] }, schemaType(sshBlock));
    const { imported } = await provider().importResource(`conn3x_${kind}`, `c/web1:${identity}`, login);
    expect(imported.map(object)).toMatchObject([expected]);
  });

  test("with BusyBox, a full disk does not truncate an account file", async () => {
    // There is room for a copy of the file, but not for one more page.
    const output = await sh(`unshare -m sh 2>&1 <<'END'
mount -t tmpfs -o nr_blocks=2 none /etc || exit
printf "ann:*:\\n%0$(($(getconf PAGESIZE) - 16))d\\nlast:*:\\n" 0 >/etc/shadow
awk() { busybox awk "$@"; }
${accountFileTools.prologue.text}
(set -e; ${accountFileTools.setPassword("ann", "$6$salt$longer").text})
tail -n 1 /etc/shadow; ls /etc
END`);
    expect(output).toMatch(/No space left on device\nlast:\*:\nshadow$/);
  });

  test.for([
    ["user", "passwd"],
    ["group", "group"],
  ] as const)("a %s step with a new name does not reuse the old account's ID", async ([kind, database]) => {
    const first = await made(kind, { name: `former-${kind}` });
    const next = { name: `latter-${kind}` };
    expect((await driver(kind).plan(first, { ssh: ssh(), ...next })).diagnostics).toEqual([]);
    await made(kind, next, first);
    expect(await sh(`getent ${database} former-${kind} latter-${kind} | cut -d: -f3 | sort -u | wc -l`)).toBe(
      "2",
    );
  });

  test.each<[PlainObject, PlainObject, string | undefined, string]>([
    [{}, {}, "adm, mail", "leaver news"],
    [{ append: true }, {}, "adm, mail", "leaver news"],
    [{}, { groups: ["mail"], append: true }, "adm", "leaver mail news"],
    [{}, { drift: { ignore: ["groups"] } }, undefined, "leaver adm mail news"],
  ])(
    "editing groups with %j to %j leaves only formerly listed groups",
    async (before, after, shown, groups) => {
      const first = await made("user", { name: "leaver", groups: ["adm", "mail"], ...before });
      await sh("gpasswd -a leaver news");
      const { decision } = await made("user", { name: "leaver", ...after }, await driver("user").read(first));
      expect(await sh("id -Gn leaver; userdel -r leaver")).toBe(groups);
      expect(/removes the user from ([^"]*)/.exec(JSON.stringify(decision))?.[1]).toBe(shown);
    },
  );

  test("an adopted account keeps its password while it is ignored, and the plan contains neither hash", async () => {
    await sh("useradd -p '$6$salt$old' adopted");
    const settings = { name: "adopted", password_hash: "$6$salt$new", comment: "Kim" };
    const first = await made("user", { ...settings, drift: { ignore: ["password_hash"] } });
    expect(toPlain(first.decision.existing!)).toMatchObject({ password_hash: null, comment: "" });
    expect(await sh("grep ^adopted: /etc/shadow | cut -d: -f2")).toBe("$6$salt$old");
    await made("user", settings, first);
    expect(await sh("grep ^adopted: /etc/shadow | cut -d: -f2; userdel adopted")).toBe("$6$salt$new");
  });

  test("the plan warns before the password of the login user expires", async () => {
    const settings: PlainObject[] = [
      { password_max_days: 90 },
      { password_hash: "$6$salt$first", force_password_change: true },
      { password_max_days: -1, password_warn_days: 3 },
    ];
    const found = await Promise.all(settings.map((one) => planProblems("user", { name: "deploy", ...one })));
    expect(found).toMatchObject([[{ code: "login-access-removed" }], [{ code: "login-access-removed" }], []]);
  });

  test("append keeps other groups and removes only the groups that it added", async () => {
    await sh("usermod -G mail plain");
    const first = await made("user", { name: "plain", groups: ["adm"], append: true });
    await made("user", { name: "plain", groups: ["news"], append: true }, first);
    expect(await sh("id -nG plain")).toBe("plain mail news");
  });

  test("creates a private key directory, removes a replaced key and lists the keys that exclusive removes", async () => {
    await sh("useradd -m kim");
    const file = "/home/kim/.ssh/authorized_keys";
    const first = await made("authorized_key", { user: "kim", key: one });
    expect(await sh(`stat -c %U:%G:%a ~kim/.ssh ${file}`)).toBe("kim:kim:700\nkim:kim:600");
    await made("authorized_key", { user: "kim", key: `${two} old` }, first);
    expect(await cat(file)).toBe(`${two} old\n`);
    const fingerprint = await sh(`ssh-keygen -lf ${file} | cut -d' ' -f2`);
    const exclusive = { user: "kim", key: one, exclusive: true };
    expect(await planProblems("authorized_key", exclusive)).toMatchObject([
      { summary: "Step removes a key that another step manages" },
    ]);
    expect((await made("authorized_key", exclusive)).decision.besides).toEqual([
      `removes the key ${fingerprint} "old"`,
    ]);
    expect(await cat(file)).toBe(`${one}\n`);
  });

  test.each([
    ["ln -s /root/.ssh .ssh", "symbolic link"],
    ["mkdir .ssh; ln -s /root/.ssh/authorized_keys .ssh/", "symbolic link"],
  ])("refuses an authorized_keys file that the user prepared with %s", async (trick, reason) => {
    await sh(`useradd -m eve; su - eve -c 'rm -rf .ssh; ${trick}'`);
    expect(problem(await apply("authorized_key", { user: "eve", key: one }))).toContain(reason);
    expect(await cat("/root/.ssh/authorized_keys")).not.toContain(one);
  });

  test("the plan warns about an authorized_keys file that is a FIFO", async () => {
    await sh("useradd -m piper; su - piper -c 'mkdir .ssh; mkfifo .ssh/authorized_keys'");
    expect(await planProblems("authorized_key", { user: "piper", key: one })).toMatchObject([
      { severity: "warning", detail: expect.stringContaining("not a regular file") },
    ]);
  });

  test("keeps a root-owned link and does not run a user's Match exec command", async () => {
    await sh(`mv /root/.ssh/authorized_keys /etc/shared_keys; ln -s /etc/shared_keys /root/.ssh/authorized_keys
su - plain -c 'echo Match exec \\"touch /run/ran\\" >.ssh/config'`);
    await made("authorized_key", { user: "root", key: two });
    await made("ssh_config_option", { user: "plain", host: "a", name: "User", value: "b" });
    expect(await sh("[ ! -e /run/ran ] && tail -n 1 /etc/shared_keys")).toBe(two);
  });

  test("reads and writes hashed host names that are compatible with ssh-keygen", async () => {
    await sh(`echo '[git]:2222 ${one}' >/srv/hosts; ssh-keygen -H -f /srv/hosts`);
    await made("known_host", { path: "/srv/hosts", name: "[Git]:2222", key: two, hash: true });
    expect(
      await sh("! grep -F '[' /srv/hosts && ssh-keygen -qF '[git]:2222' -f /srv/hosts | cut -d' ' -f2,3"),
    ).toBe(two);
  });

  test("escapes special characters in a sudo rule and does not write an invalid rule", async () => {
    await made("sudoers", {
      name: "odd",
      users: ["plain", "%domain admins"],
      commands: ["/usr/bin/echo a,/usr/bin/id b:c=d #e"],
      defaults: ["!lecture"],
      nopasswd: true,
    });
    expect(await sh("su plain -c 'sudo -n echo a,/usr/bin/id b:c=d \\#e && ! sudo -n echo a'")).toBe(
      "a,/usr/bin/id b:c=d #e",
    );
    expect(problem(await apply("sudoers", { name: "broken", content: "plain ALL=(" }))).toContain(
      "syntax error",
    );
    await sh("visudo -c && [ ! -e /etc/sudoers.d/broken ]");
  });
});
