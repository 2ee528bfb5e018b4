/**
 * @module Writes a line to a host's system log for each step that changes the host. The line travels with the step's
 * first request, so it needs no request of its own.
 * Source: logger(1p).
 */
import { randomBytes } from "node:crypto";
import { hostname } from "node:os";
import { getLocalUser } from "../../platform/process/local-user.ts";
import type { RunAttribution } from "./session.ts";
import { toEvalCommand } from "./shell/shell-command-lines.ts";

/** Creates the attribution of a new run by the current user. */
export const createRunAttribution = (): RunAttribution => ({
  id: randomBytes(6).toString("hex"),
  user: `${getLocalUser().name}@${hostname()}`,
});

/** Formats a line for the system log. Fields without a value are omitted. */
export const formatLogLine = (
  { id, user }: RunAttribution,
  change: { readonly action: "apply" | "remove"; readonly type?: string; readonly step: string | undefined },
): string =>
  Object.entries({ run: id, user, ...change })
    .flatMap(([name, value]) => (value === undefined ? [] : `${name}=${value}`))
    .join(" ");

/** The lines that are waiting for the next request that changes a host. */
export interface PendingLogLines {
  add(line: string): void;
  /** Removes the lines, and returns shell code that logs them and ends with `; `. It is empty if there are none. */
  takeCommand(): string;
}

/** The maximum length of a line in characters. Some versions of `logger` split longer lines. */
const maxLineLength = 900;

export function createPendingLogLines(): PendingLogLines {
  const lines: string[] = [];
  return {
    add: (line) => void lines.push(line.replace(/\p{Cc}/gu, "?").slice(0, maxLineLength)),
    takeCommand() {
      if (lines.length === 0) return "";
      // `logger` runs in the background, because it blocks if the log daemon is stuck. It may also be missing. Unlike
      // a pipe, a here-document needs no second process. Its delimiter contains a tab, which no line does.
      const text = lines.splice(0).join("\n");
      return `${toEvalCommand(`logger -t conn3x >/dev/null 2>&1 <<'E\tND' &\n${text}\nE\tND`)}; `;
    },
  };
}
