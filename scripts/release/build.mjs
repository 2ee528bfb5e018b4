/**
 * Builds the release files described in docs/guides/install.md for the platform of the running Node.js. It does not
 * publish them.
 *
 *     npm run release -- [--runtime NODE_DIRECTORY]... [--sign KEY] [--vscode] [--crate-licences] [--skip-build] [DIRECTORY]
 *
 * `--runtime` builds the provider for the platforms of the given Node.js distributions instead. `--sign` signs the
 * provider's checksums with a GnuPG key. `--vscode` also packages the VS Code extension, which downloads its dependencies.
 * `--crate-licences` downloads the licences for the native library in the worker's archive, which requires Cargo.
 * `--skip-build` uses the existing `dist/`.
 */
import { execFileSync } from "node:child_process";
import { hash } from "node:crypto";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { basename, dirname, join, relative, resolve } from "node:path";
import { parseArgs } from "node:util";
import { nativePackage } from "../bundle-fleet.mjs";
import { layOutMirror } from "../mirror.mjs";
import { addComponents, describeNode, licencesFile, sbomFile } from "../notices.mjs";
import { loadReference } from "../reference.mjs";
import { fetchCrateLicences, listCrates } from "./crates.mjs";
import { writeModuleRelease } from "./modules.mjs";
import { signChecksums, writeProviderRelease } from "./provider.mjs";
import { nodeLicence, readRuntime } from "./runtime.mjs";
import { writeExtensionRelease } from "./vscode.mjs";

const root = join(import.meta.dirname, "../..");
const manifest = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const release = `conn3x-${manifest.version}`;
const forPlatform = `${release}-${process.platform}-${process.arch}`;
const completions = {
  bash: "bash-completion/completions/conn3x",
  zsh: "zsh/site-functions/_conn3x",
  fish: "fish/vendor_completions.d/conn3x.fish",
};

const sha256 = (bytes) => hash("sha256", bytes);
const script = (name) => readFileSync(join(import.meta.dirname, name), "utf8");

// `npm run` changes to the package directory, but arguments are relative to the directory where npm was called.
const resolveArgument = (path) => resolve(process.env.INIT_CWD ?? "", path);

process.umask(0o022);
const stage = mkdtempSync(join(tmpdir(), "conn3x-release-"));
let target;
try {
  const { values, positionals } = parseArgs({
    options: {
      runtime: { type: "string", multiple: true },
      sign: { type: "string" },
      vscode: { type: "boolean" },
      "crate-licences": { type: "boolean" },
      "skip-build": { type: "boolean" },
    },
    allowPositionals: true,
  });
  target = resolveArgument(positionals[0] ?? join(root, "release"));
  // The archive of the command always includes the running Node.js, so it is checked in any case.
  const running = readRuntime();
  const runtimes = values.runtime?.map((path) => readRuntime(resolveArgument(path))) ?? [running];
  // The build takes minutes, so it starts only after the runtimes and their licences have been found.
  if (!values["skip-build"])
    execFileSync(process.execPath, [join(root, "scripts/build.mjs")], { stdio: "inherit" });
  await providerForRegistries(runtimes, values.sign);
  const tarball = npmTarball();
  const archive = archiveWithNode(tarball);
  const { buildModulePackage } = await loadReference("modules/module-package");
  const names = [
    tarball,
    archive,
    singleFile(archive),
    await mirrorArchive(),
    writeModuleRelease(target, manifest.version, await buildModulePackage(manifest.version)),
    ...workerPackages(values["crate-licences"]),
  ];
  if (values.vscode) names.push(await writeExtensionRelease(join(stage, "vscode"), target, manifest.version));
  const sums = names.map((name) => `${sha256(readFileSync(join(target, name)))}  ${name}\n`).join("");
  writeFileSync(join(target, "SHA256SUMS"), sums);
  process.stdout.write(sums);
} catch (error) {
  process.stderr.write(`Error: ${error.message}\n`);
  process.exitCode = 1;
} finally {
  rmSync(stage, { recursive: true });
}

/** Writes the provider's packages, checksums and documentation to their own directory. */
async function providerForRegistries(runtimes, signingKey) {
  const directory = join(target, `${release}-provider`);
  // A signature or a zip from an earlier build would not match the new checksums.
  rmSync(directory, { recursive: true, force: true });
  const { version } = manifest;
  const program = join(root, manifest.bin["terraform-provider-conn3x"]);
  const [thirdPartyLicences, sbom] = [licencesFile, sbomFile].map((name) =>
    readFileSync(join(dirname(program), name), "utf8"),
  );
  const checksums = writeProviderRelease({ directory, version, program, runtimes, thirdPartyLicences, sbom });
  if (signingKey !== undefined) signChecksums(checksums, signingKey);
  const { registryPages } = await loadReference("registry/registry-pages");
  const pages = registryPages((path) => readFileSync(join(root, "docs", path), "utf8"));
  for (const [path, text] of pages) write(join(directory, "docs", path), text);
  process.stdout.write(readFileSync(checksums));
}

/** Builds the provider mirror that does not include Node.js. */
async function mirrorArchive() {
  const name = `${release}-mirror`;
  await layOutMirror(join(stage, name));
  for (const path of ["LICENSE", `dist/provider/${licencesFile}`, `dist/provider/${sbomFile}`])
    cpSync(join(root, path), join(stage, name, basename(path)));
  return compress(name);
}

/** Builds the npm tarball from a copy without scripts. npm 10 always runs `prepare`, which would replace `dist/`. */
function npmTarball() {
  const directory = join(stage, "package");
  const filter = (path) => !/\.cache(\.\d+)?$/.test(path);
  for (const name of manifest.files.filter((pattern) => !pattern.startsWith("!")))
    cpSync(join(root, name), join(directory, name), { recursive: true, filter });
  write(
    join(directory, "package.json"),
    JSON.stringify({ ...manifest, scripts: undefined, devDependencies: undefined }, undefined, 2),
  );
  execFileSync("npm", ["pack", "--loglevel=error", "--pack-destination", target], { cwd: directory });
  return `${release}.tgz`;
}

/** Builds the archive that includes Node.js. It has the same directory layout as /usr/local. */
function archiveWithNode(tarball) {
  const prefix = join(stage, forPlatform);
  const lib = join(prefix, "lib/conn3x");
  cpSync(nodeLicence(), join(lib, "LICENSE.node"));
  cpSync(process.execPath, join(lib, "node"));
  execFileSync("tar", ["-xzf", join(target, tarball), "-C", lib, "--strip-components=1"]);
  extendSbom(join(lib, "dist"), [describeNode(process.versions.node)]);
  const program = join(prefix, "bin/conn3x");
  write(program, script("launcher.sh"), 0o755);
  cpSync(join(lib, manifest.man[0]), join(prefix, "share/man/man1/conn3x.1"));
  for (const [shell, path] of Object.entries(completions))
    write(join(prefix, "share", path), execFileSync(program, ["completion", shell]));
  return compress(forPlatform);
}

/**
 * Builds the optional worker package for npm, and as an archive that extends the archive with Node.js. npm installs the
 * native library from Temporal's own package, and the archive contains it for one platform.
 */
function workerPackages(hasCrateLicences) {
  const name = `conn3x-worker-${manifest.version}`;
  const archive = `${name}-${process.platform}-${process.arch}`;
  const directory = join(stage, archive, "lib/conn3x/dist/worker");
  const { version, license, engines, devDependencies } = manifest;
  cpSync(join(root, "dist/worker"), directory, { recursive: true });
  cpSync(join(root, "LICENSE"), join(directory, "LICENSE"));
  const description = "The Temporal SDK and the workflow for conn3x worker";
  const dependencies = { [nativePackage]: devDependencies["@temporalio/worker"] };
  const workerManifest = {
    name: "conn3x-worker",
    version,
    description,
    license,
    engines,
    main: "index.cjs",
    dependencies,
  };
  write(join(directory, "package.json"), JSON.stringify(workerManifest, undefined, 2));
  execFileSync("npm", ["pack", "--loglevel=error", "--pack-destination", target], { cwd: directory });
  const native = createRequire(import.meta.url)(`${nativePackage}/common.js`).getPrebuiltPath();
  const nativeRoot = join(dirname(native), "../..");
  for (const path of [relative(nativeRoot, native), "sdk-core/LICENSE.txt"])
    cpSync(join(nativeRoot, path), join(directory, "node_modules", nativePackage, path));
  extendSbom(directory, listCrates(nativeRoot));
  if (hasCrateLicences)
    write(
      join(directory, "node_modules", nativePackage, licencesFile),
      fetchCrateLicences(nativeRoot, basename(dirname(native))),
    );
  return [`${name}.tgz`, compress(archive)];
}

function extendSbom(directory, components) {
  const path = join(directory, sbomFile);
  write(path, addComponents(readFileSync(path, "utf8"), components));
}

/**
 * Builds the self-extracting executable. A Node.js single executable application would not work, because analyzers need
 * a real `node` binary and the bundled circuits must be real files.
 */
function singleFile(archive) {
  const bytes = readFileSync(join(target, archive));
  const template = script("self-extract.sh");
  const values = {
    NAME: forPlatform,
    ID: `release-${sha256(bytes).slice(0, 16)}`,
    ARCHIVE_LINE: template.split("\n").length,
  };
  const header = template.replace(/@([A-Z_]+)@/g, (_, name) => values[name]);
  write(join(target, forPlatform), Buffer.concat([Buffer.from(header), bytes]), 0o755);
  return forPlatform;
}

function compress(directory) {
  const name = `${directory}.tar.gz`;
  execFileSync("tar", ["-czf", join(target, name), "--owner=0", "--group=0", "-C", stage, directory]);
  return name;
}

function write(path, content, mode = 0o644) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content, { mode });
}
