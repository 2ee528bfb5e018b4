import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { Workspace } from "../../../src/cli/lsp/workspace.ts";
import { confineFiles } from "../../../src/platform/files/file-access-boundary.ts";

const parent = realpathSync(mkdtempSync(join(tmpdir(), "conn3x-workspace-")));
const root = join(parent, "checkout");
mkdirSync(join(root, ".git"), { recursive: true });

// The file access boundary cannot be lifted, so this file needs its own process.
confineFiles({ isUntrusted: true, writesInCheckout: false }, root);

afterAll(() => rmSync(parent, { recursive: true }));

it("does not parse a huge file that is not open", () => {
  writeFileSync(join(root, "small.tf"), "#");
  writeFileSync(join(root, "huge.tf"), "#".repeat(5_000_000));
  const names = new Workspace().listModuleDocuments(root).map(({ file }) => file.name);
  expect(names).toEqual([join(root, "small.tf")]);
});

it("treats a link that leaves the checkout as absent", () => {
  writeFileSync(join(parent, "key"), "");
  writeFileSync(join(root, "motd"), "");
  symlinkSync("../key", join(root, "outside"));
  symlinkSync("motd", join(root, "inside"));
  expect(["outside", "inside"].filter((name) => new Workspace().hasFile(join(root, name)))).toEqual([
    "inside",
  ]);
});
