/** Writes `conn3x.cjs` and the bundles that it loads to `directory`, which must be an absolute path. */
export function buildCli(
  directory: string,
  version: string,
  plugins?: readonly import("esbuild").Plugin[],
): Promise<void>;

/** Writes `terraform-provider-conn3x` to the absolute path `directory`. `entry` is relative to the repository root. */
export function buildProvider(entry: string, directory: string, version: string): Promise<void>;

/** Bundles a program into one executable file. `entry` is relative to the repository root. */
export function buildProgram(entry: string, outfile: string, version: string): Promise<void>;

/** Returns the esbuild options that all bundles share. */
export function bundleOptions(version: string): import("esbuild").BuildOptions;
