/**
 * @module Runs the contract suite on the host that `CONN3X_TEST_IMAGE` or `CONN3X_TEST_PROFILE` selects. Arguments are
 * passed to Vitest.
 */
import { spawnSync } from "node:child_process";
import { root } from "./test-files.mjs";

const isContainer = process.env.CONN3X_TEST_IMAGE || process.env.CONN3X_TEST_PROFILE === "alpine";
const selection = isContainer ? ["test/e2e/container-contract.test.ts"] : [];
const title = isContainer || process.argv.includes("-t") ? [] : ["-t", " contract > conn3x_"];
const { status } = spawnSync(
  process.execPath,
  [
    "node_modules/vitest/vitest.mjs",
    "run",
    "--project=lab",
    ...selection,
    ...title,
    ...process.argv.slice(2),
  ],
  { cwd: root, stdio: "inherit" },
);
process.exit(status ?? 1);
