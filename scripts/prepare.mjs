/**
 * Builds the package when npm packs or links it, or installs it from Git. npm also runs this script after it has
 * installed the dependencies of a checkout, which needs no build.
 */
import { execFileSync } from "node:child_process";
import { existsSync, lstatSync, mkdirSync, realpathSync, unlinkSync } from "node:fs";
import { isAbsolute, join } from "node:path";

const { env } = process;
const isGlobal = env.npm_config_global === "true" || env.npm_config_location === "global";
/** npm installs from Git in two passes. It runs `npm install` in a temporary clone with this variable, and then packs the clone. */
const isFirstGitPass = env._PACOTE_NO_PREPARE_ !== undefined;
const installsDependencies =
  ["ci", "install"].includes(env.npm_command) &&
  env.npm_config_local_prefix === process.cwd() &&
  (!isGlobal || isFirstGitPass);

if (!installsDependencies) {
  if (isGlobal) replaceLinkToClone();
  if (!existsSync("node_modules/esbuild")) installDependencies();
  await import("./build.mjs");
}

/**
 * The first pass inherits `--global`, so it replaces the package's new directory with a link to the clone. Without the
 * directory, npm would extract the package into the clone and then delete it.
 */
function replaceLinkToClone() {
  const path = join(env.npm_config_global_prefix, "lib/node_modules", env.npm_package_name);
  // For a link that the user has requested, this variable is a `file:` URL.
  const isPacking = isAbsolute(env.npm_package_resolved ?? "");
  if (!isPacking || !existsSync(path) || !lstatSync(path).isSymbolicLink()) return;
  if (realpathSync(path) !== process.cwd()) return;
  unlinkSync(path);
  mkdirSync(path);
}

/** Installs the build tools. The options override those that this script inherits from the npm command. */
function installDependencies() {
  const options = ["--global=false", "--location=project", "--dry-run=false", "--include=dev"];
  // The standard output belongs to `npm pack`, which prints the name of the package.
  execFileSync("npm", ["ci", "--ignore-scripts", ...options], { stdio: ["ignore", 2, 2] });
}
