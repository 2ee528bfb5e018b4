/**
 * @module Tests `package`, `package_upgrade` and `repository` with Debian's builds of the RPM package managers. Each
 * test uses its own packages from build-repository.sh, and `rpm -q` is the oracle.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { createProvider } from "../../../../src/core/create-provider.ts";
import { createSessionPool } from "../../../../src/host/ssh/session-pool.ts";
import {
  buildSectionsScript,
  parseSections,
} from "../../../../src/resources/framework/query-output-sections.ts";
import rebootLibrary from "../../../../src/resources/framework/system/reboot-required.sh";
import { createSecurityUpdatesQuery } from "../../../../src/resources/index.ts";
import { createDriver } from "../../../../src/sdk/testing/engine-simulator.ts";
import { checkUpdates } from "../../../../src/survey/health/updates.ts";
import { type PlainObject, toPlain } from "../../../../src/values/plain-data.ts";
import { describeLab } from "../../../support/lab/for-tests.ts";
import {
  installScript,
  makePgpKey,
  serverUrl,
  setUpSoftwareTests,
  startServerScript,
} from "../../software/software-fixture.ts";

const dnf = {
  program: "dnf",
  hold: "dnf -q versionlock add",
  listHolds: "dnf -q versionlock list",
  listAutomatic: "dnf -q repoquery --installed --qf '%{name} %{reason}\\n' | sed -n 's/ dependency$//Ip'",
  install: "dnf -y install",
  clean: "dnf clean all",
  setUp: "",
};
const zypper = {
  program: "zypper",
  packages: "zypper",
  hold: "zypper -q addlock",
  listHolds: "zypper locks",
  listAutomatic: "cat /var/lib/zypp/AutoInstalled",
  install: "zypper -n install",
  clean: "zypper clean --all",
  setUp: "echo '[main]\nmultiversion = provides:multiversion(kernel)' >/etc/zypp/zypp.conf",
};

/** Debian 12 has the versions of RHEL 9 and openSUSE 15, but its image lacks the plugins of dnf. */
const managers = {
  "dnf 5": { ...dnf, profile: "unstable", packages: "dnf5", setUp: "ln -sf dnf5 /usr/bin/dnf" },
  "dnf 4": { ...dnf, profile: "unstable", packages: "dnf dnf-plugins-core" },
  "dnf 4 on Debian 12": { ...dnf, profile: "debian-12", packages: "dnf" },
  zypper: { ...zypper, profile: "unstable" },
  "zypper on Debian 12": { ...zypper, profile: "debian-12" },
} as const;

export function defineRpmManagerTests(title: keyof typeof managers): void {
  const { program, profile, packages, setUp, hold, listHolds, listAutomatic, install, clean } =
    managers[title];
  const hasPlugins = title !== "dnf 4 on Debian 12";

  describeLab(title, { timeout: 300_000 }, () => {
    const stage = setUpSoftwareTests();
    const { sh, made, fails, settled, converge, again, remove, planned, driver, ssh } = stage;
    stage.lab.useProfile(profile);
    let vendor: PlainObject;
    beforeAll(async () => {
      await sh(`${installScript(`-o DPkg::Options::=--force-unsafe-io ${packages} rpm createrepo-c gpg gpg-agent`)}
rm /usr/bin/apt-get; ln -sf bash /bin/sh; ${setUp}
${startServerScript}
${makePgpKey("vendor")} >/srv/key.asc; ${makePgpKey("stranger")} >/srv/stranger.asc
${readFileSync(join(import.meta.dirname, "build-repository.sh"), "utf8")}`);
      vendor = { name: "vendor", url: `${serverUrl}/rpm`, key: await sh("cat /srv/key.asc") };
    }, 600_000);

    const installed = (pattern: string) =>
      sh(`rpm -qa --qf '%{NAME} %{EVR}\\n' '${pattern}' | LC_ALL=C sort | paste -sd,`);
    /** Installs files of the repository with rpm, and erases all packages with the same first letter after the test. */
    async function preinstall(prefix: string, ...files: readonly string[]): Promise<void> {
      onTestFinished(async () => void (await sh(`rpm -qa '${prefix}-*' | xargs -r rpm -e --noscripts`)));
      for (const file of files) await sh(`rpm -i /srv/www/rpm/${prefix}-${file}.noarch.rpm`);
    }
    async function plan(kind: string, settings: PlainObject) {
      const response = await driver(kind).plan(undefined, { ...settings, ssh: ssh() });
      expect(response.diagnostics).toEqual([]);
      const { package_changes: changes } = toPlain(response.planned) as PlainObject;
      return { changes, effects: JSON.stringify(response.decision.besides) };
    }

    test("adds and removes a repository, and rolls back a wrong key or URL", async () => {
      const stranger = { ...vendor, key: await sh("cat /srv/stranger.asc"), options: { repo_gpgcheck: "1" } };
      expect(await fails("repository", stranger)).toMatch(/signature/i);
      const stored = await settled("repository", vendor);
      const missing = { ...vendor, url: `${serverUrl}/none` };
      expect(await fails("repository", missing, stored)).toContain("could not set up");
      expect(await again("repository", vendor, stored)).toBe("none");
      expect(await remove("repository", stored)).toBe("");
      expect(await sh("find /etc -name vendor.repo")).toBe("");
    });

    test.each([
      ["4.18.0-553.el8_10.x86_64", "4.18.0-553.16.1.el8_10.x86_64"],
      ["5.14.0-70.el9.x86_64", "5.14.0-162.6.1.el9_1.x86_64"],
      ["5.14.21-150500.55.7-default", "5.14.21-150500.55.12-default"],
    ])("needs a reboot from kernel %s to %s, but not the other way", async (older, newer) => {
      const decisions = await sh(`${rebootLibrary}
cd "$(mktemp -d)"; touch vmlinuz-${older} vmlinuz-${newer}
for running in ${older} ${newer}; do c3x_has_newer_kernel $running . . && echo yes || echo no; done`);
      expect(decisions).toBe("yes\nno");
    });

    describe("with the repository", () => {
      // The provider of a test would leave the versions unknown after it has planned a repository.
      beforeAll(async () => {
        const provider = createProvider({ sessions: createSessionPool() });
        const added = await createDriver(provider, "conn3x_repository").apply(undefined, {
          ...vendor,
          ssh: ssh(),
        });
        await provider.close();
        expect(added.diagnostics).toEqual([]);
      }, 120_000);

      test("handles installation, drift, conflicts and removals that affect other packages", async () => {
        await preinstall("x");
        const settings = { name: "x-app", version: "1.*", on_remove: "delete" };
        const app = await settled("package", settings);
        expect(await installed("x-*")).toBe("x-app 1.0-1,x-lib 2.0-1");
        expect(await fails("package", { name: "x-lib", state: "absent" })).toContain("also remove x-app");
        const rival = { name: "x-rival", allow_removal: ["x-app"] };
        expect((await plan("package", rival)).effects).toContain("removes x-app 1.0-1");
        await made("package", rival);
        expect(await installed("x-*")).toBe("x-lib 2.0-1,x-rival 1.0-1");
        await made("package", { name: "x-rival", state: "purged" });
        await remove("package", await converge("package", settings, app));
        expect(await installed("x-*")).toBe("x-lib 2.0-1");
      });

      test.runIf(program === "dnf")(
        "does not report a locked release of Amazon Linux as up to date",
        async () => {
          onTestFinished(async () => {
            await sh(
              "sed -i --follow-symlinks /^PLATFORM_ID/d /etc/os-release; echo 12 >/etc/dnf/vars/releasever",
            );
          });
          const query = createSecurityUpdatesQuery("dnf")!;
          async function listGaps() {
            const output = await stage.host().must(buildSectionsScript(query.script).text);
            return JSON.stringify(checkUpdates("dnf", query.parse(parseSections(Buffer.from(output)))));
          }
          await sh(`dnf -qy makecache; echo 'PLATFORM_ID="platform:al2023"' >>/etc/os-release`);
          expect(await planned("package_upgrade", {})).toContain("the host may be unpatched");
          expect(await listGaps()).toContain("locked to one release");
          await sh("echo latest >/etc/dnf/vars/releasever");
          await plan("package_upgrade", {});
          expect(await listGaps()).toBe("[]");
        },
      );

      test("accepts a virtual package, and suggests a correction for an unknown name", async () => {
        await preinstall("x");
        await settled("package", { name: "x-virtual" });
        expect(await installed("x-*")).toBe("x-lib 2.0-1");
        expect(await planned("package", { name: "x-ap" })).toContain('contain x-ap. Did you mean "x-app"?');
      });

      test("plans an upgrade and an installation after the cache was cleaned", async () => {
        await preinstall("y");
        await made("package", { name: "y-kept", version: "1.0-1" });
        await sh(clean);
        expect((await plan("package_upgrade", {})).changes).toEqual(["upgrade y-kept 1.0-1 -> 2.0-1"]);
        await sh(clean);
        expect((await plan("package", { name: "x-app" })).effects).toContain("installs x-lib 2.0-1");
      });

      test("changes between versions with and without an epoch", async () => {
        await preinstall("e", "epoch-2.0");
        const latest = { name: "e-epoch", state: "latest" };
        expect((await plan("package", latest)).changes).toEqual(["upgrade e-epoch 2.0-1 -> 2:1.0-1"]);
        await made("package", latest);
        expect(await installed("e-*")).toBe("e-epoch 2:1.0-1");
        const older = await settled("package", { name: "e-epoch", version: "2.0-1" });
        expect(await installed("e-*")).toBe("e-epoch 2.0-1");
        await converge("package", { name: "e-epoch", version: "2:1.*" }, older);
        expect(await installed("e-*")).toBe("e-epoch 2:1.0-1");
      });

      // SUSE gives the packages of a second architecture other names.
      test.runIf(program === "dnf" && process.arch === "x64")(
        "manages a foreign architecture separately",
        async () => {
          await preinstall("f");
          await sh("rpm -i /srv/www/rpm/f-lib-1.0.x86_64.rpm");
          const foreign = await settled("package", { name: "f-lib:i686", on_remove: "delete" });
          expect(await sh("rpm -q f-lib | sort | xargs")).toBe("f-lib-1.0-1.i686 f-lib-1.0-1.x86_64");
          expect(await remove("package", foreign)).toBe("");
          expect(await sh("rpm -q f-lib")).toBe("f-lib-1.0-1.x86_64");
        },
      );

      test("reads a row that is wider than a terminal", async () => {
        const [name, version] = [`a-name-${"long-".repeat(16)}name`, "1.0.20240101git0123456789abcdef"];
        await preinstall("a", "user-1.0", `${name.slice(2)}-${version}`);
        const removal = { name: "a-user", state: "absent", allow_removal: ["a-*"] };
        expect((await plan("package", removal)).effects).toContain(`removes ${name} ${version}-1`);
      });

      test("installs and downgrades an unsigned package file", async () => {
        const file = { name: "w-local", host_source: "/tmp/local.rpm", on_remove: "delete" };
        await sh("cp /srv/files/w-local-2* /tmp/local.rpm");
        const newer = await settled("package", file);
        await sh("cp /srv/files/w-local-1* /tmp/local.rpm");
        const older = await converge("package", file, newer);
        expect(await installed("w-*")).toBe("w-local 1.0-1");
        await remove("package", older);
        expect(await installed("w-*")).toBe("");
      });

      test.runIf(hasPlugins)("sets, moves and releases a hold, and leaves other holds alone", async () => {
        await preinstall("h", "other-1.0");
        await sh(`${hold} h-other`);
        const older = await settled("package", { name: "h-lib", version: "1.0-1", hold: true });
        expect((await plan("package_upgrade", {})).changes).toEqual([]);
        expect(await fails("package", { name: "h-other", version: "2.0-1" })).toContain("did not set");
        const newer = await converge("package", { name: "h-lib", version: "2.*", hold: true }, older);
        expect(await installed("h-*")).toBe("h-lib 2.0-1,h-other 1.0-1");
        expect(await sh(listHolds)).toContain("h-lib");
        await converge("package", { name: "h-lib", state: "absent" }, newer);
        await settled("package", { name: "h-other", state: "latest", hold: false });
        expect(await installed("h-*")).toBe("h-other 2.0-1");
        expect(await sh(listHolds)).not.toContain("h-");
      });

      test.skipIf(hasPlugins)("names the plugin that a hold requires", async () => {
        await preinstall("h", "lib-1.0");
        expect(await fails("package", { name: "h-lib", hold: true })).toContain("versionlock plugin");
      });

      test.runIf(title === "dnf 5")(
        "takes neither an exclusion nor an entry of dnf 4 for a hold",
        async () => {
          await preinstall("h", "lib-1.0");
          await sh(
            "dnf versionlock exclude h-lib-2.0; echo 'h-lib-0:1.0-1.*' >/etc/dnf/plugins/versionlock.list",
          );
          expect(stage.object(await made("package", { name: "h-lib" })).hold).toBe(false);
          await sh("dnf versionlock clear");
        },
      );

      test.runIf(hasPlugins)("keeps all holds if a new version needs another held package", async () => {
        await preinstall("h", "lib-1.0", "app-1.0");
        await sh(`${hold} h-lib h-app`);
        expect(await fails("package", { name: "h-app", version: "2.0-1", hold: true })).toContain("h-lib");
        expect(await installed("h-*")).toBe("h-app 1.0-1,h-lib 1.0-1");
        expect(await sh(listHolds)).toMatch(/h-lib.*h-app|h-app.*h-lib/s);
        await made("package", { versions: { "h-app": "2.0-1", "h-lib": "2.0-1" }, hold: false });
        expect(await installed("h-*")).toBe("h-app 2.0-1,h-lib 2.0-1");
        expect(await sh(listHolds)).not.toContain("h-");
      });

      test("upgrades for security and with exclusions, and plans without writing", async () => {
        await preinstall("y", "safe-1.0", "tool-1.0", "kept-1.0");
        await sh("rm -f /var/cache/*/.conn3x-refreshed; touch /tmp/mark; sleep 0.1");
        const exclude = ["y-k*"];
        expect((await plan("package_upgrade", { exclude })).changes).toEqual([
          "install y-extra 2.0-1",
          "upgrade y-safe 1.0-1 -> 2.0-1",
          "upgrade y-tool 1.0-1 -> 2.0-1",
        ]);
        // Any query touches the SQLite files that it opens, and any download the cookie file of zypper.
        const written = "find /etc /var/cache /var/lib /var/tmp -type f -newer /tmp/mark";
        expect(await sh(`${written} ! -name '*-shm' ! -name 'history.sqlite*' ! -name cookies`)).toBe("");
        await settled("package_upgrade", { security_only: true });
        expect(await installed("y-*")).toBe("y-kept 1.0-1,y-safe 2.0-1,y-tool 1.0-1");
        await settled("package_upgrade", { exclude });
        expect(await installed("y-*")).toBe("y-extra 2.0-1,y-kept 1.0-1,y-safe 2.0-1,y-tool 2.0-1");
        expect(await sh(`${listAutomatic} | grep ^y-`)).toBe("y-extra");
        await settled("package", { name: "y-extra" });
        expect(await sh(listAutomatic)).not.toContain("y-");
      });

      test("names a blocked package and upgrades the others", async () => {
        await preinstall("z", "bad-1.0", "good-1.0");
        const settings = { names: ["z-bad", "z-good"], state: "latest" };
        expect(await planned("package_upgrade", {})).toMatch(
          program === "dnf" ? /cannot upgrade z-bad/ : /^$/,
        );
        expect(await planned("package", settings)).toContain("cannot upgrade z-bad");
        await made("package", settings);
        expect(await installed("z-*")).toBe("z-bad 1.0-1,z-good 2.0-1");
      });

      test("replaces an obsolete package only with permission", async () => {
        await preinstall("o", "old-1.0");
        expect(await planned("package", { name: "o-new" })).toContain("also remove o-old");
        await made("package", { name: "o-new", allow_removal: ["o-old"] });
        expect(await installed("o-*")).toBe("o-new 2.0-1");
      });

      test("installs a kernel next to the older ones", async () => {
        await preinstall("k", "kernel-1.0", "kernel-2.0");
        await settled("package_upgrade", {});
        expect(await installed("k-*")).toBe("k-kernel 1.0-1,k-kernel 10.0-1,k-kernel 2.0-1");
      });

      test.runIf(title.startsWith("dnf 4"))(
        "plans the installation of a package from a module stream",
        async () => {
          await preinstall("m");
          const settings = { name: "m-tool", state: "latest" };
          expect((await plan("package", settings)).changes).toEqual(["install m-tool 1.0-1"]);
          await made("package", settings);
          expect(await installed("m-*")).toBe("m-tool 1.0-1");
        },
      );

      test("reports the output of a failing scriptlet", async () => {
        await preinstall("s", "preun-1.0");
        expect(await fails("package", { name: "s-pre" })).toContain("no licence");
        expect(await fails("package", { name: "s-preun", state: "absent" })).toContain("still in use");
        expect(await fails("package", { name: "s-post" })).toContain("no database");
        expect(await installed("s-*")).toBe("s-post 1.0-1,s-preun 1.0-1");
      });

      test("waits for another transaction until lock_timeout", async () => {
        await preinstall("l");
        onTestFinished(async () => void (await sh("rm -f /run/locked")));
        await sh(
          `systemd-run -q ${install} l-slow; timeout 60 sh -c 'until [ -e /run/locked ]; do sleep 0.2; done'`,
        );
        expect(await fails("package", { name: "l-next", lock_timeout: 1 })).toContain(
          "another process holds",
        );
        await sh("systemd-run -q sh -c 'sleep 10; rm /run/locked'");
        expect(stage.problem(await stage.apply("package", { name: "l-next" }))).toBe("");
        expect(await installed("l-*")).toBe("l-next 1.0-1,l-slow 1.0-1");
      });

      test("updates the lists if a package file has moved", async () => {
        await preinstall("t");
        await sh(`cd /srv/www/rpm; mv t-moved-* moved.rpm; createrepo_c -q --keep-all-metadata --update .
gpg -u vendor --yes --detach-sign --armor repodata/repomd.xml`);
        await made("package", { name: "t-moved" });
        expect(await installed("t-*")).toBe("t-moved 1.0-1");
      });

      test.runIf(program === "dnf" && hasPlugins)(
        "detects that a new core library needs a reboot",
        async () => {
          const needsReboot = () => sh(`${rebootLibrary}\nc3x_needs_reboot && echo yes || echo no`);
          await sh("rm -f /usr/bin/needs-restarting /run/reboot-required");
          expect(await needsReboot()).toBe("no");
          await preinstall("linux", "firmware-1.0");
          expect(await needsReboot()).toBe("yes");
        },
      );

      test("reports a kept configuration file, and a service that runs old code", async () => {
        await preinstall("u", "daemon-1.0");
        await sh(
          "echo edited >/etc/u-daemon.conf; sleep 1; systemctl daemon-reload; systemctl start u-daemon",
        );
        const settings = { report_outdated_services: true };
        expect(await fails("package_upgrade", settings)).toContain("/etc/u-daemon.conf.rpmnew");
        expect(await stage.provider().runFinalChecks!()).toMatchObject([
          program === "dnf" && hasPlugins
            ? { detail: expect.stringContaining("u-daemon.service on") }
            : { code: "outdated-services-unknown" },
        ]);
      });
    });
  });
}
