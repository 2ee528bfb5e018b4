/**
 * Writes the provider's release files in the layout of the OpenTofu and Terraform registries. docs/dev/release.md explains
 * the contents of a package.
 * Source: https://developer.hashicorp.com/terraform/registry/providers/publishing#manually-preparing-a-release
 */
import { spawnSync } from "node:child_process";
import { hash } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import AdmZip from "adm-zip";
import { addComponents, describeNode, licencesFile, sbomFile } from "../notices.mjs";

const name = "terraform-provider-conn3x";
const manifest = { version: 1, metadata: { protocol_versions: ["6.0"] } };

/**
 * Writes a zip for each runtime, the manifest and the checksums. The same inputs produce the same bytes.
 *
 * @param {import("./provider.d.mts").ProviderReleaseOptions} options
 * @returns {string} the path of the checksum file
 */
export function writeProviderRelease(options) {
  const { directory, version, runtimes } = options;
  const platforms = runtimes.map(({ platform }) => platform);
  const repeated = platforms.find((platform, index) => platforms.indexOf(platform) !== index);
  if (repeated !== undefined)
    throw new Error(`Duplicate runtime: pass only one Node.js distribution for ${repeated}.`);

  const prefix = `${name}_${version}`;
  const files = new Map([
    ...runtimes.map((runtime) => [`${prefix}_${runtime.platform}.zip`, buildPackage(runtime, options)]),
    [`${prefix}_manifest.json`, `${JSON.stringify(manifest, undefined, 2)}\n`],
  ]);
  mkdirSync(directory, { recursive: true });
  for (const [file, content] of files) writeFileSync(join(directory, file), content);
  const lines = [...files.keys()].sort().map((file) => `${hash("sha256", files.get(file))}  ${file}\n`);
  const checksums = join(directory, `${prefix}_SHA256SUMS`);
  writeFileSync(checksums, lines.join(""));
  return checksums;
}

/** Builds one platform's zip. Engines run the top-level file whose name starts with the provider's name. */
function buildPackage(
  { platform, version: nodeVersion, binary, licence },
  { version, program, thirdPartyLicences, sbom },
) {
  const [system, architecture] = platform.split("_");
  const launcher = readFileSync(join(import.meta.dirname, "provider-launcher.sh"), "utf8")
    .replace("@VERSION@", version)
    .replace("@REQUIREMENT@", `${system === "linux" ? "Linux with glibc" : "macOS"} on ${architecture}`);
  const zip = new AdmZip();
  for (const [path, content, mode = 0o644] of [
    [`${name}_v${version}`, launcher, 0o755],
    ["provider.cjs", readFileSync(program)],
    ["runtime/node", binary, 0o755],
    ["runtime/LICENSE", licence],
    ["LICENSE", readFileSync(join(import.meta.dirname, "../../LICENSE"))],
    [licencesFile, thirdPartyLicences],
    [sbomFile, addComponents(sbom, [describeNode(nodeVersion)])],
  ]) {
    // Lock files record the zip's checksum, so it must not depend on the time of the build. Zip files store local time.
    zip.addFile(path, Buffer.from(content), "", mode).header.time = new Date(2000, 0, 1);
  }
  return zip.toBuffer();
}

/**
 * Writes the detached signature `CHECKSUMS.sig`. The registries require the binary format.
 *
 * @param {string} checksums the path of the checksum file
 * @param {string} key the fingerprint or user ID of a secret key in the GnuPG keyring
 */
export function signChecksums(checksums, key, environment = process.env) {
  const args = ["--batch", "--yes", "--no-armor", "--local-user", key, "--output", `${checksums}.sig`];
  const { status, stderr, error } = spawnSync("gpg", [...args, "--detach-sign", checksums], {
    env: environment,
    encoding: "utf8",
  });
  if (status !== 0)
    throw new Error(
      `Failed to sign the checksums with the key "${key}". Check that "gpg --list-secret-keys" lists it.\n${error?.message ?? stderr.trim()}`,
    );
}
