/**
 * Writes the licences and the software bill of materials (SBOM) of the third-party code in a package.
 * Source: https://cyclonedx.org/docs/1.6/json/
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

export const licencesFile = "THIRD-PARTY-LICENSES";
export const sbomFile = "sbom.cdx.json";

const { version, license } = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8"));

/**
 * Writes both files to `directory`. The SBOM has no timestamp or serial number, because lock files record the checksum
 * of the provider's zip.
 *
 * @param {string} name the name of our package
 * @param packages the result of `recordPackages`
 */
export function writeNotices(directory, name, packages) {
  writeFileSync(join(directory, licencesFile), formatLicences(packages));
  const sbom = {
    bomFormat: "CycloneDX",
    specVersion: "1.6",
    version: 1,
    metadata: { component: { type: "application", name, version, licenses: [{ expression: license }] } },
  };
  const components = packages.map((one) => describeLibrary("npm", one));
  writeFileSync(join(directory, sbomFile), addComponents(JSON.stringify(sbom), components));
}

/** Returns the licence texts of packages, each under a heading. */
export const formatLicences = (packages) =>
  packages
    .flatMap((one) => [`==== ${one.name} ${one.version} (${one.license ?? "see the text"})`, ...one.texts])
    .join("\n\n");

/** Returns the JSON of an SBOM with further components. */
export function addComponents(json, components) {
  const sbom = JSON.parse(json);
  return `${JSON.stringify({ ...sbom, components: [...(sbom.components ?? []), ...components] }, undefined, 2)}\n`;
}

/** Returns the SBOM component for a package. `ecosystem` is the type in its package URL, such as `npm` or `cargo`. */
export const describeLibrary = (ecosystem, { name, version, license }) => ({
  type: "library",
  name,
  version,
  purl: `pkg:${ecosystem}/${name.replace("@", "%40")}@${encodeURIComponent(version)}`,
  licenses: license && [{ expression: license }],
});

/** Returns the SBOM component for a Node.js binary. Vulnerability databases identify Node.js by its CPE name. */
export const describeNode = (version) => ({
  type: "platform",
  name: "node",
  version,
  purl: `pkg:generic/node@${version}`,
  cpe: `cpe:2.3:a:nodejs:node.js:${version}:*:*:*:*:*:*:*`,
  licenses: [{ expression: "MIT" }],
});
