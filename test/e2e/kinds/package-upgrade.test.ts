/** Tests `package_upgrade` and `package` with `state = "latest"` against apt. dpkg and apt-mark supply the expected values. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeAll, beforeEach, expect, onTestFinished, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { openWorkspace, type RunResult } from "../../engines/workspace.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3x, providerFile } from "../conn3x.ts";
import { publishFunctions as functions } from "./apt-test-repository.ts";

const [tofu] = findEngines();

const step = (name: string, kind: string, settings = "", rest = "") =>
  `step "${name}" {\n${kind} {\n${settings.replaceAll("; ", "\n")}\n}\n${rest}\n}\n`;
const upgrade = (settings = "") => step("upgrade", "package_upgrade", settings, "notify = [handler.count]");
const latest = (settings: string) =>
  step("latest", "package", `state = "latest"; ${settings}`, "notify = [handler.count]");

/** Installs version 1 of each package. The newer versions are then published, but the host's lists do not have them yet. */
const prepare = `${functions}
apt-mark unhold x-lib x-tool >/dev/null 2>&1 || :; dpkg -P --force-all $(dpkg-query -W -f '\${Package} ' 'x-*' 2>/dev/null) >/dev/null 2>&1 || :
rm -rf /srv/main /srv/main-security /etc/apt/sources.list /etc/apt/sources.list.d/* /etc/apt/preferences.d/x /run/reboot-required /boot/vmlinuz-*; : >/tmp/count
c3x_pk x-lib 1; c3x_pk x-app 1 'Depends: x-lib'; c3x_pk x-tool 1; publish main
apt-get -q update >/dev/null; apt-get -qy install x-app x-tool >/dev/null 2>&1
c3x_pk x-lib 3; c3x_pk x-app 2 'Depends: x-lib, x-extra'; c3x_pk x-extra 1; c3x_pk x-tool 2; publish main
c3x_pk x-lib 2; publish main-security`;

describeLab("package upgrades", { timeout: 180_000 }, () => {
  const lab = labHosts(1);
  const must = (text: string) => lab.hosts[0].must(text);
  const publish = (packages: string) =>
    must(`${functions}${packages}; publish main; apt-get -q update >/dev/null`);
  let directory: string;
  beforeAll(() => must("mkdir -p /boot"));
  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-upgrade-"));
    await must(prepare);
  });
  afterEach(() => rmSync(directory, { recursive: true, force: true }));

  const write = (steps: string, outputs = "") =>
    writeFileSync(
      join(directory, "main.circuit.hcl"),
      `circuit "site" {
  hosts = { web1 = { address = "${lab.hosts[0].address}", host_key = "${lab.hosts[0].hostKey}" } }
  ssh {
    user             = "deploy"
    private_key_file = "${lab.lab.keyFile}"
    agent            = false
    become           = true
  }
${steps}
${steps.includes("handler.count") ? 'handler "count" {\ncommand {\nrun = "echo >>/tmp/count"\n}\n}' : ""}
}
${outputs}`,
    );
  const run = async (status: number, ...args: readonly string[]) => {
    const done = await conn3x(directory, ...args);
    expect(done.status, done.output).toBe(status);
    return done.output.replace(/\s+/g, " ");
  };
  const plan = (status: number, ...options: readonly string[]) =>
    run(status, "plan", "-detailed-exitcode", ...options);
  const apply = (...options: readonly string[]) => run(0, "apply", "-auto-approve", ...options);
  const installed = async () =>
    (
      await must(
        "dpkg-query -W -f '${Package}=${Version} ${db:Status-Status}\\n' 'x-*' | sed -n 's/ installed$//p' | xargs",
      )
    ).trim();
  const countHandlerRuns = async () => Number(await must("wc -l </tmp/count"));

  test("installs the planned versions although newer ones appear", async () => {
    write(upgrade());
    await must("touch /tmp/mark; sleep 0.1");
    const planned = await plan(2, "-out=first");
    for (const line of [
      "upgrade x-app 1 -> 2",
      "install x-extra 1",
      "upgrade x-lib 1 -> 3",
      "upgrade x-tool 1 -> 2",
    ])
      expect(planned).toContain(line);
    const written =
      "find /var/lib/apt /var/lib/dpkg /var/cache/apt /var/log/apt /etc -newer /tmp/mark ! -type l; ls /var/tmp | grep conn3x || :";
    expect(await must(written)).toBe("");
    await publish("c3x_pk x-tool 3; c3x_pk x-extra 2");
    await run(0, "apply", "first");
    expect(await installed()).toBe("x-app=2 x-extra=1 x-lib=3 x-tool=2");
    expect(await must("apt-mark showauto 'x-*' | xargs")).toBe("x-extra x-lib\n");

    expect(await plan(2, "-out=second")).toMatch(/upgrades are available.*upgrade x-tool 2 -> 3/);
    await publish("c3x_pk x-tool 4");
    await run(0, "apply", "second");
    expect(await installed()).toBe("x-app=2 x-extra=2 x-lib=3 x-tool=3");
    expect(await countHandlerRuns()).toBe(2);
  });

  test.runIf(tofu)("installs the planned versions under plain OpenTofu", async () => {
    write(step("first", "package", 'name = "x-tool"; state = "latest"') + upgrade());
    await run(0, "compile");
    const workspace = openWorkspace({
      engine: tofu!,
      directory,
      files: {},
      provider: { directory: dirname(providerFile) },
    });
    const succeeds = ({ status, stdout, stderr }: RunResult) => expect(status, stdout + stderr).toBe(0);
    expect((await workspace.plan()).stdout).toContain("upgrade x-tool 1 -> 2");
    await publish("c3x_pk x-tool 3; c3x_pk x-lib 4");
    succeeds(await workspace.apply("tfplan"));
    expect(await installed()).toBe("x-app=2 x-extra=1 x-lib=3 x-tool=2");
    succeeds(await workspace.apply());
    expect(await installed()).toBe("x-app=2 x-extra=1 x-lib=4 x-tool=3");
    succeeds(await workspace.plan());
  });

  test("stops if another process keeps dpkg's lock", async () => {
    write(upgrade("lock_timeout = 1"));
    await plan(2, "-out=saved");
    await must(`echo 'DPkg::Pre-Invoke:: "touch /tmp/locked; while [ -e /tmp/locked ]; do sleep 0.2; done";' >/tmp/wait.conf
systemd-run -q --unit=holder apt-get -c /tmp/wait.conf -qy --reinstall install x-tool=1 2>/dev/null; until [ -e /tmp/locked ]; do sleep 0.1; done`);
    // apt keeps the lock until it has finished, and the next test needs it.
    const release = "rm -f /tmp/locked; while systemctl -q is-active holder; do sleep 0.1; done";
    onTestFinished(async () => void (await must(release)));
    expect(await run(1, "apply", "saved")).toContain("another process holds the package manager lock");
    expect(await installed()).toBe("x-app=1 x-lib=1 x-tool=1");
  });

  test("installs the security version although another suite has a newer one", async () => {
    write(upgrade("security_only = true"));
    await apply();
    expect(await installed()).toBe("x-app=1 x-lib=2 x-tool=1");
    await plan(0);
    await must("rm /etc/apt/sources.list.d/main-security.list");
    expect(await plan(0)).toContain("Missing security repository");
  });

  test("leaves excluded, held, pinned and phased packages alone", async () => {
    await publish("c3x_pk x-phased 1");
    await must(
      "apt-get -qy install x-phased 2>&1; apt-mark hold x-lib; echo 'APT::Get::Never-Include-Phased-Updates true;' >/etc/apt/apt.conf.d/phased",
    );
    await publish("c3x_pk x-phased 2 'Phased-Update-Percentage: 0'");
    const pin = step("pin", "package", 'name = "x-tool"; version = "1"');
    write(upgrade('exclude = ["x-a*"]') + pin);
    await apply();
    expect(await installed()).toBe("x-app=1 x-lib=1 x-phased=1 x-tool=1");
    await plan(0);
    write(upgrade('exclude = ["x-a*", "other"]; lock_timeout = 5') + pin);
    await apply();
    expect(await countHandlerRuns()).toBe(1);
    write(upgrade() + step("pin", "package", 'versions = { x-tool = "1" }'));
    expect(await plan(2)).toContain("upgrade x-app 1 -> 2");
    await apply();
    expect(await installed()).toBe("x-app=2 x-extra=1 x-lib=1 x-phased=1 x-tool=1");
    expect(await countHandlerRuns()).toBe(2);
    await run(0, "destroy", "-auto-approve");
    expect(await installed()).toBe("x-app=2 x-extra=1 x-lib=1 x-phased=1 x-tool=1");
  });

  test("installs a package whose only version is phased", async () => {
    await publish("c3x_pk x-gradual 1 'Phased-Update-Percentage: 10'");
    expect(await must("apt-get -q update >/dev/null; apt-cache policy x-gradual")).toContain("(phased 10%)");
    write(step("gradual", "package", 'name = "x-gradual"; version = "1"'));
    await apply();
    expect(await installed()).toContain("x-gradual=1");
  });

  const both = latest('names = ["x-app", "x-tool"]');
  test.each([
    ["latest, missing dependency", both, "x-missing", ""],
    ["latest, held dependency", both, "x-lib (>= 3)", ""],
    ["all packages", upgrade(), "x-lib (>= 3)", ""],
    ["security", upgrade("security_only = true"), "x-missing", ""],
    [
      "security, other candidates",
      upgrade("security_only = true"),
      "x-missing",
      "c3x_pk x-app 5; c3x_pk x-tool 5 'Depends: x-missing'; publish main",
    ],
  ])("names a blocked package and upgrades the others (%s)", async (_, steps, needs, more) => {
    await must(
      `${functions}apt-mark hold x-lib; c3x_pk x-app 4 'Depends: ${needs}'; c3x_pk x-tool 4; publish main-security; ${more}`,
    );
    write(steps);
    const listBlocked = (output: string) => output.match(/(?<=cannot upgrade )x-\w+/g);
    expect(listBlocked(await apply())).toEqual(["x-app"]);
    expect(await installed()).toBe("x-app=1 x-lib=1 x-tool=4");
    expect(listBlocked(await plan(0))).toEqual(["x-app"]);
    await must("dpkg -i /srv/main/x-tool_1_all.deb");
    expect(listBlocked(await plan(2))).toEqual(["x-app"]);
  });

  test("removes a package only if the plan lists it and the step allows it", async () => {
    await publish(
      "c3x_pk x-app 3 'Depends: x-lib' 'Conflicts: x-tool' 'Replaces: x-tool' 'Priority: required'",
    );
    write(upgrade());
    expect(await plan(1)).toContain("would also remove x-tool");
    write(upgrade('allow_removal = ["x-t*"]'));
    expect(await apply()).toContain("remove x-tool 1");
    expect(await installed()).toBe("x-app=3 x-lib=3");
  });

  test.each([
    [
      "a planned version is withdrawn",
      `${functions}rm /srv/main/x-tool_2*; publish main`,
      "no longer available",
    ],
    [
      "a package gets another version",
      "apt-get -q update; apt-get -qy install x-lib=2 2>&1",
      "x-lib now has version 2 instead of 1",
    ],
    [
      "a pin excludes a planned version",
      "printf 'Package: x-tool\\nPin: version 1\\nPin-Priority: 1001\\n' >/etc/apt/preferences.d/x",
      "now exclude x-tool 2",
    ],
    ["a package is held", "apt-mark hold x-tool", "x-tool is now held"],
    [
      "the upgrade needs another package",
      `${functions}c3x_pk x-tool 2 'Depends: x-more'; c3x_pk x-more 1; mv /srv/x-apt/* /srv/main; publish main`,
      "the plan did not show: install x-more 1",
    ],
  ])("changes nothing if %s after the plan", async (_, change, message) => {
    write(upgrade());
    await plan(2, "-out=saved");
    await must(change);
    const before = await installed();
    expect(await run(1, "apply", "saved")).toContain(message);
    expect(await installed()).toBe(before);
  });

  test("reports a required reboot without drift, and reports upgrades as drift", async () => {
    write(
      upgrade(),
      'output "reboot" {\nvalue = conn3x_package_upgrade.site__upgrade["web1"].reboot_required\n}',
    );
    await must("touch /run/reboot-required");
    expect(await apply()).toContain("reboot = true");
    await must("rm /run/reboot-required");
    await run(0, "drift");
    expect(await apply()).toContain("reboot = false");
    await must("touch /boot/vmlinuz-999.0-1-amd64");
    expect(await apply()).toContain("reboot = true");
    expect(await countHandlerRuns()).toBe(1);
    await publish("c3x_pk x-tool 3");
    expect(await run(2, "drift")).toContain("upgrade x-tool 2 -> 3");
    write(step("upgrade", "package_upgrade", "", 'drift { mode = "warn" }'));
    expect(await apply()).toContain("Package upgrades are available");
    expect(await installed()).toContain("x-tool=2");
  });

  test("finishes an interrupted upgrade", async () => {
    write(upgrade());
    await apply();
    await must("dpkg --unpack /srv/main/x-tool_2_all.deb");
    expect(await apply()).toContain("finish an interrupted installation");
    expect(await installed()).toContain("x-tool=2");
    await plan(0);
  });

  test("keeps named packages at the latest version", async () => {
    await publish("c3x_pk x-new 1");
    write(step("latest", "package", 'names = ["x-new", "x-tool"]', "notify = [handler.count]"));
    await apply();
    write(latest('names = ["x-new", "x-tool"]'));
    expect(await plan(2, "-out=saved")).toContain("upgrade x-tool 1 -> 2");
    await publish("c3x_pk x-tool 3");
    await run(0, "apply", "saved");
    expect(await installed()).toBe("x-app=1 x-lib=1 x-new=1 x-tool=2");
    await must("dpkg -r x-new");
    expect(await apply()).toMatch(/install x-new 1.*upgrade x-tool 2 -> 3/);
    expect(await installed()).toBe("x-app=1 x-lib=1 x-new=1 x-tool=3");
    await plan(0);
    expect(await countHandlerRuns()).toBe(3);
  });

  test("follows a package with a configuration file, unless it is held", async () => {
    await must(`echo 'deb [trusted=yes] copy:/srv/lab-apt ./' >/etc/apt/sources.list.d/lab.list; apt-get -q update
apt-get -qy install conn3x-demo=1.0 conn3x-lib=1.0 2>&1; echo edited >/etc/conn3x-demo.conf; apt-mark hold conn3x-demo`);
    const version = () => must("dpkg-query -W -f '${Version}' conn3x-demo");
    write(latest('name = "conn3x-demo"'));
    expect(await apply()).toContain("does not upgrade held packages");
    expect(await version()).toBe("1.0");
    write(latest('name = "conn3x-demo"; hold = false; on_remove = "delete"'));
    expect(await apply()).toMatch(/Warning: .* \/etc\/conn3x-demo\.conf\.dpkg-dist/);
    expect([await version(), await must("cat /etc/conn3x-demo.conf")]).toEqual(["2.0", "edited\n"]);
    await plan(0);
    await run(0, "destroy", "-auto-approve");
    expect(
      await must(
        "dpkg-query -W -f '${db:Status-Status}' conn3x-demo; dpkg -P conn3x-demo conn3x-lib >/dev/null",
      ),
    ).toBe("config-files");
  });
});
