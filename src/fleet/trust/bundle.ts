/**
 * @module Stores and opens the signed bundle of a run. A bundle is an SSH signature followed by a JSON manifest. The
 * manifest names the archive of files by its digest. The archive is stored next to the bundle and is deleted with it.
 */

import { realpathSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { Project } from "../../engine/index.ts";
import { makeDirectory } from "../../platform/files/make-directory.ts";
import { mkdirSync } from "../../platform/files/write.ts";
import { computeSha256 } from "../../values/sha256.ts";
import type { RunReference } from "../run/protocol.ts";
import type { FleetRunRequest } from "../run/run-request.ts";
import type { ObjectStore } from "../storage/fleet-storage.ts";
import type { BundleCoverage, ExtractedFiles } from "./bundle-coverage.ts";
import { type BundledVariable, bundleVariables } from "./bundled-variables.ts";
import { collectFiles } from "./collect-files.ts";
import {
  type BundleFormat,
  extractArchive,
  invalidBundleError,
  isPlainRelativePath,
  packArchive,
} from "./file-archive.ts";
import type { Signer } from "./signer.ts";
import { TrustError } from "./trust-error.ts";
import { type SignerIdentity, verifySignature } from "./verify-signature.ts";

interface Manifest {
  readonly format: BundleFormat;
  readonly version: string;
  /** The time of signing, in RFC 3339 format. */
  readonly created: string;
  readonly request: FleetRunRequest;
  readonly variables: readonly BundledVariable[];
  /** The digest of the archive. */
  readonly files: string;
  /** The client's directory that the archive represents, relative to the root of the file system. */
  readonly base: string;
  /** The path from `base`, which is empty for `base` itself. */
  readonly configurationDirectory: string;
  readonly coverage: BundleCoverage;
}

export interface BundleToStore {
  readonly objects: ObjectStore;
  /** The project, whose relative paths start in the working directory. */
  readonly project: Project;
  readonly request: FleetRunRequest;
  /** The version of Conn3x. */
  readonly version: string;
  readonly signer: Signer;
}

export interface BundleToOpen {
  readonly objects: ObjectStore;
  /** The reference from Temporal, which may come from an attacker. */
  readonly run: RunReference;
  /** The path of the `allowed_signers` file. */
  readonly allowedSigners: string;
  /** An existing directory that only the worker can access, and that holds no other bundle. The caller removes it. */
  readonly directory: string;
}

/** A verified and extracted bundle. It contains only JSON data, so that it can be sent to a child process. */
export interface OpenedBundle {
  readonly request: FleetRunRequest;
  readonly author: SignerIdentity;
  /** Set if a schedule has started the run. The signature has not been verified. */
  readonly standingApproval?: string | undefined;
  /** The absolute path of the directory in which the run must be executed. */
  readonly configurationDirectory: string;
  /** The argument of `loadBundledProject`. */
  readonly variables: BundledInputs;
}

/** The data that a worker needs to load the project, apart from the files in the configuration directory. */
export interface BundledInputs {
  readonly sources: readonly BundledVariable[];
  readonly files: ExtractedFiles;
  /** An empty directory for the encrypted variables files. */
  readonly scratchDirectory: string;
}

/** The values that a worker has chosen for one run of a scheduled procedure. Without them, its bundle permits no run. */
interface ScheduledRun extends Pick<FleetRunRequest, "id" | "shards" | "planTime"> {
  readonly version: string;
  readonly standingApproval: string;
}

const day = 86_400_000;

/** The time for which workers accept a bundle, in milliseconds. It limits the replay of an old run. */
const maxAge = 7 * day;

/** How far the client's clock may be ahead of the worker's, in milliseconds. */
const maxClockSkew = 3_600_000;

const signatureEnd = "-----END SSH SIGNATURE-----\n";

const getBundleKey = (run: string, digest: string): string => `runs/${run}/bundle-${digest}`;
/** Keys are not encrypted, so the digest of the archive would let a reader test guesses for its content. */
const getArchiveKey = (run: string, bundle: string): string => `${getBundleKey(run, bundle)}.files`;
const getScheduledRunKey = (run: string, bundle: string): string => `${getBundleKey(run, bundle)}.scheduled`;

/**
 * Copies the bundle of a schedule to a new run, which can then finish even if the schedule is deleted.
 * @throws BackendError
 */
export async function storeScheduledBundle(
  objects: ObjectStore,
  { bundle, digest, archive }: Awaited<ReturnType<typeof createBundle>>,
  run: ScheduledRun,
): Promise<void> {
  await objects.write(getArchiveKey(run.id, digest), archive);
  await objects.write(getBundleKey(run.id, digest), bundle);
  await objects.write(getScheduledRunKey(run.id, digest), JSON.stringify(run));
}

/** Completes the manifest of a scheduled procedure with the values of one run, and returns any other manifest unchanged. */
async function resolveManifest(objects: ObjectStore, run: RunReference, signed: Manifest) {
  const { request } = signed;
  if (request.schedule === undefined) return { manifest: signed };
  const stored = request.procedure && (await objects.read(getScheduledRunKey(run.id, run.bundle)));
  if (!stored)
    throw untrustedError("The bundle permits only the checks of a schedule, or the runs that it starts.");
  const { id, shards, planTime, version, standingApproval }: ScheduledRun = JSON.parse(stored.text);
  return {
    manifest: { ...signed, version, created: planTime, request: { ...request, id, shards, planTime } },
    standingApproval,
  };
}

/**
 * Signs and stores everything that a worker needs for a run.
 *
 * @returns the digest for {@link RunReference.bundle}. It also covers the signature, so that a reader of Temporal's
 *   history cannot use it to test guesses for the variables.
 * @throws TrustError, or the `BackendError` of the object store
 */
export async function storeBundle({ objects, ...contents }: BundleToStore): Promise<string> {
  const { bundle, digest, archive } = await createBundle(contents);
  await objects.write(getArchiveKey(contents.request.id, digest), archive);
  await objects.write(getBundleKey(contents.request.id, digest), bundle);
  return digest;
}

/**
 * Returns a signed bundle, its digest and the archive of its files.
 * @throws TrustError
 */
export async function createBundle({ project, request, version, signer }: Omit<BundleToStore, "objects">) {
  const variables = bundleVariables({ ...project, ...project.root });
  const { base, configurationDirectory, entries, coverage } = collectFiles(project);
  const archive = await packArchive(entries);
  const manifest: Manifest = {
    format: 2,
    version,
    created: new Date().toISOString(),
    request,
    variables,
    files: computeSha256(archive),
    base: base.slice(1),
    configurationDirectory,
    coverage,
  };
  const message = JSON.stringify(manifest);
  const bundle = (await signer.sign("bundle", message)) + message;
  return { bundle, digest: computeSha256(bundle), archive };
}

/**
 * Verifies the bundle of a run and extracts its files. Nothing is parsed or written before it has been verified.
 * @throws TrustError if the bundle is refused, the `BackendError` of the object store, or a file system error
 */
export async function openBundle({
  objects,
  run,
  allowedSigners,
  directory,
}: BundleToOpen): Promise<OpenedBundle> {
  if (!matches(run.id, /^[0-9a-f]{12}$/) || !matches(run.bundle, /^[0-9a-f]{64}$/))
    throw untrustedError("The run has no valid ID or no bundle digest.");
  const bundle = await readVerified(objects, getBundleKey(run.id, run.bundle), run.bundle);
  const verified = await verifyBundle(bundle, allowedSigners, (problem) =>
    untrustedError(`The bundle of run ${run.id} was refused. ${problem}`),
  );
  const { manifest, standingApproval } = await resolveManifest(objects, run, verified.manifest);
  checkManifest(manifest, run);
  const archive = await readVerified(objects, getArchiveKey(run.id, run.bundle), manifest.files);
  return { ...(await extractBundle({ ...verified, manifest }, archive, directory)), standingApproval };
}

interface VerifiedBundle {
  readonly manifest: Manifest;
  readonly author: SignerIdentity;
}

/**
 * Verifies the signature of a bundle. The caller must check that its manifest permits the requested run.
 * @param refuse creates the error for a signature that is not trusted
 */
export async function verifyBundle(
  bundle: string,
  allowedSigners: string,
  refuse: (problem: string) => TrustError,
): Promise<VerifiedBundle> {
  const start = bundle.indexOf(signatureEnd) + signatureEnd.length;
  const [signature, message] = [bundle.slice(0, start), bundle.slice(start)];
  const author = await verifySignature({ purpose: "bundle", message, signature, allowedSigners });
  if ("problem" in author) throw refuse(author.problem);
  return { manifest: parseManifest(message), author };
}

/** Extracts the files of a bundle. The archive must match the manifest's digest. */
export async function extractBundle(
  { manifest, author }: VerifiedBundle,
  archive: string,
  directory: string,
): Promise<OpenedBundle> {
  const parent = realpathSync(directory);
  const [top, scratchDirectory] = [join(parent, "files"), join(parent, "variables")];
  for (const path of [top, scratchDirectory]) mkdirSync(path, { mode: 0o700 });
  // At the same depth as on the client, a path such as `../../file` does not reach the worker's own files.
  const base = join(top, manifest.base);
  makeDirectory(base, 0o700);
  await extractArchive(archive, manifest.format, base);
  const configurationDirectory = join(base, manifest.configurationDirectory);
  if (realpathSync(configurationDirectory) !== configurationDirectory)
    throw invalidBundleError("Its configuration directory is a symbolic link.");
  return {
    request: manifest.request,
    author,
    configurationDirectory,
    variables: { sources: manifest.variables, files: { ...manifest.coverage, top, base }, scratchDirectory },
  };
}

/**
 * Returns the options of a run, so that another client can display it. The signature is not verified, so never execute them.
 * @throws TrustError if the bundle is missing or modified, or the `BackendError` of the object store
 */
export async function readBundledRequest(objects: ObjectStore, run: RunReference): Promise<FleetRunRequest> {
  const bundle = await readVerified(objects, getBundleKey(run.id, run.bundle), run.bundle);
  return (await resolveManifest(objects, run, readManifest(bundle))).manifest.request;
}

/** Checks whether two bundles have the same files and variables. Their signatures are not verified. */
export function haveSameInputs(first: string, second: string): boolean {
  const [a, b] = [readManifest(first), readManifest(second)];
  return a.files === b.files && isDeepStrictEqual(a.variables, b.variables);
}

/** Returns the manifest of a bundle without verifying its signature. */
export const readManifest = (bundle: string): Manifest =>
  parseManifest(bundle.slice(bundle.indexOf(signatureEnd) + signatureEnd.length));

const matches = (value: unknown, pattern: RegExp): boolean =>
  typeof value === "string" && pattern.test(value);

/** Returns an object that has this digest, or throws a `TrustError`. */
export async function readVerified(objects: ObjectStore, key: string, digest: string): Promise<string> {
  const stored = await objects.read(key);
  if (stored === undefined)
    throw new TrustError(
      "bundle-not-found",
      "Bundle not found",
      `The backend has no object ${key}. Check that the worker uses the same backend as the client, and start a new run.`,
    );
  if (computeSha256(stored.text) === digest) return stored.text;
  throw new TrustError(
    "bundle-modified",
    "Bundle has been modified",
    `The object ${key} in the backend does not match its digest. Check who can write to the backend, and start a new run.`,
  );
}

function parseManifest(message: string): Manifest {
  try {
    const manifest: Manifest = JSON.parse(message);
    const { format, request, files, base, configurationDirectory } = manifest;
    const hasSafePaths = [base, configurationDirectory].every(
      (path) => path === "" || isPlainRelativePath(path),
    );
    if (
      [1, 2].includes(format) &&
      typeof request.id === "string" &&
      matches(files, /^[0-9a-f]{64}$/) &&
      hasSafePaths
    )
      return manifest;
  } catch {
    // The parser's message is not shown, because it quotes the variables.
  }
  throw invalidBundleError("Its manifest is damaged or has an unknown format.");
}

function checkManifest({ request, version, created }: Manifest, run: RunReference): void {
  if (request.id !== run.id || request.workspace !== run.workspace || version !== run.version)
    throw new TrustError(
      "bundle-of-another-run",
      "Bundle belongs to another run",
      `The bundle was signed for run ${request.id} in the workspace "${request.workspace}" with Conn3x ${version}, but the workflow of run ${run.id} names another ID, workspace or version. Check who can start workflows in Temporal.`,
    );
  const age = Date.now() - Date.parse(created);
  if (!(age <= maxAge && age >= -maxClockSkew))
    throw new TrustError(
      "bundle-expired",
      "Bundle is expired or not yet valid",
      `The bundle of run ${run.id} was signed at ${created}, and is valid for ${maxAge / day} days from then. The worker's time is ${new Date().toISOString()}. Check the clocks of the client and the worker, and start a new run.`,
    );
}

const untrustedError = (reason: string): TrustError =>
  new TrustError(
    "bundle-not-trusted",
    "Bundle is not trusted",
    `${reason} Start the run with a key that the worker's allowed_signers file lists.`,
  );
