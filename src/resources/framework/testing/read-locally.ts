/** @module Runs the query of a read with the local `/bin/sh`. */

import { spawnSync } from "node:child_process";
import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { withDefaults } from "../hook-requests.ts";
import type { StepKind } from "../kind.ts";
import { observeObject } from "../step-lifecycle.ts";

/** Creates a directory for the current test, and runs a script in it. */
export function prepareDirectory(script: string): string {
  const directory = realpathSync(mkdtempSync(join(tmpdir(), "conn3x-read-")));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  spawnSync("/bin/sh", ["-ec", script], { cwd: directory });
  return directory;
}

/** Returns the attributes that a read produces for the given settings, or the reason why it fails as `why`. */
export function readLocally(kind: StepKind, settings: PlainObject): PlainObject {
  const unset = Object.keys(kind.schema.attributes).map((name) => [name, null]);
  const object = { ...Object.fromEntries(unset), ...settings };
  const subjects = [kind.read.query.subject(withDefaults(kind, object))];
  const { stdout } = spawnSync("/bin/sh", { input: kind.read.query.buildScript(subjects).text });
  const found = kind.read.query.parse(stdout, subjects)[0]!;
  if (found.state === "present") return observeObject(kind, object, found.facts);
  return { why: found.state === "absent" ? "absent" : found.why };
}
