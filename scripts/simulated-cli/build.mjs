/**
 * Builds a CLI whose SSH sessions lead to simulated hosts, for the `fleet` benchmark. The released CLI has no such option.
 *
 *     node scripts/simulated-cli/build.mjs DIRECTORY
 *
 * The result uses the Temporal bundles in `dist`, so run the ordinary build first.
 */
import { readFileSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { buildCli } from "../bundle.mjs";

const root = join(import.meta.dirname, "../..");
const directory = resolve(process.argv[2]);
const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));

const withSimulatedHosts = {
  name: "simulated-hosts",
  setup: ({ onResolve }) =>
    onResolve({ filter: /^\.\/session-pool\.ts$/ }, () => ({
      path: join(root, "test/bench/fleet/simulated-session-pool.ts"),
    })),
};

await buildCli(directory, version, [withSimulatedHosts]);
for (const name of ["worker", "conn3x-temporal.cjs"])
  symlinkSync(join(root, "dist", name), join(directory, name));
