/** Tests `absent` on a real host. */
import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { setUpSoftwareTests } from "../software/software-fixture.ts";

describeLab("absent", () => {
  const { lab, sh, settled, converge, fails, ssh } = setUpSoftwareTests();
  const path = "/srv/a/old";
  const prepare = (script: string) =>
    sh(`rm -rf /srv/a; mkdir -p /srv/a/kept; cd /srv/a; : >kept/file; ${script}`);
  const listing = () => sh("cd /srv/a; find * | sort | xargs");

  test.each([
    "touch old",
    "mkfifo old",
    "mkdir old",
    "ln -s kept old",
    "ln -s nowhere old",
    "mkdir old; ln -s ../kept old/link",
  ])("removes only the entry created by %s", async (script) => {
    await prepare(script);
    await settled("absent", { path, recurse: true });
    expect(await listing()).toBe("kept kept/file");
  });

  test.each([
    ["a directory that is not empty", "true", "/srv/a/kept", true, "recurse = true"],
    [
      "a user's link in the path",
      "su plain -c 'ln -s /srv/a/kept ~/trap'",
      "/home/plain/trap/file",
      true,
      "link",
    ],
    ["an inaccessible path", "chmod 700 kept", "/srv/a/kept/file", false, "cannot access"],
  ])("%s is an error", async (_, script, target, become, text) => {
    await prepare(script);
    // If another step changes the host, the plan defers the error to the apply.
    await settled("absent", { path });
    expect(await fails("absent", { path: target, ssh: ssh({ become }) })).toContain(text);
    expect(await listing()).toBe("kept kept/file");
  });

  test("keeps a recreated file in drift mode warn, even when the step is edited", async () => {
    await prepare("touch old");
    const watched = { path, drift: { mode: "warn" } };
    const stored = await settled("absent", watched);
    await sh(`touch ${path}`);
    const edited = await converge("absent", { ...watched, recurse: true }, stored);
    expect(await listing()).toContain("old");
    await converge("absent", { path }, edited);
    expect(await listing()).not.toContain("old");
  });

  const step = `step "old" {\nabsent { path = "${path}" }\n}\n`;

  test("the plan describes the object that will be removed", async () => {
    await prepare("ln -s kept old");
    expect(await createCircuitFixture(lab, step).run("plan")).toContain('removes a symbolic link to "kept"');
  });

  test.each([path, `${path}/sub/new`])("conflicts with a step that creates %s", async (other) => {
    await prepare("true");
    const { run } = createCircuitFixture(lab, `${step}step "new" {\ndirectory { path = "${other}" }\n}`);
    expect(await run("plan", 1)).toContain("Steps contradict each other");
  });
});
