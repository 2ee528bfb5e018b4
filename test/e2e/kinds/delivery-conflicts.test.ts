/** Tests that steps which would undo the files of an `archive` or `git` step are rejected. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { conn3xJson } from "../conn3x.ts";
import { converge, deliverers, publish, setUpDeliverers } from "./deliverers.ts";

const rivals = {
  ...deliverers,
  absent: (root: string) => `absent {\npath = "${root}/app.conf"\n}`,
  neighbour: (root: string) => `file {\npath = "${root}/other.conf"\ncontent = "x"\n}`,
};

describeLab("conflicts with delivered files", () => {
  const lab = labHosts(1);
  beforeAll(() => lab.hosts[0]!.must(setUpDeliverers));

  for (const [deliverer, rival] of [
    ["archive", "file"],
    ["archive", "tree"],
    ["archive", "absent"],
    ["archive", "neighbour"],
  ] as const)
    test(`compares ${deliverer} with ${rival} before it restores a file`, async () => {
      const [host, root] = [lab.hosts[0]!, `/srv/${deliverer}-${rival}`];
      const { directory } = createCircuitFixture(
        lab,
        `step "deliver" {\n${deliverers[deliverer](root)}\n}\nstep "rival" {\n${rivals[rival](root)}\n}`,
      );
      await publish(host, directory, root, "a=1\n");
      writeFileSync(join(directory, "site/app.conf"), "a=22\n");
      expect(await conn3xJson(directory, "apply", "-auto-approve")).toMatchObject({ status: 0 });
      if (rival === "neighbour") {
        await host.must(`echo drift >>${root}/app.conf`);
        return converge(directory);
      }
      expect((await conn3xJson(directory, "plan")).diagnostics).toMatchObject([
        { code: "conflicting-claims", detail: expect.stringContaining(` ${root}/app.conf`) },
      ]);
    });

  test("rejects a step that replaces a file of a local repository before the first apply", async () => {
    const root = "/srv/git-fragments";
    const { directory } = createCircuitFixture(
      lab,
      `step "deliver" {\n${deliverers.git(root)}\n}\nstep "rival" {\n${rivals.fragments(root)}\n}`,
    );
    await publish(lab.hosts[0]!, directory, root, "a=1\n");
    writeFileSync(join(directory, "site/app.conf"), "a=22\n");
    expect((await conn3xJson(directory, "plan")).diagnostics).toMatchObject([
      { code: "conflicting-claims", detail: expect.stringContaining(` ${root}/app.conf`) },
    ]);
    const circuit = join(directory, "main.circuit.hcl");
    writeFileSync(circuit, readFileSync(circuit, "utf8").replace('"discard"', '"keep"'));
    await converge(directory);
  });
});
