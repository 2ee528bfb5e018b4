/**
 * Tests the side effects of package operations. The plan lists them, and removals that the configuration does not allow
 * are refused.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeAll, beforeEach, expect, onTestFinished, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3x } from "../conn3x.ts";
import { packageBuildFunctions, testRepositoryScript } from "./apt-test-repository.ts";

const engines = ["", ...findEngines().map((one) => one.program)];
const engineName = (engine: string) => (engine === "" ? "embedded" : engine.split("/").at(-1));

/** Returns the HCL of a `package` step. The settings are separated by "; ". */
const packageStep = (name: string, settings: string) =>
  `  step "${name}" {\n    package {\n${settings
    .split("; ")
    .map((line) => `      ${line}\n`)
    .join("")}    }\n  }\n`;

describeLab("packages", () => {
  const lab = labHosts(1);
  let directory: string;
  beforeAll(() => lab.hosts[0].must(testRepositoryScript));
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-packages-"));
  });
  afterEach(() => rmSync(directory, { recursive: true, force: true }));

  const write = (...steps: readonly string[]) =>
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
${steps.join("")}}
`,
    );
  const run = async (...args: readonly string[]) => {
    const { status, output } = await conn3x(directory, ...args);
    return { status, output: output.replace(/\s+/g, " ") };
  };
  const plan = (...options: readonly string[]) => run("plan", "-detailed-exitcode", ...options);
  const apply = (...options: readonly string[]) => run("apply", "-auto-approve", ...options);
  const applies = async (status: number, ...options: readonly string[]) => {
    const done = await apply(...options);
    expect(done.status, done.output).toBe(status);
  };
  const must = (text: string) => lab.hosts[0].must(text);
  /** Returns the installed test packages as `name=version` strings. */
  const there = async () =>
    (
      await must(
        "dpkg-query -W -f '${Package}=${Version} ${db:Status-Status}\\n' 'x-*' | sed -n 's/ installed$//p' | LC_ALL=C sort",
      )
    )
      .trim()
      .split("\n");
  const users = ["x-use1=1.0", "x-use2=1.0", "x-use3=1.0", "x-use4=1.0"];
  const all = ["x-lib=1.0", ...users];
  const install = (...words: readonly string[]) =>
    must(`apt-get -q -y --allow-downgrades install ${words.join(" ")} >/dev/null 2>&1`);
  const restore = () =>
    must(
      `apt-mark unhold x-lib >/dev/null; apt-get -q -y purge x-new x-extra x-rival >/dev/null 2>&1; apt-get -q -y --allow-downgrades install ${all.join(" ")} >/dev/null 2>&1`,
    );
  const mark = () => must("touch /tmp/mark; sleep 0.1");
  const written = () =>
    must(
      "find /var/lib/apt /var/lib/dpkg /var/cache/apt /var/log/apt /etc -newer /tmp/mark ! -type l 2>/dev/null || true",
    );

  test.each([
    ["is current", "apt-cache gencaches"],
    ["is older than dpkg's status", "apt-cache gencaches; sleep 1; touch /var/lib/dpkg/status"],
    ["is older than the sources", "apt-cache gencaches; sleep 1; touch /etc/apt/sources.list.d/*"],
    [
      "was built for other architectures",
      "apt-cache gencaches; sleep 1; dpkg --add-architecture i386; touch /var/lib/dpkg/status",
    ],
    ["is missing", "rm /var/cache/apt/*.bin"],
  ])("a plan does not write to the host when the apt cache %s", async (_, prepare) => {
    write(packageStep("new", 'name = "conn3x-demo"'));
    onTestFinished(async () => void (await must("dpkg --remove-architecture i386")));
    await must(`${prepare}; touch /tmp/mark; sleep 0.1`);
    expect((await plan()).output).toContain("conn3x-lib");
    expect(await written()).toBe("");
  });

  test("refuses to remove a library and lists its dependents", async () => {
    write(packageStep("lib", 'name = "x-lib"; state = "absent"'));
    await mark();
    const planned = await plan();
    expect(planned.output).toContain("would also remove x-use1, x-use2, x-use3, x-use4.");
    expect(planned.status).toBe(1);
    expect(await written()).toBe("");
    await applies(1);
    expect(await there()).toEqual(all);
  });

  // One external engine is enough, because both plan and destroy in the same order.
  for (const engine of engines.slice(0, 2))
    test(`destroys a library and its dependents (${engineName(engine)})`, { timeout: 120_000 }, async () => {
      const options = engine === "" ? [] : [`-engine=${engine}`];
      write(
        packageStep("users", 'names = ["x-use1", "x-use2", "x-use3", "x-use4"]; on_remove = "delete"'),
        packageStep("lib", 'name = "x-lib"; on_remove = "delete"'),
      );
      await applies(0, ...options);
      const destroyed = await run("destroy", "-auto-approve", ...options);
      expect(destroyed.status, destroyed.output).toBe(0);
      expect(await there()).toEqual([""]);
      await restore();
    });

  test("lists and removes only the packages that allow_removal permits", { timeout: 120_000 }, async () => {
    write(packageStep("lib", 'name = "x-lib"; state = "absent"; allow_removal = ["x-use[1]"]'));
    expect((await run("validate")).output).toContain("allow_removal must contain package names");
    write(packageStep("lib", 'name = "x-lib"; state = "absent"; allow_removal = ["x-use1", "x-use2"]'));
    expect((await plan()).output).toContain("would also remove x-use3, x-use4.");
    write(packageStep("lib", 'name = "x-lib"; state = "absent"; allow_removal = ["x-use*"]'));
    const saved = await plan("-out=saved");
    expect(saved.output).toContain("also removes x-use4 1.0");
    expect((await run("show", "-json", "saved")).output).toContain('"removes x-use4 1.0"');
    // A saved plan permits only the removals that it listed.
    await must(
      `${packageBuildFunctions} c3x_pk x-use5 1.0 'Depends: x-lib'; dpkg -i /srv/x-apt/x-use5_1.0_all.deb`,
    );
    const late = await run("apply", "saved");
    expect(late.output).toContain("nothing was changed: this would also remove x-use5");
    expect(await there()).toEqual([...all, "x-use5=1.0"]);
    await applies(0);
    expect(await there()).toEqual([""]);
    expect((await plan()).status).toBe(0);
    await must("rm /srv/x-apt/x-use5*");
    await restore();
  });

  test("removes packages that the circuit declares absent in any order", { timeout: 120_000 }, async () => {
    write(
      packageStep("lib", 'name = "x-lib"; state = "absent"'),
      packageStep("some", 'names = ["x-use1", "x-use2"]; state = "absent"'),
      '  step "more" {\n    for_each = toset(["x-use3", "x-use4"])\n    package {\n      name  = each.key\n      state = "purged"\n    }\n  }\n',
    );
    expect((await plan()).output).not.toContain("would remove other packages");
    const applied = await apply();
    expect({ status: applied.status, there: await there() }).toEqual({ status: 0, there: [""] });
    expect((await plan()).status).toBe(0);
    await restore();
  });

  test("does not remove a declared package when the step for its dependency is removed", {
    timeout: 120_000,
  }, async () => {
    const lib = packageStep("lib", 'name = "x-lib"; on_remove = "delete"');
    const users = packageStep(
      "users",
      'names = ["x-use1", "x-use2", "x-use3", "x-use4"]; on_remove = "delete"',
    );
    write(users, lib);
    await applies(0);
    write(users);
    expect((await plan()).output).toContain("would also remove x-use1, x-use2, x-use3, x-use4.");
    await applies(1);
    expect(await there()).toEqual(all);
  });

  test("lists additional installations and upgrades in the plan", { timeout: 120_000 }, async () => {
    write(packageStep("new", 'name = "x-new"'));
    const planned = await plan("-format=resources");
    expect(planned.output).toContain("also changes x-lib from 1.0 to 2.0 # also installs x-extra 1.0");
    write(packageStep("rival", 'name = "x-rival"'));
    const refused = await plan();
    expect(refused).toMatchObject({ status: 1 });
    expect(refused.output).toContain("would also remove x-use1.");
    write(packageStep("new", 'name = "x-new"'));
    await applies(0);
    // A downgrade would remove the package that depends on the newer version.
    write(packageStep("lib", 'name = "x-lib"; version = "1.0"'));
    expect((await plan()).output).toContain("would also remove x-new.");
    await applies(1);
    await restore();
  });

  test("changes only the holds that Conn3x set", { timeout: 120_000 }, async () => {
    await must("apt-mark hold x-lib");
    write(packageStep("lib", 'name = "x-lib"; version = "2.0"'));
    expect((await plan()).output).toContain("x-lib has a hold that Conn3x did not set");
    await applies(1);
    write(packageStep("new", 'name = "x-new"'));
    await applies(1);
    write(packageStep("lib", 'name = "x-lib"; state = "absent"; allow_removal = ["*"]'));
    expect((await plan()).output).toContain("Set hold = false");
    await applies(1);
    expect(await must("apt-mark showhold")).toBe("x-lib\n");
    expect(await there()).toEqual(all);
    // Conn3x still owns the hold after the setting is removed from the configuration.
    write(
      packageStep(
        "lib",
        'name = "x-lib"; version = "2.0"; hold = true; on_remove = "delete"; allow_removal = ["x-use*"]',
      ),
    );
    await applies(0);
    expect(await must("apt-mark showhold")).toBe("x-lib\n");
    write(
      packageStep("lib", 'name = "x-lib"; version = "1.0"; on_remove = "delete"; allow_removal = ["x-use*"]'),
    );
    await applies(0);
    expect(await must("apt-mark showhold")).toBe("x-lib\n");
    expect(await there()).toEqual(all);
    write();
    const removed = await apply();
    expect({ status: removed.status, there: await there() }).toEqual({ status: 0, there: [""] });
    expect(await must("apt-mark showhold")).toBe("");
    await restore();
  });

  test("upgrades and rolls back held packages that require each other's version", {
    timeout: 120_000,
  }, async () => {
    await must(`${packageBuildFunctions}
for i in 1 2; do c3x_pk y-common $i.0; c3x_pk y-server $i.5 "Depends: y-common (= $i.0)"; done; c3x_index; apt-get -q update`);
    const status = () => must("dpkg-query -W -f '${db:Status-Abbrev}${Version},' 'y-*' || :");
    const converges = async (major: number) => {
      write(
        packageStep(
          "pair",
          `versions = { y-common = "${major}.0", y-server = "${major}.*" }; hold = true; on_remove = "delete"`,
        ),
      );
      const { output } = await apply();
      expect(output).not.toMatch(/Warning|Error/);
      expect(await status()).toBe(`hi ${major}.0,hi ${major}.5,`);
    };
    for (const major of [1, 2, 1]) await converges(major);
    await must("dpkg --force-hold -r y-server; dpkg -i /srv/x-apt/y-common_2*");
    await converges(1);
    expect(await plan()).toMatchObject({ status: 0 });
    write();
    await applies(0);
    expect(await status()).toBe("");
  });

  test("installs a file that root uploads to /tmp, and follows its version", {
    timeout: 120_000,
  }, async () => {
    await must(
      `${packageBuildFunctions} for v in 1 2; do c3x_pk z-local $v 'Depends: x-extra'; mv /srv/x-apt/z-local* /srv/$v.deb; done`,
    );
    const status = () => must("dpkg-query -W -f '${db:Status-Abbrev}${Version}' z-local || :");
    const local = 'name = "z-local"; host_source = "/tmp/my local.deb"; hold = true; on_remove = "delete"';
    const converges = async (version: number) => {
      const content = await must(`base64 -w0 /srv/${version}.deb`);
      write(
        `step "upload" {\nfile {\npath = "/tmp/my local.deb"\ncontent_base64 = "${content}"\n}\n}\n`,
        packageStep("local", `${local}; triggers = { file = step.upload.revision }`),
      );
      const { output } = await apply();
      expect(output).not.toMatch(/Warning|Error/);
      expect(await status()).toBe(`hi ${version}`);
      return output;
    };
    await converges(1);
    await converges(2);
    await must("dpkg -i /srv/1.deb; apt-mark hold z-local");
    expect(await converges(2)).toContain("The package file has version 2, which is not installed.");
    await converges(1);
    await must(
      "dpkg-deb -R /srv/1.deb /srv/rebuilt; echo new >/srv/rebuilt/z-local; dpkg-deb -b /srv/rebuilt /srv/1.deb",
    );
    await converges(1);
    await must("test -f /z-local");
    // Once the package is installed, the step neither needs the file nor reads one that another user has planted.
    write(packageStep("local", local));
    await applies(0);
    await must("install -o nobody /srv/2.deb '/tmp/my local.deb'");
    expect(await plan()).toMatchObject({ status: 0 });
    write();
    await applies(0);
    expect(await status()).toBe("");
    await restore();
  });

  test("accepts empty lists of names", async () => {
    const settings = ["hold = true", 'state = "absent"', 'state = "latest"', 'on_remove = "delete"'];
    write(...settings.map((one, i) => packageStep(`empty${i}`, `names = []; ${one}`)));
    await mark();
    await applies(0);
    expect(await plan()).toMatchObject({ status: 0 });
    write();
    await applies(0);
    expect(await written()).toBe("");
  });

  test("marks an adopted package as manually installed so that autoremove keeps it", {
    timeout: 120_000,
  }, async () => {
    await must("apt-mark auto x-lib");
    write(packageStep("lib", 'name = "x-lib"'));
    await mark();
    expect((await plan("-format=resources")).output).toContain("automatic = false");
    expect(await written()).toBe("");
    await applies(0);
    expect(await must("apt-mark showauto x-lib")).toBe("");
    await must("apt-mark auto x-lib");
    const drift = await plan("-format=resources");
    expect(drift).toMatchObject({ status: 2 });
    expect(drift.output).toContain("automatic = true -> false");
    await applies(0);
    await must("apt-get -q -y purge 'x-use*' >/dev/null; apt-get -q -y autoremove >/dev/null");
    expect(await there()).toEqual(["x-lib=1.0"]);
    await restore();
  });

  test("treats the package lists as fresh only if all of them were downloaded", {
    timeout: 120_000,
  }, async () => {
    await must(
      "echo 'deb [trusted=yes] file:/srv/nowhere ./' >/etc/apt/sources.list.d/y.list; rm -f /var/lib/apt/periodic/update-success-stamp",
    );
    write(packageStep("extra", 'name = "x-extra"'));
    const partly = await apply();
    expect(partly.status).toBe(0);
    expect(partly.output).toContain("Package manager reported warnings");
    expect(partly.output).toContain("/srv/nowhere");
    expect(await must("ls /var/lib/apt/periodic")).not.toContain("update-success-stamp");
    await must("rm /etc/apt/sources.list.d/y.list; apt-get -q -y purge x-extra >/dev/null");
    expect((await apply()).output).not.toContain("reported problems");
    expect(await must("ls /var/lib/apt/periodic")).toContain("update-success-stamp");
    // The lists count as fresh, but lack a new version and a new package.
    await must(`${packageBuildFunctions} rm /srv/x-apt/x-extra*; c3x_pk x-extra 1.1; c3x_pk x-late 1.0; c3x_index
apt-get -q -y purge x-extra >/dev/null; apt-get clean`);
    write(packageStep("late", 'name = "x-late"'), packageStep("extra", 'name = "x-extra"'));
    const late = await apply();
    expect(late.status, late.output).toBe(0);
    expect(await there()).toEqual(["x-extra=1.1", "x-late=1.0", ...all].sort());
    // With update_cache = false, the lists are not updated even for a missing package.
    await must(`${packageBuildFunctions} c3x_pk x-later 1.0; c3x_index`);
    write(packageStep("later", 'name = "x-later"; update_cache = false'));
    expect((await apply()).output).toContain("do not contain x-later");
    await install(...all);
  });
});
