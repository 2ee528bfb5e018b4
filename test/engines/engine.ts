/** @module Finds the installed engines, OpenTofu and Terraform, that tests run with the Conn3x provider. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { programCache, reportMissingProgram } from "./programs.ts";

export interface Engine {
  readonly name: "tofu" | "terraform";
  readonly program: string;
  /** The version number, such as `1.12.6`. */
  readonly version: string;
}

/** The programs to try, in order. CI selects the oldest OpenTofu through the PATH, but always uses the pinned Terraform. */
const candidates = {
  tofu: ["tofu", join(programCache, "tofu-1.12.6/tofu")],
  terraform: [join(programCache, "terraform-1.15.5/bin/terraform"), "terraform"],
} as const;

let engines: readonly Engine[] | undefined;

/**
 * Returns the available engines, from the PATH or from the cache. It warns on stderr about each missing engine, so that
 * skipped tests are noticed. `CONN3X_TEST_ENGINE=tofu` selects only OpenTofu.
 * @throws Error if an engine is missing and `CI=true`
 */
export function findEngines(): readonly Engine[] {
  const names: Engine["name"][] =
    process.env.CONN3X_TEST_ENGINE === "tofu" ? ["tofu"] : ["tofu", "terraform"];
  engines ??= names.flatMap((name) => {
    const engine = identify(name, candidates[name][0]) ?? identify(name, candidates[name][1]);
    return engine ?? reportMissingProgram(name) ?? [];
  });
  return engines;
}

function identify(name: Engine["name"], program: string): Engine | undefined {
  const { status, stdout } = spawnSync(program, ["version", "-json"], {
    encoding: "utf8",
    env: { ...process.env, TF_CLI_CONFIG_FILE: "/dev/null", CHECKPOINT_DISABLE: "1" },
  });
  if (status !== 0) return undefined;
  const version = (JSON.parse(stdout) as { terraform_version?: string }).terraform_version ?? "unknown";
  return { name, program, version };
}

/** Pairs each engine with a test title, for use in `describe.each(titled(engines))("%s", (_, engine) => …)`. */
export const withTitles = (
  engines: readonly Engine[],
): readonly (readonly [title: string, engine: Engine])[] =>
  engines.map((engine) => [`${engine.name} ${engine.version}`, engine]);
