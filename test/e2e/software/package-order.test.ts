/** Tests a package together with the steps that configure it. dpkg and systemd are the oracles. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { step } from "../diagnostics/diagnostic-cases.ts";
import { setUpSoftwareTests } from "./software-fixture.ts";

const policy = "/usr/sbin/policy-rc.d";

/** Builds a package with a conffile, a generated file, a file of ucf, and a service. `/run/hook` runs during its installation. */
const build = (
  name: string,
) => `mkdir -p /tmp/${name}; cd /tmp/${name}; mkdir -p DEBIAN etc lib/systemd/system
printf 'Package: ${name}\\nVersion: 1\\nArchitecture: all\\nMaintainer: x <x@localhost>\\nDescription: x\\n' >DEBIAN/control
for f in conf forced diverted line; do echo stock >etc/${name}.$f; echo /etc/${name}.$f; done >DEBIAN/conffiles
printf '[Service]\\nExecStart=/bin/sleep 999\\n[Install]\\nWantedBy=multi-user.target\\n' >lib/systemd/system/${name}.service
cat >DEBIAN/postinst <<'END'
#!/bin/sh
[ -e /etc/${name}.generated ] || echo stock >/etc/${name}.generated
mkdir -p /var/lib/ucf; printf '${name} \\t /etc/${name}.ucf\\n' >>/var/lib/ucf/registry
[ ! -e /run/hook ] || . /run/hook
systemctl enable ${name}.service
deb-systemd-invoke restart ${name}.service
invoke-rc.d --quiet ${name} start || :
END
printf '#!/bin/sh\\n[ "$1" != purge ] || rm -f /etc/${name}.generated /etc/${name}.gen\\n' >DEBIAN/postrm
chmod +x DEBIAN/post*; dpkg-deb -Znone -b . /tmp/${name}.deb`;

describeLab("a package and its configuration", () => {
  const { lab, sh, made, apply } = setUpSoftwareTests();
  beforeAll(() => sh(["early", "late", "quiet", "killed"].map(build).join("\n")));
  const from = (name: string) => ({ name, host_source: `/tmp/${name}.deb`, update_cache: false });

  test("keeps the files that a package has claimed, in both orders", async () => {
    const install = (name: string) =>
      step(name, "package", `name = "${name}"; host_source = "/tmp/${name}.deb"; update_cache = false`);
    const file = (name: string, more = "") =>
      step(name.replace(".", "_"), "file", `path = "/etc/${name}"; content = "ours"${more}`);
    await sh("dpkg-divert --no-rename /etc/late.diverted");
    const { run, directory } = createCircuitFixture(
      lab,
      [
        install("early"),
        ...["early.conf", "late.conf", "late.generated", "late.gen", "late.diverted"].map((one) => file(one)),
        file("late.forced", '; on_remove = "delete"'),
        step("ucf", "fragments", 'path = "/etc/late.ucf"; parts = { a = "ours" }'),
        step("unit", "file", 'path = "/usr/lib/systemd/system/late.service"; content = ""'),
        ...["line", "own"].map((one) =>
          step(one, "line", `path = "/etc/late.${one}"; line = "ours"; create = true`),
        ),
        install("late"),
      ].join(""),
    );
    await run("apply -auto-approve");
    await sh("cp /tmp/late/lib/systemd/system/late.service /lib/systemd/system");
    expect(await run("plan -destroy -out=saved -plan-json=plan.json")).toContain("to the package late");
    const changes: readonly { conn3x: { step: string; keeps?: string } }[] = JSON.parse(
      readFileSync(join(directory, "plan.json"), "utf8"),
    ).resource_changes;
    const kept = changes.flatMap(({ conn3x }) => (conn3x.keeps === "packaged" ? conn3x.step : []));
    expect(kept.sort()).toEqual(["late_conf", "late_generated", "ucf", "unit"]);
    expect(await run("apply saved")).not.toContain("Warning");
    expect(await sh("dpkg -V early late | grep missing")).toMatch(/^missing +c \/etc\/late.forced$/);
    expect(await sh("cd /etc; echo $(grep -l ours early.* late.*)")).toBe(
      "early.conf late.conf late.generated late.ucf",
    );
    expect(await sh("find /etc/late.* -empty")).toBe("/etc/late.line");
  });

  test("installs without starting, and still restarts a running service", async () => {
    const settings = { ...from("quiet"), start_services: false };
    const stored = await made("package", settings);
    const readPid = () => sh("systemctl show -P MainPID quiet");
    expect([await readPid(), await sh(`echo ${policy}*`)]).toEqual(["0", `${policy}*`]);
    await sh("systemctl start quiet");
    const before = await readPid();
    await made("package", { ...settings, triggers: { build: "2" } }, stored);
    expect(["0", before]).not.toContain(await readPid());
  });

  test("leaves the host's policy in effect after a killed run, and restores it in the next one", async () => {
    const settings = { ...from("killed"), start_services: false };
    // The hook kills the script and all its processes, so that nothing can clean up.
    await sh(String.raw`printf '#!/bin/sh\ncase $1 in denied*) exit 101 ;; esac\n' >/usr/sbin/own; chmod +x /usr/sbin/own
ln -s own ${policy}
cat >/run/hook <<'END'
rm /run/hook; p=$$; all=
while [ "$p" != 1 ] && ! grep -qE 'sshd|sudo' /proc/$p/comm; do all="$p $all"; p=$(awk '/^PPid/ { print $2 }' /proc/$p/status); done
kill -9 $all
END`);
    expect((await apply("package", settings)).diagnostics).not.toEqual([]);
    expect(
      await sh(
        `grep -q c3x ${policy}; for u in killed denied; do ${policy} $u start && echo 0 || echo $?; done`,
      ),
    ).toBe("0\n101");
    await apply("package", settings);
    expect(await sh("dpkg-query -W -f '${Status} ' killed; systemctl show -P MainPID killed")).toBe(
      "install ok installed 0",
    );
    expect(await sh(`readlink ${policy}; echo ${policy}*`)).toBe(`own\n${policy}`);
  });
});
