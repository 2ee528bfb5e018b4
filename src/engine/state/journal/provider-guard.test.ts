import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { checkJournals } from "../../../../provider/adapters/embedded-run-check.ts";
import { createMemoryStateServer } from "../../testing/memory-state-server.ts";
import { lockOptions } from "../../testing/store-instances.ts";
import { removeLine } from "./journal.ts";

beforeEach(() => {
  const [before, directory] = [process.cwd(), mkdtempSync(join(tmpdir(), "conn3x-guard-"))];
  process.chdir(directory);
  return () => {
    process.chdir(before);
    rmSync(directory, { recursive: true });
  };
});

const workspaces = ["default", "blue", "blue-1"];

test.each(workspaces)("stops only the workspace %s for its journal of a remote state", async (workspace) => {
  mkdirSync(".terraform");
  writeFileSync(".terraform/terraform.tfstate", JSON.stringify({ backend: { type: "memory" } }));
  const backend = createMemoryStateServer().connect(workspace);
  const { lock } = await backend.lock(lockOptions);
  await backend.journal.replace([removeLine("conn3x_file.a", "web1")]);
  await lock!.release();
  for (const TfWorkspace of workspaces)
    expect((await checkJournals({ TF_WORKSPACE: TfWorkspace })).map(({ code }) => code)).toEqual(
      TfWorkspace === workspace ? ["state-journal-unsaved"] : [],
    );
});
