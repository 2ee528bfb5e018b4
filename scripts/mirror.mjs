/**
 * Writes the built provider to a filesystem mirror, from which `tofu init` and `terraform init` can install it offline.
 * Source: https://opentofu.org/docs/cli/config/config-file/#filesystem_mirror ("unpacked layout").
 */
import { chmod, copyFile, mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";

/**
 * The platforms in the mirror. The provider is a Node.js program, so all of them share one file and one lock file hash.
 */
const platforms = ["linux_amd64", "linux_arm64", "darwin_amd64", "darwin_arm64"];

const root = join(import.meta.dirname, "..");
const address = ["registry.opentofu.org", "conn3x", "conn3x"];

/**
 * Adds the provider to a filesystem mirror.
 *
 * @param {string} directory the mirror, which is created if necessary. Other providers and versions in it are kept.
 * @param {string} provider the path of the built provider
 * @returns {Promise<string>} the version that was written
 */
export async function layOutMirror(
  directory,
  provider = join(root, "dist/provider/terraform-provider-conn3x"),
) {
  const { version } = JSON.parse(await readFile(join(root, "package.json"), "utf8"));
  for (const platform of platforms) {
    const place = join(directory, ...address, version, platform);
    await rm(place, { recursive: true, force: true });
    await mkdir(place, { recursive: true });
    const program = join(place, `terraform-provider-conn3x_v${version}`);
    await copyFile(provider, program);
    await chmod(program, 0o755);
    // Node.js reads the module type of a file without an extension from the nearest package.json.
    await writeFile(join(place, "package.json"), '{ "type": "commonjs" }\n');
  }
  return version;
}
