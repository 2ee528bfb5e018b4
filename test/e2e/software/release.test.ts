/** Tests `release_directory` and `release_retention`. test/e2e/circuits/release.test.ts tests whole deployments. */
import { beforeAll, expect, test } from "vitest";
import type { PlainObject } from "../../../src/values/plain-data.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { labContractSuite } from "../lab-contract.ts";
import {
  busyboxSwitch,
  serverUrl,
  setUpSoftwareTests,
  startServerScript,
  unpackScript,
} from "./software-fixture.ts";

describeLab("releases", () => {
  const { lab, sh, fails, settled, converge, planned, apply, again, ssh } = setUpSoftwareTests();
  beforeAll(() =>
    sh(`ln -s /usr/bin/busybox /usr/bin/wget
${startServerScript}
mkdir -p app/log && touch app/log/.keep
for v in 1 2; do echo $v >app/version; tar -C app -cf app-$v.tar .; done
ln -s ../../shared/data app/public && tar -C app -cf app-link.tar .
sha256sum *.tar >SHA256SUMS`),
  );

  const archive = (path: string, version: string, name = "1"): PlainObject => ({
    path,
    version,
    url: `${serverUrl}/app-${name}.tar`,
    checksum_url: `${serverUrl}/SHA256SUMS`,
    owner: "plain",
  });
  const create = (path: string, version: string) => settled("release_directory", archive(path, version));
  const markHealthy = (path: string, version: string) =>
    settled("release_retention", { path, version, keep: 2 });
  const list = async (path: string) => (await sh(`ls ${path}/releases`)).split("\n").join(" ");

  labContractSuite(lab, import.meta.filename);

  test.each([
    ["GNU tools", "gnu", { on: ":", off: ":" }],
    ["BusyBox", "busybox", busyboxSwitch],
  ])("builds as the owner after linking the shared paths, with %s", async (_, name, tools) => {
    const path = `/srv/${name}`;
    await sh(
      `${tools.on}; mkdir -p ${path}/shared/log "${path}/shared/a b/c"; echo key >${path}/shared/.env`,
    );
    try {
      await settled("release_directory", {
        ...archive(path, "1"),
        shared: ["log", "a b/c", ".env"],
        environment: { MODE: "it's live" },
        build: ['echo "$(id -un) $HOME $PWD $MODE $(cat .env)" >built'],
      });
      await markHealthy(path, "1");
      expect(await sh(`cd ${path}/releases/1; cat built; readlink log; readlink "a b/c"`)).toBe(
        `plain /home/plain ${path}/releases/1 it's live key\n${path}/shared/log\n${path}/shared/a b/c`,
      );
    } finally {
      await sh(tools.off);
    }
  });

  test("starts a failed build again in a clean directory", async () => {
    const settings = { ...archive("/srv/retry", "1"), build: ["mkdir out", "test -e /srv/fixed\ntrue"] };
    expect(await fails("release_directory", settings)).toContain("uild command 2 of 2");
    await sh("touch /srv/fixed");
    await settled("release_directory", settings);
  });

  test("hides a deleted current release until it is built again", async () => {
    const settings = { ...archive("/srv/deleted", "1"), build: ["test ! -e ../../current"] };
    const stored = await settled("release_directory", settings);
    await sh("cd /srv/deleted; ln -s releases/1 current; rm -r releases/1");
    await settled("release_directory", settings);
    await converge("release_directory", settings, stored);
    expect(await sh("cat /srv/deleted/current/version")).toBe("1");
  });

  test("adopts the current release for a rollback, but neither an empty nor another directory", async () => {
    const path = "/srv/inherited";
    await sh(
      `mkdir -p ${path}/releases; cd ${path}/releases; mkdir empty partial old; touch partial/a; echo mine >old/version; ln -s releases/empty ../current`,
    );
    expect(await planned("release_directory", archive(path, "empty"))).toContain(
      "not a release that Conn3x created",
    );
    await sh(`ln -sfn releases/old ${path}/current`);
    for (const version of ["1", "2", "3"]) {
      await create(path, version);
      await sh(`ln -sfn releases/${version} ${path}/current`);
      await markHealthy(path, version);
    }
    expect(await planned("release_directory", archive(path, "partial"))).toContain(
      "not a release that Conn3x created",
    );
    await create(path, "old");
    expect(await list(path)).toBe("2 3 empty old partial");
    expect(await sh(`cd ${path}/releases; cat old/version .conn3x/migrated`)).toBe("mine\nold");
  });

  test("does not delete shared data through a link in the archive", async () => {
    await sh("cd /srv; mkdir -p linked/shared/data/up linked/shared/public/up; chown -R plain linked/shared");
    const settings = { ...archive("/srv/linked", "1", "link"), shared: ["public/up"] };
    expect(await fails("release_directory", settings)).toContain("public is a symbolic link");
    expect(await sh("ls -F /srv/linked/shared/data")).toBe("up/");
  });

  test("reports a missing shared file before it creates the release", async () => {
    const settings = { ...archive("/srv/nofile", "1"), shared: [".env"] };
    expect(await fails("release_directory", settings)).toContain("/srv/nofile/shared/.env does not exist");
    await sh("test ! -e /srv/nofile");
  });

  test("does not build as root if a user can plant a link in a shared path", async () => {
    await sh(`mkdir -p /srv/root/shared /srv/logs/old; ln -s /srv/logs /srv/root/shared/log
chown plain /srv/logs/old; runuser -u plain -- ln -s /etc/planted /srv/logs/old/out`);
    const settings = { ...archive("/srv/root", "1"), owner: null, shared: ["log"] };
    const build = ["echo >log/old/out"];
    expect(await planned("release_directory", { ...settings, build })).toContain("plain can modify");
    await settled("release_directory", settings);
  });

  test("neither reads nor writes through the links that a user plants among the records", async () => {
    const path = "/home/plain/planted";
    await sh(`mkdir -m 700 /srv/victim; echo secret >/srv/victim/file
runuser -u plain -- sh -ec 'mkdir -p ${path}/releases/.conn3x; cd ${path}/releases/.conn3x
for name in 1.release.new migrated healthy.new; do ln -s /srv/victim/file $name; done; ln -s /srv/victim 1.release'`);
    await create(path, "1");
    await markHealthy(path, "1");
    expect(await sh("cd /srv/victim; stat -c '%n %U' *; cat file")).toBe("file root\nsecret");
    expect(await sh(`cd ${path}/releases/.conn3x; cat migrated healthy`)).toBe("1");
  });

  test("checks out a tag or a commit without .git, reuses it offline, and rejects a branch", async () => {
    const commit = await sh(`${unpackScript("git")}
git init -q -b main /srv/origin; cd /srv/origin; echo 1 >version; git add .
git -c user.name=a -c user.email=a@b commit -qm one; git -c user.name=a -c user.email=a@b tag -am one v1; git rev-parse HEAD`);
    const git = { path: "/srv/git", repository: "file:///srv/origin", owner: "plain" };
    await settled("release_directory", { ...git, version: "v1", build: ["git describe >described"] });
    await settled("release_directory", { ...git, version: commit });
    expect(await sh(`cd /srv/git/releases; ls -A v1; cat v1/described ${commit}/REVISION`)).toBe(
      `REVISION\ndescribed\nversion\nv1\n${commit}`,
    );
    expect(await fails("release_directory", { ...git, version: "main" })).toContain("main is a branch");
    await sh("rm -r /srv/origin");
    expect(await planned("release_directory", { ...git, version: "v1" })).toBe("");
    await settled("release_directory", { ...git, version: "v1" });
  });

  test("keeps the last healthy releases, regardless of failed ones and of names", async () => {
    const path = "/srv/prune";
    for (const version of ["9", "8", "failed1", "failed2", "7", "6"]) {
      await create(path, version);
      if (version === "9") await sh(`mkdir ${path}/releases/20240101`);
      if (!version.startsWith("failed")) await markHealthy(path, version);
      if (version === "failed2") {
        await markHealthy(path, "8");
        expect(await list(path)).toBe("20240101 8 9 failed1 failed2");
      }
      if (version === "7") {
        expect(await list(path)).toBe("20240101 7 8");
        await markHealthy(path, "8");
      }
    }
    expect(await list(path)).toBe("20240101 6 8");
  });

  test("prunes neither the current release, nor link targets, nor mounted data", async () => {
    const path = "/srv/hostile";
    for (const version of ["1", "2", "3", "4", "5"]) await create(path, version);
    await sh(`cd ${path}; mkdir -p shared/data releases/3/mnt; echo safe >shared/data/file
ln -s ${path}/releases/1/ current; mount --bind shared/data releases/3/mnt
runuser -u plain -- sh -c 'cd releases/2; ln -s ${path}/shared/data out; ln -s .. up; mkdir -p a/b; chmod 0 a'`);
    expect(await fails("release_retention", { path, version: "5", keep: 2 })).toContain("mount points");
    expect(await sh(`cat ${path}/shared/data/file; umount ${path}/releases/3/mnt`)).toBe("safe");
    expect(await list(path)).toBe("1 3 5");
  });

  test.each([
    ["mount", "mount -t tmpfs none data", "umount */data", 1],
    ["file of another user", ":", ":", 2],
  ])("deploys and rolls back although a %s prevents a deletion", async (_, block, unblock, builds) => {
    const path = `/home/plain/blocked${builds}`;
    const login = ssh({ user: "plain", become: false });
    const deploy = async (version: string) => {
      const build = [`echo >>${path}/builds-${version}`];
      await settled("release_directory", { ...archive(path, version), build, ssh: login });
      const settings = { path, version, keep: 2, ssh: login };
      const applied = await apply("release_retention", settings);
      expect(await again("release_retention", settings, applied)).toBe("none");
      return applied.diagnostics.map(({ severity }) => severity);
    };
    await deploy("1");
    await sh(`cd ${path}/releases/1; mkdir -m 755 data; ${block}; echo safe >data/file`);
    await deploy("2");
    expect(await deploy("3")).toEqual(["warning"]);
    expect(await deploy("2")).toEqual(["warning"]);
    expect(await deploy("1")).not.toContain("error");
    expect(await sh(`cd ${path}/releases; cat 1/version */data/file; wc -l <../builds-1`)).toBe(
      `1\nsafe\n${builds}`,
    );
    await sh(`cd ${path}/releases; ${unblock}; chown -R plain .`);
    expect([await deploy("4"), await deploy("5")]).toEqual([[], []]);
    expect(await list(path)).toBe("4 5");
  });
});
