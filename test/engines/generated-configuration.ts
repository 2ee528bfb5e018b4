/**
 * @module Checks the configuration that `plan -generate-config-out` writes for an imported object. The engine validates
 * and plans that configuration in the same command.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { providerAddress } from "../../provider/server/handshake.ts";
import { getPath } from "../../src/values/nested-values.ts";
import { at } from "../../src/values/path.ts";
import { contracts } from "../contract/kinds.ts";
import { type CaseFixture, expectSuccess } from "../contract/suites/case-fixture.ts";
import type { Engine } from "./engine.ts";
import { openWorkspace } from "./workspace.ts";

const toHcl = (value: unknown): string => JSON.stringify(value).replaceAll(/[$%](?=\{)/g, "$&$&");

/**
 * Creates the object of a contract case, and expects its generated configuration to plan only the import. If the host
 * does not record some settings of the kind, the engine must ask for them, and the plan must succeed once they are added.
 *
 * @param provider the directory of the bundled provider
 */
export async function checkGeneratedConfiguration(
  { row, run, settings, stage }: CaseFixture,
  engine: Engine,
  provider: { readonly directory: string },
): Promise<void> {
  const { importedAs, notGenerated } = contracts.get(row.type)!;
  const { state } = await expectSuccess(run().driver.apply(undefined, settings));
  const identity = String(importedAs ?? getPath(state, at("id"))!.data).replace(/^\//, "");
  const { address, port, user, ...login } = stage.ssh;
  const configuration = {
    terraform: { required_providers: { conn3x: { source: providerAddress } } },
    provider: { conn3x: { ssh: login } },
    import: {
      to: `${row.type}.it`,
      provider: "conn3x",
      id: `ssh://${user}@${address}:${port}/${identity}`,
    },
  };
  const workspace = openWorkspace({ engine, provider, files: { "main.tf.json": toHcl(configuration) } });
  onTestFinished(workspace.remove);

  const planned = await workspace.run(["plan", "-no-color", "-generate-config-out=generated.tf"]);
  const file = join(workspace.directory, "generated.tf");
  const generated = existsSync(file) ? readFileSync(file, "utf8") : "";
  const output = planned.stdout + planned.stderr + generated;
  if (notGenerated === undefined) {
    expect(planned.status, output).toBe(0);
    expect(planned.stdout, output).toContain("1 to import, 0 to add, 0 to change, 0 to destroy");
    return;
  }

  expect(planned.status, output).toBe(1);
  expect(planned.stderr, output).toMatch(new RegExp(`\\b(${notGenerated.join("|")})\\b`));
  // Terraform omits the settings that are null.
  const completed = notGenerated.reduce(
    (text, name) =>
      text
        .replace(new RegExp(`^  ${name} +=.*$`, "m"), "")
        .replace(/^resource .*\{$/m, (header) => `${header}\n  ${name} = ${toHcl(settings[name] ?? null)}`),
    generated,
  );
  workspace.write("generated.tf", completed);
  // Terraform accepts this argument only while it generates the resource block.
  const { provider: _, ...target } = configuration.import;
  workspace.write("main.tf.json", toHcl({ ...configuration, import: target }));
  const again = await workspace.run(["plan", "-no-color"]);
  expect(again.stdout, again.stdout + again.stderr + completed).toMatch(
    /1 to import, 0 to add, [01] to change, 0 to destroy/,
  );
}
