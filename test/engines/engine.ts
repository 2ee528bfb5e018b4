/** @module Finds the installed engines, OpenTofu and Terraform, that tests run with the Conn3x provider. */
import { spawnSync } from "node:child_process";
import { homedir } from "node:os";
import { join } from "node:path";

export interface Engine {
  readonly name: "tofu" | "terraform";
  readonly program: string;
  /** The version number, such as `1.12.6`. */
  readonly version: string;
}

/** The path of the OpenTofu binary that `scripts/tofu/build.mjs` builds. */
const builtTofu = join(process.env.CONN3X_CACHE || join(homedir(), ".cache/conn3x"), "tofu-1.12.6/tofu");

/**
 * Returns the available engines: `tofu` from the PATH or the build cache, and `terraform` from the PATH. It warns on
 * stderr about each missing engine, so that skipped tests are noticed. `CONN3X_TEST_ENGINE=tofu` selects only OpenTofu.
 */
export function findEngines(): readonly Engine[] {
  const tofu = identify("tofu", "tofu") ?? identify("tofu", builtTofu);
  if (process.env.CONN3X_TEST_ENGINE === "tofu" && tofu !== undefined) return [tofu];
  const terraform = identify("terraform", "terraform");
  if (tofu === undefined)
    console.warn("OpenTofu was not found, so its tests are skipped. Run scripts/tofu/build.mjs to build it.");
  if (terraform === undefined) console.warn("Terraform was not found, so its tests are skipped.");
  return [tofu, terraform].filter((engine) => engine !== undefined);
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
