/** Tests `permissions` against the host's chmod and against malicious users. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { setPermissions } from "../../../src/resources/files/permissions/operations.ts";
import { parseModeChange } from "../../../src/values/file-mode.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { createKindFixture } from "../kind-fixture.ts";
import { labContractSuite } from "../lab-contract.ts";

const kind = "permissions";

describeLab(kind, () => {
  const { lab, host, settled, apply, again, problem, planProblems } = createKindFixture();
  const sh = async (script: string) => (await host().must(script)).trim();
  const stat = (path: string) => sh(`stat -c '%a %U:%G' ${path}`);

  labContractSuite(lab, import.meta.filename);

  test("interprets symbolic modes as chmod does", async () => {
    const letters = ["", "r", "wx", "X", "s", "t", "rwxst", "u", "g", "o"];
    const modes = ["u", "g", "o", "a", "go"]
      .flatMap((who) => [..."+-="].flatMap((operator) => letters.map((some) => who + operator + some)))
      .concat("a=,u=rX", "u=rx,g=u", "a-x+X", "u=rwX,g=u-w,o=", "a=X");
    const starts = ["0000", "0644", "0610", "4751", "2070", "1777", "7777"];
    const printed = await sh(`cd "$(mktemp -d)"
for bits in ${starts.join(" ")}; do : >f$bits; mkdir d$bits; done
for mode in ${modes.join(" ")}; do
  for bits in ${starts.join(" ")}; do chmod 0$bits ?$bits; done
  chmod $mode *; echo $mode $(stat -c %a ${starts.map((bits) => `f${bits} d${bits}`).join(" ")})
done`);
    const results = (mode: string) =>
      starts.flatMap((bits) =>
        [false, true].map((isDirectory) =>
          parseModeChange(mode)!(Number.parseInt(bits, 8), isDirectory).toString(8),
        ),
      );
    expect(modes.map((mode) => [mode, ...results(mode)].join(" "))).toEqual(printed.split("\n"));
  });

  test("other kinds apply a symbolic mode as chmod does", async () => {
    const mode = "u=rwX,g=rX,o=";
    await sh(`mkdir -p /srv/modes/old/sub; cd /srv/modes
for name in script edited joined old/script; do printf x >$name; chmod 755 $name; done; printf x >old/plain`);
    const steps = [
      ["file", "new", 'content = "x"\nmode'],
      ["file", "script", 'content = "x"\nmode'],
      ["file", "edited", 'content = "y"\nmode'],
      ["fragments", "joined", 'directory = "/srv/modes/old"\nmode'],
      ["directory", "empty", "purge = true\nmode"],
      ["directory", "old", "recurse = true\nmode"],
      ["ini", "ini", 'key = "k"\nvalue = "v"\ncreate = true\ncreate_mode'],
      ["tree", "tree", `source = "site"\nfile_mode = "${mode}"\ndirectory_mode`],
    ].map(
      ([block, name, settings]) =>
        `step "${name}" {\n${block} {\npath = "/srv/modes/${name}"\n${settings} = "${mode}"\n}\n}\n`,
    );
    const { run, directory } = createCircuitFixture(lab, steps.join(""));
    mkdirSync(join(directory, "site/sub"), { recursive: true });
    writeFileSync(join(directory, "site/page"), "x");
    await run("apply -auto-approve");
    await run("plan -detailed-exitcode");
    expect(await sh(`chmod -cR ${mode} /srv/modes/*`)).toBe("");
    expect(await sh("cd /srv/modes; find * -type f -perm 750 | xargs")).toBe(
      "edited joined old/script script",
    );
    await settled("directory", { path: "/srv/modes/old", recurse: true, mode: `a=,${mode}` });
    expect(await sh("cd /srv/modes/old; stat -c %a script sub")).toBe("640\n750");
  });

  test("two steps share the path of a file step, and the next plan is empty", async () => {
    const step = (name: string, block: string, setting: string) =>
      `step "${name}" {\n${block} {\npath = "/srv/shared"\n${setting}\n}\n}\n`;
    const { run } = createCircuitFixture(
      lab,
      step("a", "file", 'content = "x"') + step("b", kind, 'mode = "o-r"') + step("c", kind, 'mode = "u+x"'),
    );
    await run("apply -auto-approve");
    await run("plan -detailed-exitcode");
    expect(await stat("/srv/shared")).toBe("740 root:root");
  });

  test("follows a root-owned link, keeps set-id bits and detects drift only in the configured bits", async () => {
    await sh("install -m 4755 /bin/true /srv/program; ln -s program /srv/link");
    const settings = { path: "/srv/link", group: "adm", mode: "o=" };
    const stored = await settled(kind, settings);
    expect(await stat("/srv/program")).toBe("4750 root:adm");
    await sh("chown mail /srv/program; chmod 600 /srv/program");
    expect(await again(kind, settings, stored)).toBe("none");
    await sh("chgrp mail /srv/program");
    expect(await again(kind, settings, stored)).toBe("update");
  });

  test("a missing path is an error, or is ignored until it appears", async () => {
    const strict = { path: "/srv/later/pipe", mode: "0600" };
    expect(await planProblems(kind, strict)).toMatchObject([{ summary: "File not found" }]);
    const settings = { ...strict, ignore_missing: true };
    const stored = await settled(kind, settings);
    await sh("mkdir /srv/later && mkfifo -m 644 /srv/later/pipe");
    expect(await again(kind, settings, stored)).toBe("update");
    await settled(kind, settings);
    expect(await stat(strict.path)).toBe("600 root:root");
  });

  const trap = "/home/plain/trap";
  const plant = (how: string) =>
    sh(`rm -f ${trap}; install -m 600 /dev/null /home/secret; ${how} /home/secret ${trap}`);

  test.each(["ln -s", "ln"])("a plan refuses a link that a user may have planted (%s)", async (how) => {
    await plant(how);
    expect(await planProblems(kind, { path: trap, owner: "plain" })).toMatchObject([
      { severity: "error", detail: expect.stringContaining("link") },
    ]);
  });

  test("restricts but never widens access to a root-owned file that a user may have moved", async () => {
    await plant("mv");
    expect(problem(await apply(kind, { path: trap, owner: "plain" }))).toContain(
      "may have moved to this path",
    );
    expect(problem(await apply(kind, { path: trap, mode: "a+r" }))).toContain("may have moved to this path");
    await settled(kind, { path: trap, mode: "u-w" });
    expect(await stat(trap)).toBe("400 root:root");
  });

  test("a user's program does not become set-id root", async () => {
    for (const path of ["/home/plain/shell", "/srv/shell"]) {
      await sh(`install -o plain -m 4755 /bin/sh ${path}`);
      expect(problem(await apply(kind, { path, owner: "root" }))).toContain("the user plain can modify");
      expect(problem(await apply(kind, { path, mode: "g+s" }))).toContain("the user plain can modify");
      expect(await stat(path)).toBe("4755 plain:root");
      await settled(kind, { path, owner: "root", mode: "ug-s,o=" });
      await settled(kind, { path, mode: "g=" });
      expect(await stat(path)).toBe("700 root:root");
    }
  });

  test.for([
    [kind, { path: "/home/plain/half", group: "adm" }, "755", "755 plain:adm"],
    [kind, { path: "/home/plain/half", owner: "mail" }, "660", "660 mail:plain"],
    ["file", { path: "/srv/to-half", follow: true, content: "", group: "adm" }, "4755", "4755 plain:adm"],
    ["file", { path: "/srv/to-half", follow: true, content: "", owner: "mail" }, "2755", "2755 mail:plain"],
  ] as const)(
    "with BusyBox, %s %j does not give the file to root",
    async ([step, settings, mode, expected], { onTestFinished }) => {
      onTestFinished(async () => void (await sh("rm /usr/local/bin/ch*")));
      await sh(`for tool in chown chgrp; do ln -s /bin/busybox /usr/local/bin/$tool; done
for file in /home/plain/half /srv/half; do install -o plain -g plain -m ${mode} /dev/null $file; done
ln -sf half /srv/to-half`);
      await apply(step, settings);
      expect(await stat(`-L ${settings.path}`)).toBe(expected);
    },
  );

  test.each([
    ["directory", 0o4755],
    ["file", 0o4777],
  ] as const)(
    "does not apply the mode that was read from a %s to a file that replaced it",
    async (was, mode) => {
      const path = "/home/plain/swapped";
      await sh(`install -m 4755 /bin/true ${path}`);
      const read = {
        kind: was,
        mode,
        uid: 0,
        gid: 0,
        owner: "root",
        group: "root",
        link: false,
        size: 0,
        names: 1,
      };
      const [operation] = setPermissions({ path, mode: "o-r", owner: null, group: null }, read);
      const { stderr } = await host().exec(operation?.do === "script" ? operation.script.text : "");
      expect(stderr).toContain("changed while it was being read");
      expect(await stat(path)).toBe("4755 root:root");
    },
  );
});
