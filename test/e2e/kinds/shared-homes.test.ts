/** Tests the deletion of an account whose home directory another step still uses. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";

const user = (name: string, more = "") =>
  `step "${name}" {\nuser {\nname = "${name}"\nremove_home = true\non_remove = "delete"\n${more}\n}\n}\n`;

describeLab("a home directory that another step uses", {}, () => {
  const lab = labHosts(1);

  test("stays when its account is deleted", async () => {
    const [host] = lab.hosts;
    const directory = (name: string) =>
      `step "${name}_data" {\ndirectory {\npath = "/home/${name}/data"\n}\n}\n`;
    const accounts = user("kim") + user("lee") + user("max");
    const fixture = createCircuitFixture(lab, accounts + directory("kim") + directory("lee"));
    await fixture.run("apply -auto-approve");
    await host.must("touch /home/kim/data/rows /home/lee/data/rows");
    const path = join(fixture.directory, "main.circuit.hcl");
    writeFileSync(path, readFileSync(path, "utf8").replace(accounts, user("lee", 'state = "absent"')));
    const output = await fixture.run("apply -auto-approve");
    expect(output.match(/keeps the home directory, because/g), output).toHaveLength(2);
    expect(output.match(/all data in the home directory is deleted/g), output).toHaveLength(1);
    expect(await host.must("getent passwd kim lee max; echo /home/max* /home/*/data/rows")).toBe(
      "/home/max* /home/kim/data/rows /home/lee/data/rows\n",
    );
  });
});
