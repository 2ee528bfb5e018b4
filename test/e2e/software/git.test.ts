/** Tests `git` with repositories on the same host. */
import { beforeAll, expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { labContractSuite } from "../lab-contract.ts";
import { expectKeptWhenRespelled } from "../removal/removal-fixture.ts";
import { installScript, makePgpKey, setUpSoftwareTests } from "./software-fixture.ts";

describeLab("git", () => {
  const {
    lab,
    sh,
    made,
    fails,
    settled,
    converge,
    again,
    imported,
    drifted,
    remove,
    planned,
    driver,
    object,
  } = setUpSoftwareTests();
  beforeAll(() =>
    sh(`${installScript("git gpg gpg-agent")}
for pair in user.name=Test user.email=test@localhost init.defaultBranch=main protocol.file.allow=always safe.directory=/srv/origin/.git; do
  git config --system "\${pair%=*}" "\${pair#*=}"
done
git init -q /srv/origin; cd /srv/origin
for n in 1 2 3; do echo $n >version; git add .; git commit -qm $n; git tag -am $n v$n; done`),
  );

  const url = "file:///srv/origin";
  /** Copies the repository so that a test can modify it, and returns the settings for a checkout of the copy. */
  const forkRepository = async (name: string) => {
    await sh(`cp -a /srv/origin /srv/${name}`);
    return { url: `file:///srv/${name}`, path: `/opt/${name}` };
  };
  const commit = (path: string, version: string, flags = "") =>
    sh(`cd ${path}; echo ${version} >version; git commit -qam ${version} ${flags}; git rev-parse HEAD`);

  test.for(["HEAD", "main", "v2"])(
    "adopts a checkout that is already at %s without an operation",
    async (ref) => {
      const settings = {
        url,
        path: `/opt/adopted-${ref}`,
        ref: ref === "HEAD" ? null : ref,
        owner: "root",
        submodules: true,
      };
      await made("git", settings);
      const listFiles = () => sh(`find ${settings.path} -printf '%p %C@\\n'`);
      const before = await listFiles();
      expect((await settled("git", settings)).decision.found).toBe("as_wanted");
      expect(await listFiles()).toBe(before);
    },
  );

  test("supports depth with a tag, a commit and a branch", async () => {
    const code = { url, path: "/opt/shallow", depth: 1 };
    const state = () => sh("cd /opt/shallow; echo $(cat version) $(git rev-list --count HEAD)");
    let stored = await settled("git", { ...code, ref: "v2" });
    expect(await state()).toBe("2 1");
    stored = await converge("git", { ...code, ref: await sh("git -C /srv/origin rev-parse v1^{}") }, stored);
    expect(await state()).toBe("1 1");
    await converge("git", { ...code, depth: null }, stored);
    expect(await state()).toBe("3 3");
  });

  test("follows a branch to the commit shown in the plan, even if the branch is rewritten", async () => {
    const code = { ...(await forkRepository("moving")), depth: 1 };
    const first = await settled("git", code);
    const reviewed = await commit("/srv/moving", "4");
    const seen = await driver("git").read(first);
    await commit("/srv/moving", "5");
    // After a run has written to a host, changes made since the plan no longer abort it.
    await made("file", { path: "/opt/earlier", content: "" });
    const second = await made("git", code, seen);
    expect(second.decision.reasons).toMatchObject([{ kind: "drift" }]);
    expect([object(second).commit, await sh("cat /opt/moving/version")]).toEqual([reviewed, "4"]);
    await sh("git -C /srv/moving reset -q --hard v1");
    const third = await converge("git", code, second);
    expect(await sh("cat /opt/moving/version")).toBe("1");
    const still = await made("git", { ...code, update: false }, third);
    await sh("rm -rf /srv/moving");
    expect((await driver("git").read(still)).diagnostics).toEqual([]);
    expect((await driver("git").read(third)).diagnostics).toMatchObject([{ severity: "warning" }]);
  });

  test("warns if the followed branch was renamed, until ref names the new branch", async () => {
    const code = await forkRepository("renamed");
    const stored = await settled("git", code);
    await sh("git -C /srv/renamed branch -m main trunk");
    await commit("/srv/renamed", "4");
    const seen = await driver("git").read(stored);
    expect(seen.diagnostics).toMatchObject([
      { severity: "warning", detail: expect.stringContaining('the branch "main" no longer exists') },
    ]);
    await settled("git", { ...code, ref: "trunk" }, seen);
    expect(await sh("cat /opt/renamed/version")).toBe("4");
  });

  test("discards local edits and commits only with local_changes = discard", async () => {
    const code = { url, path: "/opt/edited" };
    const stored = await made("git", code);
    await sh("echo mine | tee /opt/edited/version >/opt/edited/untracked");
    expect(await fails("git", code, stored)).toContain("M version");
    await converge("git", { ...code, local_changes: "keep" }, stored);
    await commit("/opt/edited", "hotfix");
    await converge("git", { ...code, drift: { mode: "warn" } }, stored);
    expect(await fails("git", code, stored)).toMatch(/hotfix\s+This commit was made on the host/);
    const reverted = await converge("git", { ...code, local_changes: "discard" }, stored);
    expect(await remove("git", reverted)).toContain("still had other content");
    expect(await sh("cat /opt/edited/version /opt/edited/untracked")).toBe("3\nmine");
  });

  test("a removal keeps commits that only a local tag references, but ignores fetched tags", async () => {
    const code = { url, path: "/opt/tagged" };
    const older = await made("git", { ...code, ref: "v1", depth: 1 });
    await remove("git", await converge("git", { ...code, ref: "v2", depth: 1 }, older));
    await sh("[ ! -e /opt/tagged ]");
    const stored = await made("git", code);
    await commit(code.path, "hotfix");
    await sh("git -C /opt/tagged tag hotfix");
    expect(await remove("git", await converge("git", code, stored))).toContain("still had other content");
    expect(await sh("git -C /opt/tagged show hotfix:version")).toBe("hotfix");
  });

  test("nothing in a user's checkout runs as root", async () => {
    const code = { url, path: "/opt/theirs", ref: "v1" };
    const stored = await settled("git", { ...code, owner: "plain" });
    await sh(
      `cd /opt/theirs; su plain -c 'git config filter.spy.clean "id -un >>/tmp/ran; cat"; echo "* filter=spy" >.git/info/attributes; touch version'`,
    );
    await converge("git", { ...code, ref: "main" }, stored);
    expect(await sh("sort -u /tmp/ran; find /opt/theirs ! -user plain")).toBe("plain");
  });

  test("reports a different owner as drift and runs nothing in the checkout until the owner is restored", async () => {
    const code = { url, path: "/opt/taken", ref: "v1", owner: "plain", local_changes: "keep" };
    const stored = await made("git", code);
    await sh("chown -R root /opt/taken");
    expect((await drifted("git", stored)).modified).toEqual([
      "the directory belongs to root (0), not to plain",
    ]);
    expect(await planned("git", code)).toContain("Unexpected directory owner");
    expect(await fails("git", code, stored)).toContain("Change its owner to plain first");
    await sh("chown -R plain /opt/taken");
    expect((await drifted("git", stored)).modified).toEqual([]);
  });

  test("a user can clone root's repository, but root does not clone a user's repository", async () => {
    await sh("git clone -q --bare /srv/origin /srv/bare.git");
    const code = { url: "/srv/bare.git", path: "/opt/of-bare", owner: "plain" };
    expect(await planned("git", { ...code, ref: "mian" })).toContain('Did you mean "main"?');
    await settled("git", code);
    await sh("chown -R plain /srv/bare.git");
    expect(await planned("git", { url: code.url, path: "/opt/of-user" })).toContain(
      "plain can modify /srv/bare.git",
    );
  });

  test("the next apply completes a checkout that was killed", async () => {
    const code = { url, path: "/opt/killed", ref: "v1" };
    const stored = await made("git", code);
    await sh(
      `cd /opt/killed; git config filter.die.smudge 'rm .git/info/attributes; kill -9 $PPID'; echo '* filter=die' >.git/info/attributes`,
    );
    expect(await fails("git", { ...code, ref: "v2" }, stored)).toContain("could not check out");
    await converge("git", { ...code, ref: "v2" }, stored);
    expect(await sh("cat /opt/killed/version")).toBe("2");
  });

  test("checks out submodules and repairs their drift", async () => {
    const code = await forkRepository("outer");
    await sh(`cd /srv/outer; git submodule -q add ${url} lib; git commit -qm lib`);
    const stored = await converge("git", code, await settled("git", { ...code, submodules: false }));
    await sh("git -C /opt/outer/lib checkout -q v1");
    expect((await drifted("git", stored)).modified).toEqual(["lib"]);
    await converge("git", code, stored);
    expect(await sh("cat /opt/outer/lib/version")).toBe("3");
  });

  test("checks out only tags and commits that are signed by a key in signed_by", async () => {
    const code = await forkRepository("signed");
    const pgp = await sh(makePgpKey("release"));
    const ssh = await sh(
      "cd /srv/signed; git tag -u release -m signed v4; ssh-keygen -qt ed25519 -N '' -f /root/sign; git config gpg.format ssh; cat /root/sign.pub",
    );
    await commit("/srv/signed", "5", "-S/root/sign");
    expect(await fails("git", { ...code, ref: "v4", signed_by: [ssh] })).toContain("is not signed by");
    await sh("[ ! -e /opt/signed ]");
    const tagged = await settled("git", { ...code, ref: "v4", signed_by: [pgp] });
    expect(await fails("git", { ...code, signed_by: [pgp] }, tagged)).toContain("is not signed by");
    const stored = await converge("git", { ...code, signed_by: [pgp, ssh] }, tagged);
    await commit("/srv/signed", "unsigned");
    expect(await fails("git", { ...code, signed_by: [pgp, ssh] }, stored)).toContain("is not signed by");
    expect(await sh("cat /opt/signed/version")).toBe("5");
  });

  test("fails instead of prompting when the SSH host key is unknown", async () => {
    await sh(
      "ssh-keygen -qt ed25519 -N '' -f '/root/deploy key'; cat '/root/deploy key.pub' >>/home/plain/.ssh/authorized_keys",
    );
    const code = {
      url: "plain@127.0.0.1:/srv/origin",
      path: "/opt/ssh",
      ref: "v1",
      ssh_key_file: "/root/deploy key",
    };
    expect(await fails("git", code)).toContain("Host key verification failed");
    await sh('echo "127.0.0.1 $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >/etc/ssh/ssh_known_hosts');
    await settled("git", code);
  });

  test("imports an existing clone without changes", async () => {
    await sh(`git clone -q ${url} /opt/cloned`);
    const stored = await imported("git", "/opt/cloned");
    expect(object(stored)).toMatchObject({ url, branch: "main" });
    expect(await again("git", { url, path: "/opt/cloned" }, stored)).toBe("none");
  });

  test("a token in the URL of a clone stays out of the state", async () => {
    const stored = await made("git", { url, path: "/opt/token", ref: "v1" });
    await sh("git -C /opt/token remote set-url origin https://t0ken@127.0.0.1/a");
    expect((await drifted("git", stored)).url).toBe("https://***@127.0.0.1/a");
  });

  test("the plan suggests a similar branch name and reports an occupied path", async () => {
    expect(await planned("git", { url, path: "/opt/new", ref: "mian" })).toContain('Did you mean "main"?');
    expect(await planned("git", { url, path: "/etc" })).toContain(
      "neither a checkout nor an empty directory",
    );
  });

  labContractSuite(lab, import.meta.filename);

  test.each([
    ["git", `url = "${url}"`],
    ["tree", `source = "${import.meta.dirname}/../removal"`],
  ])(
    "keeps the directory of a %s that another step declares through a symbolic link",
    (kind, source) =>
      expectKeptWhenRespelled(lab, {
        kind,
        settings: `path = "/opt/respelled-${kind}"\n${source}`,
        respelled: `path = "/srv/opt-link/respelled-${kind}"\n${source}`,
        fill: `ln -sfn /opt /srv/opt-link && touch /opt/respelled-${kind}/.env`,
        hasData: `test -e /opt/respelled-${kind}/.env`,
      }),
    120_000,
  );
});
