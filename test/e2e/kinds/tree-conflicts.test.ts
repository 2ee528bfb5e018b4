/** End-to-end tests for steps that change an entry of a tree. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";

describeLab("a step that changes an entry of a tree", () => {
  const lab = labHosts(1);

  function createCircuit(root: string, kind: string, settings: string) {
    const circuit = createCircuitFixture(
      lab,
      `step "site" {\ntree {\npath = "${root}"\nsource = "site"\n}\n}
step "change" {\n${kind} {\npath = "${root}/app.conf"\n${settings}\n}\n}`,
    );
    mkdirSync(join(circuit.directory, "site"));
    writeFileSync(join(circuit.directory, "site/app.conf"), "a=1\n");
    return circuit;
  }

  test("is rejected before any change if the tree would undo it", async () => {
    const output = await createCircuit("/srv/rejected", "file", 'content = "b=2"').run(
      "apply -auto-approve",
      1,
    );
    expect(output).toMatch(
      /site.*\(main\.circuit\.hcl:\d+\) and .*change.*\(main\.circuit\.hcl:\d+\) require different values for "\w+" of \/srv\/rejected\/app\.conf/,
    );
    await lab.hosts[0]!.must("test ! -e /srv/rejected");
  });

  test("is accepted if the source already agrees with it", async () => {
    const circuit = createCircuit("/srv/accepted", "line", 'line = "a=1"');
    await circuit.run("apply -auto-approve");
    await circuit.run("plan -detailed-exitcode");
  });
});
