/** Tests the removal of a `tree` whose files were modified on the host. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { setUpSoftwareTests } from "../software/software-fixture.ts";

describeLab("removal of a tree", () => {
  const { sh, settled, remove } = setUpSoftwareTests();

  test.each([
    { on_remove: null, left: "edited", message: /copied still had other content/ },
    { on_remove: "delete", left: "", message: /^$/ },
  ])("on_remove = $on_remove leaves the modified files '$left'", async ({ on_remove, left, message }) => {
    const source = mkdtempSync(join(tmpdir(), "conn3x-tree-"));
    onTestFinished(() => rmSync(source, { recursive: true }));
    for (const name of ["edited", "same"]) writeFileSync(join(source, name), "copied");
    await sh("rm -rf /opt/copied");
    const stored = await settled("tree", { path: "/opt/copied", source, on_remove });
    await sh("echo mine >/opt/copied/edited");
    expect(await remove("tree", stored)).toMatch(message);
    expect(await sh("[ ! -e /opt/copied ] || ls /opt/copied")).toBe(left);
  });
});
