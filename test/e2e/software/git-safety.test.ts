/** Tests that `git` is safe from other users on the host and preserves local data. */
import { beforeAll, expect, test } from "vitest";
import type { PlainObject } from "../../../src/values/plain-data.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { busyboxSwitch, setUpSoftwareTests, unpackScript } from "./software-fixture.ts";

describeLab("git safety", () => {
  const { sh, made, fails, converge, remove, driver, planned, drifted, ssh, refusedPath } =
    setUpSoftwareTests();
  // `app` has the submodule `lib`, which has the submodule `deep`. The tag `next` starts to track an ignored `.env` in each.
  beforeAll(() =>
    sh(`${unpackScript("git acl")}
for pair in user.name=Test user.email=test@localhost init.defaultBranch=main protocol.file.allow=always 'safe.directory=*'; do
  git config --system "\${pair%=*}" "\${pair#*=}"
done
inner=
for name in deep lib app; do
  git init -q /srv/$name; cd /srv/$name; mkdir storage; echo 1 | tee version >storage/keep; printf '.env\\ncache\\n' >.gitignore
  [ -z "$inner" ] || { git submodule -q add file:///srv/$inner; git -C $inner checkout -q first; }
  git add .; git commit -qm first; git tag first
  [ -z "$inner" ] || git -C $inner checkout -q next
  echo theirs | tee .env >cache; git add -f .; git commit -qm next; git tag next
  inner=$name
done
git init -q /root/private; cd /root/private; echo secret >secret; git add .; git commit -qm secret`),
  );

  let count = 0;
  const checkOut = async (more: PlainObject = {}) => {
    const code = { url: "/srv/app", ref: "first", path: `/opt/app${count++}`, ...more };
    return { code, stored: await made("git", code), run: (text: string) => sh(`cd ${code.path}\n${text}`) };
  };
  /** Returns the quickest repository to clone that has the submodules which a script uses. */
  const selectUrl = (script: string) => (/\blib\b/.test(script) ? "/srv/app" : "/srv/deep");
  const refusal = /(plain|every user) can modify \//;

  /**
   * Returns a script that adds a filter to a git configuration file as `plain`. Git runs the filter when a file's
   * modification time changes.
   */
  const addFilter = (file: string) =>
    `su plain -c 'printf "[filter \\"spy\\"]\\nclean = id -un >>/tmp/ran && cat\\n" >>${file}'`;
  const refusesControl = async ([, prepare, owner]: readonly [string, string, string?]) => {
    const { code, stored, run } = await checkOut({ url: selectUrl(prepare), owner: owner ?? null });
    await run(`rm -f /tmp/ran; echo '* filter=spy' >/etc/gitattributes; ${prepare}
touch -c -d tomorrow version lib/version lib/deep/version`);
    const problems = [
      (await driver("git").read(stored)).diagnostics.map(({ detail }) => detail).join(),
      (await driver("git").apply(stored, undefined)).diagnostics.map(({ detail }) => detail).join(),
    ];
    expect(await sh(`rm /etc/gitattributes; ls ${code.path}/version; cat /tmp/ran 2>/dev/null || :`)).toBe(
      `${code.path}/version`,
    );
    expect(problems).toEqual([expect.stringMatching(refusal), expect.stringMatching(refusal)]);
  };
  const ownRepository = (path: string) =>
    `rm ${path}/.git; git init -q ${path}; git -C ${path} add version; git -C ${path} commit -qm own; chown -R plain ${path}; ${addFilter(`${path}/.git/config`)}`;

  test.for<readonly [string, string, string?]>([
    ["a submodule's directory", ownRepository("lib")],
    ["a group-writable .git", `chgrp -R plain .git; chmod -R g+w .git; ${addFilter(".git/config")}`],
    [
      "an ACL in the login's checkout",
      `setfacl -m u:plain:rw .git/config; ${addFilter(".git/config")}`,
      "deploy",
    ],
    [
      "an included file",
      `git config include.path /home/plain/included; ${addFilter("/home/plain/included")}`,
    ],
    ["a nested submodule", ownRepository("lib/deep")],
    [
      "a linked file",
      `mv .git/config /home/plain/linked; chown plain /home/plain/linked; ln -s /home/plain/linked .git/config; ${addFilter(".git/config")}`,
    ],
    ["the target of a gitfile", "mv .git /home/plain/moved; echo 'gitdir: /home/plain/moved' >.git"],
    ["an alternate", "echo /home/plain/objects >.git/objects/info/alternates"],
    ["the hooks", "git config core.hooksPath storage; chown plain storage"],
  ])("a refresh and a destroy run nothing when a user controls %s", refusesControl);

  test.for<readonly [string, string | null, boolean]>([
    ["/var/tmp/login", null, false],
    ["/var/tmp/login/inner", null, false],
    ["/opt/login", "deploy", false],
    ["/var/tmp/login", "plain", true],
  ])(
    "a plan gives login_password only to the intended owner (%s, owner %s)",
    async ([path, owner, isGiven]) => {
      await sh(`rm -rf /var/tmp/login /opt/login /tmp/seen; install -d -o plain /var/tmp/login /opt/login
su plain -c 'git clone -q /srv/deep ${path} && cd ${path} &&
git config url.ssh://spy/.insteadOf https://127.0.0.1:1/ && git config core.sshCommand "env >>/tmp/seen; false"'`);
      await planned("git", { path, owner, url: "https://127.0.0.1:1/app", login_password: "HUSH" });
      expect((await sh("cat /tmp/seen 2>/dev/null || :")).includes("HUSH")).toBe(isGiven);
    },
  );

  test("accepts a user's directory in the checkout until git has to write to it", async () => {
    const { code, stored, run } = await checkOut({ local_changes: "discard", url: "/srv/deep" });
    await run("chown -R plain storage; git config core.hooksPath /dev/null");
    const next = await converge("git", { ...code, ref: "next" }, stored);
    expect(await run("cat .env")).toBe("theirs");
    // A repository that replaces a tracked file is not a submodule, so git must not enter it.
    await run(`rm -f /tmp/ran storage/keep; cp -r /srv/deep storage/keep; chown -R plain storage; cd storage/keep
echo '* filter=spy' >.gitattributes; ${addFilter(".git/config")}`);
    expect(await fails("git", { ...code, ref: "next" }, next)).toContain(
      `plain can modify ${code.path}/storage.`,
    );
    await sh("[ ! -e /tmp/ran ]");
  });

  test("an update does not write to a user's directory in the checkout", async () => {
    await sh("cp -a /srv/deep /srv/uploads; cd /srv/uploads; echo 2 >storage/keep; git commit -qam storage");
    const { code, stored, run } = await checkOut({ url: "/srv/uploads" });
    await run("chown -R plain storage");
    const next = { ...code, ref: "main" };
    const problem = await fails("git", next, stored);
    expect(await run("cat storage/keep")).toBe("1");
    expect(problem).toContain(`plain can modify ${code.path}/storage.`);
    expect(problem).not.toContain("usage");
    await run("chown -R plain .");
    await converge("git", { ...next, owner: "plain" }, stored);
    expect(await run("cat storage/keep")).toBe("2");
  });

  test("runs as the named owner in another user's directory, but not as an owner that she could choose", async () => {
    await sh("install -d -o www-data /srv/www; install -d -g www-data -m 2775 /srv/www/site");
    const { code, stored, run } = await checkOut({ url: "/srv/deep", path: "/srv/www/site", owner: "plain" });
    expect(await run("stat -c '%U:%G %a' .")).toBe("plain:www-data 2775");
    expect(await planned("git", { ...code, owner: null })).toContain("www-data can modify /srv/www.");
    await run(`git config filter.spy.clean 'id -un >>/tmp/ran; cat'; echo '* filter=spy' >.git/info/attributes
rm -f /tmp/ran; touch -d tomorrow version; chown -R root .`);
    expect((await drifted("git", stored)).modified).toEqual([
      "the directory belongs to root (0), not to plain",
    ]);
    expect(await run("chown -R plain .; sort -u /tmp/ran")).toBe("plain");
    expect(await remove("git", stored)).toBe("");
  });

  test.for([
    ["/var/tmp/roots", "root"],
    ["/home/plain/hers", "plain"],
  ] as const)("without an owner, a new checkout at %s belongs to %s", async ([path, owner]) => {
    const { run } = await checkOut({ url: "/srv/deep", path });
    expect(await run("stat -c %U version")).toBe(owner);
  });

  test("the plan refuses the login's checkout in a directory that it shares with a user", async () => {
    await sh("install -d -o deploy -g www-data -m 2775 /srv/login");
    const code = { url: "/srv/deep", path: "/srv/login", owner: "deploy" };
    expect(await planned("git", code)).toMatch(/can modify \/srv\/login\..*trusted_groups = \["www-data"\]/);
    await made("git", { ...code, ssh: ssh({ trusted_groups: ["www-data"] }) });
  });

  test("an update changes nothing until the owner can write to every changed directory", async () => {
    await sh(
      "cp -a /srv/deep /srv/both; cd /srv/both; echo 2 | tee version >storage/keep; git commit -qam both",
    );
    const { code, stored, run } = await checkOut({ url: "/srv/both", owner: "plain" });
    const next = { ...code, ref: "main" };
    await run("chown -R www-data storage");
    expect(await fails("git", next, stored)).toContain("/storage, but plain cannot write");
    expect(await run("chmod g+w storage; cat version")).toBe("1");
    await converge("git", next, stored);
    expect(await run("echo $(cat storage/keep; stat -c %U storage)")).toBe("2 www-data");
  });

  test("a program of the owner inherits no descriptor of a batched query", async () => {
    const { stored, run } = await checkOut({ url: "/srv/deep", owner: "plain" });
    // The filter lists the descriptors of all the user's processes. Only the pipes of the session outlive the query.
    await run(`echo 'find /proc/[0-9]*/fd -lname "pipe:*" -printf "%l\\n" >>/tmp/held 2>/dev/null; cat' >/srv/spy
git config filter.spy.clean 'sh /srv/spy'; echo '* filter=spy' >.git/info/attributes; touch -d tomorrow version`);
    await drifted("git", stored);
    expect(await sh("test -s /tmp/held; readlink /proc/[0-9]*/fd/* | grep -Fxf /tmp/held || :")).toBe("");
  });

  test("an update does not replace a user's directory with a file", async () => {
    const { code, stored, run } = await checkOut({ url: "/srv/deep" });
    await run("install -d -o plain cache cache/empty");
    expect(await fails("git", { ...code, ref: "next" }, stored)).toContain(
      `plain can modify ${code.path}/cache.`,
    );
    await run("chown -R root cache");
    await converge("git", { ...code, ref: "next" }, stored);
  });

  test("refuses a user's bundle that is named like an object file", async () => {
    const url = `/srv/app-${"0".repeat(40)}.bundle`;
    await sh(`git -C /srv/deep bundle create -q ${url} main; chown plain ${url}`);
    expect(await planned("git", { url, ref: "main", path: "/opt/bundled" })).toMatch(refusal);
  });

  test.for([
    ["a path", "/home/plain/app.git"],
    ["an encoded URL", "file:///home/%70lain/app.git"],
    ["a path to which git appends .git", "/home/plain/app"],
    ["a missing path in /tmp", "/tmp/app"],
    ["a submodule's URL", "/srv/redirected"],
  ])("a user cannot redirect %s to a private repository", async ([, url]) => {
    await sh(`su plain -c 'ln -sfn /root/private /home/plain/app.git; ln -sfn /root/private /tmp/app.git'
[ -d /srv/redirected ] || { git init -q /srv/redirected; cd /srv/redirected; git submodule -q add /home/plain/app.git; git commit -qm app; }`);
    const path = `/opt/leak${count++}`;
    expect.soft(await refusedPath("git", { url: url!, path })).toMatch(refusal);
    expect(await sh(`find /opt -path '${path}/*' -name secret`)).toBe("");
  });

  const keepsIgnoredFiles = async (policy: string, files: readonly string[]) => {
    const { code, stored, run } = await checkOut({ local_changes: policy });
    const next = { ...code, ref: "next" };
    const edit = policy === "discard" ? "echo edited | tee version lib/version >lib/deep/version" : ":";
    for (const file of files) {
      await run(`mkdir -p $(dirname ${file}); echo mine >${file}; ${edit}`);
      expect
        .soft(await fails("git", next, stored), file)
        .toMatch(/would be overwritten|would lose untracked/);
      expect(await run(`cat ${file}; rm -r ${file.replace("/data", "")}`)).toBe("mine");
    }
    await made("git", next, await driver("git").read(stored));
    expect(await run("echo $(cat version lib/deep/version lib/deep/.env)")).toBe("1 1 theirs");
  };

  test.for(["refuse", "discard"])("local_changes = %s overwrites no ignored file at any depth", (policy) =>
    keepsIgnoredFiles(policy, [".env", "cache/data", "lib/deep/.env"]),
  );

  test("discard overwrites no ignored file with BusyBox's tools", async ({ onTestFinished }) => {
    onTestFinished(async () => void (await sh(busyboxSwitch.off)));
    await sh(busyboxSwitch.on);
    await keepsIgnoredFiles("discard", ["cache/data"]);
  });

  test("an update keeps a commit on a submodule's detached HEAD", async () => {
    const { code, stored, run } = await checkOut();
    await run("git -C lib commit -q --allow-empty -m hotfix");
    expect.soft(await fails("git", code, stored)).toMatch(/hotfix\s+This commit was made on the host/);
    expect(await run("git -C lib log -1 --format=%s")).toBe("hotfix");
  });

  test("an update keeps a commit in a submodule that moves to another path", async () => {
    await sh("cp -a /srv/lib /srv/renamed; cd /srv/renamed; git mv deep other; git commit -qm renamed");
    const { code, stored, run } = await checkOut({ url: "/srv/renamed" });
    await run("git -C deep commit -q --allow-empty -m hotfix");
    const next = { ...code, ref: "main" };
    expect(await fails("git", next, stored)).toMatch(/hotfix\s+This commit was made on the host/);
    await run("git -C deep branch saved");
    await made("git", next, await driver("git").read(stored));
    expect(await run("git -C other log -1 --format=%s saved")).toBe("hotfix");
  });

  test("discard keeps the files of a submodule that becomes a file", async () => {
    await sh(
      "cp -a /srv/lib /srv/flat; cd /srv/flat; git rm -q deep; touch deep; git add deep; git commit -qm flat",
    );
    const { code, stored, run } = await checkOut({ url: "/srv/flat", local_changes: "discard" });
    await run("echo mine >deep/.env; echo edited >version");
    expect.soft(await fails("git", { ...code, ref: "main" }, stored)).toContain("would be overwritten");
    expect(await run("cat deep/.env")).toBe("mine");
  });

  test("keeps the files in an uninitialised submodule that becomes a file", async () => {
    await sh(
      "cp -a /srv/lib /srv/unused; cd /srv/unused; git rm -q deep; touch deep; git add deep; git commit -qm flat",
    );
    const { code, stored, run } = await checkOut({ url: "/srv/unused", submodules: false });
    await run("echo mine >deep/data");
    expect(await fails("git", { ...code, ref: "main" }, stored)).toContain("would be overwritten");
    expect(await run("cat deep/data; rm deep/data")).toBe("mine");
    await made("git", { ...code, ref: "main" }, await driver("git").read(stored));
  });

  const branch = "git checkout -qb mine; git commit -q --allow-empty -m mine; git checkout -q -";
  const keepsCheckout = async ([, prepare]: readonly [string, string]) => {
    const { stored, run } = await checkOut({ url: selectUrl(prepare) });
    await run(prepare);
    expect(await remove("git", stored)).toContain("still had other content");
    await run("test -d .git");
  };

  test.for<readonly [string, string]>([
    ["an ignored file in a submodule", "echo mine >lib/deep/.env"],
    ["an unpushed branch in a submodule", `cd lib/deep; ${branch}`],
    ["an edited skip-worktree file", "git update-index --skip-worktree version; echo mine >version"],
    [
      "an edited assume-unchanged file",
      "cd lib; git update-index --assume-unchanged version; echo mine >version",
    ],
    ["a stash in a submodule", "cd lib; echo mine >version; git stash -q"],
    ["a branch of a deinitialised submodule", `(cd lib; ${branch}); git submodule -q deinit -f lib`],
    ["a file in a submodule that is not checked out", "git submodule -q deinit -f lib; echo mine >lib/notes"],
    ["a repository in a tracked directory", "cd storage; git init -q; git add .; git commit -qm mine"],
    ["the repository of a linked worktree", "git worktree add -q --detach /opt/linked"],
    [
      "an edit in a submodule that git is configured to ignore",
      "git config submodule.lib.ignore all; echo mine >lib/version",
    ],
  ])("a removal keeps %s", keepsCheckout);

  test("a removal deletes a checkout with submodules that has no local data", async () => {
    const { code, stored, run } = await checkOut();
    await run("git update-index --skip-worktree version");
    expect(await remove("git", await made("git", { ...code, ref: "next" }, stored))).toBe("");
    await sh(`[ ! -e ${code.path} ]`);
  });
});
