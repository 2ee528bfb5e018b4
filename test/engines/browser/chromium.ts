/**
 * @module The system's Chromium. Without it the tests of this folder are left out, except in CI.
 */
import { existsSync } from "node:fs";

export const executablePath = process.env.CONN3X_CHROMIUM ?? "/usr/bin/chromium";
export const isLeftOut = !existsSync(executablePath) && process.env.CI !== "true";
if (isLeftOut)
  process.stdout.write(
    `Pages are not tested: there is no ${executablePath} (CONN3X_CHROMIUM names another).\n`,
  );
