/**
 * Tests the upload of a tree as one stream. The reference for its result is the upload of one entry at a time, which a
 * host without tar uses.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { createProvider } from "../../../src/core/create-provider.ts";
import type { Session } from "../../../src/host/ssh/index.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { createDriver, type StoredInstance } from "../../../src/sdk/testing/engine-simulator.ts";
import type { PlainObject } from "../../../src/values/plain-data.ts";
import { isNull } from "../../../src/values/value.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { attachDevice } from "../../support/lab/loop-devices.ts";
import { createKindFixture } from "../kind-fixture.ts";
import { busyboxSwitch, uutilsSwitch } from "../software/software-fixture.ts";

describeLab("a tree that is uploaded as a stream", () => {
  const { host, ssh, problem } = createKindFixture();
  const must = (command: string) => host().must(command);
  const source = mkdtempSync(join(tmpdir(), "conn3x-stream-"));
  afterAll(() => rmSync(source, { recursive: true }));
  const locally = (script: string) => execFileSync("sh", ["-ec", script], { cwd: source });
  const editAll = () => locally(`find . -type f -exec sh -c 'for f do echo 2 >>"$f"; done' sh {} +`);
  beforeAll(() => must("apt-get install -qy acl attr"));
  const createSource = () =>
    void locally(`rm -rf ./*; mkdir -p a/deep/empty b; long=$(printf 'é%.0s' $(seq 90))
for name in top a/1 a/2 a/deep/3 b/4 b/5 'b/-x \\ $(y) *' "a/$long"; do printf %s "$name" >"$name"; done
seq 100000 >a/large; chmod +x a/1; ln -s /etc/shadow a/link; ln -s "a/$long" link`);
  beforeEach(createSource);
  afterEach(() => must("/bin/rm -rf /usr/local/*bin/* /srv/t /srv/prize /home/plain/t"));

  /** Applies the tree in a run of its own, and returns the names of the files that were not part of the stream. */
  async function apply(
    path: string,
    more: PlainObject = {},
    stored?: StoredInstance,
    beforeStream = () => {},
  ) {
    const pool = createSessionPool();
    const single: string[] = [];
    const record = (session: Session): Session => ({
      ...session,
      put(request, ...rest) {
        single.push(request.path);
        return session.put(request, ...rest);
      },
      putNew(files, ...rest) {
        single.push(...files.map((file) => file.path));
        return session.putNew(files, ...rest);
      },
      run(request) {
        beforeStream();
        return session.run(request);
      },
    });
    const provider = createProvider({
      sessions: { ...pool, session: (login) => record(pool.session(login)) },
    });
    try {
      const driver = createDriver(provider, "conn3x_tree");
      const prior = stored && (await driver.read(stored));
      const applied = await driver.apply(prior, { ssh: ssh(), path, source, ...more });
      return { ...applied, single: single.map((name) => name.slice(path.length + 1)).sort() };
    } finally {
      await provider.close();
    }
  }

  const snapshot = (path: string) =>
    must(`set -e; cd ${path}; PATH=/usr/bin; export LC_ALL=C
find . -printf '%p %y %m %u:%g %l\\n' | sort
find . ! -type l -print0 | sort -z | xargs -0 getfattr -d -m - -e hex
find . -type f -exec sha256sum {} + | sort`);

  /** Makes a program on the host run a script first. */
  const intercept = (program: string, script: string) =>
    must(`rm -f /usr/local/sbin/${program}; cat >/usr/local/bin/${program} <<'END'
#!/bin/sh
${script}
exec /usr/bin/${program} "$@"
END
chmod +x /usr/local/bin/${program}`);

  interface Scenario {
    readonly path?: string;
    readonly settings?: PlainObject;
    /** Runs in the new, empty root directory. */
    readonly prepare?: string;
    /** Runs in the root directory before the update. */
    readonly change?: string;
  }

  /** Creates and updates the tree with and without tar. Returns the files that the two streams left out. */
  async function compare({ path = "/srv/t", settings, prepare = ":", change = ":" }: Scenario) {
    const createAndUpdate = async () => {
      createSource();
      await must(`rm -rf ${path}; mkdir ${path}; cd ${path}; ${prepare}`);
      const created = await apply(path, settings);
      const first = await snapshot(path);
      await must(`cd ${path}; ${change}`);
      editAll();
      locally("mkdir b/new; echo >b/new/6");
      const updated = await apply(path, settings, created);
      expect([problem(created), problem(updated)]).toEqual(["", ""]);
      return { snapshots: [first, await snapshot(path)], single: [created.single, updated.single] };
    };
    const streamed = await createAndUpdate();
    await intercept("tar", "exit 127");
    const reference = await createAndUpdate();
    expect(reference.single.map(({ length }) => length)).toEqual([9, 10]);
    expect(streamed.snapshots).toEqual(reference.snapshots);
    expect(streamed.snapshots.join()).not.toContain(".conn3x");
    return streamed.single;
  }

  const filesOfB = ["b/-x \\ $(y) *", "b/4", "b/5"];
  const ofUser = {
    path: "/home/plain/t",
    settings: { owner: "plain", file_mode: "0640", directory_mode: "2750" },
  };

  test("keeps extended attributes, and leaves a directory with an ACL to single writes", async () => {
    const change = "setfattr -n trusted.note -v kept a/2; setfacl -m u:plain:r b/4";
    expect(await compare({ change })).toEqual([[], filesOfB]);
  });

  test("writes into the directories of another user", async () => {
    expect(await compare(ofUser)).toEqual([[], []]);
  });

  describe("special directories and tools", () => {
    test.each([
      ["a file of another owner", "chown plain b/4", filesOfB],
      ["a file of another group", "chgrp plain b/4", filesOfB],
      // Conn3x did not write this entry, so it never joins the stream, and does not hold back its neighbours.
      ["a link in place of a file", "ln -sf /etc/motd b/4", ["b/4"]],
      ["a default ACL", "setfacl -dm u:plain:r b", [...filesOfB, "b/new/6"]],
      ["a setgid directory", "chgrp plain b; chmod g+s b", [...filesOfB, "b/new/6"]],
    ])("leaves %s to single writes", async (_, change, expected) => {
      expect(await compare({ change })).toEqual([[], expected]);
    });

    test.each(["setfacl -dm u:plain:r .", "chgrp plain .; chmod g+s ."])(
      "does not stage the entries after %s",
      async (prepare) => {
        expect((await compare({ prepare }))[0]).toHaveLength(9);
      },
    );

    test("does not copy into a bind mount", async () => {
      const created = await apply("/srv/t");
      await must("mount --bind /srv/t/b /srv/t/b");
      editAll();
      const updated = await apply("/srv/t", {}, created).finally(() => must("umount /srv/t/b"));
      expect([problem(updated), updated.single]).toEqual(["", filesOfB]);
    });

    // The kernel refuses to rename a file into another project, so mv would delete the old file and then copy.
    test.each([
      ["has a quota project of its own", "chattr +P -p 7 b"],
      [
        "is outside the quota project of the root",
        "chattr -R -p 7 . 2>/dev/null; chattr +P . a a/deep; chattr -p 0 b",
      ],
    ])("does not copy into a directory that %s", async (_, change) => {
      const release = await attachDevice(host(), "xfs", "320M");
      try {
        await must(
          "apt-get install -qy xfsprogs; mkdir /srv/t; mkfs.xfs -q /dev/lab/xfs; mount /dev/lab/xfs /srv/t",
        );
        const created = await apply("/srv/t");
        await must(`cd /srv/t; ${change}`);
        editAll();
        const updated = await apply("/srv/t", {}, created);
        expect([problem(updated), updated.single]).toEqual(["", filesOfB]);
      } finally {
        await must("umount /srv/t; rm /dev/lab/xfs /dev/loop*").finally(release);
      }
    });

    test("works without root privileges", async () => {
      const settings = { ssh: ssh({ user: "plain", become: false }), file_mode: "0600" };
      expect(await compare({ path: "/home/plain/t", settings, prepare: "chown plain: ." })).toEqual([[], []]);
    });

    test("works on a terminal", async () => {
      await must("echo 'Defaults requiretty' >/etc/sudoers.d/tty");
      onTestFinished(async () => void (await must("rm /etc/sudoers.d/tty")));
      expect(await compare({})).toEqual([[], []]);
    });

    test.each([{}, ofUser])("works with BusyBox (%j)", async (scenario) => {
      await must(busyboxSwitch.on);
      onTestFinished(async () => void (await must(busyboxSwitch.off)));
      expect(await compare(scenario)).toEqual([[], []]);
    });

    test("creates entries with uutils, and replaces files one at a time", async () => {
      await must(`apt-get install -qy rust-coreutils; ${uutilsSwitch.on}`);
      expect((await compare({})).map(({ length }) => length)).toEqual([0, 9]);
    });

    test("reports a full disk and leaves no staging directory behind", async () => {
      await must("mkdir /srv/t; mount -t tmpfs -o size=128k,mode=755 none /srv/t");
      const failed = await apply("/srv/t");
      expect(await must("find /srv/t -name '.conn3x*'; umount /srv/t")).toBe("");
      expect(problem(failed)).toMatch(/Failed to write \/srv\/t\/.*No space left on device/);
    });
  });

  test("does not install content that was damaged on the way", async () => {
    await intercept("tar", '/usr/bin/tar "$@"; echo damaged >>0/top; exit');
    const applied = await apply("/srv/t");
    expect([problem(applied), applied.single.length, await must("cat /srv/t/top")]).toEqual(["", 9, "top"]);
  });

  test("verifies an edit by reading only the written file, and a removal by reading the whole tree", async () => {
    const created = await apply("/srv/t");
    for (const program of ["sha256sum", "openssl"])
      await intercept(program, '[ ! -e /srv/prize ] || printf "%s\\n" "$@" >>/srv/prize');
    await intercept(
      "mv",
      '/usr/bin/mv "$@" || exit; : >/srv/prize; [ ! -e /srv/t/damage ] || echo 3 >>/srv/t/b/4; exit',
    );
    const update = async (edit: string, stored: StoredInstance) => {
      locally(edit);
      const applied = await apply("/srv/t", {}, stored);
      return { applied, hashed: (await must("grep '^[.]/' /srv/prize; rm /srv/prize")).trim().split("\n") };
    };
    const edited = await update("echo 2 >>b/4", created);
    expect([problem(edited.applied), edited.hashed]).toEqual(["", ["./b/4"]]);
    const removed = await update("echo 2 >>b/4; rm b/5", edited.applied);
    expect([problem(removed.applied), removed.hashed]).toEqual(["", expect.arrayContaining(["./top"])]);
    await must("touch /srv/t/damage");
    const damaged = await update("echo 2 >>b/4", removed.applied);
    expect(problem(damaged.applied)).toContain("has different content");
  });

  test("writes nothing if a source file changes after the plan", async () => {
    const applied = await apply("/srv/t", {}, undefined, () => void locally("printf pot >top"));
    expect(problem(applied)).toContain(
      `The local file ${source}/top was modified after the plan was created`,
    );
    await expect.poll(() => must("ls -A /srv/t")).toBe("");
  });

  test.each([
    ["records a failed create that has created the directory", ":", true],
    ["does not record a failed create in an existing directory", "mkdir /srv/t", false],
  ])("%s", async (_, prepare, isRecorded) => {
    await must(prepare);
    const failed = await apply("/srv/t", {}, undefined, () => void locally("rm -f top"));
    expect(problem(failed)).toContain(`${source}/top could not be read`);
    expect(!isNull(failed.state)).toBe(isRecorded);
  });

  test("removes the staging directory of a killed run", async () => {
    // The ID in the directory's name belongs to the shell of the channel.
    await intercept("sync", "for pid in $PPID ${PWD##*-}; do kill -9 $pid; done; exit");
    expect(problem(await apply("/srv/t"))).not.toBe("");
    expect(await must("rm /usr/local/bin/sync; find /srv/t -name top")).toMatch(/^\/srv\/t\/\.conn3x-/);
    expect(problem(await apply("/srv/t"))).toBe("");
    expect(await must("ls -A /srv/t")).toBe("a\nb\nlink\ntop\n");
  });

  describe("a hostile owner of the destination", () => {
    const path = "/home/plain/t";
    const asUser = (script: string) =>
      `runuser -u plain -- env PATH=/usr/bin sh -c 'cd ${path}; ${script}' </dev/null`;
    const replaceStaging = asUser('for d in .conn3x-*; do mv "$d" moved; ln -s /srv/prize "$d"; done');
    const replaceDirectory = asUser("[ -L b ] || { mv b c; ln -s /srv/prize b; }");
    const replaceFile = asUser("rm b/4; ln -s /srv/prize b/4");

    test.each([
      [
        "replaces the staging directory at once",
        "mkdir",
        `/usr/bin/mkdir "$@" || exit; ${replaceStaging}; exit 0`,
      ],
      ["replaces the staging directory later", "tar", replaceStaging],
      ["replaces a directory before it is entered", "sync", replaceDirectory],
      ["replaces a directory after it was checked", "perl", `case $* in *./4*) ${replaceDirectory}; esac`],
      ["replaces a file after it was checked", "perl", `case $* in *./4*) ${replaceFile}; esac`],
      ["tries to read the staged files", "sync", `${asUser("grep -rs . .conn3x-*")} >>/srv/prize/4`],
    ])("gains nothing if that user %s", async (_, program, attack) => {
      await must(`install -d -o plain ${path}; mkdir -m 700 /srv/prize; echo secret >/srv/prize/4`);
      const before = await snapshot("/srv/prize");
      const created = await apply(path, { owner: "plain" });
      editAll();
      await intercept(program, `case $1 in --version) ;; *) touch /run/attacked; ${attack} ;; esac`);
      await apply(path, { owner: "plain" }, created);
      await must("rm /run/attacked");
      expect(await snapshot("/srv/prize")).toBe(before);
    });

    test.each([
      ["with Perl", ":", 0],
      ["without Perl", "mv /usr/bin/perl /usr/bin/perl.off", 9],
    ])("cannot make mv copy the staged entries %s", async (_, prepare, single) => {
      onTestFinished(async () => void (await must("mv /usr/bin/perl.off /usr/bin/perl || :")));
      await must(`install -d -o plain ${path}; mkdir /srv/prize; ${prepare}`);
      // This mv has no --no-copy, and behaves as if its copy had followed a link.
      await intercept("mv", "case $* in *--no-copy*) exit 1 ;; */fd/7/*) touch /srv/prize/copy ;; esac");
      const applied = await apply(path, { owner: "plain" });
      expect([problem(applied), applied.single.length, await must("ls /srv/prize")]).toEqual([
        "",
        single,
        "",
      ]);
    });
  });
});
