/** @module Provides engine workspaces for a test file, and bundles the provider once for all of its tests. */
import { rmSync } from "node:fs";
import { afterAll, afterEach, beforeAll } from "vitest";
import { bundleProvider } from "../../provider/testing/bundle.ts";
import type { Engine } from "./engine.ts";
import { openWorkspace, type Workspace } from "./workspace.ts";

/**
 * Returns a function that opens a workspace inside a test. Each workspace is removed after its test. Call this function
 * at the top level of a file or `describe` block.
 *
 * @param entry the provider's entry point
 */
export function providerWorkspaces(
  entry = "provider/main.ts",
): (
  engine: Engine,
  files: Readonly<Record<string, string>>,
  environment?: Readonly<Record<string, string>>,
) => Workspace {
  let provider: { readonly directory: string };
  const open: Workspace[] = [];
  beforeAll(async () => {
    provider = await bundleProvider(entry);
  });
  afterAll(() => rmSync(provider.directory, { recursive: true, force: true }));
  afterEach(() => {
    for (const workspace of open.splice(0)) workspace.remove();
  });
  return (engine, files, environment = {}) => {
    const workspace = openWorkspace({ engine, files, provider, environment });
    open.push(workspace);
    return workspace;
  };
}
