/**
 * Tests `package`, `package_upgrade` and `repository` with Debian's build of pacman, and with a repository that the test
 * builds. One package is preinstalled, as on any real host, because pacman fails on an empty database.
 */
import { beforeAll, expect, test } from "vitest";
import { toPlain } from "../../../src/values/plain-data.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { installScript, setUpSoftwareTests } from "./software-fixture.ts";

/** A script that builds a pacman repository as described in PKGINFO(5) and alpm-repo-desc(5). */
const pacmanRepository = String.raw`mkdir -p /srv/pacman /tmp/db /var/lib/pacman /var/cache/pacman/pkg; cd /tmp/db
package() {
  printf 'pkgname = %s\npkgver = %s\narch = any\n%s = %s\n' $1 $2 $3 $5 >.PKGINFO; tar -czf /srv/pacman/$1.pkg.tar.gz .PKGINFO; mkdir $1-$2
  printf '%%%s%%\n%s\n\n' FILENAME $1.pkg.tar.gz NAME $1 VERSION $2 ARCH any CSIZE $(wc -c </srv/pacman/$1.pkg.tar.gz) $4 $5 >$1-$2/desc
}
package x-lib 2.0-1 provides PROVIDES x-virtual; package x-app 1.0-1 depend DEPENDS x-lib; package x-rival 1.0-1 conflict CONFLICTS x-app
for name in y-safe y-tool y-kept; do package $name 1.0-1 provides PROVIDES y; mv /srv/pacman/$name.pkg.tar.gz /srv/pacman/old-$name.pkg.tar.gz; rm -r $name-1.0-1; done
for name in y-safe y-kept y-extra; do package $name 2.0-1 provides PROVIDES y; done; package y-tool 2.0-1 depend DEPENDS y-extra
for name in z-bad z-good; do package $name 1.0-1 provides PROVIDES z; mv /srv/pacman/$name.pkg.tar.gz /srv; rm -r $name-1.0-1; done
package z-bad 2.0-1 depend DEPENDS z-missing; package z-good 2.0-1 provides PROVIDES z
tar -czf /srv/pacman/vendor.db *
printf '[options]\nSigLevel = Never\n[vendor]\nServer = file:///srv/pacman\n' >/etc/pacman.conf
package base 1-1 provides PROVIDES system; pacman -U --noconfirm /srv/pacman/base.pkg.tar.gz`;

describeLab("pacman", { timeout: 300_000 }, () => {
  const { sh, made, fails, settled, converge, remove, planned, driver, ssh } = setUpSoftwareTests();
  beforeAll(() => sh(`${installScript("pacman-package-manager")}\nrm /usr/bin/apt-get\n${pacmanRepository}`));
  const installed = (prefix: string) => sh(`pacman -Q | grep ^${prefix}- | sort | paste -sd,`);

  test("refuses a repository step", async () => {
    expect(
      await planned("repository", { name: "vendor", url: "file:///srv/pacman", trusted: true }),
    ).toContain("/etc/pacman.conf");
  });

  test("handles installation, drift, conflicts and removals that affect other packages", async () => {
    const app = await settled("package", { name: "x-app", version: "1.*" });
    expect(await installed("x")).toBe("x-app 1.0-1,x-lib 2.0-1");
    expect(await fails("package", { name: "x-lib", state: "absent" })).toContain("x-app");
    const rival = { name: "x-rival", allow_removal: ["x-app"] };
    expect(
      JSON.stringify((await driver("package").plan(undefined, { ...rival, ssh: ssh() })).decision.besides),
    ).toContain("x-app");
    await made("package", rival);
    expect(await installed("x")).toBe("x-lib 2.0-1,x-rival 1.0-1");
    await sh("pacman -R --noconfirm x-rival");
    await remove(
      "package",
      await converge("package", { name: "x-app", version: "1.*", on_remove: "delete" }, app),
    );
    expect(await installed("x")).toBe("x-lib 2.0-1");
  });

  test("accepts a virtual package and suggests a correction for an unknown name", async () => {
    await settled("package", { name: "x-virtual" });
    expect(await planned("package", { name: "x-ap" })).toContain(
      'do not contain x-ap. Did you mean "x-app"?',
    );
  });

  test("upgrades with exclusions and by name, but not for security", async () => {
    await sh(
      "pacman -U --noconfirm /srv/pacman/old-*; rm -f /var/lib/pacman/sync/.conn3x-refreshed; touch /tmp/mark; sleep 0.1",
    );
    const exclude = ["x-*", "y-k*"];
    const plan = await driver("package_upgrade").plan(undefined, { exclude, ssh: ssh() });
    expect(plan.diagnostics).toEqual([]);
    expect(toPlain(plan.planned)).toMatchObject({
      package_changes: [
        "install y-extra 2.0-1",
        "upgrade y-safe 1.0-1 -> 2.0-1",
        "upgrade y-tool 1.0-1 -> 2.0-1",
      ],
    });
    expect(await sh("find /etc /var/cache /var/lib/pacman /var/tmp -type f -newer /tmp/mark")).toBe("");
    expect(await planned("package_upgrade", { security_only: true })).toContain(
      "do not identify security updates",
    );
    await settled("package_upgrade", { exclude });
    expect(await installed("y")).toBe("y-extra 2.0-1,y-kept 1.0-1,y-safe 2.0-1,y-tool 2.0-1");
    expect(await sh("pacman -Qdq | grep ^y-")).toBe("y-extra");
    await settled("package", { name: "y-kept", state: "latest" });
    expect(await installed("y")).toContain("y-kept 2.0-1");
  });

  test("names a blocked package and upgrades the others", async () => {
    await sh("pacman -U --noconfirm /srv/z-*");
    const settings = { names: ["z-bad", "z-good"], state: "latest" };
    expect(await planned("package_upgrade", {})).toContain("could not be simulated");
    expect(await planned("package", settings)).toContain("cannot upgrade z-bad");
    await made("package", settings);
    expect(await installed("z")).toBe("z-bad 1.0-1,z-good 2.0-1");
  });
});
