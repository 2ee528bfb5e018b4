/** @module Locates the system's Chromium. If it is missing, the browser tests are skipped, except in CI. */
import { existsSync } from "node:fs";

export const executablePath = process.env.CONN3X_CHROMIUM ?? "/usr/bin/chromium";
export const skipBrowserTests = !existsSync(executablePath) && process.env.CI !== "true";
if (skipBrowserTests)
  process.stdout.write(
    `Skipping the browser tests because ${executablePath} does not exist. Set CONN3X_CHROMIUM to use another path.\n`,
  );
