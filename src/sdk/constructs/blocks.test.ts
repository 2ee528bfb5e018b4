import { expect, test } from "vitest";
import { compileFiles } from "../../compiler/testing/compile-files.ts";
import { SourceFile } from "../../diagnostics/source.ts";
import { printExpression } from "../../lang/hcl/print/print.ts";
import { findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { kinds } from "../../resources/index.ts";
import { App, Block, Circuit, file, synthesize } from "./index.ts";

test("declares an ephemeral resource with a login block, and refers to its data", () => {
  const app = new App();
  const secret = new Block<{ data: { password: string } }>(app, "db", {
    type: "ephemeral",
    labels: ["conn3x_vault_secret", "db"],
    body: { path: "shop/db", approle: { role_id: "shop" } },
  });
  const shop = new Circuit(app, "shop", { hosts: { web1: "10.0.1.5" } });
  shop.step("password", file({ path: "/etc/password", secret_content: secret.value.data.password }));
  const files = Object.entries(synthesize(app)).map(
    ([name, json]) => new SourceFile(name, JSON.stringify(json)),
  );
  const { diagnostics, ephemeralResources, resources } = compileFiles(files, { directory: ".", kinds });
  expect(diagnostics).toEqual([]);
  expect(ephemeralResources![0]!.body.items).toMatchObject([
    { name: "path" },
    { kind: "block", type: "approle" },
  ]);
  expect(printExpression(findAttribute(resources[0]!.body, "secret_content")!.expression)).toContain(
    "ephemeral.conn3x_vault_secret.db.data.password",
  );
});
